// SPDX-License-Identifier: Apache-2.0
// The visible part of the axis. left is the position at the left edge, and scale is the pixels per
// position.

const MOST_SCALE = { event: 220, time: 4000 };
export const BEFORE = 24; // pixels free before the run

export class View {
	constructor() {
		this.left = 0;
		this.scale = 1;
		this.width = 800;
		this.behind = 24; // pixels free after the run
	}

	setAxis(axis) {
		this.end = axis.end;
		this.most = MOST_SCALE[axis.mode];
	}

	// If the whole run was visible, it stays visible. Otherwise the middle stays in the middle, and
	// the current place stays in view if it was in view.
	resize(width, place, whole) {
		if (width === this.width) return;
		const x = this.x(place);
		const seen = x >= 0 && x <= this.width;
		const middle = this.left + this.width / this.scale / 2;
		this.width = width;
		if (whole) this.scale = this.least;
		this.left = middle - width / this.scale / 2;
		if (seen) this.reveal(place);
		this.clamp();
	}

	// The scale at which the whole run fits.
	get least() {
		const room = Math.max(40, this.width - BEFORE - this.behind);
		return Math.min(this.most, room / this.end);
	}

	get whole() {
		return this.scale <= this.least * 1.001;
	}

	get right() {
		return this.left + this.width / this.scale;
	}

	x(position) {
		return (position - this.left) * this.scale;
	}

	position(x) {
		return this.left + x / this.scale;
	}

	clamp() {
		this.scale = Math.min(this.most, Math.max(this.least, this.scale));
		const least = -BEFORE / this.scale;
		const most = this.end + (this.behind - this.width) / this.scale;
		this.left = most <= least ? least : Math.min(most, Math.max(least, this.left));
	}

	fit() {
		this.scale = this.least;
		this.clamp();
	}

	panBy(pixels) {
		this.left += pixels / this.scale;
		this.clamp();
	}

	// Zooms around x, which stays in place.
	zoomAt(x, factor) {
		const fixed = this.position(x);
		this.scale = Math.min(this.most, Math.max(this.least, this.scale * factor));
		this.left = fixed - x / this.scale;
		this.clamp();
	}

	// Scrolls just enough to show that position with some room around it.
	reveal(position) {
		const margin = Math.min(this.width * 0.15, 140);
		const x = this.x(position);
		if (x < 0 || x > this.width) this.left = position - this.width / this.scale / 2;
		else if (x < margin) this.left -= (margin - x) / this.scale;
		else if (x > this.width - margin) this.left += (x - this.width + margin) / this.scale;
		this.clamp();
	}
}
