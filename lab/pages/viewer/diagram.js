// SPDX-License-Identifier: Apache-2.0
// The space-time diagram. It draws only the visible part of the run.
import { Lanes, AXIS_HEIGHT } from "./lanes.js";
import { drawGround, drawBands, drawTerms } from "./bands.js";
import { drawArrows, drawLosses, drawOneArrow, messageHidden } from "./arrows.js";
import { drawMarks, drawClients } from "./marks.js";
import { HALF } from "../parts/kinds.js";
import { Pen } from "../parts/pen.js";
import { roleColours } from "../parts/shapes.js";
import { learnWords, say } from "../parts/words.js";

// With more messages than that in view, they are counted instead (density.js).
const MOST_ARROWS = 1000;
const GRID_LEAST_PX = 96; // between two lines of the grid
const SIGN_GAP_PX = 78; // no time is written this close to a sign
// A sign is the label above a marked event.
const SIGN_FONT = { weight: 600, align: "center", baseline: "alphabetic" };

// Rounds up to 1, 2 or 5 times a power of ten.
function niceStep(least) {
	const power = 10 ** Math.floor(Math.log10(least));
	return [1, 2, 5, 10].find((k) => k * power >= least) * power;
}

learnWords({
	"where-seconds": ["event {0}, at {1} s", "事件 {0}，第 {1} 秒"],
	"time-in-ticks-seconds": ["seconds", "秒"],
	"tick-at-seconds": ["{0} s", "第 {0} 秒"],
});

// The key of a word about time, in the run's unit.
export const timeWord = (run, key) => (run.inSeconds ? `${key}-seconds` : key);

// Formats a time in the run's unit, with enough digits to distinguish times that are `step` ticks
// apart.
export function timeText(run, time, step = run.names ? 0.001 : 0.01) {
	const stepInUnits = step / (run.unit / run.tick);
	const digits = Math.min(3, Math.max(0, Math.ceil(-Math.log10(stepInUnits))));
	return (time / run.unit).toFixed(digits);
}

const signWidth = (pen, word) => pen.widthOf(say(word), SIGN_FONT) + 14;

function drawSign(pen, word, middle, fill) {
	const width = signWidth(pen, word);
	pen.box(middle - width / 2, 4, width, 18, { fill, corner: 4 });
	pen.text(say(word), middle, 17, { ...SIGN_FONT, fill: pen.colours.panel });
}

export class Diagram {
	constructor(app, canvas, frame) {
		this.app = app;
		this.canvas = canvas;
		this.frame = frame;
	}

	// Called when the frame's size or the set of hidden items has changed.
	layOut(whole = this.app.view.whole) {
		const { app, frame } = this;
		const width = frame.clientWidth;
		const height = frame.clientHeight;
		app.lanes = new Lanes(app, width, height);
		const viewWidth = Math.max(50, width - app.lanes.gutter);
		app.view.resize(viewWidth, app.axis.at[app.cursor] ?? 0, whole);
		this.canvas.style.height = `${app.lanes.height}px`;
	}

	// Scrolls to the lanes of an event, if the lanes don't all fit. At the failure, these are all
	// nodes at fault.
	revealEvent(e) {
		const { failure, place } = this.app.run;
		this.revealLane(place[e]);
		if (failure?.event !== e) return;
		// The first node is revealed last, so it is visible even if the others don't fit.
		for (const faulty of [...failure.places].reverse()) this.revealLane(faulty);
	}

	revealLane(place) {
		const { lanes } = this.app;
		const { frame } = this;
		const y = lanes.y[place];
		if (y - lanes.lane < frame.scrollTop) {
			frame.scrollTop = y - lanes.lane;
		} else if (y + lanes.lane > frame.scrollTop + frame.clientHeight) {
			frame.scrollTop = y + lanes.lane - frame.clientHeight;
		}
	}

	draw() {
		const { app } = this;
		const { lanes, colours, view, axis } = app;
		const pen = new Pen(this.canvas, lanes.width, lanes.height, colours);
		const x = (e) => view.x(axis.of(e));
		pen.box(0, 0, lanes.width, lanes.height, { fill: colours.panel });
		pen.inside(
			(c) => c.rect(lanes.gutter, 0, view.width, lanes.height),
			() => {
				pen.c.translate(lanes.gutter, 0);
				this.drawGrid(pen);
				drawGround(pen, app, x);
				this.drawFailureLine(pen, x);
				this.drawMessages(pen);
				drawBands(pen, app, x);
				drawLosses(pen, app, app.seen);
				this.drawSelected(pen);
				drawMarks(pen, app, x);
				drawTerms(pen, app, x);
				if (lanes.clientRows) drawClients(pen, app);
				this.drawLeft(pen, x);
				this.drawFailure(pen, x);
				this.drawCursor(pen, x);
			},
		);
		this.drawGutter(pen);
	}

	drawGrid(pen) {
		const { app } = this;
		const { view, lanes, colours, axis, run } = app;
		const step = niceStep(GRID_LEAST_PX / view.scale);
		const marked = [run.failure, run.left]
			.filter(Boolean)
			.map(({ event }) => view.x(axis.of(event)));
		const style = { fill: colours.soft, align: "center", baseline: "alphabetic" };
		const first = Math.max(0, Math.ceil(view.left / step));
		const end = Math.min(view.right, axis.end);

		let last = "";
		for (let k = first; k * step <= end; k++) {
			const x = Math.round(view.x(k * step));
			pen.box(x, AXIS_HEIGHT, 1, lanes.bottom - AXIS_HEIGHT, { fill: colours.grid });
			const text = this.gridLabel(k * step, step);
			const isClear = marked.every((at) => Math.abs(x - at) > SIGN_GAP_PX);
			if (text !== last && isClear) pen.text(text, x, 17, style);
			last = text;
		}
		pen.box(0, AXIS_HEIGHT - 1, view.width, 1, { fill: colours.rule });
	}

