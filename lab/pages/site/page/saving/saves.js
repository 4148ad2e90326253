// SPDX-License-Identifier: Apache-2.0
// Stores a student's code for a course in the browser: the current text, and earlier versions.
import { COURSES } from "../courses.js";
import { Journal } from "./journal.js";

const FOLDER = new URL(".", location.href);
const NAME = `raftlab ${FOLDER.pathname}`; // several folders may share an origin
const MOST_VERSIONS = 200;
const VERSION_INTERVAL_MS = 5 * 60 * 1000; // between automatic versions

function done(request) {
	return new Promise((resolve, reject) => {
		request.onsuccess = () => resolve(request.result);
		request.onerror = () => reject(request.error);
	});
}

// Resolves when the transaction is on disk. The browser reports a full storage only then.
function written(transaction) {
	return new Promise((resolve, reject) => {
		transaction.oncomplete = resolve;
		transaction.onabort = () => reject(transaction.error);
	});
}

// Adds a version, unless it equals the latest one. passed is the number of steps that have passed,
// if it is known.
async function add(versions, text, reason, passed) {
	const all = await done(versions.getAll());
	const latest = all.at(-1);
	if (latest?.text === text) return;

	// The time is the key, and two tabs may add a version within one millisecond.
	const time = Math.max(Date.now(), (latest?.time ?? 0) + 1);
	await done(versions.put({ time, text, why: reason, passed }));

	const excess = Math.max(0, all.length + 1 - MOST_VERSIONS);
	for (const oldest of all.slice(0, excess)) await done(versions.delete(oldest.time));
}

async function putCurrent(now, { text, time }) {
	await done(now.put(text, "raft.c"));
	await done(now.put(time, "time"));
}

// The compiler takes most of the room, and can be fetched again (sw.js).
async function freeSpace() {
	for (const name of await caches.keys()) {
		if (name.startsWith(`raftlab ${FOLDER.href} `)) {
			await caches.delete(name);
		}
	}
}

export class Saves {
	#base;
	#last = 0; // when this tab added its latest version
	#channel;
	#journal;
	#own; // the text that this tab has read or written last

	// changed(text) is called when another tab has written.
	static async open(course, changed) {
		const saves = new Saves();
		const name = COURSES[course].first ? NAME : `${NAME} ${course}`;
		const request = indexedDB.open(name, 1);
		saves.#channel = new BroadcastChannel(name);
		saves.#journal = new Journal(name);
		request.onupgradeneeded = () => {
			request.result.createObjectStore("now");
			request.result.createObjectStore("versions", { keyPath: "time" });
		};
		saves.#base = await done(request);
		saves.#channel.onmessage = ({ data }) => changed(data);
		return saves;
	}

	// Runs apply(now, versions), which changes both stores or neither. Rejects if the storage is
	// full.
	async #change(apply) {
		const once = async () => {
			const transaction = this.#base.transaction(["now", "versions"], "readwrite");
			const stored = written(transaction);
			const now = transaction.objectStore("now");
			const versions = transaction.objectStore("versions");
			const [end, work] = await Promise.allSettled([stored, apply(now, versions)]);
			const error = end.reason ?? work.reason;
			if (error) throw error;
		};

		try {
			await once();
		} catch (error) {
			if (error?.name !== "QuotaExceededError") throw error;
			await freeSpace();
			await once();
		}
	}

	// Stores a text that a closed tab has left in the journal. If another tab has written since
	// then, the text becomes a version.
	async #recover(record) {
		await this.#change(async (now, versions) => {
			const stored = await done(now.get("raft.c"));
			const storedAt = (await done(now.get("time"))) ?? 0;
			if (stored === record.text) return;
			if (storedAt > record.time) {
				await add(versions, record.text, "other-tab-wrote");
				return;
			}
			if (stored !== undefined) await add(versions, stored, "edited");
			await putCurrent(now, record);
		});
		this.#journal.remove(record);
	}

	async now() {
		// If the storage is full, a record stays for the next visit.
		for (const record of this.#journal.records()) await this.#recover(record).catch(() => {});
		this.#own = await done(this.#base.transaction("now").objectStore("now").get("raft.c"));
		return this.#own;
	}

	// Stores the text, and now and then a version of it. A text that another tab has written
	// meanwhile becomes a version, too. Rejects if the storage is full.
	async keep(text, passed) {
		const record = this.#journal.write(text);
		await this.#change(async (now, versions) => {
			const other = await done(now.get("raft.c"));
			const isOfOtherTab = other !== undefined && other !== this.#own;
			if (isOfOtherTab && other !== text) await add(versions, other, "other-tab-wrote");
			await putCurrent(now, record);
		});
		this.#journal.remove(record);
		this.#own = text;
		this.#channel.postMessage(text);
		if (Date.now() - this.#last > VERSION_INTERVAL_MS) {
			// This may fail, because the text itself is safe.
			await this.version(text, "edited", passed).catch(() => {});
		}
	}

	// Keeps a version; reason: "checked", "edited" or "replaced".
	async version(text, reason, passed) {
		this.#last = Date.now();
		await this.#change((_, versions) => add(versions, text, reason, passed));
	}

	// Records how many steps a check has passed, in the versions with that text.
	async judged(text, passed) {
		await this.#change(async (_, versions) => {
			for (const version of await done(versions.getAll())) {
				if (version.text === text) await done(versions.put({ ...version, passed }));
			}
		});
	}

	// The latest first.
	async versions() {
		const versions = this.#base.transaction("versions").objectStore("versions");
		const all = await done(versions.getAll());
		return all.reverse();
	}
}

// Whether the browser promises to keep what is stored. Safari deletes it after seven days without a
// visit, unless it has promised that; others delete it when the disk is full.
export async function isLasting() {
	const { storage } = navigator;
	if (await storage?.persisted?.()) return true;
	return Boolean(await storage?.persist?.());
}
