// SPDX-License-Identifier: Apache-2.0
// Draws the ranges as columns of equal width. From the top, a column shows its size, its leader,
// its first key, and the role of each node. If there are too many ranges, a column stands for
// several, and shows shares.
import { Pen } from "../parts/pen.js";
import { say } from "../parts/words.js";
import { keyText } from "./view.js";

const NARROWEST = 7; // pixels of a column
const FRESH = 2000; // milliseconds for which a split is marked
const ASLEEP = 0.5;
const FOLLOWS = 0.35; // opacities
const THIN = 0.36; // the height of a follower, as a share of a leader's

export class Chart {
	// lanes are the elements to the left of the canvas. Each gives its height to a row of the
	// chart.
	constructor(canvas, lanes, view, colours) {
		const { width, height, top } = canvas.getBoundingClientRect();
		Object.assign(this, {
			view,
			colours,
			width,
			height,
			pen: new Pen(canvas, width, height, colours),
		});
		this.em = parseFloat(getComputedStyle(canvas).fontSize);
		[this.sizes, this.bar, this.keys, ...this.rows] = lanes
			.map((lane) => lane.getBoundingClientRect())
			.map((box) => ({ y: box.top - top, h: box.height }));
		const least = Math.max(1, (view.parts.length * NARROWEST) / Math.max(width, NARROWEST));
		// parts per column
		this.each = [1, 2, 5, 10]
			.map((n) => n * 10 ** Math.floor(Math.log10(least)))
			.find((n) => n >= least);
	}

	// slid runs from 0 to 1 while the cuts move to their new places. chosen is the index of a part,
	// or -1.
	draw(slid, chosen, now) {
		const { parts } = this.view;
		const { pen, colours, em, each } = this;
		const cuts = [];
		const edge = (i) => {
			const to = Math.min(1, i / parts.length);
			const from = parts[i]?.from ?? to;
			return (from + (to - from) * slid) * this.width;
		};
		for (let i = 0; i < parts.length; i += each) {
			const column = parts.slice(i, i + each);
			const x = edge(i);
			const pitch = edge(i + each) - x;
			const space = Math.min(pitch / 6, em / 4);
			if (chosen >= i && chosen < i + each) {
				pen.box(x, 0, pitch, this.height, {
					fill: colours.sunken,
					stroke: colours.faint,
					corner: 3,
				});
			}
			this.drawColumn(column, x + space / 2, pitch - space);
			if (i) {
				cuts.push({
					x,
					key: parts[i].start,
					fresh: column.some((part) => now - part.cutAt < FRESH),
				});
			}
		}
		pen.line(
			[0, this.width].map((x) => [x, this.sizes.y + 1.4 * em]),
			{ stroke: colours.faint, dash: [5, 4] },
		);
		this.drawCuts(cuts);
	}

	hueOf(node) {
		return this.colours[node.state === "up" && node.hue ? `kind-${node.hue}` : "role-down"];
	}

	drawColumn(column, x, w) {
		const { pen, colours, view, em, sizes, bar } = this;
		const corner = Math.min(w / 6, em / 4);
		const [first] = column;
		const share = (test) => column.filter(test).length / column.length;
		const alpha = column.every((part) => part.asleep) ? ASLEEP : 1;
		// Draws boxes [height, style] below each other, around the middle of a row.
		const stack = (row, boxes) =>
			boxes.reduce(
				(y, [h, style]) => {
					if (h > 0) {
						pen.box(x, y, w, h, { ...style, corner: column.length > 1 ? 0 : corner });
					}
					return y + h;
				},
				row.y + (row.h - boxes.reduce((sum, [h]) => sum + h, 0)) / 2,
			);

		const full =
			Math.min(1, Math.max(...column.map((part) => part.bytes)) / view.limit) *
			(sizes.h - 1.6 * em);
		pen.box(x, sizes.y + sizes.h - 0.2 * em - full, w, full, {
			fill: colours["role-F"],
			corner,
		});
		stack(bar, [
			...view.rows.map((node) => [
				bar.h * share((part) => part.leader === node.id),
				{ fill: this.hueOf(node), alpha },
			]),
			[
				bar.h * share((part) => !view.nodes[part.leader - 1]),
				{ stroke: colours.faint, dash: [3, 3] },
			],
		]);
		const label = {
			size: Math.min(1.3 * em, Math.max(0.8 * em, w / 2)),
			weight: 650,
			align: "center",
		};
		const name = first.leader ? view.node(first.leader).name : "?";
		if (this.each === 1 && !first.gap && pen.widthOf(name, label) + 4 < w) {
			pen.text(name, x + w / 2, bar.y + bar.h / 2, {
				...label,
				fill: first.leader && alpha === 1 ? colours.panel : colours.ink,
			});
		}

		view.rows.forEach((node, i) => {
			const row = this.rows[i];
			const h = Math.min(0.7 * row.h, 3 * em);
			const fill = this.hueOf(node);
			stack(row, [
				[
					h * THIN * share((part) => part.learner === node.id),
					{ stroke: fill, width: 1.5, dash: [3, 2] },
				],
				[
					h *
						THIN *
						share((part) => part.leader !== node.id && part.members.includes(node.id)),
					{ fill, alpha: FOLLOWS },
				],
				[h * share((part) => part.leader === node.id), { fill }],
			]);
		});
	}

	// Labels as many cuts as there is room for, the new ones first.
	drawCuts(cuts) {
		const { pen, colours, em, keys, width } = this;
		const taken = [];
		const plain = { size: 0.85 * em, fill: colours.soft };
		const put = (text, x, y, style) => {
			const w = pen.widthOf(text, style);
			const left = Math.max(0, Math.min(x - w / 2, width - w));
			const fits = taken.every(
				(other) => other.y !== y || left > other.right + em || left + w < other.left - em,
			);
			if (fits) {
				pen.text(text, left, y, style);
				taken.push({ left, right: left + w, y });
			}
			return fits;
		};
		const y = keys.y + 1.1 * em;
		const bold = { ...plain, fill: colours.ink, weight: 700 };
		for (const { x, key } of cuts.filter((cut) => cut.fresh)) {
			pen.line(
				[
					[x, this.sizes.y + 1.3 * em],
					[x, keys.y + 0.45 * em],
				],
				{ stroke: colours.ink, width: Math.max(2, em / 6), round: true },
			);
			put(say("split-mark"), x, this.sizes.y + 0.7 * em, bold);
			if (this.each === 1) put(keyText(key, 16), x, y, bold);
		}
		if (!cuts.length) put(say("all-keys"), width / 2, y, plain);
		for (const { x, key } of cuts) {
			if (put(keyText(key, 16), x, y, plain)) {
				pen.line(
					[
						[x, keys.y],
						[x, keys.y + 0.45 * em],
					],
					{ stroke: colours.faint },
				);
			}
		}
	}
}
