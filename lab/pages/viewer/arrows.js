// SPDX-License-Identifier: Apache-2.0
// The messages: a line from where one is sent to where it arrives, or as far as it got.
import { GROUPS, ARRIVED, LOST, CUT, DOWN, ON_WAY, DELIVERIES } from "../parts/kinds.js";
import { linePath } from "../parts/pen.js";
import { drawMarker, lossPath, shapePath, strikePath } from "../parts/shapes.js";
import { halfIn, isLow } from "./lanes.js";

const MOST_MARKED = 400; // with more in view, only lines are drawn
const FEW = 160;

export function messageHidden(app, m) {
	return (
		app.hidden.has(`kind:${GROUPS[m.group].id}`) ||
		app.hidden.has(`delivery:${DELIVERIES[m.delivery]}`) ||
		(m.copy && app.hidden.has("delivery:copy"))
	);
}

// The line of message i on the screen: [x1, y1, x2, y2], or null.
export function arrowOf(app, i) {
	const { axis, view, run } = app;
	const m = run.messages[i];
	return m.from === m.to
		? null
		: lineBetween(app, m, view.x(axis.begin[i]), view.x(axis.finish[i]));
}

// The line of a message that is sent at x1 and is due at x2.
export function lineBetween({ view, lanes }, m, x1, x2) {
	const way = m.to > m.from ? 1 : -1;
	const edge = halfIn(lanes, "L") + 1;
	const y1 = lanes.y[m.from] + way * edge;
	const y2 = lanes.y[m.to] - way * (edge + 1);
	const far = y2 - y1;
	switch (m.delivery) {
		case LOST:
			return [x1, y1, x2, lanes.y[m.to] - way * lanes.lane * 0.45]; // between two lanes
		case CUT:
			return [
				x1,
				y1,
				x1 + Math.min(12, view.scale * 0.4),
				y1 + way * Math.min(Math.abs(far) * 0.45, 30),
			];
		case ON_WAY:
			return [x1, y1, Math.min(x1 + 60, Math.max(x2, x1 + 2)), y1 + far * 0.4];
		default:
			return [x1, y1, x2, y2];
	}
}

// pixels, so that all signs look equally large
const LOSS_LARGER = { [LOST]: 0, [CUT]: 1, [DOWN]: 0.5 };
const lossOf = (c, delivery, [x1, y1, x2, y2], r) =>
	lossPath(c, delivery, x2, y2, r + LOSS_LARGER[delivery], x2 - x1, y2 - y1);
const dashOf = (m) => (m.copy ? [6, 4] : m.delivery === ON_WAY ? [1.5, 4] : []);
const pointsOf = ([x1, y1, x2, y2]) => [
	[x1, y1],
	[x2, y2],
];

// Draws many messages: all lines of one colour at once, then the markers.
export function drawArrows(pen, app, seen) {
	const { run, colours } = app;
	const alike = new Map();
	const marks = seen.length < MOST_MARKED;
	const ends = [];
	for (const i of seen) {
		const m = run.messages[i];
		const line = arrowOf(app, i);
		if (!line) continue;
		const key = m.group * 4 + (m.copy ? 1 : m.delivery === ON_WAY ? 2 : 0);
		if (!alike.has(key)) alike.set(key, { m, lines: [] });
		alike.get(key).lines.push(line);
		if (m.delivery === ARRIVED) ends.push({ m, x: line[2], y: line[3] });
	}
	for (const { m, lines } of alike.values()) {
		const style = marks
			? { dash: dashOf(m), width: isLow(app.lanes) ? 1 : 1.4, alpha: 0.85 }
			: { alpha: 0.55 };
		pen.path((c) => lines.forEach((line) => linePath(c, pointsOf(line))), {
			...style,
			stroke: colours.kinds[m.group],
		});
	}
	if (marks) drawEnds(pen, ends, isLow(app.lanes) ? 2 : seen.length < FEW ? 5 : 3.2);
}

function drawEnds(pen, ends, r) {
	GROUPS.forEach(({ shape }, group) => {
		const own = ends.filter(({ m }) => m.group === group);
		const style = { stroke: pen.colours.kinds[group], width: 1.4 };
		for (const [answer, fill] of [
			[false, style.stroke],
			[true, pen.colours.panel],
		]) {
			pen.path(
				(c) =>
					own.forEach(
						({ m, x, y }) => m.answer === answer && shapePath(c, shape, x, y, r),
					),
				{ ...style, fill },
			);
		}
		pen.path(
			(c) => own.forEach(({ m, x, y }) => m.x.reject && strikePath(c, x, y, r * 1.6)),
			style,
		);
	});
}

// The ends of messages that don't arrive. They lie above the bands, where they are easily
// overlooked.
export function drawLosses(pen, app, seen) {
	if (seen.length >= MOST_MARKED) return;
	pen.path(
		(c) => {
			for (const i of seen) {
				const { delivery } = app.run.messages[i];
				const line = delivery !== ARRIVED && delivery !== ON_WAY && arrowOf(app, i);
				if (line) {
					lossOf(c, delivery, line, seen.length < FEW && !isLow(app.lanes) ? 4.5 : 3);
				}
			}
		},
		{ stroke: app.colours.bad, width: 2 },
	);
}

// Draws one message along a line, with its end. The sizes are for its line, its marker, and its
// loss sign.
export function drawArrow(pen, m, line, { width, marker, loss, lossWidth, alpha }) {
	pen.line(pointsOf(line), { stroke: pen.colours.kinds[m.group], width, dash: dashOf(m), alpha });
	if (m.delivery === ARRIVED) {
		drawMarker(pen, m, line[2], line[3], marker, { alpha });
	} else if (m.delivery !== ON_WAY) {
		pen.path((c) => lossOf(c, m.delivery, line, loss), {
			stroke: pen.colours.bad,
			width: lossWidth,
			alpha,
		});
	}
}

// Draws a selected message above all others, with its marker at any zoom.
export function drawOneArrow(pen, app, i) {
	const line = arrowOf(app, i);
	if (!line) return;
	pen.line(pointsOf(line), { stroke: app.colours.panel, width: 6 });
	drawArrow(pen, app.run.messages[i], line, { width: 2.8, marker: 6, loss: 6, lossWidth: 2.5 });
}
