// SPDX-License-Identifier: Apache-2.0
// Where on the long axis an event stands. "time": at its time, in ticks. "event": one
// after the other, so that none hides another; clocks that only tick take little room.
import { lastAtMost } from "./sorted.js";
import { ON_WAY } from "./kinds.js";

const QUIET = 0.3;
const BLOCK = 64;
const ON_WAY_LENGTH = 2; // a message that nobody sees arrive is drawn that long

export class Axis {
	constructor(run, mode) {
		this.mode = mode;
		this.run = run;
		this.at = new Float64Array(run.count);
		if (mode === "time") {
			this.at.set(run.times.map((t) => t / run.tick));
			this.end = Math.max(run.end / run.tick, 1);
		} else {
			let at = 0.5;
			for (let i = 0; i < run.count; i++) {
				const step = run.quiet[i] ? QUIET : 1;
				this.at[i] = at + step / 2;
				at += step;
			}
			this.end = at + 0.5;
		}
		this.placeMessages();
	}

	// begin and finish of each message; those sorted by begin; and the largest finish of each
	// block of them, so that those in view are found without looking at all.
	placeMessages() {
		const { messages } = this.run, n = messages.length;
		this.begin = new Float64Array(n);
		this.finish = new Float64Array(n);
		messages.forEach((m, i) => {
			const byTime = this.mode === "time";
			this.begin[i] = byTime ? m.sent / this.run.tick : this.at[m.sentEvent] ?? 0;
			if (m.fate === ON_WAY)
				this.finish[i] = Math.min(this.end, this.begin[i] + ON_WAY_LENGTH);
			else if (byTime)
				this.finish[i] = (m.arrived ?? m.sent) / this.run.tick;
			else
				this.finish[i] = this.at[m.end] ?? this.begin[i];
		});
		this.order = Uint32Array.from(messages.keys()).sort((a, b) => this.begin[a] - this.begin[b]);
		this.sorted = Float64Array.from(this.order, (i) => this.begin[i]);
		this.blocks = new Float64Array(Math.ceil(n / BLOCK)).fill(-1);
		this.order.forEach((i, k) => {
			const block = Math.floor(k / BLOCK);
			this.blocks[block] = Math.max(this.blocks[block], this.finish[i]);
		});
	}

	// Calls see(message's number) for those that can be seen between low and high.
	eachMessage(low, high, see) {
		const stop = lastAtMost(this.sorted, high) + 1;
		for (let k = 0; k < stop; k++) {
			if (k % BLOCK === 0 && this.blocks[k / BLOCK] < low) {
				k += BLOCK - 1;
				continue;
			}
			const i = this.order[k];
			if (this.finish[i] >= low)
				see(i);
		}
	}

	// About how many messages begin there.
	messagesBetween(low, high) {
		return lastAtMost(this.sorted, high) - lastAtMost(this.sorted, low);
	}

	// The event that stands nearest.
	nearest(position) {
		const i = lastAtMost(this.at, position);
		if (i < 0)
			return 0;
		return i + 1 < this.run.count && this.at[i + 1] - position < position - this.at[i] ? i + 1 : i;
	}

	// Where event e stands; the end of the run for one behind the last.
	of(e) {
		return e < this.run.count ? this.at[e] : this.end;
	}
}
