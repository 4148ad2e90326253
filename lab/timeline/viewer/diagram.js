// SPDX-License-Identifier: Apache-2.0
// The space-time diagram: draws what is in view, and nothing else.
import { Lanes, AXIS_HEIGHT } from "./lanes.js";
import { drawGround, drawBands, drawTerms } from "./bands.js";
import { drawArrows, drawLosses, drawOneArrow, messageHidden } from "./arrows.js";
import { drawMarks, drawClients } from "./marks.js";
import { HALF } from "./kinds.js";
import { fitCanvas } from "./shapes.js";
import { say } from "./words.js";

// With more messages than that in view, they are counted instead (density.js).
const MOST_ARROWS = 1000;

function niceStep(least) {
	const power = 10 ** Math.floor(Math.log10(least));
	return [1, 2, 5, 10].find((k) => k * power >= least) * power;
}

// A time in ticks, with as many digits as are needed to tell it from one a step away.
export function timeText(run, time, step = 0.01) {
	const digits = Math.min(3, Math.max(0, Math.ceil(-Math.log10(step))));
	return (time / run.tick).toFixed(digits);
}

export class Diagram {
	constructor(app, canvas, frame) {
		this.app = app;
		this.canvas = canvas;
		this.frame = frame;
	}

	// The frame's size, or what is hidden, has changed.
	layOut(whole = this.app.view.whole) {
		const { app, frame } = this, width = frame.clientWidth, height = frame.clientHeight;
		app.lanes = new Lanes(app, width, height);
		app.view.resize(Math.max(50, width - app.lanes.gutter), app.axis.at[app.cursor] ?? 0, whole);
		this.canvas.style.height = `${app.lanes.height}px`;
	}

	// If the lanes don't fit, scrolls to that of a node.
	revealLane(place) {
		const { lanes } = this.app, { frame } = this, y = lanes.y[place];
		if (y - lanes.lane < frame.scrollTop)
			frame.scrollTop = y - lanes.lane;
		else if (y + lanes.lane > frame.scrollTop + frame.clientHeight)
			frame.scrollTop = y + lanes.lane - frame.clientHeight;
	}

	draw() {
		const { app } = this, { lanes, colours, view, axis } = app;
		const c = fitCanvas(this.canvas, lanes.width, lanes.height), x = (e) => view.x(axis.of(e));
		c.fillStyle = colours.panel;
		c.fillRect(0, 0, lanes.width, lanes.height);
		c.save();
		c.translate(lanes.gutter, 0);
		c.beginPath();
		c.rect(0, 0, view.width, lanes.height);
		c.clip();
		this.drawGrid(c);
		drawGround(c, app, x);
		this.drawFailureLine(c, x);
		this.drawMessages(c);
		drawBands(c, app, x);
		drawLosses(c, app, app.seen);
		this.drawLooked(c);
		drawMarks(c, app, x);
		drawTerms(c, app, x);
		if (lanes.clientRows)
			drawClients(c, app);
		this.drawLeft(c, x);
		this.drawFailure(c, x);
		this.drawCursor(c, x);
		c.restore();
		this.drawGutter(c);
	}

	drawGrid(c) {
		const { app } = this, { view, lanes, colours, axis, run } = app, step = niceStep(96 / view.scale);
		c.font = `11px ${colours.sans}`;
		c.textAlign = "center";
		const marked = [run.failure, run.left].filter(Boolean).map(({ event }) => view.x(axis.of(event)));
		let last = "";
		for (let k = Math.max(0, Math.ceil(view.left / step)); k * step <= Math.min(view.right, axis.end); k++) {
			const x = Math.round(view.x(k * step));
			c.fillStyle = colours.grid;
			c.fillRect(x, AXIS_HEIGHT, 1, lanes.bottom - AXIS_HEIGHT);
			c.fillStyle = colours.soft;
			const time = axis.mode === "time" ? k * step * run.tick : run.times[axis.nearest(k * step)] ?? 0;
			const text = timeText(run, time, axis.mode === "time" ? step : 0.1);
			if (text !== last && marked.every((at) => Math.abs(x - at) > 78)) // where "it broke here" stands
				c.fillText(text, x, 17);
			last = text;
		}
		c.fillStyle = colours.rule;
		c.fillRect(0, AXIS_HEIGHT - 1, view.width, 1);
	}

	drawMessages(c) {
		const { app } = this, { view, axis } = app;
		const inView = [];
		axis.eachMessage(view.left, view.right, (i) => inView.push(i));
		app.crowded = inView.length > MOST_ARROWS;
		app.seen = app.crowded ? [] : inView.filter((i) => !messageHidden(app, app.run.messages[i]));
		if (app.crowded)
			app.density.draw(c, app);
		else
			drawArrows(c, app, app.seen);
	}

	// The messages of the event at the cursor, and the one pointed at.
	drawLooked(c) {
		const { app } = this, { run, cursor } = app;
		const looked = new Set(run.sentBy.get(cursor) ?? []), m = run.events[cursor]?.m;
		if (run.messages[m])
			looked.add(m);
		if (app.pointed?.message !== undefined)
			looked.add(app.pointed.message);
		for (const i of looked)
			drawOneArrow(c, app, i);
	}

