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
		this.cutHeight = run.cuts.length ? CUT_HEIGHT : 0;
		y += this.cutHeight;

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
		this.begin = Float64Array.from(run.ops, (op) => axis.of(op.call));
		this.finish = Float64Array.from(run.ops, (op, i) =>
			op.ret < 0 ? this.begin[i] : axis.of(op.ret),
		);
		this.longest = 0;
		for (const i of run.ops.keys()) {
			this.longest = Math.max(this.longest, this.finish[i] - this.begin[i]);
		}
		this.assignRows(most);
		this.findNext();
	}

	assignRows(most) {
		const ends = []; // where each row becomes free
		this.row = []; // of each operation
		this.squeezed = new Set(); // the operations for which no row is left
		for (const [i, begin] of this.begin.entries()) {
			const free = ends.findIndex((end) => end < begin - 0.2);
			const row = free < 0 ? ends.length : free;
			if (row < most) {
				this.row.push(row);
				ends[row] = Math.max(ends[row] ?? 0, this.finish[i]) + 0.6;
			} else {
				this.row.push(most - 1);
				this.squeezed.add(i);
			}
		}
		this.rows = ends.length;
	}

	// Finds for each operation where the next operation in its row begins.
	findNext() {
		const nextInRow = new Array(this.rows).fill(Infinity);
		this.next = new Float64Array(this.row.length);
		for (let i = this.row.length - 1; i >= 0; i--) {
			this.next[i] = nextInRow[this.row[i]];
			nextInRow[this.row[i]] = this.begin[i];
		}
	}

	// Calls see(number) for each operation that may be visible between low and high.
	each(low, high, see) {
		const first = Math.max(0, lastAtMost(this.begin, low - this.longest - 2));
		const last = lastAtMost(this.begin, high);
		for (let i = first; i <= last; i++) {
			see(i);
		}
	}
}
