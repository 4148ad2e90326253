// SPDX-License-Identifier: Apache-2.0
// What leaders know of the members' logs: next and match index, as raft.c has them.
import { lastAtMost } from "../../timeline/viewer/sorted.js";

export class Progress {
	constructor(run) {
		Object.assign(this, { run, read: 0, events: run.ids.map(() => []), changes: run.ids.map(() => []) });
	}

	// The run has grown.
	grow() {
		const { run } = this;
		for (; this.read < run.count; this.read++)
			for (const [id, match, next] of run.events[this.read].pr ?? []) {
				this.events[run.place[this.read]].push(this.read);
				this.changes[run.place[this.read]].push({ id, match, next });
			}
	}

	// What the leader at that place knew after an event, since when it leads: Map of id to { match, next }.
	at(place, event, since) {
		const events = this.events[place], found = new Map();
		for (let k = lastAtMost(events, event); k >= 0 && events[k] >= since; k--) {
			const change = this.changes[place][k];
			if (!found.has(change.id))
				found.set(change.id, change);
		}
		return found;
	}
}
