// SPDX-License-Identifier: Apache-2.0
// Draws the ranges as columns of equal width. From the top, a column shows its size, its leader,
// its first key, and the role of each node. If there are too many ranges, a column stands for
// several, and shows shares.
import { Pen } from "../parts/pen.js";
import { say } from "../parts/words.js";
import { keyText } from "./view.js";

const NARROWEST = 7; // pixels of a column
const FRESH = 2000; // milliseconds for which a split is marked
const ASLEEP = 0.5; // the opacity of a range that sleeps
const FOLLOWS = 0.35; // the opacity of a follower
const THIN = 0.36; // the height of a follower, as a share of a leader's
const KEY_LABEL_LENGTH = 16; // characters

// The share of a column's parts that pass a test.
const shareOfColumn = ({ parts }, test) => parts.filter(test).length / parts.length;

// Returns 1, 2 or 5 times a power of ten, so that each column is wide enough.
function partsPerColumn(count, width) {
	const least = Math.max(1, (count * NARROWEST) / Math.max(width, NARROWEST));
	const power = 10 ** Math.floor(Math.log10(least));
	return [1, 2, 5, 10].find((factor) => factor * power >= least) * power;
}

export class Chart {
	// lanes are the elements to the left of the canvas. Each gives its height to a row of the
	// chart.
	constructor(canvas, lanes, view, colours) {
		const { width, height, top } = canvas.getBoundingClientRect();
		this.view = view;
		this.colours = colours;
		this.width = width;
		this.height = height;
		this.pen = new Pen(canvas, width, height, colours);
		this.em = parseFloat(getComputedStyle(canvas).fontSize);
		this.each = partsPerColumn(view.parts.length, width);
		this.labels = []; // { left, right, y } of the labels that are drawn

		const boxes = lanes.map((lane) => lane.getBoundingClientRect());
		const rows = boxes.map((box) => ({ y: box.top - top, height: box.height }));
		[this.sizes, this.bar, this.keys, ...this.nodeRows] = rows;
	}

	// slid runs from 0 to 1 while the cuts move to their new places. chosen is the index of a part,
	// or -1.
	draw(slid, chosen, now) {
		const { pen, colours, view, em, each } = this;
		const cuts = [];
		for (let i = 0; i < view.parts.length; i += each) {
			const parts = view.parts.slice(i, i + each);
			const x = this.leftEdge(i, slid);
			const pitch = this.leftEdge(i + each, slid) - x;
			if (chosen >= i && chosen < i + each) {
				const style = { fill: colours.sunken, stroke: colours.faint, corner: 3 };
				pen.box(x, 0, pitch, this.height, style);
			}

			const space = Math.min(pitch / 6, em / 4);
			this.drawColumn(parts, x + space / 2, pitch - space);
			if (i > 0) {
				const fresh = parts.some((part) => now - part.cutAt < FRESH);
				cuts.push({ x, key: parts[0].start, fresh });
			}
		}

		const limitLine = [0, this.width].map((x) => [x, this.sizes.y + 1.4 * em]);
		pen.line(limitLine, { stroke: colours.faint, dash: [5, 4] });
		this.drawCuts(cuts);
	}

	// Where part i begins, in pixels.
	leftEdge(i, slid) {
		const { parts } = this.view;
		const to = Math.min(1, i / parts.length);
		const from = parts[i]?.from ?? to;
		return (from + (to - from) * slid) * this.width;
	}

	hueOf(node) {
		if (node.state !== "up" || !node.hue) return this.colours["role-down"];
		return this.colours[`kind-${node.hue}`];
	}

	drawColumn(parts, x, width) {
		const column = { parts, x, width, corner: Math.min(width / 6, this.em / 4) };
		this.drawSize(column);
		this.drawLeaders(column);
		if (this.each === 1) this.drawLeaderName(column);
		this.view.rows.forEach((node, i) => this.drawRoles(column, node, this.nodeRows[i]));
	}

	// Draws boxes { height, style } below each other, around the middle of a row.
	drawStack(column, row, boxes) {
		const corner = column.parts.length > 1 ? 0 : column.corner;
		const total = boxes.reduce((sum, box) => sum + box.height, 0);
		let y = row.y + (row.height - total) / 2;
		for (const { height, style } of boxes) {
			if (height > 0) this.pen.box(column.x, y, column.width, height, { ...style, corner });
			y += height;
		}
	}

