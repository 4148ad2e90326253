// SPDX-License-Identifier: Apache-2.0
// A moment of the tour. Its logs are those of the paper's figure 6: they begin at index 1, and hold
// only the writes of clients. The run itself has etcd's logs, so you can share it, or play on.
import { indexesFrom } from "../../../parts/log_table.js";
import { say } from "../../../parts/words.js";
import { Scene } from "../../../stage/scene.js";

const LEAST_TOUR_COLUMNS = 3; // an empty log shows where its entries will go

export class TourScene extends Scene {
	hasOnlyWrites = true;

	// The entries that clients wrote, including those in the node's snapshot.
	#writesOf(node) {
		const { committed } = this.recording.entries;
		const indexes = indexesFrom(1, node.view.last);
		const { entryAt } = super.logOf(node, indexes);
		const isWrite = (index) => {
			const { isCompacted, command } = entryAt(index);
			return isCompacted ? committed[index]?.label : command;
		};
		return indexes.filter(isWrite).map(entryAt);
	}

	logRange() {
		const lengths = this.nodes.map((node) => this.#writesOf(node).length);
		return { first: 1, last: Math.max(LEAST_TOUR_COLUMNS, ...lengths) };
	}

	logOf(node) {
		const writes = this.#writesOf(node);
		return { name: node.name, role: node.view.role, entryAt: (index) => writes[index - 1] };
	}

	countEntries(node) {
		const writes = this.#writesOf(node);
		const committed = writes.filter((entry) => entry.isCommitted || entry.isCompacted);
		return { all: writes.length, committed: committed.length };
	}

	// The leader's indexes are those of the whole logs, so they have no place here.
	progress() {
		return new Map();
	}

	// No label speaks of entries that the logs leave out.
	wordOf(m) {
		const { type, x, from, sentEvent } = m;
		if (type === "MsgAppResp" && x.reject) return "";
		if (type !== "MsgApp" || !x.n) return super.wordOf(m);

		const cells = this.run.cellsAt(from, sentEvent, x.index + 1, x.last);
		const labels = [...cells.values()].map(([, label]) => label);
		const writes = labels.filter(Boolean).reverse();
		return writes.join(" ") || say("says-new-term");
	}
}
