// SPDX-License-Identifier: Apache-2.0
// Mouse and fingers on the diagram: drag to pan, use the wheel or two fingers to zoom, and tap to
// go to an event. On a touch screen, the page still scrolls up and down. The wheel also scrolls if
// content is out of sight. Then it zooms only with Ctrl, which a touchpad sends for a pinch.
import { arrowOf } from "./arrows.js";
import { pointIn } from "../parts/dom.js";
import { HALF } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";

// Returns the node's event that is nearest to x, or -1 if it has none.
function nearestOf(app, place, x) {
	const events = app.eventsOf(place);
	const { view, axis } = app;
	const k = lastAtMost(events, axis.nearest(view.position(x)));
	let best = -1;
	for (const e of [events[k], events[k + 1]]) {
		if (
			e !== undefined &&
			(best < 0 || Math.abs(view.x(axis.at[e]) - x) < Math.abs(view.x(axis.at[best]) - x))
		) {
			best = e;
		}
	}
	return best;
}

function distance(x, y, [x1, y1, x2, y2]) {
	const dx = x2 - x1;
	const dy = y2 - y1;
	const length = dx * dx + dy * dy;
	const along = length ? Math.min(1, Math.max(0, ((x - x1) * dx + (y - y1) * dy) / length)) : 0;
	return Math.hypot(x - x1 - along * dx, y - y1 - along * dy);
}

// Returns {event, message?, op?} at (x, y) of the canvas, or null. near: the greatest distance that
// counts as a hit.
function pick(app, x, y, near) {
	const { run, lanes, view, axis, clients } = app;
	const at = x - lanes.gutter;
	if (at < 0 || !run.count) return null;
	if (
		lanes.clientRows &&
		y >= lanes.clientTop &&
		y < lanes.clientTop + lanes.clientRows * lanes.clientRow
	) {
		let found = null;
		clients.each(view.left, view.right, (i) => {
			const row = Math.floor((y - lanes.clientTop) / lanes.clientRow);
			if (
				clients.row[i] === row &&
				at >= view.x(clients.begin[i]) - 3 &&
				at <= view.x(clients.finish[i]) + near + 3
			) {
				found = { event: run.ops[i].call, op: i };
			}
		});
		return found;
	}
	const place = lanes.at(y);
	const close = place >= 0 && Math.abs(y - lanes.y[place]) <= HALF.L + 2;
	const event = place >= 0 ? nearestOf(app, place, at) : -1;
	const off = event >= 0 ? Math.abs(view.x(axis.at[event]) - at) : Infinity;
	if (close && off <= near + 6) return { event };
	let best = null;
	let least = near;
	for (const i of app.seen) {
		const line = arrowOf(app, i);
		const d = line ? distance(at, y, line) : Infinity;
		if (d < least) {
			least = d;
			best = i;
		}
	}
	if (best !== null) {
		const m = run.messages[best];
		return { event: m.end >= 0 ? m.end : m.sentEvent, message: best };
	}
	return place >= 0 && off <= 3 * near ? { event } : null;
}

const TAP = 6; // pixels that a finger may move during a tap

export function watchPointer(app, canvas) {
	const down = new Map();
	let moved = 0;
	let pinch = 0;
	const spread = () => {
		const [a, b] = [...down.values()];
		return {
			size: Math.max(20, Math.abs(a.x - b.x)),
			middle: (a.x + b.x) / 2 - app.lanes.gutter,
		};
	};

	canvas.addEventListener("pointerdown", (event) => {
		if (event.button > 0) return;
		down.set(event.pointerId, pointIn(canvas, event));
		canvas.setPointerCapture(event.pointerId);
		moved = down.size > 1 ? Infinity : 0;
		pinch = down.size === 2 ? spread().size : 0;
		app.stop();
	});
	canvas.addEventListener("pointermove", (event) => {
		const now = pointIn(canvas, event);
		const was = down.get(event.pointerId);
		if (!was) {
			if (event.pointerType === "mouse") app.point(pick(app, now.x, now.y, 7), now.x, now.y);
			return;
		}
		moved += Math.hypot(now.x - was.x, now.y - was.y);
		down.set(event.pointerId, now);
		if (down.size === 2) {
			const { size, middle } = spread();
			app.view.panBy(-(now.x - was.x) / 2);
			app.view.zoomAt(middle, size / pinch);
			pinch = size;
			app.moved();
		} else if (moved > TAP) {
			app.point(null);
			app.view.panBy(was.x - now.x);
			app.moved();
		}
	});
	const up = (event) => {
		if (!down.delete(event.pointerId) || event.type === "pointercancel" || moved > TAP) return;
		const { x, y } = pointIn(canvas, event);
		const near = event.pointerType === "mouse" ? 8 : 18;
		if (x < app.lanes.gutter) {
			app.choose(app.lanes.at(y));
			return;
		}
		const found = pick(app, x, y, near);
		app.go(found ? found.event : app.axis.nearest(app.view.position(x - app.lanes.gutter)));
	};
	canvas.addEventListener("pointerup", up);
	canvas.addEventListener("pointercancel", up);
	canvas.addEventListener("pointerleave", () => app.point(null));
	const scrolls = () =>
		[canvas.parentElement, document.documentElement].some(
			(e) => e.scrollHeight > e.clientHeight + 1,
		);
	canvas.addEventListener(
		"wheel",
		(event) => {
			const unit = event.deltaMode === 1 ? 16 : 1;
			const { x } = pointIn(canvas, event);
			if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
				app.view.panBy((event.deltaX || event.deltaY) * unit);
			} else if (!event.ctrlKey && scrolls()) {
				return;
			} else {
				app.view.zoomAt(x - app.lanes.gutter, Math.exp(-event.deltaY * unit * 0.0016));
			}
			event.preventDefault();
			app.moved();
		},
		{ passive: false },
	);
}