	drawSize({ parts, x, width, corner }) {
		const { pen, colours, view, em, sizes } = this;
		const largest = Math.max(...parts.map((part) => part.bytes));
		const height = Math.min(1, largest / view.limit) * (sizes.height - 1.6 * em);
		const bottom = sizes.y + sizes.height - 0.2 * em;
		pen.box(x, bottom - height, width, height, { fill: colours["role-F"], corner });
	}

	drawLeaders(column) {
		const { colours, view, bar } = this;
		const alpha = column.parts.every((part) => part.asleep) ? ASLEEP : 1;
		const led = view.rows.map((node) => ({
			height: bar.height * shareOfColumn(column, (part) => part.leader === node.id),
			style: { fill: this.hueOf(node), alpha },
		}));
		const leaderless = {
			height: bar.height * shareOfColumn(column, (part) => !view.nodes[part.leader - 1]),
			style: { stroke: colours.faint, dash: [3, 3] },
		};
		this.drawStack(column, bar, [...led, leaderless]);
	}

	drawLeaderName({ parts, x, width }) {
		const { pen, colours, view, em, bar } = this;
		const [part] = parts;
		if (part.gap) return;

		const name = part.leader ? view.node(part.leader).name : "?";
		const style = {
			size: Math.min(1.3 * em, Math.max(0.8 * em, width / 2)),
			weight: 650,
			align: "center",
			fill: part.leader && !part.asleep ? colours.panel : colours.ink,
		};
		if (pen.widthOf(name, style) + 4 < width) {
			pen.text(name, x + width / 2, bar.y + bar.height / 2, style);
		}
	}

	drawRoles(column, node, row) {
		const isFollower = (part) => part.leader !== node.id && part.members.includes(node.id);
		const learns = shareOfColumn(column, (part) => part.learner === node.id);
		const follows = shareOfColumn(column, isFollower);
		const leads = shareOfColumn(column, (part) => part.leader === node.id);

		const full = Math.min(0.7 * row.height, 3 * this.em);
		const fill = this.hueOf(node);
		this.drawStack(column, row, [
			{ height: full * THIN * learns, style: { stroke: fill, width: 1.5, dash: [3, 2] } },
			{ height: full * THIN * follows, style: { fill, alpha: FOLLOWS } },
			{ height: full * leads, style: { fill } },
		]);
	}

	// Draws a label unless it would touch an earlier one. Returns whether it is drawn.
	drawLabel(text, x, y, style) {
		const { pen, em, labels } = this;
		const width = pen.widthOf(text, style);
		const left = Math.max(0, Math.min(x - width / 2, this.width - width));
		const right = left + width;
		const touches = (other) => left <= other.right + em && right >= other.left - em;
		if (labels.some((other) => other.y === y && touches(other))) return false;

		pen.text(text, left, y, style);
		labels.push({ left, right, y });
		return true;
	}

	// Draws a line from top down to the row of keys.
	drawCutLine(x, top, style) {
		const bottom = this.keys.y + 0.45 * this.em;
		const points = [top, bottom].map((y) => [x, y]);
		this.pen.line(points, style);
	}

	// Labels as many cuts as there is room for, the new ones first.
	drawCuts(cuts) {
		const { colours, em, sizes, keys, width } = this;
		const plain = { size: 0.85 * em, fill: colours.soft };
		const bold = { ...plain, fill: colours.ink, weight: 700 };
		const boldLine = { stroke: colours.ink, width: Math.max(2, em / 6), round: true };
		const y = keys.y + 1.1 * em;

		if (!cuts.length) this.drawLabel(say("all-keys"), width / 2, y, plain);
		for (const { x, key } of cuts.filter((cut) => cut.fresh)) {
			this.drawCutLine(x, sizes.y + 1.3 * em, boldLine);
			this.drawLabel(say("split-mark"), x, sizes.y + 0.7 * em, bold);
			if (this.each === 1) this.drawLabel(keyText(key, KEY_LABEL_LENGTH), x, y, bold);
		}
		for (const { x, key } of cuts) {
			const isDrawn = this.drawLabel(keyText(key, KEY_LABEL_LENGTH), x, y, plain);
			if (isDrawn) this.drawCutLine(x, keys.y, { stroke: colours.faint });
		}
	}
}
