// SPDX-License-Identifier: Apache-2.0
// Shows the playback with the lanes of the lab's timeline (lab/pages/viewer). Here time runs, and
// the right edge is the present. Positions on the axis are milliseconds, and the picture is
// enlarged to be read from afar.
import { el } from "../parts/dom.js";
import { ARRIVED, DOWN, GROUPS, LOST, groupOf, isAnswer } from "../parts/kinds.js";
import { Pen } from "../parts/pen.js";
import { markerSign } from "../parts/shapes.js";
import { say } from "../parts/words.js";
import { drawArrow, lineBetween } from "../viewer/arrows.js";
import { drawBands, drawGround, drawTerms } from "../viewer/bands.js";
import { drawVotes } from "../viewer/marks.js";
import { View } from "../viewer/view.js";
import { isSlow, placeAt } from "./playback.js";
import { nameOf } from "./live_words.js";

const LOST_AFTER_MS = 1500; // a message that is not received by then counts as lost
const LONGEST_FLIGHT_MS = 4000;
const NEAREST_PX = 5; // of two routine messages that are closer than this, only one is drawn
const IN_KEY = ["beat", "app", "prop", "read", "prevote", "vote", "snap"];
const STYLES = {
	slow: { width: 2, marker: 6, loss: 5, lossWidth: 2 },
	beat: { width: 0.6, marker: 1.8, loss: 1.5, lossWidth: 0.6, alpha: 0.35 },
	routine: { width: 1, marker: 4, loss: 2.5, lossWidth: 1, alpha: 0.75 },
};
const MILLISECONDS = { nearest: (time) => time }; // an axis on which each event stands at its time

// Returns the legend of the markers.
export function markerKey(colours) {
	const item = (word, message, style) =>
		el("span", {}, markerSign(colours, message, 22, 6.5, style), say(word));

	const items = [];
	for (const [group, { id }] of GROUPS.entries()) {
		if (IN_KEY.includes(id)) items.push(item(`kind-${id}`, { group }));
	}
	items.push(item("answer", { group: 0, answer: true }, { stroke: colours.soft }));
	return items;
}

// Returns the playback up to `now` in the form of the viewer's Run, as far as the lanes need it.
function runUntil(playback, members, now) {
	const votes = members.flatMap((member, place) =>
		member.votes
			.filter(({ x, to }) => x <= now && playback.members.has(to))
			.map(({ x, to }) => ({ event: x, place, vote: to })),
	);
	return {
		ids: members.map(({ id }) => id),
		bands: members.map(({ bands }) => bands.filter(({ from }) => from <= now)),
		votes: votes.sort((a, b) => a.event - b.event),
		nameOf: (id) => nameOf(playback.member(id)),
		votesUpTo: ({ vote }) => [nameOf(playback.member(vote))], // a member votes once in a term
		cuts: [],
		place: [],
	};
}

// rows are the elements beside the canvas, one for each member. unit is the page's font size.
export function drawPicture(canvas, rows, unit, playback, colours, now) {
	const members = playback.list();
	// After a change of members, the rows follow within a frame or two.
	if (!members.length || members.length !== rows.length) return;

	const box = canvas.getBoundingClientRect();
	const rowBoxes = rows.map((row) => row.getBoundingClientRect());
	const rowHeight = Math.min(...rowBoxes.map((row) => row.height));
	const zoom = Math.max(1, Math.min(rowHeight / 70, unit / 10));
	const height = box.height / zoom;
	const width = box.width / zoom - 10;
	const spanMs = Math.max(4500, Math.min(14000, box.width * 9));
	const pen = new Pen(canvas, width + 10, height, colours, zoom * (devicePixelRatio || 1));

	// The viewer's drawing functions need these parts of its App.
	const view = Object.assign(new View(), { width, scale: width / spanMs, left: now - spanMs });
	const app = {
		view,
		colours,
		axis: MILLISECONDS,
		run: runUntil(playback, members, now),
		hidden: new Set(),
		chosen: -1,
		cursor: now,
		lanes: {
			lane: rowHeight / zoom,
			y: rowBoxes.map((row) => (row.top - box.top + row.height / 2) / zoom),
		},
	};

	const x = (time) => view.x(Math.min(time, now));
	pen.inside(
		(c) => c.rect(0, 0, width, height),
		() => {
			drawSlowMotion(pen, playback.slow, x, height);
			drawGround(pen, app, x);
			drawMessages(pen, app, playback, false);
			drawBands(pen, app, x);
			drawMessages(pen, app, playback, true);
			drawVotes(pen, app, x);
			// the term of an unreachable member is unknown
			drawTerms(pen, { ...app, hidden: new Set(["role:-"]) }, x);
		},
	);
	pen.box(width, 0, 2, height, { fill: colours.accent });
}

