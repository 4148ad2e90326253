// SPDX-License-Identifier: Apache-2.0
// Stores a student's code for a course in the browser: the current text, and earlier versions.
//
// All tabs share the current text. A tab may replace it only if the tab's own text comes from it.
// Otherwise the tab is out of date, and its edits go to one version, its draft. The latest draft
// stays open until the student chooses between it and the current text, in any tab.
import { COURSES } from "../courses.js";
import { digest } from "./digest.js";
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

// Adds a version, {text, why, draftOf}, unless it equals the latest one. draftOf names a tab, if
// the version is that tab's draft.
async function add(versions, version) {
	const { text, draftOf } = version;
	const all = await done(versions.getAll());
	const latest = all.at(-1);
	if (latest?.text === text && !latest.draftOf) return;

	// The time is the key, and two tabs may add a version within one millisecond.
	const time = Math.max(Date.now(), (latest?.time ?? 0) + 1);
	const passed = all.findLast((old) => old.text === text)?.passed;
	await done(versions.put({ ...version, time, passed }));

	// A draft gives way to the tab's next draft, or to a lasting version of its text.
	const isSuperseded = (old) => (draftOf ? old.draftOf === draftOf : old.text === text);
	const drafts = all.filter((old) => old.draftOf && isSuperseded(old));
	const excess = Math.max(0, all.length - drafts.length + 1 - MOST_VERSIONS);
	for (const old of [...drafts, ...all.slice(0, excess)]) await done(versions.delete(old.time));
}

function mayReplace({ bases, text }, stored) {
	if (stored === undefined || stored === text) return true;
	return bases?.includes(digest(stored)) ?? true;
}

const draftFrom = ({ key, text }) => ({ text, why: "outdated-tab-wrote", draftOf: key });

async function putDraft(now, versions, { key, text }) {
	await add(versions, draftFrom({ key, text }));
	await done(now.put({ key, text }, "draft"));
}

async function putCurrent(now, { key, text, time }) {
	await done(now.put(text, "raft.c"));
	await done(now.put(time, "time"));
	const draft = await done(now.get("draft"));
	if (draft && (draft.key === key || draft.text === text)) await done(now.delete("draft"));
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
	#database;
	#last = 0; // when this tab added its latest version
	#channel;
	#journal;
	#base = null; // the digest of the stored text that this tab's text comes from
	#writing = new Set(); // the digests of its texts that are on their way to the store

	// changed() is called when another tab has written.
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
		saves.#database = await done(request);
		saves.#channel.onmessage = () => changed();
		return saves;
	}

	// Runs apply(now, versions), which changes both stores or neither. Rejects if the storage is
	// full. Resolves to the result of apply().
	async #change(apply) {
		const once = async () => {
			const transaction = this.#database.transaction(["now", "versions"], "readwrite");
			const stored = written(transaction);
			const now = transaction.objectStore("now");
			const versions = transaction.objectStore("versions");
			const [end, work] = await Promise.allSettled([stored, apply(now, versions)]);
			const error = end.reason ?? work.reason;
			if (error) throw error;
			return work.value;
		};

		try {
			return await once();
		} catch (error) {
			if (error?.name !== "QuotaExceededError") throw error;
			await freeSpace();
			return once();
		}
	}

	// Stores a text that a closed tab has left in the journal.
	async #recover(record) {
		await this.#change(async (now, versions) => {
			const stored = await done(now.get("raft.c"));
			const storedAt = (await done(now.get("time"))) ?? 0;
			if (stored === record.text) return;
			if (storedAt > record.time) {
				await add(versions, draftFrom(record));
			} else if (!mayReplace(record, stored)) {
				await putDraft(now, versions, record);
			} else {
				if (stored !== undefined) await add(versions, { text: stored, why: "edited" });
				await putCurrent(now, record);
			}
		});
		this.#journal.remove(record);
	}

	// Resolves to the records that stay in the journal, because the storage is full.
	async #recoverAll() {
		const left = [];
		for (const record of this.#journal.records()) {
			await this.#recover(record).catch(() => left.push(record));
		}
		return left;
	}

	// Resolves to the text that this tab begins with, as {text, isStored}; a new course has no text.
	// If a full storage has refused the latest edits of a closed tab, this tab takes them over.
	async begin() {
		const left = await this.#recoverAll();
		const stored = await this.#read("raft.c");
		const storedAt = (await this.#read("time")) ?? 0;
		if (stored !== undefined) this.accept(stored);

		const latest = left.findLast((one) => one.time >= storedAt && mayReplace(one, stored));
		if (!latest) return { text: stored, isStored: true };
		this.#journal.takeOver(latest);
		return { text: latest.text, isStored: false };
	}

	#read(key) {
		return done(this.#database.transaction("now").objectStore("now").get(key));
	}

	// Records that this tab's text comes from that stored text, and so may replace it.
	accept(stored) {
		this.#base = digest(stored);
	}

	get #bases() {
		return [this.#base, ...this.#writing];
	}

	// Resolves to the text that conflicts with this tab's, as {text, isDraft}, or to null. If it is
	// no draft, it is the current text, and this tab is out of date.
	async conflictWith(text) {
		await this.#recoverAll();
		const stored = await this.#read("raft.c");
		if (stored === text) this.accept(stored);
		if (!mayReplace({ bases: this.#bases, text }, stored)) {
			return { text: stored, isDraft: false };
		}
		const draft = await this.#read("draft");
		return draft && draft.text !== text ? { text: draft.text, isDraft: true } : null;
	}

	// Its version stays.
	async closeDraft() {
		await this.#change((now) => done(now.delete("draft")));
		this.#channel.postMessage("");
	}

	// Stores the text, as the current one or as a draft, and now and then a version of it. Rejects
	// if the storage is full.
	async keep(text) {
		const record = this.#journal.write(text, this.#bases);
		const written = digest(text);
		this.#writing.add(written);
		const isCurrent = await this.#put(record).finally(() => this.#writing.delete(written));
		this.#journal.remove(record);
		this.#channel.postMessage("");
		if (!isCurrent) {
			this.#base = null; // even if the other tab undoes its edits, the student has to choose
			return;
		}

		this.accept(text);
		if (Date.now() - this.#last > VERSION_INTERVAL_MS) {
			// This may fail, because the text itself is safe.
			await this.version(text, "edited").catch(() => {});
		}
	}

	#put(record) {
		return this.#change(async (now, versions) => {
			const isCurrent = mayReplace(record, await done(now.get("raft.c")));
			if (isCurrent) await putCurrent(now, record);
			else await putDraft(now, versions, record);
			return isCurrent;
		});
	}

	// Keeps a version. why is "checked", "edited", "replaced" or "other-tab-wrote".
	async version(text, why) {
		this.#last = Date.now();
		await this.#change((_, versions) => add(versions, { text, why }));
	}

	// Records how many steps a check has passed, in the versions with that text. The count of
	// a check that has not ended lowers no other.
	async judged(text, count, isWhole) {
		await this.#change(async (_, versions) => {
			for (const version of await done(versions.getAll())) {
				if (version.text !== text) continue;
				const passed = isWhole ? count : Math.max(count, version.passed ?? 0);
				await done(versions.put({ ...version, passed }));
			}
		});
	}

	// The latest first.
	async versions() {
		const versions = this.#database.transaction("versions").objectStore("versions");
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
