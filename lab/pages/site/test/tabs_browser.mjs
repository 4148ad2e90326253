// SPDX-License-Identifier: Apache-2.0
// A course in two tabs, for tabs_test.py.
//
//	node tabs_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ [WORDS]
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { randomWalk } from "./tabs_walk_browser.mjs";
import {
	ARGUMENTS,
	browser,
	download,
	inMenu,
	newContext,
	open,
	openFile,
	paste,
	press,
	put,
	run,
	saved,
	serveSources,
	textOf,
	withoutCompiler,
} from "./testing_browser.mjs";

const [address, ...words] = ARGUMENTS;
const offer = (page) => page.getByRole("button", { name: "Show the newer code" });

async function write(page, text) {
	await put(page, text);
	await saved(page);
}

// Runs in the page. Plays [tab, method, argument] on a Progress for each tab. A check passes the
// named steps of a text that has only them; "begin" is its partial result. Returns what a new tab shows as passed.
async function passedAfter(moves) {
	const { Progress } = await import("./sources/site/page/course/progress.js");
	const course = { steps: [{ id: "e1" }, { id: "e2" }] };
	const workspace = {
		text: "",
		placeOf: ({ id }) => ({ code: workspace.text.match(id)?.[0] ?? "" }),
	};
	const tabs = {};
	localStorage.clear();
	for (const [tab, method, argument] of moves) {
		tabs[tab] ??= new Progress("course", course, workspace);
		if (method === "choose") tabs[tab].choose(argument);
		if (method !== "check" && method !== "begin") continue;

		workspace.text = argument;
		const statusOf = (id) => (argument.includes(id) ? "passed" : "failed");
		const steps = course.steps.map(({ id }) => ({ id, status: statusOf(id) }));
		tabs[tab].ask();
		const soFar = { steps: [{ id: "e1", status: "so-far" }] };
		tabs[tab].take(method === "begin" ? soFar : { steps, verdict: "fail" });
	}
	return new Progress("course", course, workspace).having("passed").map(({ id }) => id);
}

// Runs in the page. While localStorage.isFull is set, the database refuses each write.
function imitateFullStorage() {
	const { DOMException, IDBObjectStore } = globalThis;
	const { put } = IDBObjectStore.prototype;
	IDBObjectStore.prototype.put = function (...values) {
		if (!localStorage.isFull) return put.apply(this, values);
		this.transaction.abort();
		throw new DOMException("full", "QuotaExceededError");
	};
}

