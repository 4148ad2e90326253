// SPDX-License-Identifier: Apache-2.0
// When you zoom out, messages are counted instead of drawn. Bars above a lane count the messages
// that reach the node, by kind. Bars below it count the lost ones. The counts are computed once,
// for bins of several widths, each twice as wide as the one before.
import { GROUPS, HALF, ARRIVED } from "../parts/kinds.js";

const BINS = 16384; // at level 0
const BIN_LEVELS = 9;
const LEAST_BIN_PX = 3;
const LOST_KIND = GROUPS.length;

const binsKey = (place, kind) => `${place} ${kind}`;

// Returns the counts of the next level.
function mergeBins(counts) {
	const length = counts.length / 2;
	return Uint32Array.from({ length }, (_, i) => counts[2 * i] + counts[2 * i + 1]);
}

export class Density {
	constructor(run, axis) {
		this.nodeCount = run.ids.length;
		this.unit = axis.end / BINS;
		this.counts = new Map(); // by binsKey(): one Uint32Array for each level

		for (const [i, m] of run.messages.entries()) {
			const key = binsKey(m.to, m.delivery === ARRIVED ? m.group : LOST_KIND);
			if (!this.counts.has(key)) this.counts.set(key, [new Uint32Array(BINS)]);
			const [finest] = this.counts.get(key);
			const bin = Math.min(BINS - 1, Math.floor(axis.finish[i] / this.unit));
			finest[bin]++;
		}
		for (const levels of this.counts.values()) {
			while (levels.length < BIN_LEVELS) levels.push(mergeBins(levels.at(-1)));
		}
	}

	countsOf(place, kind, level) {
		return this.counts.get(binsKey(place, kind))?.[level] ?? [];
	}

	// The length of a bin on the axis.
	unitAt(level) {
		return this.unit * 2 ** level;
	}

	// The finest level whose bins are wide enough to be seen.
	levelFor(view) {
		let level = 0;
		while (level + 1 < BIN_LEVELS && this.unitAt(level) * view.scale < LEAST_BIN_PX) level++;
		return level;
	}

	// The count that a full bar represents: the most messages of these kinds in any bin.
	fullCount(level, kinds) {
		let most = 1;
		for (let place = 0; place < this.nodeCount; place++) {
			const sums = new Float64Array(BINS >> level);
			for (const kind of kinds) {
				const counts = this.countsOf(place, kind, level);
				for (let bin = 0; bin < counts.length; bin++) sums[bin] += counts[bin];
			}
			for (const sum of sums) most = Math.max(most, sum);
		}
		return most;
	}

	// Returns { bin, count, x, width } for each visible bin that is not empty.
	visibleBins(view, place, kind) {
		const level = this.levelFor(view);
		const counts = this.countsOf(place, kind, level);
		const unit = this.unitAt(level);
		const first = Math.max(0, Math.floor(view.left / unit));
		const last = Math.min(counts.length - 1, Math.floor(view.right / unit));
		const width = Math.max(1, unit * view.scale - 0.6);

		const bins = [];
		for (let bin = first; bin <= last; bin++) {
			if (counts[bin]) bins.push({ bin, count: counts[bin], x: view.x(bin * unit), width });
		}
		return bins;
	}

	draw(pen, app) {
		const { view, lanes, hidden } = app;
		const level = this.levelFor(view);
		const kinds = [...GROUPS.keys()].filter((kind) => !hidden.has(`kind:${GROUPS[kind].id}`));
		const key = `${level} ${kinds}`;
		if (this.fullKey !== key) {
			this.fullKey = key;
			this.full = this.fullCount(level, kinds);
		}
		this.fullHeight = Math.max(6, lanes.lane / 2 - HALF.L - 4);

		for (let place = 0; place < this.nodeCount; place++) {
			if (!hidden.has("delivery:arrived")) this.drawArrived(pen, app, place, kinds);
			if (!hidden.has("delivery:lost")) this.drawLost(pen, app, place);
		}
	}

	heightOf(count) {
		return count * (this.fullHeight / this.full);
	}

	// Stacks the bars of these kinds above a node's band.
	drawArrived(pen, { view, lanes, colours }, place, kinds) {
		const tops = new Float32Array(BINS >> this.levelFor(view));
		tops.fill(lanes.y[place] - HALF.L - 1);
		for (const kind of kinds) {
			const trace = (c) => {
				for (const { bin, count, x, width } of this.visibleBins(view, place, kind)) {
					const height = Math.max(0.7, this.heightOf(count));
					c.rect(x, tops[bin] - height, width, height);
					tops[bin] -= height;
				}
			};
			pen.path(trace, { fill: colours.kinds[kind] });
		}
	}

	drawLost(pen, { view, lanes, colours }, place) {
		const top = lanes.y[place] + HALF.L + 1;
		const trace = (c) => {
			for (const { count, x, width } of this.visibleBins(view, place, LOST_KIND)) {
				const height = Math.min(this.fullHeight, Math.max(1.5, this.heightOf(count)));
				c.rect(x, top, width, height);
			}
		};
		pen.path(trace, { fill: colours.bad });
	}
}
