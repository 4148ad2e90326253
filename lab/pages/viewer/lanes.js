// SPDX-License-Identifier: Apache-2.0
// Divides the diagram's height: time on top, then the network, clients, and a lane for each node.
import { HALF } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";

export const AXIS_HEIGHT = 26;
const CUT_HEIGHT = 20;
const CLIENT_ROW = 17;
const GAP = 6;
const LANE_LEAST = 48;
const LANE_LEAST_MANY = 36;
const LANE_MOST = 128;

// Half the height of a band. In a low lane it is less than usual, so that the messages between
// lanes stay visible.
export const halfIn = ({ lane }, role) => Math.min(HALF[role], lane * 0.33);
export const isLow = ({ lane }) => lane < LANE_LEAST_MANY;

export class Lanes {
	constructor(app, width, height) {
		const { run } = app;
		this.width = width;
		this.narrow = width < 640;
		this.gutter = this.narrow ? 34 : 92;
		let y = AXIS_HEIGHT;
		this.cutTop = y;
		if (run.cuts.length) y += CUT_HEIGHT;
		this.cutHeight = run.cuts.length ? CUT_HEIGHT : 0;
		this.clientTop = y + 2;
		this.clientRow = CLIENT_ROW;
		this.clientRows = app.hidden.has("mark:client") ? 0 : app.clients.rows;
		if (this.clientRows) y += this.clientRows * CLIENT_ROW + GAP;
		const n = Math.max(1, run.ids.length);
		const least = this.narrow || n > 6 ? LANE_LEAST_MANY : LANE_LEAST;
		this.top = y;
		this.lane = Math.min(LANE_MOST, Math.max(least, (height - y - GAP) / n));
		this.height = Math.max(height, y + n * least + GAP);
		const spare = Math.max(0, this.height - y - GAP - n * this.lane);
		this.y = run.ids.map((_, i) => y + spare / 2 + this.lane * (i + 0.5));
		this.bottom = this.height;
	}

	// Returns the node whose lane contains y, or -1.
	at(y) {
		return this.y.findIndex((centre) => Math.abs(y - centre) <= this.lane / 2);
	}
}

// Assigns the clients' operations to rows, so that overlapping operations are in different rows.
// There are at most `most` rows.
export class Clients {
	constructor(run, axis, most = run.ids.length > 5 ? 2 : 3) {
		const ends = [];
		this.begin = Float64Array.from(run.ops, (op) => axis.of(op.call));
		this.finish = Float64Array.from(run.ops, (op, i) =>
			op.ret < 0 ? this.begin[i] : axis.of(op.ret),
		);
		this.squeezed = new Set(); // the operations for which no row is left
		this.row = run.ops.map((_, i) => {
			let row = ends.findIndex((end) => end < this.begin[i] - 0.2);
			if (row < 0) row = ends.length < most ? ends.length : -1;
			if (row < 0) {
				this.squeezed.add(i);
				return most - 1;
			}
			ends[row] = Math.max(ends[row] ?? 0, this.finish[i]) + 0.6;
			return row;
		});
		this.rows = ends.length;
		// The start of the next operation in each row.
		const next = new Array(this.rows).fill(Infinity);
		this.next = new Float64Array(run.ops.length);
		for (let i = run.ops.length - 1; i >= 0; i--) {
			this.next[i] = next[this.row[i]];
			next[this.row[i]] = this.begin[i];
		}
		this.longest = run.ops.reduce(
			(most, _, i) => Math.max(most, this.finish[i] - this.begin[i]),
			0,
		);
	}

	each(low, high, see) {
		const stop = lastAtMost(this.begin, high) + 1;
		for (let i = Math.max(0, lastAtMost(this.begin, low - this.longest - 2)); i < stop; i++) {
			see(i);
		}
	}
}
