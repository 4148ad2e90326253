// SPDX-License-Identifier: Apache-2.0
// The legend. A click on an item hides or shows the things of that kind.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { drawArrow } from "./arrows.js";
import { Pen } from "../parts/pen.js";
import { drawBand, drawFlag, shapePath } from "../parts/shapes.js";
import { GROUPS, ROLES, DELIVERIES, MARKS, HALF, ARRIVED, DOWN, COPY } from "../parts/kinds.js";

const WIDTH = 30;
const HEIGHT = 22;

function roleSample(pen, role) {
	drawBand(pen, role, 2, HEIGHT / 2, WIDTH - 4, HALF[role] - (role === "P" ? 1 : 2), {
		hatch: pen.colours.soft,
	});
}

function messageSample(pen, group, delivery = ARRIVED, copy = false) {
	const line = [
		2,
		HEIGHT / 2,
		delivery === ARRIVED || delivery === DOWN ? WIDTH - 8 : WIDTH * 0.6,
		HEIGHT / 2,
	];
	drawArrow(pen, { group, delivery, copy }, line, {
		width: 2,
		marker: 5,
		loss: 4.5,
		lossWidth: 2,
	});
}

function markSample(pen, mark) {
	const { colours } = pen;
	const x = WIDTH / 2;
	const y = HEIGHT / 2;
	const width = 1.8;
	switch (mark) {
		case "vote":
			pen.box(x - 9, y - 7.5, 18, 15, { stroke: colours["kind-vote"], width, corner: 4 });
			return pen.line(
				[
					[x - 5, y],
					[x - 1, y + 4],
					[x + 5, y - 4],
				],
				{ stroke: colours["kind-vote"], width },
			);
		case "commit":
			return pen.path((c) => shapePath(c, "up", x, y, 4.5), {
				fill: colours.good,
				stroke: colours.good,
				width: 1.5,
			});
		case "note":
			return drawFlag(pen, x - 4, y + 7, width);
		case "client":
			pen.box(4, y - 5, WIDTH - 8, 10, { fill: colours["kind-prop"], alpha: 0.25 });
			return pen.box(4, y - 5, WIDTH - 8, 10, { stroke: colours["kind-prop"], width });
		default:
			for (const at of [7, 12, 17, 22]) {
				pen.box(at, at === 17 ? y - 7 : y + 3, 1.2, at === 17 ? 14 : 4, {
					fill: colours.soft,
				});
			}
	}
}

export class Legend {
	constructor(app) {
		this.app = app;
		this.items = [];
		const { run } = app;
		const kinds = new Set(run.messages.map((m) => m.group));
		const roles = new Set(run.after.map((v) => v.role));
		const deliveries = new Set(
			run.messages.flatMap((m) => (m.copy ? [m.delivery, COPY] : [m.delivery])),
		);
		const has = {
			vote: run.votes.length,
			commit: run.commits.length,
			note: run.notes.length,
			client: run.ops.length,
			tick: run.count,
		};
		const most = [...kinds][0] ?? 0;
		this.reset = el(
			"button",
			{ type: "button", class: "reset", hidden: true, onclick: () => app.showAll() },
			say("show-all"),
		);
		this.element = el(
			"section",
			{ class: "legend", "aria-label": say("legend") },
			this.group(
				"role",
				ROLES.filter((r) => roles.has(r)),
				roleSample,
			),
			this.group(
				"kind",
				GROUPS.filter((_, i) => kinds.has(i)).map((g) => g.id),
				(pen, id) =>
					messageSample(
						pen,
						GROUPS.findIndex((g) => g.id === id),
					),
			),
			this.group(
				"delivery",
				DELIVERIES.filter((_, i) => deliveries.has(i) && i !== ARRIVED),
				(pen, delivery) =>
					messageSample(
						pen,
						most,
						delivery === "copy" ? ARRIVED : DELIVERIES.indexOf(delivery),
						delivery === "copy",
					),
			),
			this.group(
				"mark",
				MARKS.filter((m) => has[m]),
				markSample,
			),
			this.reset,
		);
	}

	group(what, ids, draw) {
		if (!ids.length) return null;
		return el(
			"div",
			{ class: "legend-group", role: "group", "aria-label": say(`legend-${what}`) },
			el("span", { class: "legend-name", "aria-hidden": "true" }, say(`legend-${what}`)),
			...ids.map((id) => {
				const key = `${what}:${id}`;
				const canvas = el("canvas", { "aria-hidden": "true" });
				canvas.style.width = `${WIDTH}px`;
				canvas.style.height = `${HEIGHT}px`;
				const button = el(
					"button",
					{
						type: "button",
						class: "legend-item",
						"data-key": key,
						onclick: () => this.app.toggle(key),
					},
					canvas,
					el("span", {}, say(`${what}-${id}`)),
				);
				this.items.push({ key, canvas, button, draw: (pen) => draw(pen, id) });
				return button;
			}),
		);
	}

	draw() {
		for (const { canvas, draw } of this.items) {
			draw(new Pen(canvas, WIDTH, HEIGHT, this.app.colours));
		}
	}

	update() {
		for (const { key, button } of this.items) {
			button.setAttribute("aria-pressed", String(!this.app.hidden.has(key)));
		}
		this.reset.hidden = !this.app.hidden.size;
	}
}
