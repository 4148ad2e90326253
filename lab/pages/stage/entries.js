// SPDX-License-Identifier: Apache-2.0
// Tracks which log entries are committed, and which writes a node has lost.

const IS_WRITE = /=/; // "a=5"; "+6" changes the members

export class Entries {
	constructor(run) {
		// committed: by index, { term, label, event }
		Object.assign(this, { run, read: 0, committed: [], lost: [] });
	}

	// Reads the run's new events.
	grow() {
		for (; this.read < this.run.count; this.read++) this.#see(this.read);
	}

	// Whether any node knew at that event that this entry is committed. If so, it counts as
	// committed on all nodes.
	isCommitted(index, term, event) {
		const there = this.committed[index];
		return Boolean(there) && there.term === term && there.event <= event;
	}

	// The last writes that a node has lost by then: { event, place, labels }, or undefined.
	lastLost(event) {
		return this.lost.findLast((one) => one.event <= event);
	}

	#see(event) {
		const { run } = this;
		const place = run.place[event];
		const old = run.previous[event];
		const view = run.after[event];
		if (view.commit > old.commit) {
			for (const [index, [term, label]] of run.cellsAt(
				place,
				event,
				old.commit + 1,
				view.commit,
			)) {
				this.committed[index] ??= { term, label, event };
			}
		}
		if (event && (run.events[event].s?.log || view.first !== old.first)) {
			this.#compare(event, place, old, view);
		}
	}

	// A write is lost if it has left the node's log and is not committed; a committed write is in
	// the snapshot. A write that was forwarded twice may still exist in another entry.
	#compare(event, place, old, view) {
		const { run } = this;
		const before = run.cellsAt(place, event - 1, old.first, old.last);
		const now = run.cellsAt(place, event, view.first, view.last);
		const gone = [...before].filter(
			([index, [term, label]]) =>
				IS_WRITE.test(label) &&
				now.get(index)?.[0] !== term &&
				!this.isCommitted(index, term, event) &&
				![...now.values()].some((cell) => cell[1] === label) &&
				!this.committed.some((one) => one.label === label),
		);
		if (gone.length) {
			this.lost.push({
				event,
				place,
				labels: gone.sort(([a], [b]) => a - b).map(([, [, label]]) => label),
			});
		}
	}
}
