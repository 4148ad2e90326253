// SPDX-License-Identifier: Apache-2.0
// How all pages draw nodes and messages: the band of a role, the marker of a message, the sign
// where a message is lost.
import { el } from "./dom.js";
import { CUT, DOWN, GROUPS } from "./kinds.js";
import { circlePath, linePath, Pen } from "./pen.js";

// The corners of each shape but the circle, around 0 and for a radius of 1.
const CORNERS = {
	square: [
		[-0.85, -0.85],
		[0.85, -0.85],
		[0.85, 0.85],
		[-0.85, 0.85],
	],
	up: [
		[0, -1.1],
		[1.05, 0.8],
		[-1.05, 0.8],
	],
	down: [
		[0, 1.1],
		[1.05, -0.8],
		[-1.05, -0.8],
	],
	right: [
		[1.1, 0],
		[-0.8, 1.05],
		[-0.8, -1.05],
	],
	diamond: [
		[0, -1.25],
		[1.25, 0],
		[0, 1.25],
		[-1.25, 0],
	],
	hexagon: [
		[-1.1, 0],
		[-0.55, -0.95],
		[0.55, -0.95],
		[1.1, 0],
		[0.55, 0.95],
		[-0.55, 0.95],
	],
	plus: [
		[-0.4, -1.1],
		[0.4, -1.1],
		[0.4, -0.4],
		[1.1, -0.4],
		[1.1, 0.4],
		[0.4, 0.4],
		[0.4, 1.1],
		[-0.4, 1.1],
		[-0.4, 0.4],
		[-1.1, 0.4],
		[-1.1, -0.4],
		[-0.4, -0.4],
	],
	bar: [
		[-0.35, -1.1],
		[0.35, -1.1],
		[0.35, 1.1],
		[-0.35, 1.1],
	],
};

// Adds the outline of a shape around (x, y) to the path.
export function shapePath(c, shape, x, y, r) {
	if (shape === "circle") {
		circlePath(c, x, y, r);
		return;
	}
	const corners = CORNERS[shape].map(([dx, dy]) => [x + dx * r, y + dy * r]);
	linePath(c, corners);
	c.closePath();
}

// Adds a stroke through (x, y) that rises to the right, or falls if way is -1.
export function strikePath(c, x, y, r, way = 1) {
	linePath(c, [
		[x - r, y + r * way],
		[x + r, y - r * way],
	]);
}

// The marker of a message: filled for a request, hollow for an answer, struck through for a
// refusal.
export function drawMarker(pen, message, x, y, r, options = {}) {
	const { group, answer } = message;
	const { stroke = pen.colours.kinds[group], alpha } = options;
	const style = { stroke, width: 1.5, alpha };
	const fill = answer ? pen.colours.panel : stroke;
	pen.path((c) => shapePath(c, GROUPS[group].shape, x, y, r), { ...style, fill });
	if (message.x?.reject) pen.path((c) => strikePath(c, x, y, r * 1.5), style);
}

// Draws a marker on its own canvas, for a legend.
export function markerSign(colours, message, size, r, style) {
	const canvas = el("canvas", { "aria-hidden": "true" });
	drawMarker(new Pen(canvas, size, size, colours, 2), message, size / 2, size / 2, r, style);
	return canvas;
}

// Adds the sign for a message that does not arrive: two bars across its direction (dx, dy) at a
// cut, a ring with a stroke if the receiver is down, else a cross.
export function lossPath(c, delivery, x, y, r, dx = 0, dy = 0) {
	if (delivery === CUT) {
		const length = Math.hypot(dx, dy) || 1;
		const ux = dx / length;
		const uy = dy / length;
		const at = (along, aside) => [x + ux * along - uy * aside, y + uy * along + ux * aside];
		for (const along of [0, 4]) linePath(c, [at(along, r), at(along, -r)]);
	} else if (delivery === DOWN) {
		circlePath(c, x, y, r);
		strikePath(c, x, y, r * 0.7);
	} else {
		strikePath(c, x, y, r, -1);
		strikePath(c, x, y, r);
	}
}

// The colours of a role: { fill, edge, ink }. A pre-candidate and a node that is down are hollow.
export function roleColours(colours, role) {
	if (role === "-") return { fill: colours.panel, edge: colours["role-down"], ink: colours.soft };
	const edge = colours[`role-${role}`];
	const fill = role === "P" ? colours.panel : edge;
	return { fill, edge, ink: colours[`role-${role}-ink`] };
}

// A stretch of a lane in which a node has one role. y is its middle; bold makes its lines heavier.
export function drawBand(pen, role, x, y, width, half, options = {}) {
	const { bold = 1, hatch = pen.colours.hatch } = options;
	const { fill, edge } = roleColours(pen.colours, role);
	const outline = (line, dash) =>
		pen.box(x + line / 2, y - half + line / 2, Math.max(0, width - line), 2 * half - line, {
			stroke: edge,
			width: line,
			dash,
		});
	if (role === "-") {
		pen.hatch(x, y - half, width, 2 * half, 6 * bold, hatch);
		outline(1, [3 * bold, 3 * bold]);
		return;
	}
	pen.box(x, y - half, width, 2 * half, { fill });
	if (role === "P") outline(2 * bold);
}

// The flag of a note.
export function drawFlag(pen, x, y, width) {
	const { note: fill, "note-ink": stroke } = pen.colours;
	pen.line(
		[
			[x, y],
			[x, y - 13],
			[x + 9, y - 10],
			[x, y - 7],
		],
		{ fill, stroke, width },
	);
}