	drawFailureLine(c, x) {
		const { app } = this, { run, lanes, colours } = app;
		if (!run.failure)
			return;
		c.fillStyle = colours.bad;
		c.globalAlpha = 0.12;
		c.fillRect(x(run.failure.event) - 9, AXIS_HEIGHT, 18, lanes.bottom);
		c.globalAlpha = 1;
		c.fillRect(x(run.failure.event) - 1, AXIS_HEIGHT, 2, lanes.bottom);
	}

	// Where the path was left; its words stand beside those of the failure, if there is room.
	drawLeft(c, x) {
		const { run, lanes, colours, view } = this.app;
		if (!run.left)
			return;
		const at = x(run.left.event), broke = run.failure ? x(run.failure.event) : Infinity;
		c.fillStyle = colours.accent;
		for (let y = AXIS_HEIGHT; y < lanes.bottom; y += 8)
			c.fillRect(at - 1, y, 2, 5);
		c.font = `600 11px ${colours.sans}`;
		c.textAlign = "center";
		const text = say("left-path"), width = c.measureText(text).width + 14, besides = c.measureText(say("it-broke-here")).width + 14;
		const middle = Math.max(width / 2, Math.min(at, broke - (width + besides) / 2 - 4));
		if (at < 0 || at > view.width || middle + (width + besides) / 2 > broke + 1 || Math.abs(at - middle) > width)
			return;
		c.beginPath();
		c.roundRect(middle - width / 2, 4, width, 18, 4);
		c.fill();
		c.fillStyle = colours.panel;
		c.fillText(text, middle, 17);
	}

	drawFailure(c, x) {
		const { app } = this, { run, lanes, colours, view } = app;
		if (!run.failure)
			return;
		const at = x(run.failure.event);
		c.strokeStyle = colours.bad;
		c.lineWidth = 2.5;
		for (const place of run.failure.places) {
			c.beginPath();
			c.arc(at, lanes.y[place], HALF.L + 5, 0, 2 * Math.PI);
			c.stroke();
		}
		c.font = `600 11px ${colours.sans}`;
		c.textAlign = "center";
		const text = say("it-broke-here"), width = c.measureText(text).width + 14;
		const middle = Math.min(Math.max(at, width / 2), view.width - width / 2);
		if (at < -width || at > view.width + width)
			return;
		c.fillStyle = colours.bad;
		c.beginPath();
		c.roundRect(middle - width / 2, 4, width, 18, 4);
		c.fill();
		c.fillStyle = colours.panel;
		c.fillText(text, middle, 17);
	}

	drawCursor(c, x) {
		const { app } = this, { lanes, colours, run } = app;
		if (!run.count)
			return;
		const at = x(app.cursor), y = lanes.y[run.place[app.cursor]];
		c.fillStyle = colours.accent;
		c.fillRect(at - 0.75, AXIS_HEIGHT - 8, 1.5, lanes.bottom);
		c.beginPath();
		c.moveTo(at - 6, AXIS_HEIGHT - 9);
		c.lineTo(at + 6, AXIS_HEIGHT - 9);
		c.lineTo(at, AXIS_HEIGHT - 1);
		c.fill();
		c.beginPath();
		c.arc(at, y, 6, 0, 2 * Math.PI);
		c.fillStyle = colours.panel;
		c.fill();
		c.lineWidth = 3;
		c.strokeStyle = colours.accent;
		c.stroke();
	}

	drawGutter(c) {
		const { app } = this, { run, lanes, colours } = app;
		c.textBaseline = "middle";
		if (!lanes.narrow) {
			c.font = `11px ${colours.sans}`;
			c.fillStyle = colours.soft;
			c.textAlign = "right";
			c.fillText(say("time-in-ticks"), lanes.gutter - 10, 13);
			if (lanes.cutHeight)
				c.fillText(say("network"), lanes.gutter - 10, lanes.cutTop + 9);
			if (lanes.clientRows)
				c.fillText(say("clients"), lanes.gutter - 10, lanes.clientTop + lanes.clientRows * lanes.clientRow / 2 - 1);
		}
		run.ids.forEach((id, i) => {
			const { role } = run.viewAt(i, app.cursor), y = lanes.y[i], r = lanes.narrow ? 12 : 14;
			const x = lanes.narrow ? lanes.gutter / 2 : lanes.gutter - 26;
			c.beginPath();
			c.arc(x, y, r, 0, 2 * Math.PI);
			c.fillStyle = role === "-" || role === "P" ? colours.panel : colours[`role-${role}`];
			c.fill();
			c.setLineDash(role === "-" ? [3, 3] : []);
			c.strokeStyle = colours[role === "-" ? "role-down" : `role-${role}`];
			c.lineWidth = 2;
			c.stroke();
			c.setLineDash([]);
			c.font = `600 ${lanes.narrow ? 12 : 14}px ${colours.sans}`;
			c.textAlign = "center";
			c.fillStyle = role === "-" ? colours.soft : colours[`role-${role}-ink`];
			c.fillText(String(id), x, y + 1);
			if (app.chosen === i) {
				c.fillStyle = colours.accent;
				c.fillRect(0, y - lanes.lane / 2 + 2, 4, lanes.lane - 4);
			}
			if (!lanes.narrow) {
				c.font = `11px ${colours.sans}`;
				c.textAlign = "right";
				c.fillStyle = colours.soft;
				c.fillText(say("node"), x - r - 6, y + 1);
			}
		});
		c.textBaseline = "alphabetic";
	}
}
