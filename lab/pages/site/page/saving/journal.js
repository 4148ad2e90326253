// @ts-check
// SPDX-License-Identifier: Apache-2.0
// A write-ahead journal for saves.js. A browser aborts the database transactions of a page that is
// closed or reloaded, but localStorage is written at once. Each tab has at most one record.
import { keep, kept } from "../../../parts/dom.js";

/**
 * @typedef {object} JournalRecord
 * @property {string} key names the tab
 * @property {number} time
 * @property {string} text
 * @property {number[]} [bases] the digests of the stored texts that it may replace; without them, any
 */

export class Journal {
	#prefix;
	#key;

	/** @param {string} database */
	constructor(database) {
		this.#prefix = `${database} journal `;
		this.#key = this.#prefix + Math.random().toString(36).slice(2);
	}

	/**
	 * @param {string} text
	 * @param {number[]} bases
	 * @returns {JournalRecord}
	 */
	write(text, bases) {
		const record = { key: this.#key, time: Date.now(), text, bases };
		keep(record.key, JSON.stringify(record));
		return record;
	}

	/**
	 * Removes a record that the database has now, unless a later one has replaced it.
	 * @param {JournalRecord} record
	 */
	remove(record) {
		if (kept(record.key) === JSON.stringify(record)) localStorage.removeItem(record.key);
	}

	/**
	 * Makes another tab's record this tab's, unless there is no room for a copy.
	 * @param {JournalRecord} record
	 */
	takeOver(record) {
		keep(this.#key, JSON.stringify({ ...record, key: this.#key }));
		if (kept(this.#key)) this.remove(record);
	}

	/** @returns {JournalRecord[]} those of the other tabs, the oldest first */
	records() {
		try {
			const others = Object.entries(localStorage).filter(
				([key]) => key.startsWith(this.#prefix) && key !== this.#key,
			);
			return others.map(([, json]) => JSON.parse(json)).sort((a, b) => a.time - b.time);
		} catch {
			return []; // the page has no localStorage
		}
	}
}
