// SPDX-License-Identifier: Apache-2.0
// Mouse and fingers on the diagram: drag to pan, use the wheel or two fingers to zoom, and tap to
// go to an event. On a touch screen, the page still scrolls up and down. The wheel also scrolls if
// content is out of sight. Then it zooms only with Ctrl, which a touchpad sends for a pinch.
import { arrowOf } from "./arrows.js";
import { pointIn } from "../parts/dom.js";
import { HALF } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";

const TAP = 6; // pixels that a finger may move during a tap
const REACH_PX = { hover: 7, click: 8, tap: 18 }; // the greatest distance that counts as a hit
const WHEEL_LINE_PX = 16;
const WHEEL_ZOOM_PER_PX = 0.0016;

// Returns { event, distance } for the node's event that is nearest to x. Without such an event,
// the distance is infinite.
function nearestOf(app, place, x) {
	let best = { event: -1, distance: Infinity };
	if (place < 0) return best;

	const { view, axis } = app;
	const events = app.eventsOf(place);
	const k = lastAtMost(events, axis.nearest(view.position(x)));
	for (const event of [events[k], events[k + 1]]) {
		if (event === undefined) continue;
		const distance = Math.abs(view.x(axis.at[event]) - x);
		if (distance < best.distance) best = { event, distance };
	}
	return best;
}

function distanceToArrow(x, y, [x1, y1, x2, y2]) {
	const dx = x2 - x1;
	const dy = y2 - y1;
	const lengthSquared = dx * dx + dy * dy;
	const projection = lengthSquared ? ((x - x1) * dx + (y - y1) * dy) / lengthSquared : 0;
	const along = Math.min(1, Math.max(0, projection));
	return Math.hypot(x - x1 - along * dx, y - y1 - along * dy);
}

function pickOp({ run, view, clients }, x, row, reach) {
	let found = null;
	clients.each(view.left, view.right, (i) => {
		if (clients.row[i] !== row) return;
		const left = view.x(clients.begin[i]) - 3;
		const right = view.x(clients.finish[i]) + reach + 3;
		if (x >= left && x <= right) found = { event: run.ops[i].call, op: i };
	});
	return found;
}

function pickMessage(app, x, y, reach) {
	let found = null;
	let least = reach;
	for (const i of app.seen) {
		const line = arrowOf(app, i);
		const distance = line ? distanceToArrow(x, y, line) : Infinity;
		if (distance < least) {
			const m = app.run.messages[i];
			found = { event: m.end >= 0 ? m.end : m.sentEvent, message: i };
			least = distance;
		}
	}
	return found;
}

// Returns {event, message?, op?} at a point of the canvas, or null.
function pick(app, point, reach) {
	const { run, lanes } = app;
	const x = point.x - lanes.gutter;
	const { y } = point;
	if (x < 0 || !run.count) return null;

	const clientRow = Math.floor((y - lanes.clientTop) / lanes.clientRow);
	if (clientRow >= 0 && clientRow < lanes.clientRows) return pickOp(app, x, clientRow, reach);

	// On a band, an event has priority over a message.
	const place = lanes.at(y);
	const isOnBand = place >= 0 && Math.abs(y - lanes.y[place]) <= HALF.L + 2;
	const { event, distance } = nearestOf(app, place, x);
	if (isOnBand && distance <= reach + 6) return { event };

	const message = pickMessage(app, x, y, reach);
	if (message) return message;
	return distance <= 3 * reach ? { event } : null;
}

class DiagramGestures {
	constructor(app, canvas) {
		this.app = app;
		this.canvas = canvas;
		this.pressed = new Map(); // the last point of each pointer that is down
		this.travelled = 0; // pixels since the press
		this.pinchSize = 0;
	}

	// The distance between two fingers, and their middle.
	spread() {
		const [a, b] = this.pressed.values();
		return {
			size: Math.max(20, Math.abs(a.x - b.x)),
			middle: (a.x + b.x) / 2 - this.app.lanes.gutter,
		};
	}

	press(event) {
		if (event.button > 0) return;
		const { app, canvas, pressed } = this;
		pressed.set(event.pointerId, pointIn(canvas, event));
		canvas.setPointerCapture(event.pointerId);
		this.travelled = pressed.size > 1 ? Infinity : 0; // several fingers never make a tap
		this.pinchSize = pressed.size === 2 ? this.spread().size : 0;
		app.stop();
	}

	move(event) {
		const { app, canvas, pressed } = this;
		const now = pointIn(canvas, event);
		const was = pressed.get(event.pointerId);
		if (!was) {
			if (event.pointerType === "mouse") {
				app.point(pick(app, now, REACH_PX.hover), now.x, now.y);
			}
			return;
		}

		this.travelled += Math.hypot(now.x - was.x, now.y - was.y);
		pressed.set(event.pointerId, now);
		if (pressed.size === 2) {
			const { size, middle } = this.spread();
			app.view.panBy((was.x - now.x) / 2);
			app.view.zoomAt(middle, size / this.pinchSize);
			this.pinchSize = size;
			app.moved();
		} else if (this.travelled > TAP) {
			app.point(null);
			app.view.panBy(was.x - now.x);
			app.moved();
		}
	}

	release(event) {
		const { app, canvas, pressed } = this;
		const isTap = pressed.has(event.pointerId) && this.travelled <= TAP;
		pressed.delete(event.pointerId);
		if (!isTap) return;

		const point = pointIn(canvas, event);
		if (point.x < app.lanes.gutter) {
			app.choose(app.lanes.at(point.y));
			return;
		}

		const reach = event.pointerType === "mouse" ? REACH_PX.click : REACH_PX.tap;
		const found = pick(app, point, reach);
		const position = app.view.position(point.x - app.lanes.gutter);
		app.go(found ? found.event : app.axis.nearest(position));
	}

	cancel(event) {
		this.pressed.delete(event.pointerId);
	}

	canScroll() {
		const overflows = (element) => element.scrollHeight > element.clientHeight + 1;
		return overflows(this.canvas.parentElement) || overflows(this.app.scroller);
	}

	wheel(event) {
		const { app, canvas } = this;
		const isSideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
		if (!isSideways && !event.ctrlKey && this.canScroll()) return;

		const unit = event.deltaMode === event.DOM_DELTA_LINE ? WHEEL_LINE_PX : 1;
		if (isSideways) {
			app.view.panBy((event.deltaX || event.deltaY) * unit);
		} else {
			const x = pointIn(canvas, event).x - app.lanes.gutter;
			app.view.zoomAt(x, Math.exp(-event.deltaY * unit * WHEEL_ZOOM_PER_PX));
		}
		event.preventDefault();
		app.moved();
	}
}

export function watchPointer(app, canvas) {
	const gestures = new DiagramGestures(app, canvas);
	canvas.addEventListener("pointerdown", (event) => gestures.press(event));
	canvas.addEventListener("pointermove", (event) => gestures.move(event));
	canvas.addEventListener("pointerup", (event) => gestures.release(event));
	canvas.addEventListener("pointercancel", (event) => gestures.cancel(event));
	canvas.addEventListener("pointerleave", () => app.point(null));
	canvas.addEventListener("wheel", (event) => gestures.wheel(event), { passive: false });
}
