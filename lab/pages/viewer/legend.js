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
	const half = HALF[role] - (role === "P" ? 1 : 2);
	drawBand(pen, role, 2, HEIGHT / 2, WIDTH - 4, half, { hatch: pen.colours.soft });
}

function messageSample(pen, group, delivery = ARRIVED, copy = false) {
	const reachesReceiver = delivery === ARRIVED || delivery === DOWN;
	const end = reachesReceiver ? WIDTH - 8 : WIDTH * 0.6;
	const sizes = { width: 2, marker: 5, loss: 4.5, lossWidth: 2 };
	drawArrow(pen, { group, delivery, copy }, [2, HEIGHT / 2, end, HEIGHT / 2], sizes);
}

function markSample(pen, mark) {
	const { colours } = pen;
	const x = WIDTH / 2;
	const y = HEIGHT / 2;
	const width = 1.8;
	switch (mark) {
		case "vote": {
			const style = { stroke: colours["kind-vote"], width };
			const checkMark = [
				[x - 5, y],
				[x - 1, y + 4],
				[x + 5, y - 4],
			];
			pen.box(x - 9, y - 7.5, 18, 15, { ...style, corner: 4 });
			pen.line(checkMark, style);
			break;
		}
		case "commit": {
			const style = { fill: colours.good, stroke: colours.good, width: 1.5 };
			pen.path((c) => shapePath(c, "up", x, y, 4.5), style);
			break;
		}
		case "note":
			drawFlag(pen, x - 4, y + 7, width);
			break;
		case "client":
			pen.box(4, y - 5, WIDTH - 8, 10, { fill: colours["kind-prop"], alpha: 0.25 });
			pen.box(4, y - 5, WIDTH - 8, 10, { stroke: colours["kind-prop"], width });
			break;
		case "tick":
			for (const [i, height] of [4, 4, 14, 4].entries()) {
				pen.box(7 + 5 * i, y + 7 - height, 1.2, height, { fill: colours.soft });
			}
	}
}

// The legend lists only the things that occur in the run.
export class Legend {
	constructor(app) {
		this.app = app;
		this.items = [];
		this.reset = el(
			"button",
			{ type: "button", class: "reset", hidden: true, onclick: () => app.showAll() },
			say("show-all"),
		);
		this.element = el(
			"section",
			{ class: "legend", "aria-label": say("legend") },
			this.roleGroup(app.run),
			this.kindGroup(app.run),
			this.deliveryGroup(app.run),
			this.markGroup(app.run),
			this.reset,
		);
	}

	roleGroup(run) {
		const present = new Set(run.after.map((view) => view.role));
		const roles = ROLES.filter((role) => present.has(role));
		return this.group("role", roles, roleSample);
	}

	kindGroup(run) {
		const present = new Set(run.messages.map((m) => m.group));
		const all = GROUPS.map((group) => group.id);
		const kinds = all.filter((_, i) => present.has(i));
		return this.group("kind", kinds, (pen, kind) => messageSample(pen, all.indexOf(kind)));
	}

	deliveryGroup(run) {
		const present = new Set(run.messages.map((m) => m.delivery));
		if (run.messages.some((m) => m.copy)) present.add(COPY);
		present.delete(ARRIVED);

		const deliveries = DELIVERIES.filter((_, i) => present.has(i));
		return this.group("delivery", deliveries, (pen, delivery) => {
			const { group } = run.messages[0];
			if (delivery === "copy") messageSample(pen, group, ARRIVED, true);
			else messageSample(pen, group, DELIVERIES.indexOf(delivery));
		});
	}

	markGroup(run) {
		const counts = {
			vote: run.votes.length,
			commit: run.commits.length,
			note: run.notes.length,
			client: run.ops.length,
			tick: run.count,
		};
		const marks = MARKS.filter((mark) => counts[mark] > 0);
		return this.group("mark", marks, markSample);
	}

	// draw(pen, id) draws the sample of an item.
	group(what, ids, draw) {
		if (!ids.length) return null;
		const items = ids.map((id) => this.item(what, id, draw));
		this.items.push(...items);

		const name = say(`legend-${what}`);
		return el(
			"div",
			{ class: "legend-group", role: "group", "aria-label": name },
			el("span", { class: "legend-name", "aria-hidden": "true" }, name),
			items.map((item) => item.button),
		);
	}

	item(what, id, draw) {
		const canvas = el("canvas", { "aria-hidden": "true" });
		canvas.style.width = `${WIDTH}px`;
		canvas.style.height = `${HEIGHT}px`;

		const key = `${what}:${id}`;
		const onclick = () => this.app.toggle(key);
		const button = el(
			"button",
			{ type: "button", class: "legend-item", "data-key": key, onclick },
			canvas,
			el("span", {}, say(`${what}-${id}`)),
		);
		return { key, canvas, button, draw: (pen) => draw(pen, id) };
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
