// @ts-check
// SPDX-License-Identifier: Apache-2.0
// A moment whose logs are those of the paper's figure 6: they begin at index 1, and hold only the
// writes of clients. The run itself has etcd's logs, which the playground shows with its details.
import { indexesFrom } from "../../../parts/log_table.js";
import { say } from "../../../parts/words.js";
import { Scene } from "../../../stage/scene.js";

const LEAST_WRITE_COLUMNS = 2; // an empty log shows where its entries will go

export class WritesScene extends Scene {
	hasOnlyWrites = true;
	#writes = new Map(); // by place

	/**
	 * The entries that clients wrote, including those in the node's snapshot.
	 * @param {any} node
	 * @returns {any[]}
	 */
	#writesOf(node) {
		if (this.#writes.has(node.place)) return this.#writes.get(node.place);
		const { committed } = this.recording.entries;
		const indexes = indexesFrom(1, node.view.last);
		const { entryAt } = super.logOf(node, indexes);
		const isWrite = (/** @type {number} */ index) => {
			const { isCompacted, command } = entryAt(index);
			return isCompacted ? committed[index]?.label : command;
		};
		const writes = indexes.filter(isWrite).map(entryAt);
		this.#writes.set(node.place, writes);
		return writes;
	}

	/** @param {any} node */
	describeLog(node) {
		const writes = this.#writesOf(node);
		const committed = writes.filter((entry) => entry.isCommitted || entry.isCompacted);
		return say("log-says", writes.length, committed.length);
	}

	logRange() {
		const lengths = this.nodes.map((/** @type {any} */ node) => this.#writesOf(node).length);
		return { first: 1, last: Math.max(LEAST_WRITE_COLUMNS, ...lengths) };
	}

	/** @param {any} node */
	logOf(node) {
		const writes = this.#writesOf(node);
		const entryAt = (/** @type {number} */ index) => writes[index - 1];
		return { name: node.name, role: node.view.role, entryAt };
	}

	// The leader's indexes are those of the whole logs, so they have no place here.
	progress() {
		return new Map();
	}
}
