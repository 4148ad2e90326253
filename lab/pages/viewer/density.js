// SPDX-License-Identifier: Apache-2.0
// When you zoom out, messages are counted instead of drawn. Bars above a lane count the messages
// that reach the node, by kind. Bars below it count the lost ones. The counts are computed once,
// for bins of several widths, each twice as wide as the one before.
import { GROUPS, HALF, ARRIVED } from "../parts/kinds.js";

const BINS = 16384;
const LOST_KIND = GROUPS.length;

export class Density {
	constructor(run, axis) {
		this.unit = axis.end / BINS;
		this.counts = new Map(); // place * 16 + kind -> one Uint32Array for each level
		run.messages.forEach((m, i) => {
			const kind = m.delivery === ARRIVED ? m.group : LOST_KIND;
			const key = m.to * 16 + kind;
			if (!this.counts.has(key)) this.counts.set(key, [new Uint32Array(BINS)]);
			this.counts.get(key)[0][Math.min(BINS - 1, Math.floor(axis.finish[i] / this.unit))]++;
		});
		this.levels = 1;
		for (let bins = BINS / 2; bins >= 64; bins /= 2, this.levels++) {
			for (const levels of this.counts.values()) {
				const finer = levels[levels.length - 1];
				levels.push(
					Uint32Array.from({ length: bins }, (_, i) => finer[2 * i] + finer[2 * i + 1]),
				);
			}
		}
	}

	// The count that a full bar represents at a level: nearly the maximum of the bins there.
	full(level, shown) {
		const sums = new Float64Array(BINS >> level);
		let most = 1;
		for (let place = 0; place < 16; place++) {
			sums.fill(0);
			for (const kind of shown) {
				this.counts
					.get(place * 16 + kind)
					?.[level].forEach((count, i) => (sums[i] += count));
			}
			for (const sum of sums) most = Math.max(most, sum);
		}
		return most;
	}

	draw(pen, app) {
		const { view, lanes, colours, run } = app;
		let level = 0;
		while (level + 1 < this.levels && this.unit * 2 ** level * view.scale < 3) level++;
		const unit = this.unit * 2 ** level;
		const first = Math.max(0, Math.floor(view.left / unit));
		const last = Math.min((BINS >> level) - 1, Math.floor(view.right / unit));
		const width = Math.max(1, unit * view.scale - 0.6);
		const shown = GROUPS.map((_, k) => k).filter(
			(k) => !app.hidden.has(`kind:${GROUPS[k].id}`),
		);
		const key = `${level} ${shown}`;
		if (this.scaleKey !== key) {
			this.scaleKey = key;
			this.scale = this.full(level, shown);
		}
		const space = Math.max(6, lanes.lane / 2 - HALF.L - 4);
		const tall = space / this.scale;
		const base = new Float32Array(last - first + 1);
		run.ids.forEach((_, place) => {
			// Draws a bar for each bin that has messages of a kind. top(height, bin) returns where
			// the bar begins.
			const bars = (kind, fill, heightOf, top) =>
				pen.path(
					(c) => {
						this.counts
							.get(place * 16 + kind)
							?.[level].subarray(first, last + 1)
							.forEach((count, bin) => {
								if (count) {
									c.rect(
										view.x((first + bin) * unit),
										top(heightOf(count * tall), bin),
										width,
										heightOf(count * tall),
									);
								}
							});
					},
					{ fill },
				);
			base.fill(lanes.y[place] - HALF.L - 1);
			for (const kind of app.hidden.has("delivery:arrived") ? [] : shown) {
				bars(
					kind,
					colours.kinds[kind],
					(height) => Math.max(0.7, height),
					(height, bin) => (base[bin] -= height),
				);
			}
			if (!app.hidden.has("delivery:lost")) {
				bars(
					LOST_KIND,
					colours.bad,
					(height) => Math.min(space, Math.max(1.5, height)),
					() => lanes.y[place] + HALF.L + 1,
				);
			}
		});
	}
}
