// SPDX-License-Identifier: Apache-2.0
// The timeline below the stage. It is the picture of the lab's timeline, for a run that is still
// growing. Drag along it to go back in time.
import { el, pointIn } from "../../../parts/dom.js";
import { AXIS_HEIGHT, Clients } from "../../../viewer/lanes.js";
import { Diagram } from "../../../viewer/diagram.js";
import { View } from "../../../viewer/view.js";

const TICK = 46; // pixels
const TALL_LANE_PX = 46; // pixels that a lane needs to show votes and commits
const NARROW_STRIP_PX = 640;
const HIDDEN_LANE_Y = -1000; // far outside the picture
// The heights of rows, in pixels. play.css leaves room for one row of clients.
const CUT_ROW = 18;
const ASKED_ROW = 17;
const LEAST_LANE = 23;
const BEGIN = -0.3; // where the axis begins, so that there is room for its first number
const AHEAD = 26; // free pixels to the right of the present

class Picture extends Diagram {
	// A line that moves with time, not from event to event.
	drawCursor(pen) {
		const { app } = this;
		const x = app.view.x(app.time / app.run.tick);
		const fill = app.colours.accent;
		pen.box(x - 1, AXIS_HEIGHT - 8, 2, app.lanes.bottom, { fill });
		pen.line(
			[
				[x - 7, AXIS_HEIGHT - 11],
				[x + 7, AXIS_HEIGHT - 11],
				[x, AXIS_HEIGHT - 2],
			],
			{ fill },
		);
	}
}

// Offers the viewer's modules the interface of an app, for a run that grows.
export class Strip {
	// go(time) shows a moment.
	constructor(go) {
		this.canvas = el("canvas", { "aria-hidden": "true" });
		this.element = el("div", { class: "strip", id: "strip" }, this.canvas);
		this.picture = new Picture(this, this.canvas, this.element);
		this.view = Object.assign(new View(), { scale: TICK, width: 0 });
		this.hidden = new Set();
		this.chosen = -1;
		this.pointed = null;
		this.seen = [];
		this.density = { draw: () => {} };
		this.watch(go);
	}

	watch(go) {
		let drags = false;
		const { element, view } = this;
		const drag = (event) => {
			const x = pointIn(element, event).x - this.lanes.gutter;
			go(view.position(Math.max(0, x)) * this.run.tick);
		};
		element.addEventListener("pointerdown", (event) => {
			if (event.button > 0) return;
			drags = true;
			element.setPointerCapture(event.pointerId);
			drag(event);
		});
		element.addEventListener("pointermove", (event) => {
			if (drags) drag(event);
		});
		for (const end of ["pointerup", "pointercancel"]) {
			element.addEventListener(end, () => {
				drags = false;
			});
		}
	}

	begin({ run, axis }) {
		this.run = run;
		this.axis = axis;
		this.ops = "";
		this.view.left = BEGIN;
		this.layout = "";
		this.drawn = "";
	}

	// Lays out the lanes of the nodes on the stage.
	layOut(places, width, height) {
		const { run } = this;
		const cuts = run.cuts.length ? CUT_ROW : 0;
		const { rows } = this.clients;
		const key = [places, width, height, cuts, rows].join();
		if (this.layout === key) return;
		this.layout = key;

		const narrow = width < NARROW_STRIP_PX;
		const clientsHeight = rows ? rows * ASKED_ROW + 4 : 0;
		const top = AXIS_HEIGHT + cuts + clientsHeight;
		const lane = (height - top) / Math.max(1, places.length);
		const middleOf = (place) => {
			const row = places.indexOf(place);
			return row < 0 ? HIDDEN_LANE_Y : top + lane * (row + 0.5);
		};
		this.lanes = {
			width,
			height,
			narrow,
			lane,
			bottom: height,
			gutter: narrow ? 34 : 80,
			cutTop: AXIS_HEIGHT,
			cutHeight: cuts,
			clientTop: AXIS_HEIGHT + cuts + 2,
			clientRow: ASKED_ROW,
			clientRows: rows,
			y: run.ids.map((_, place) => middleOf(place)),
		};

		for (const mark of ["vote", "commit", "note"]) {
			if (lane < TALL_LANE_PX) this.hidden.add(`mark:${mark}`);
			else this.hidden.delete(`mark:${mark}`);
		}
		this.view.width = width - this.lanes.gutter;
	}

	draw(scene, colours, places) {
		if (this.places !== places.length) {
			this.places = places.length;
			this.element.style.setProperty("--lanes", places.length);
		}
		const { run, view, axis, element } = this;
		const { clientWidth: width, clientHeight: height } = element;
		if (!width || !height) return;
		this.colours = colours;
		this.time = scene.time;
		this.cursor = scene.event;

		const spare = height - AXIS_HEIGHT - CUT_ROW - 4 - places.length * LEAST_LANE;
		const rows = Math.max(1, Math.min(2, Math.floor(spare / ASKED_ROW)));
		const ops = [run.ops.length, run.answeredBy.size, rows].join();
		if (this.ops !== ops) {
			this.ops = ops;
			this.clients = new Clients(run, axis, rows);
		}
		this.layOut(places, width, height);

		// The present is at the right edge. The view scrolls back if an earlier moment is chosen.
		const span = (view.width - AHEAD) / view.scale;
		const at = scene.time / run.tick;
		if (at >= axis.end - 0.001) view.left = Math.max(BEGIN, axis.end - span);
		else if (at < view.left + span * 0.1) view.left = Math.max(BEGIN, at - span * 0.1);
		else if (at > view.left + span) view.left = at - span;

		// A change of less than half a pixel needs no new drawing.
		const key = [
			Math.round(2 * at * view.scale),
			Math.round(2 * view.left * view.scale),
			run.count,
			run.messages.length,
			colours.panel,
			this.layout,
		].join();
		if (this.drawn === key) return;
		this.drawn = key;
		this.picture.draw();
	}
}