	gridLabel(position, step) {
		const { axis, run } = this.app;
		if (axis.mode === "time") return timeText(run, position * run.tick, step);
		return timeText(run, run.times[axis.nearest(position)] ?? 0, 0.1);
	}

	drawMessages(pen) {
		const { app } = this;
		const { view, axis } = app;
		const inView = [];
		axis.eachMessage(view.left, view.right, (i) => inView.push(i));
		app.crowded = inView.length > MOST_ARROWS;
		if (app.crowded) {
			app.seen = [];
			app.density.draw(pen, app);
		} else {
			app.seen = inView.filter((i) => !messageHidden(app, app.run.messages[i]));
			drawArrows(pen, app, app.seen);
		}
	}

	// Draws the messages of the event at the cursor, and the message under the mouse.
	drawSelected(pen) {
		const { app } = this;
		const { run, cursor } = app;
		const selected = new Set(run.sentBy.get(cursor) ?? []);
		const m = run.events[cursor]?.m;
		if (run.messages[m]) selected.add(m);
		if (app.pointed?.message !== undefined) selected.add(app.pointed.message);
		for (const i of selected) drawOneArrow(pen, app, i);
	}

	drawFailureLine(pen, x) {
		const { run, lanes, colours } = this.app;
		if (!run.failure) return;
		const at = x(run.failure.event);
		pen.box(at - 9, AXIS_HEIGHT, 18, lanes.bottom, { fill: colours.bad, alpha: 0.12 });
		pen.box(at - 1, AXIS_HEIGHT, 2, lanes.bottom, { fill: colours.bad });
	}

	// Marks the first difference from the reference. Its label goes beside the failure's label, if
	// there is room.
	drawLeft(pen, x) {
		const { run, lanes, colours, view } = this.app;
		if (!run.left) return;
		const at = x(run.left.event);
		const broke = run.failure ? x(run.failure.event) : Infinity;
		for (let y = AXIS_HEIGHT; y < lanes.bottom; y += 8) {
			pen.box(at - 1, y, 2, 5, { fill: colours.accent });
		}

		const width = signWidth(pen, "left-path");
		const distance = (width + signWidth(pen, "it-broke-here")) / 2;
		const middle = Math.max(width / 2, Math.min(at, broke - distance - 4));
		const isVisible = at >= 0 && at <= view.width;
		const fitsBeforeFailure = middle + distance <= broke + 1;
		const isNearLine = Math.abs(at - middle) <= width;
		if (isVisible && fitsBeforeFailure && isNearLine) {
			drawSign(pen, "left-path", middle, colours.accent);
		}
	}

	drawFailure(pen, x) {
		const { run, lanes, colours, view } = this.app;
		if (!run.failure) return;
		const at = x(run.failure.event);
		const width = signWidth(pen, "it-broke-here");
		for (const place of run.failure.places) {
			pen.circle(at, lanes.y[place], HALF.L + 5, { stroke: colours.bad, width: 2.5 });
		}
		if (at >= -width && at <= view.width + width) {
			const middle = Math.min(Math.max(at, width / 2), view.width - width / 2);
			drawSign(pen, "it-broke-here", middle, colours.bad);
		}
	}

	drawCursor(pen, x) {
		const { lanes, colours, run, cursor } = this.app;
		const at = x(cursor);
		const fill = colours.accent;
		if (!run.count) return;
		pen.box(at - 0.75, AXIS_HEIGHT - 8, 1.5, lanes.bottom, { fill });
		const triangle = [
			[at - 6, AXIS_HEIGHT - 9],
			[at + 6, AXIS_HEIGHT - 9],
			[at, AXIS_HEIGHT - 1],
		];
		pen.line(triangle, { fill });
		pen.circle(at, lanes.y[run.place[cursor]], 6, {
			fill: colours.panel,
			stroke: fill,
			width: 3,
		});
	}

	drawGutter(pen) {
		const { run, lanes, colours, cursor, chosen } = this.app;
		const { narrow, gutter } = lanes;
		const r = Math.min(narrow ? 12 : 14, Math.floor(lanes.lane / 2) - 2);
		const x = narrow ? gutter / 2 : gutter - 26;
		const label = (word, y, right = gutter - 10) => {
			if (!narrow) pen.text(say(word), right, y, { fill: colours.soft, align: "right" });
		};

		label(timeWord(run, "time-in-ticks"), 13);
		if (lanes.cutHeight) label("network", lanes.cutTop + 9);
		if (lanes.clientRows) {
			label("clients", lanes.clientTop + (lanes.clientRows * lanes.clientRow) / 2 - 1);
		}

		run.ids.forEach((id, i) => {
			const { role } = run.viewAt(i, cursor);
			const y = lanes.y[i];
			const { fill, edge, ink } = roleColours(colours, role);
			pen.circle(x, y, r, { fill, stroke: edge, width: 2, dash: role === "-" ? [3, 3] : [] });
			pen.text(run.nameOf(id), x, y + 1, {
				fill: ink,
				size: Math.max(r, 11),
				weight: 600,
				align: "center",
			});
			if (chosen === i) {
				pen.box(0, y - lanes.lane / 2 + 2, 4, lanes.lane - 4, { fill: colours.accent });
			}
			label("node", y + 1, x - r - 6);
		});
	}
}
