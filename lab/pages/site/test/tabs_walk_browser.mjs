// SPDX-License-Identifier: Apache-2.0
// Takes random steps in two tabs, for tabs_browser.mjs, and compares the page with a model.
// Nothing that was saved may be lost, and Save may call only the newest text "all your work".
import { equal, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as site from "./testing_browser.mjs";

const STEPS = 40;
const COURSES = {
	figure2: { file: "figure2.c", language: "C", head: '#include "figure2.h"\n// ' },
	"figure2.py": { file: "figure2.py", language: "Python", head: "class Raft: pass\n# " },
};

// Park and Miller's generator. Returns a function that picks an item.
function pickerFrom(seed) {
	const MODULUS = 2 ** 31 - 1;
	let state = (seed * 2654435761) % MODULUS;
	return (items) => {
		state = (state * 48271) % MODULUS;
		return items[state % items.length];
	};
}

// Runs in the page. A tab that has slept hears nothing of the others.
function deafen() {
	window.BroadcastChannel = class {
		postMessage() {}
	};
}

// Runs in the page. Returns { current, draft, all }: a course's stored text, its open draft, and
// the text with its versions.
async function storeOf(course) {
	const done = (request) =>
		new Promise((resolve) => {
			request.onsuccess = () => resolve(request.result);
		});
	const database = await done(indexedDB.open(`raftlab / ${course}`));
	const transaction = database.transaction(["now", "versions"]);
	const current = await done(transaction.objectStore("now").get("raft.c"));
	const draft = await done(transaction.objectStore("now").get("draft"));
	const versions = await done(transaction.objectStore("versions").getAll());
	return { current, draft: draft?.text, all: [current, ...versions.map(({ text }) => text)] };
}

class Tab {
	course = "figure2";
	bases = {}; // by course: the stored text that the editor's text comes from
	#session = Symbol(); // changes with a reload

	// model is by course: { newest, draft, kept }. Each text of `kept` must begin a stored text.
	constructor(page, model) {
		this.page = page;
		this.model = model;
		this.bases[this.course] = undefined;
	}

	get #work() {
		return this.model[this.course];
	}

	get #isOutdated() {
		return this.bases[this.course] !== this.#work.newest;
	}

	// A draft of this tab itself exists only while the tab is out of date.
	get #mustChoose() {
		return this.#isOutdated || Boolean(this.#work.draft);
	}

	#store() {
		return this.page.evaluate(storeOf, this.course);
	}

	// Typing only appends, so its text has all of the old one.
	async #edit(change, isReplacement) {
		const { kept } = this.#work;
		const old = await site.textOf(this.page);
		await change();
		await site.until(async () => (await site.textOf(this.page)) !== old);
		const text = await site.textOf(this.page);
		if (isReplacement) kept.add(old);
		kept.add(text);
		if (this.#isOutdated) {
			this.#work.draft = { session: this.#session, text };
			this.bases[this.course] = null;
		} else {
			this.#makeNewest(text);
		}
	}

	#makeNewest(text) {
		this.#work.newest = text;
		this.bases[this.course] = text;
		const { draft } = this.#work;
		if (draft?.session === this.#session || draft?.text === text) this.#work.draft = undefined;
	}

	async #focusAt(key) {
		await this.page.locator(".cm-content").focus();
		await this.page.keyboard.press(key);
	}

	async type(word) {
		await this.#focusAt("Control+End");
		await this.#edit(() => this.page.keyboard.insertText(word), false);
	}

	// The reload comes before the text is stored, so only the journal has it.
	async typeAndReload(word) {
		await this.type(word);
		await this.reload();
	}

	async paste(word) {
		await this.#focusAt("Control+a");
		await this.#edit(() => site.paste(this.page, COURSES[this.course].head + word), true);
	}

	open(word) {
		const { head, file } = COURSES[this.course];
		return this.#edit(() => site.openFile(this.page, head + word, file), true);
	}

	async check() {
		await this.page.click(".main-key");
		await site.press(this.page, "Stop");
	}

	async switchCourse() {
		this.course = Object.keys(COURSES).find((name) => name !== this.course);
		const { language, file } = COURSES[this.course];
		await this.page.getByRole("link", { name: language, exact: true }).click();
		await this.page.locator(".file-tabs", { hasText: file }).waitFor();
		if (!(this.course in this.bases)) this.bases[this.course] = this.#work.newest;
	}

	async switchLanguage() {
		await this.page.click("[data-name=language]");
		await this.page.click("[data-name=language]");
	}

	async reload() {
		await this.page.reload();
		await this.page.waitForSelector(".cm-content");
		const { newest } = this.#work;
		this.bases = { [this.course]: newest };
		this.#session = Symbol();
		if (newest) equal(await site.textOf(this.page), newest, "the text after a reload");
	}

	async save() {
		const { page } = this;
		const downloads = [];
		page.once("download", (file) => downloads.push(file));
		await site.inMenu(page, "Save to hand in");
		const refusal = page.getByText("No file was saved");
		await site.until(async () => downloads.length || (this.#mustChoose && refusal.isVisible()));
		page.removeAllListeners("download");
		equal(downloads.length, this.#mustChoose ? 0 : 1, "the saved files");
		if (this.#mustChoose) return;

		const text = readFileSync(await downloads[0].path(), "utf8");
		equal(text, this.#work.newest ?? (await site.textOf(page)), "all your work");
	}

	async takeOther() {
		await this.save();
		if (!this.#mustChoose) return;
		const { newest, draft, kept } = this.#work;
		const other = this.#isOutdated ? newest : draft.text;
		kept.add(newest).add(await site.textOf(this.page));
		const button = this.#isOutdated ? "Show the newer code" : "Show that tab’s code";
		await site.press(this.page, button);
		await site.until(async () => (await site.textOf(this.page)) === other);
		this.#makeNewest(other);
	}

	async keepOwn() {
		await this.save();
		if (!this.#mustChoose) return;
		this.#work.kept.add(this.#work.newest);
		await site.press(this.page, "Keep this tab’s code");
		if (this.#isOutdated) this.#makeNewest(await site.textOf(this.page));
		else this.#work.draft = undefined;
	}

	// Waits until the editor's text is stored, if it was edited, and checks the store.
	async verify() {
		const { newest, draft, kept } = this.#work;
		const text = await site.textOf(this.page);
		const isStored = async (one) => {
			const { all } = await this.#store();
			return all.some((stored) => stored?.startsWith(one));
		};
		if (kept.has(text)) await site.until(() => isStored(text));
		await site.until(async () => {
			const store = await this.#store();
			return store.current === newest && store.draft === draft?.text;
		});
		for (const one of kept) ok(await isStored(one), `lost: ...${one.slice(-40)}`);
	}
}

const MOVES = [
	...["type", "type", "typeAndReload", "paste", "open", "check", "save"],
	...["switchCourse", "switchLanguage", "reload", "takeOther", "keepOwn"],
];

export async function randomWalk(address, seed) {
	const pick = pickerFrom(seed);
	const context = await site.newContext();
	await site.withoutCompiler(context);
	if (seed % 2 === 0) await context.addInitScript(deafen);

	const model = {};
	for (const course of Object.keys(COURSES)) model[course] = { kept: new Set() };
	const newTab = async () =>
		new Tab(await site.open(context, `${address}#course=figure2`), model);
	const tabs = [await newTab(), await newTab()];
	const taken = [];
	try {
		for (let step = 0; step < STEPS; step++) {
			const tab = pick(tabs);
			const move = pick(MOVES);
			taken.push(`${tabs.indexOf(tab)} ${move}`);
			await tab[move](`w${step}_`);
			await tab.verify();
		}
	} catch (error) {
		error.stack = `after ${taken.join(", ")}\n${error.stack}`;
		throw error;
	} finally {
		await context.close();
	}
}
