// SPDX-License-Identifier: Apache-2.0
// The messages: a line from where one is sent to where it arrives, or as far as it got.
import { GROUPS, ARRIVED, LOST, CUT, DOWN, ON_WAY, DELIVERIES } from "../parts/kinds.js";
import { linePath } from "../parts/pen.js";
import { drawMarker, lossPath, shapePath, strikePath } from "../parts/shapes.js";
import { halfIn, isLow } from "./lanes.js";

const MOST_MARKED = 400; // with more in view, only lines are drawn
const FEW = 160; // with fewer in view, the markers are larger
const ARROW_DASHES = { copy: [6, 4], onWay: [1.5, 4], plain: [] };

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
	if (m.from === m.to) return null;
	return lineBetween(app, m, view.x(axis.begin[i]), view.x(axis.finish[i]));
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
		case CUT: {
			const width = Math.min(12, view.scale * 0.4);
			const height = Math.min(Math.abs(far) * 0.45, 30);
			return [x1, y1, x1 + width, y1 + way * height];
		}
		case ON_WAY: {
			const end = Math.min(x1 + 60, Math.max(x2, x1 + 2));
			return [x1, y1, end, y1 + far * 0.4];
		}
		default:
			return [x1, y1, x2, y2];
	}
}

// The pixels that are added to each sign's radius, so that all signs look equally large.
const LOSS_LARGER = { [LOST]: 0, [CUT]: 1, [DOWN]: 0.5 };

function lossOf(c, delivery, [x1, y1, x2, y2], radius) {
	lossPath(c, delivery, x2, y2, radius + LOSS_LARGER[delivery], x2 - x1, y2 - y1);
}

function arrowKind(m) {
	if (m.copy) return "copy";
	return m.delivery === ON_WAY ? "onWay" : "plain";
}

const dashOf = (m) => ARROW_DASHES[arrowKind(m)];
const pointsOf = (line) => [line.slice(0, 2), line.slice(2)];

function arrowEndRadius(lanes, count) {
	if (isLow(lanes)) return 2;
	return count < FEW ? 5 : 3.2;
}

// Draws many messages: all lines of one style at once, then the markers.
export function drawArrows(pen, app, seen) {
	const { run, lanes, colours } = app;
	const byStyle = new Map();
	const ends = [];
	for (const i of seen) {
		const m = run.messages[i];
		const line = arrowOf(app, i);
		if (!line) continue;
		const key = `${m.group} ${arrowKind(m)}`;
		if (!byStyle.has(key)) byStyle.set(key, { m, lines: [] });
		byStyle.get(key).lines.push(line);
		if (m.delivery === ARRIVED) ends.push({ m, x: line[2], y: line[3] });
	}

	const isDetailed = seen.length < MOST_MARKED;
	const width = isLow(lanes) ? 1 : 1.4;
	for (const { m, lines } of byStyle.values()) {
		const style = isDetailed ? { dash: dashOf(m), width, alpha: 0.85 } : { alpha: 0.55 };
		const trace = (c) => lines.forEach((line) => linePath(c, pointsOf(line)));
		pen.path(trace, { ...style, stroke: colours.kinds[m.group] });
	}
	if (isDetailed) drawEnds(pen, ends, arrowEndRadius(lanes, seen.length));
}

// A request's marker is filled, an answer's is hollow, and a refusal's is struck through.
function drawEnds(pen, ends, radius) {
	for (const [group, { shape }] of GROUPS.entries()) {
		const style = { stroke: pen.colours.kinds[group], width: 1.4 };
		const drawShapes = (points, fill) => {
			const trace = (c) => points.forEach(({ x, y }) => shapePath(c, shape, x, y, radius));
			pen.path(trace, { ...style, fill });
		};

		const own = ends.filter(({ m }) => m.group === group);
		const requests = own.filter(({ m }) => !m.answer);
		const answers = own.filter(({ m }) => m.answer);
		const refusals = own.filter(({ m }) => m.x.reject);
		drawShapes(requests, style.stroke);
		drawShapes(answers, pen.colours.panel);
		pen.path((c) => refusals.forEach(({ x, y }) => strikePath(c, x, y, radius * 1.6)), style);
	}
}

// Draws the ends of messages that don't arrive. Call it after drawBands(), which would hide them.
export function drawLosses(pen, app, seen) {
	if (seen.length >= MOST_MARKED) return;

	const radius = seen.length < FEW && !isLow(app.lanes) ? 4.5 : 3;
	const trace = (c) => {
		for (const i of seen) {
			const { delivery } = app.run.messages[i];
			if (delivery === ARRIVED || delivery === ON_WAY) continue;
			const line = arrowOf(app, i);
			if (line) lossOf(c, delivery, line, radius);
		}
	};
	pen.path(trace, { stroke: app.colours.bad, width: 2 });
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
