// SPDX-License-Identifier: Apache-2.0
// Tracks which log entries are committed, and which writes a node has lost.

const IS_WRITE = /=/; // "a=5"; "+6" changes the members

export class Entries {
	constructor(run) {
		this.run = run;
		this.read = 0; // the number of events that were read
		this.committed = []; // by index: { term, label, event }
		this.lost = []; // { event, place, labels }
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
			const cells = run.cellsAt(place, event, old.commit + 1, view.commit);
			for (const [index, [term, label]] of cells) {
				this.committed[index] ??= { term, label, event };
			}
		}

		const hasLogChanged = run.events[event].s?.log || view.first !== old.first;
		if (event > 0 && hasLogChanged) this.#compare(event, place, old, view);
	}

	// A write is lost if it has left the node's log and is not committed; a committed write is in
	// the snapshot. A write that was forwarded twice may still exist in another entry.
	#compare(event, place, old, view) {
		const { run } = this;
		const before = run.cellsAt(place, event - 1, old.first, old.last);
		const now = run.cellsAt(place, event, view.first, view.last);

		const gone = [];
		for (const [index, [term, label]] of before) {
			if (!IS_WRITE.test(label)) continue;
			const [termNow] = now.get(index) ?? [];
			if (termNow === term || this.isCommitted(index, term, event)) continue;
			const hasCopyInLog = [...now.values()].some(([, other]) => other === label);
			const hasCommittedCopy = this.committed.some((entry) => entry.label === label);
			if (!hasCopyInLog && !hasCommittedCopy) gone.push({ index, label });
		}
		if (!gone.length) return;

		gone.sort((a, b) => a.index - b.index);
		this.lost.push({ event, place, labels: gone.map(({ label }) => label) });
	}
}
