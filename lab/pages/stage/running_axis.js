// SPDX-License-Identifier: Apache-2.0
// Time as an axis, for a run that goes on: what viewer/axis.js is for one that has ended, and with the same
// names. Positions are ticks.
import { lastAtMost } from "../../timeline/viewer/sorted.js";
import { ON_WAY } from "../../timeline/viewer/kinds.js";

const BLOCK = 64;

export class RunningAxis {
	constructor(run) {
		Object.assign(this, { run, mode: "time", at: [], begin: [], finish: [], blocks: [], bends: new Map(), end: 1 });
	}

	// The run has grown; changed: numbers of messages whose fate is another one now.
	grow(changed) {
		const { run, at } = this, first = this.begin.length;
		for (let i = at.length; i < run.count; i++)
			at.push(run.times[i] / run.tick);
		this.end = Math.max(1, run.end / run.tick);
		for (let i = first; i < run.messages.length; i++)
			this.place(i);
		for (const i of changed) {
			const finish = this.finish[i], share = this.share(i, this.end);
			this.place(i);
			if (this.finish[i] !== finish && this.finish[i] > this.end)
				this.bends.set(i, { at: this.end, share });
		}
	}

	place(i) {
		const m = this.run.messages[i], block = this.blocks[Math.floor(i / BLOCK)] ??= { begin: Infinity, finish: -Infinity };
		this.begin[i] = m.sent / this.run.tick;
		this.finish[i] = (m.fate === ON_WAY ? Math.max(m.due, m.sent) : m.arrived ?? m.sent) / this.run.tick;
		block.begin = Math.min(block.begin, this.begin[i]);
		block.finish = Math.max(block.finish, this.finish[i]);
	}

	// How far a message has come. One that is delayed on its way flies on more slowly from there.
	share(i, moment) {
		const begin = this.begin[i], finish = this.finish[i], bend = this.bends.get(i);
		if (!bend)
			return (moment - begin) / (finish - begin);
		if (moment < bend.at)
			return bend.share * (moment - begin) / (bend.at - begin);
		return bend.share + (1 - bend.share) * (moment - bend.at) / (finish - bend.at);
	}

	// Calls see(message's number) for those that can be seen between low and high.
	eachMessage(low, high, see) {
		const { begin, finish, blocks } = this;
		blocks.forEach((block, k) => {
			if (block.begin > high || block.finish < low)
				return;
			for (let i = k * BLOCK; i < Math.min(begin.length, (k + 1) * BLOCK); i++)
				if (begin[i] <= high && finish[i] >= low)
					see(i);
		});
	}

	// About how many messages begin there.
	messagesBetween(low, high) {
		let count = 0;
		for (const block of this.blocks)
			count += block.begin <= high && block.finish >= low ? BLOCK : 0;
		return count;
	}

	// The last event that was not later.
	nearest(position) {
		return Math.max(0, lastAtMost(this.at, position));
	}

	of(e) {
		return e < this.run.count ? this.at[e] : this.end;
	}
}