function drawSlowMotion(pen, stretches, x, height) {
	const text = say("slow-motion");
	const font = { fill: pen.colours.cut, size: 11, weight: 600 };
	for (const stretch of stretches) {
		const from = Math.max(0, x(stretch.x));
		const to = x(stretch.end);
		if (to - from >= 1) {
			pen.box(from, 0, to - from, height, { fill: pen.colours["cut-ground"] });
		}
		if (to - from > pen.widthOf(text, font) + 8) pen.text(text, from + 4, 8, font);
	}
}

// Returns { delivery, end, share } of a message at `now`: share is the part of its line that it has
// covered. Returns null for a routine message whose receipt was not recorded.
function flightOf(playback, { x, end, to, type }, now) {
	const share = (until) => Math.min(1, (now - x) / Math.max(1, until - x));
	if (end <= now + LONGEST_FLIGHT_MS) return { delivery: ARRIVED, end, share: share(end) };

	const assumedEnd = x + (isSlow(type) ? 500 : 1);
	const covered = share(assumedEnd);
	const receiver = playback.member(to).at(Math.min(now, x + 600));
	if (receiver?.role === "-") {
		return { delivery: covered < 1 ? ARRIVED : DOWN, end: assumedEnd, share: covered };
	}
	if (!isSlow(type)) return null;
	if (now - x > LOST_AFTER_MS) return { delivery: LOST, end: assumedEnd, share: 1 };
	return { delivery: ARRIVED, end: assumedEnd, share: covered * 0.55 };
}

function liveArrowStyle(type) {
	if (isSlow(type)) return STYLES.slow;
	return GROUPS[groupOf(type)].id === "beat" ? STYLES.beat : STYLES.routine;
}

// Draws either the messages of elections and snapshots (slow), or the routine ones.
function drawMessages(pen, app, playback, slow) {
	const { view, run, cursor: now } = app;
	const first = Math.max(0, placeAt(playback.messages, view.left - LONGEST_FLIGHT_MS));
	const lastDrawn = new Map();
	for (const message of playback.messages.slice(first)) {
		const { x, type, line } = message;
		if (x > now || isSlow(type) !== slow) continue;

		const from = run.ids.indexOf(message.from);
		const to = run.ids.indexOf(message.to);
		if (from < 0 || to < 0 || from === to) continue;

		const flight = flightOf(playback, message, now);
		if (!flight) continue;

		const key = `${from} ${to} ${type}`;
		const previous = lastDrawn.get(key) ?? -Infinity;
		if (!slow && Math.abs(x - previous) * view.scale < NEAREST_PX) continue;
		lastDrawn.set(key, x);

		const { delivery, end, share } = flight;
		const m = { from, to, delivery, group: groupOf(type), answer: isAnswer(type), x: line };
		const [x1, y1, x2, y2] = lineBetween(app, m, view.x(x), view.x(end));
		const covered = [x1, y1, x1 + (x2 - x1) * share, y1 + (y2 - y1) * share];
		drawArrow(pen, m, covered, liveArrowStyle(type));
	}
}