const TESTS = {
	"edits that a full storage has refused are there after a reload": async (page, other) => {
		const warning = page.getByText("This browser can’t store your work");
		page.on("dialog", (dialog) => dialog.accept());
		await other.close();
		await write(page, "/* stored */");
		await page.addInitScript(imitateFullStorage);
		await page.evaluate(imitateFullStorage);
		await page.evaluate(() => localStorage.setItem("isFull", "yes"));
		for (const text of ["/* refused */", "/* refused again */"]) {
			await put(page, text);
			await warning.waitFor();
			await page.reload();
			await warning.waitFor();
			equal(await download(page, "figure2.c"), text);
		}

		await page.evaluate(() => localStorage.removeItem("isFull"));
		equal(await download(page, "figure2.c"), "/* refused again */");
		await saved(page);
		await page.reload();
		equal(await download(page, "figure2.c"), "/* refused again */");
	},
	"an offer ends when the other tab has the same text again": async (first, second) => {
		await write(first, "/* the newest code */");
		await offer(second).click();
		await offer(second).waitFor({ state: "detached" });
		await write(second, "/* discarded */");
		await offer(first).waitFor();
		await write(second, "/* the newest code */");
		await offer(first).waitFor({ state: "detached" });
	},
	"an offer has the other tab's latest text": async (first, second) => {
		await write(second, "/* one */");
		await offer(first).click();
		await offer(first).waitFor({ state: "detached" });
		equal(await textOf(first), "/* one */");
	},
	"an outdated tab warns until it is answered, and hands in nothing": async (first, second) => {
		await write(first, "/* all answers */");
		await first.close();
		await offer(second).waitFor();
		await openFile(second, "int main;", "other.c");
		await second.getByText("nothing was changed").waitFor();
		await put(second, "/* old */ ");
		await inMenu(second, "Save to hand in");
		await second.getByText("No file was saved").waitFor();
		await press(second, "Share");
		await second.getByText("but another tab has stored other code").waitFor();
		await press(second, "Close");

		await offer(second).click();
		await offer(second).waitFor({ state: "detached" });
		equal(await download(second, "figure2.c"), "/* all answers */");
		await inMenu(second, "Earlier versions");
		await press(second, "Restore this version");
		equal(await textOf(second), "/* old */ ");
	},
	"a tab that keeps its code makes the other tab's a version": async (first, second) => {
		await write(first, "/* the first tab */");
		await put(second, "/* mine */");
		await press(second, "Keep this tab’s code");
		await offer(first).waitFor();
		equal(await download(second, "figure2.c"), "/* mine */");
		await inMenu(second, "Earlier versions");
		await press(second, "Restore this version");
		match(await textOf(second), /the first tab/);
	},
	"edits of an outdated tab are offered after its reload": async (first, second) => {
		await write(first, "/* a slip */");
		await first.close();
		await offer(second).waitFor();
		await put(second, "/* an hour of work */");
		await second.reload();
		await second.getByText("has edits that this code lacks").waitFor();
		await inMenu(second, "Save to hand in");
		await second.getByText("No file was saved").waitFor();
		await press(second, "Show that tab’s code");
		await second.locator(".outdated:empty").waitFor({ state: "attached" });
		equal(await download(second, "figure2.c"), "/* an hour of work */");
	},
	"an undo in the other tab does not make a draft the stored text": async (first, second) => {
		await write(first, "/* both */");
		await offer(second).click();
		await offer(second).waitFor({ state: "detached" });
		await download(second, "figure2.c");
		await write(first, "/* both */ x");
		await offer(second).waitFor();
		equal(await second.getByText("It has all your work").count(), 0);
		await put(second, "/* junk */");
		await first.getByText("has edits that this code lacks").waitFor();
		await write(first, "/* both */");
		await press(first, "Keep this tab’s code");
		await first.locator(".outdated:empty").waitFor({ state: "attached" });
		await inMenu(second, "Save to hand in");
		await second.getByText("No file was saved").waitFor();
		equal(await download(first, "figure2.c"), "/* both */");
	},
	"a paste over everything keeps the old text, without another text's result": async (page) => {
		await write(page, "/* first */"); // this one becomes a version by itself
		await write(page, "/* unchecked */");
		await page.click(".cm-content");
		await page.keyboard.press("Control+a");
		await paste(page, "/* pasted */");
		await saved(page);
		await page.reload();
		await inMenu(page, "Earlier versions");
		doesNotMatch(await page.innerText(".version-list"), /passed/);
		await press(page, "Restore this version");
		equal(await textOf(page), "/* unchecked */");
	},
	"an older tab erases no progress": async (page) => {
		await serveSources(page);
		const passed = (...moves) => page.evaluate(passedAfter, moves);
		const start = [
			["A", "check", "e1"],
			["B", "open"],
			["A", "check", "e1 e2"],
		];
		deepEqual(await passed(...start, ["B", "choose", "e2"]), ["e1", "e2"]);
		deepEqual(await passed(...start, ["B", "check", "e1"], ["B", "check", "e1"]), ["e1", "e2"]);
		deepEqual(await passed(...start, ["A", "check", "e1"]), ["e1"]);
	},
	"a partial result never replaces a complete one for the same text": async (page) => {
		await serveSources(page);
		const passed = (...moves) => page.evaluate(passedAfter, moves);
		const check = ["A", "check", "e1"];
		const begin = (tab, text = "e1") => [tab, "begin", text];
		deepEqual(await passed(check, begin("A")), ["e1"]);
		deepEqual(await passed(["B", "open"], check, begin("B"), begin("B")), ["e1"]);
		deepEqual(await passed(check, begin("A", "e1 changed")), []);
	},
};

async function inTwoTabs(body) {
	const context = await newContext();
	await withoutCompiler(context);
	const openTab = () => open(context, `${address}#course=figure2`);
	await body(await openTab(), await openTab()).finally(() => context.close());
}

const SEEDS = (process.env.SEED ?? "1 2 3").split(" ");
const walks = SEEDS.map((seed) => [`random steps, seed ${seed}`, () => randomWalk(address, +seed)]);

await run(TESTS, inTwoTabs, words);
await run(Object.fromEntries(walks), undefined, words);
await browser.close();
