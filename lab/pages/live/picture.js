// SPDX-License-Identifier: Apache-2.0
// The lanes: each member's role, and the messages between members, as in the lab's timeline. Here time runs, and the
// right edge is the present.
import { el } from "../parts/dom.js";
import { DOWN, GROUPS, HALF, LOST, groupOf, isAnswer } from "../parts/kinds.js";
import { Pen } from "../parts/pen.js";
import { drawBand, drawMarker, lossPath, markerSign, roleColours } from "../parts/shapes.js";
import { say } from "../parts/words.js";
import { isSlow, placeAt } from "./playback.js";
import { nameOf } from "./live_words.js";

const GIVEN_UP = 1500; // milliseconds after which an unreceived message counts as lost
const LONGEST = 4000; // the longest flight of a message
const IN_KEY = ["beat", "app", "prop", "read", "prevote", "vote", "snap"];

// Returns the legend of the markers.
export function markerKey(colours) {
	const item = (word, message, style) => el("span", {}, markerSign(colours, message, 22, 6.5, style), say(word));
	return [...GROUPS.flatMap(({ id }, group) => (IN_KEY.includes(id) ? [item(`kind-${id}`, { group })] : [])),
		item("answer", { group: 0, answer: true }, { stroke: colours.soft })];
}

export class Picture {
	constructor(canvas) {
		this.canvas = canvas;
	}

	// Adapts to the size that the page gives it, and to the centres of the rows beside it.
	fit(rows, unit) {
		const box = this.canvas.getBoundingClientRect();
		Object.assign(this, { width: box.width, height: box.height, unit });
		this.rows = rows.map((row) => {
			const { top, height: high } = row.getBoundingClientRect();
			return { y: top - box.top + high / 2, high };
		});
		const high = Math.min(...this.rows.map((row) => row.high));
		this.size = Math.max(0.8, Math.min(3.3, high / 54)); // relative to the lab's timeline
		this.scale = this.width / Math.max(4500, Math.min(14000, this.width * 9)); // pixels per millisecond
		this.edge = this.width - 10 * this.size;
	}

	draw(playback, colours, now) {
		const pen = new Pen(this.canvas, this.width, this.height, colours, devicePixelRatio || 1), list = playback.list();
		Object.assign(this, { pen, colours, now });
		this.lanes = new Map(list.map((m, i) => [m.id, this.rows[i]]));
		const placed = list.filter((m) => this.lanes.get(m.id)), y = (m) => this.lanes.get(m.id).y;
		this.texts = [];
		this.drawSlow(playback);
		this.drawMessages(playback, false);
		placed.forEach((m) => this.drawMember(m, y(m)));
		this.drawMessages(playback, true);
		this.texts.forEach((text) => this.write(...text));
		placed.forEach((m) => this.drawVotes(playback, m, y(m)));
		pen.box(this.edge, 0, 1.5 * this.size, this.height, { fill: colours.accent });
	}

	x(time) {
		return this.edge - (this.now - time) * this.scale;
	}

	font(fill, size, weight = 600) {
		return { fill, size: Math.round(size * this.unit), weight };
	}

	drawSlow(playback) {
		const { pen, colours } = this, text = say("slow-motion"), font = this.font(colours.cut, 0.62);
		for (const { x, end } of playback.slow) {
			const from = Math.max(0, this.x(x)), to = Math.min(this.edge, this.x(end));
			if (to <= 0 || to - from < 2)
				continue;
			pen.box(from, 0, to - from, this.height, { fill: colours["cut-ground"] });
			if (to - from > pen.widthOf(text, font) + 10)
				pen.text(text, from + 6, 0.55 * this.unit, font);
		}
	}

	// --- members --------------------------------------------------------------------------------

	drawMember(member, y) {
		const { pen, colours, edge } = this, { bands } = member;
		pen.box(0, Math.round(y), edge, 1, { fill: colours.rule });
		for (let k = Math.max(0, placeAt(bands, this.now - edge / this.scale)); k < bands.length && bands[k].x <= this.now; k++) {
			const from = Math.max(-20, this.x(bands[k].x)), to = Math.min(edge, k + 1 < bands.length ? this.x(bands[k + 1].x) : edge);
			const { role } = bands[k], gap = to < edge && role !== "-" && role !== "P" ? 1.5 : 0;
			if (to <= from)
				continue;
			drawBand(pen, role, from, y, Math.max(1, to - from - gap), HALF[role] * this.size, { bold: 1.5 });
			if (role !== "-")
				this.texts.push([bands[k], Math.max(0, from), to, y]);
		}
	}

