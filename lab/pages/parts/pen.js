// SPDX-License-Identifier: Apache-2.0
// Draws on a canvas. Each call passes its whole style, so nothing depends on earlier calls.
//
//	shapes: { fill, stroke, width, dash, alpha, round, corner }
//	texts:  { fill, size, weight, align, baseline }
//
// `round` rounds the ends of lines. `corner` is the radius of a box's corners.

const MOST_WIDTHS = 5000;
const widths = new Map(); // of texts, by font and text

// Adds a line through points [x, y] to the path.
export function linePath(c, points) {
	points.forEach(([x, y], i) => {
		if (i === 0) c.moveTo(x, y);
		else c.lineTo(x, y);
	});
}

export function circlePath(c, x, y, r) {
	c.moveTo(x + r, y);
	c.arc(x, y, r, 0, 2 * Math.PI);
}

export class Pen {
	// Empties the canvas and gives it this size, with `ratio` of its own pixels to each pixel of
	// the page.
	constructor(canvas, width, height, colours, ratio = Math.min(devicePixelRatio || 1, 2)) {
		const size = { width: Math.round(width * ratio), height: Math.round(height * ratio) };
		if (canvas.width !== size.width || canvas.height !== size.height) {
			Object.assign(canvas, size);
		}
		this.colours = colours;
		this.c = canvas.getContext("2d");
		this.c.setTransform(ratio, 0, 0, ratio, 0, 0);
		this.c.clearRect(0, 0, width, height);
	}

	// trace(c) adds the outline to the path.
	path(trace, { fill, stroke, width = 1, dash = [], alpha = 1, round = false }) {
		const { c } = this;
		c.beginPath();
		trace(c);
		c.globalAlpha = alpha;
		if (fill) {
			c.fillStyle = fill;
			c.fill();
		}
		if (stroke) {
			c.strokeStyle = stroke;
			c.lineWidth = width;
			c.lineCap = round ? "round" : "butt";
			c.lineJoin = round ? "round" : "miter";
			c.setLineDash(dash);
			c.stroke();
		}
		c.globalAlpha = 1;
	}

	// Makes the area that trace(c) outlines transparent, so that the page's background shows.
	erase(trace) {
		this.c.globalCompositeOperation = "destination-out";
		this.path(trace, { fill: "#000" });
		this.c.globalCompositeOperation = "source-over";
	}

	line(points, style) {
		this.path((c) => linePath(c, points), style);
	}

	circle(x, y, r, style) {
		this.path((c) => circlePath(c, x, y, r), style);
	}

	box(x, y, width, height, style) {
		if (style.corner) this.path((c) => c.roundRect(x, y, width, height, style.corner), style);
		else this.path((c) => c.rect(x, y, width, height), style);
	}

	#font({ size = 11, weight = 400 }) {
		return `${weight} ${size}px ${this.colours.sans}`;
	}

	text(text, x, y, style) {
		const { fill, align = "left", baseline = "middle" } = style;
		this.c.font = this.#font(style);
		this.c.fillStyle = fill;
		this.c.textAlign = align;
		this.c.textBaseline = baseline;
		this.c.fillText(text, x, y);
	}

	widthOf(text, style = {}) {
		const key = `${style.size} ${style.weight} ${text}`;
		if (!widths.has(key)) {
			if (widths.size > MOST_WIDTHS) widths.clear();
			this.c.font = this.#font(style);
			widths.set(key, this.c.measureText(text).width);
		}
		return widths.get(key);
	}

	// Calls draw(), clipped to the outline that trace(c) adds.
	inside(trace, draw) {
		const { c } = this;
		c.save();
		c.beginPath();
		trace(c);
		c.clip();
		draw();
		c.restore();
	}

	// Slanted lines over a rectangle.
	hatch(x, y, width, height, step, stroke) {
		const left = x - height;
		const first = left - (left % step) - step;
		const outline = (c) => c.rect(x, y, Math.max(0, width), height);
		const lines = (c) => {
			for (let at = first; at < x + width; at += step) {
				c.moveTo(at, y + height);
				c.lineTo(at + height, y);
			}
		};
		this.inside(outline, () => this.path(lines, { stroke }));
	}
}
