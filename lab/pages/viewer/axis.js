// SPDX-License-Identifier: Apache-2.0
// The position of events and messages on the long axis. In mode "time" an event stands at its time,
// in ticks. In mode "event" events follow each other, so that none hides another; ticks that change
// nothing take little room.
import { ON_WAY } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";

const QUIET = 0.3; // the room of a tick that changes nothing; other events take 1
const BLOCK = 64; // messages
const ON_WAY_LENGTH = 2; // of a message that is still on its way when the run ends

export class Axis {
	// goesOn: the run has not ended, so a message on its way reaches as far as it is due.
	constructor(run, mode, goesOn = false) {
		this.run = run;
		this.mode = mode;
		this.goesOn = goesOn;
		this.at = []; // the position of each event
		this.filled = 0.5; // in mode "event", the room that the events take so far
		this.begin = []; // where each message is sent
		this.finish = []; // where each message ends
		this.bends = new Map(); // for a delayed message: { at, share } when it was delayed
		// The span of each block of messages, to find the visible ones without a full scan.
		this.blocks = [];
		this.grow([]);
	}

	// Places the run's new events and messages. changed: the numbers of messages whose delivery has
	// changed.
	grow(changed) {
		const { run, at } = this;
		const byTime = this.mode === "time";
		for (let e = at.length; e < run.count; e++) {
			const step = run.quiet[e] ? QUIET : 1;
			at.push(byTime ? run.times[e] / run.tick : this.filled + step / 2);
			this.filled += step;
		}
		this.end = byTime ? Math.max(1, run.end / run.tick) : this.filled + 0.5;

		for (let i = this.begin.length; i < run.messages.length; i++) this.place(i);
		for (const i of changed) {
			const finish = this.finish[i];
			const share = this.share(i, this.end);
			this.place(i);
			if (this.finish[i] !== finish && this.finish[i] > this.end) {
				this.bends.set(i, { at: this.end, share });
			}
		}
	}

	positionOf(time, e) {
		return this.mode === "time" ? time / this.run.tick : this.at[e];
	}

	finishOf(m, begin) {
		if (m.delivery !== ON_WAY) return this.positionOf(m.arrived ?? m.sent, m.end) ?? begin;
		if (this.goesOn) return Math.max(m.due / this.run.tick, begin);
		return Math.min(this.end, begin + ON_WAY_LENGTH);
	}

	// Sets the positions of message i.
	place(i) {
		const m = this.run.messages[i];
		const begin = this.positionOf(m.sent, m.sentEvent) ?? 0;
		this.begin[i] = begin;
		this.finish[i] = this.finishOf(m, begin);

		const k = Math.floor(i / BLOCK);
		this.blocks[k] ??= { begin: Infinity, finish: -Infinity };
		const block = this.blocks[k];
		block.begin = Math.min(block.begin, begin);
		block.finish = Math.max(block.finish, this.finish[i]);
	}

	// Returns a message's progress, from 0 to 1. A message that is delayed on its way continues
	// more slowly.
	share(i, position) {
		const begin = this.begin[i];
		const finish = this.finish[i];
		const bend = this.bends.get(i) ?? { at: begin, share: 0 };
		if (position < bend.at && bend.at > begin) {
			return (bend.share * (position - begin)) / (bend.at - begin);
		}
		return bend.share + ((1 - bend.share) * (position - bend.at)) / (finish - bend.at);
	}

	// Calls see(number) for each message that can be seen between low and high.
	eachMessage(low, high, see) {
		const { begin, finish, blocks } = this;
		blocks.forEach((block, k) => {
			if (block.begin > high || block.finish < low) return;
			for (let i = k * BLOCK; i < Math.min(begin.length, (k + 1) * BLOCK); i++) {
				if (begin[i] <= high && finish[i] >= low) see(i);
			}
		});
	}

	// Returns the nearest event.
	nearest(position) {
		const i = Math.max(0, lastAtMost(this.at, position));
		if (i + 1 >= this.run.count) return i;
		const isNextCloser = this.at[i + 1] - position < position - this.at[i];
		return isNextCloser ? i + 1 : i;
	}

	// Returns the position of event e, or the end of the run if e is after the last event.
	of(e) {
		return e < this.run.count ? this.at[e] : this.end;
	}
}