	// Labels a band with the longest text that fits.
	write({ role, term }, from, to, y) {
		const { pen } = this, font = this.font(roleColours(this.colours, role).ink, 0.78);
		const texts = [`${say(`role-${role}`)} · ${say("term")} ${term}`, `${say("term")} ${term}`, `${term}`];
		const text = texts.find((t) => pen.widthOf(t, font) + 14 < to - from);
		if (text)
			pen.text(text, from + 7, y + 1, font);
	}

	drawVotes(playback, member, y) {
		const { pen, colours, size } = this, { states } = member, font = this.font(colours["kind-vote"], 0.68, 700);
		for (let k = Math.max(1, placeAt(states, this.now - this.edge / this.scale)); k < states.length && states[k].x <= this.now; k++) {
			const { vote, x } = states[k], to = playback.members.get(vote);
			if (vote === states[k - 1].vote || !to || [states[k].role, states[k - 1].role].includes("-"))
				continue;
			const text = `✓ ${nameOf(to)}`, width = pen.widthOf(text, font) + 12, high = 1.05 * this.unit;
			const top = y < this.height / 2 ? y - HALF.L * size - high - 3 : y + HALF.L * size + 3;
			if (this.x(x) + 6 + width > this.edge)
				continue; // not yet
			pen.box(this.x(x) + 6, top, width, high, { fill: colours.panel, stroke: font.fill, width: 1.5, corner: 4 });
			pen.text(text, this.x(x) + 12, top + high / 2 + 1, font);
		}
	}

	// --- messages -------------------------------------------------------------------------------

	// Routine messages are drawn behind the members' bands, and election messages in front of them.
	drawMessages(playback, slow) {
		const { messages } = playback, first = this.now - this.edge / this.scale - LONGEST;
		this.drawn = new Map();
		for (let k = Math.max(0, placeAt(messages, first)); k < messages.length; k++)
			if (messages[k].x <= this.now && isSlow(messages[k].type) === slow)
				this.drawMessage(playback, messages[k]);
	}

	drawMessage(playback, message) {
		const from = this.lanes.get(message.from), to = this.lanes.get(message.to), { now } = this;
		if (!from || !to)
			return;
		const { x, type } = message, slow = isSlow(type), heard = message.end <= now + LONGEST;
		const gone = !heard && playback.members.get(message.to).at(Math.min(now, x + 600))?.role === "-";
		if (!heard && !slow && !gone)
			return; // one of many messages, whose other end was not recorded
		if (!slow && this.isNear(message))
			return;
		const end = heard ? message.end : x + (slow ? 500 : 1);
		const share = Math.min(1, (now - x) / Math.max(1, end - x)) * (heard || gone ? 1 : 0.55);
		const way = Math.sign(to.y - from.y), half = HALF.F * this.size;
		const line = { x1: this.x(x), y1: from.y + way * half, x2: this.x(end), y2: to.y - way * (half + 5 * this.size) };
		line.x2 = line.x1 + (line.x2 - line.x1) * share;
		line.y2 = line.y1 + (line.y2 - line.y1) * share;
		this.drawLine(message, line, slow, gone && share === 1, !heard && !gone && now - x > GIVEN_UP);
	}

	// If routine messages are too close together, only one is drawn.
	isNear({ from, to, type, x }) {
		const key = `${from} ${to} ${type}`, near = Math.abs(x - (this.drawn.get(key) ?? -Infinity)) * this.scale < Math.max(7, 3.2 * this.size);
		if (!near)
			this.drawn.set(key, x);
		return near;
	}

	drawLine({ type, line }, { x1, y1, x2, y2 }, slow, gone, lost) {
		const { pen, size } = this, group = groupOf(type), beat = GROUPS[group].id === "beat", r = (slow ? 6.2 : beat ? 2 : 4) * size ** 0.7;
		const style = { stroke: this.colours.kinds[group], alpha: slow ? 1 : beat ? 0.35 : 0.75 };
		pen.line([[x1, y1], [x2, y2]], { ...style, width: slow ? 2.2 * size ** 0.5 : beat ? 0.8 : 1.4 });
		if (gone || lost)
			pen.path((c) => lossPath(c, gone ? DOWN : LOST, x2, y2, slow ? r : 1.6 * size), { ...style, width: slow ? 2.5 : 1 });
		else
			drawMarker(pen, { group, answer: isAnswer(type), x: line }, x2, y2, r, style);
	}
}
