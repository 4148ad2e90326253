// SPDX-License-Identifier: Apache-2.0
// The slider: a strip of the whole run, which shows the leaders, the failure and the visible range.
// The strip lies under an ordinary range input, which moves the cursor. When the diagram shows the
// whole run, it lines up with the strip.
import { el } from "../parts/dom.js";
import { Pen } from "../parts/pen.js";
import { eventText } from "./describe.js";
import { BEFORE } from "./view.js";
import { say } from "../parts/words.js";

const STEPS = 10000;
const STRIP_HEIGHT = 34;
// The thickness of each role's band, as a share of its lane. Later roles are drawn on top.
const THICKNESS = { F: 0.3, "-": 0.12, P: 0.85, C: 0.85, L: 1 };

export class Overview {
	constructor(app) {
		this.app = app;
		this.canvas = el("canvas", { "aria-hidden": "true" });
		this.range = el("input", {
			type: "range",
			min: 0,
			max: STEPS,
			step: 1,
			"aria-label": say("slider"),
			id: "slider",
			oninput: () => app.go(app.axis.nearest((this.range.value / STEPS) * app.axis.end)),
		});
		this.name = el("span", { class: "overview-name", "aria-hidden": "true" }, say("whole-run"));
		this.element = el("div", { class: "overview" }, this.name, this.canvas, this.range);
	}

	x(position) {
		return BEFORE + (position / this.app.axis.end) * (this.width - 2 * BEFORE);
	}

	// Draws the fixed parts of the strip. They are redrawn when the run, its axis or the colours
	// change.
	picture() {
		const { run, axis, colours } = this.app;
		const picture = el("canvas");
		const pen = new Pen(picture, this.width, STRIP_HEIGHT, colours);
		const x = (e) => this.x(axis.of(e));
		const lane = (STRIP_HEIGHT - 8) / Math.max(1, run.ids.length);

		pen.box(0, 0, this.width, STRIP_HEIGHT, { fill: colours.sunken });
		for (const { from, to } of run.cuts) {
			const width = Math.max(1, x(to) - x(from));
			pen.box(x(from), 0, width, STRIP_HEIGHT, { fill: colours["cut-ground"] });
		}

		for (const [role, share] of Object.entries(THICKNESS)) {
			const fill = colours[role === "-" ? "faint" : `role-${role}`];
			const thick = share * Math.max(1.5, lane - 1);
			const leastWidth = role === "F" ? 0.5 : 1;
			for (const [place, bands] of run.bands.entries()) {
				const top = 4 + lane * (place + 0.5) - thick / 2;
				for (const { from, to } of bands.filter((band) => band.role === role)) {
					pen.box(x(from), top, Math.max(leastWidth, x(to) - x(from)), thick, { fill });
				}
			}
		}

		if (run.failure) {
			pen.box(x(run.failure.event) - 1.5, 0, 3, STRIP_HEIGHT, { fill: colours.bad });
		}
		return picture;
	}

	layOut() {
		const { gutter, narrow } = this.app.lanes;
		this.name.hidden = narrow;
		this.element.style.setProperty("--gutter", `${gutter}px`);
		this.width = this.element.clientWidth - gutter;
		this.made = null;
	}

	draw() {
		const { view, colours, axis } = this.app;
		const veil = { fill: colours.panel, alpha: 0.6 };
		if (this.width <= 2 * BEFORE) return;
		this.made ??= this.picture();
		const pen = new Pen(this.canvas, this.width, STRIP_HEIGHT, colours);
		pen.c.drawImage(this.made, 0, 0, this.width, STRIP_HEIGHT);

		// Frame the visible range, and dim the rest.
		const from = Math.max(0, this.x(Math.max(0, view.left)));
		const to = Math.min(this.width, this.x(Math.min(axis.end, view.right)));
		pen.box(0, 0, from, STRIP_HEIGHT, veil);
		pen.box(to, 0, this.width - to, STRIP_HEIGHT, veil);
		pen.box(from + 0.75, 0.75, Math.max(3, to - from - 1.5), STRIP_HEIGHT - 1.5, {
			stroke: colours.soft,
			width: 1.5,
		});
	}

	update() {
		const { run, axis, cursor } = this.app;
		const share = (axis.at[cursor] ?? 0) / axis.end;
		this.range.value = String(Math.round(share * STEPS));

		const text = run.count ? eventText(run, cursor) : say("nothing");
		this.range.setAttribute("aria-valuetext", text);
	}
}
