// SPDX-License-Identifier: Apache-2.0
// A course in two tabs, for tabs_test.py.
//
//	node tabs_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ [WORDS]
import { deepEqual, equal, match } from "node:assert/strict";
import {
	ARGUMENTS,
	browser,
	newContext,
	open,
	press,
	put,
	run,
	saved,
	serveSources,
	textOf,
} from "./testing_browser.mjs";

const [address, ...words] = ARGUMENTS;
const offer = (page) => page.getByRole("button", { name: "Show it here" });

async function write(page, text) {
	await put(page, text);
	await saved(page);
}

// Runs in the page. Plays [tab, method, argument] on a Progress for each tab. A check passes the
// named steps of a text that has only them. Returns what a new tab shows as passed.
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
		if (method !== "check") continue;

		workspace.text = argument;
		const statusOf = (id) => (argument.includes(id) ? "passed" : "failed");
		const steps = course.steps.map(({ id }) => ({ id, status: statusOf(id) }));
		tabs[tab].ask();
		tabs[tab].take({ steps, verdict: "fail" });
	}
	return new Progress("course", course, workspace).having("passed").map(({ id }) => id);
}

const TESTS = {
	"an offer ends when the other tab has the same text again": async (first, second) => {
		await write(first, "/* the newest code */");
		await write(second, "/* discarded */");
		await offer(first).waitFor();
		await write(second, "/* the newest code */");
		await offer(first).waitFor({ state: "detached" });
	},
	"an offer has the other tab's latest text": async (first, second) => {
		await write(second, "/* one */");
		await offer(first).click();
		equal(await textOf(first), "/* one */");
		equal(await offer(first).count(), 0);
	},
	"after an edit, the offer leads to the other tab's text as a version": async (
		first,
		second,
	) => {
		await write(first, "/* the first tab */");
		await offer(second).waitFor();
		await put(second, "/* newer */");
		equal(await offer(second).count(), 0);
		await second.locator(".notice").getByRole("button", { name: "Earlier versions" }).click();
		await press(second, "Restore this version");
		match(await textOf(second), /the first tab/);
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
};

async function inTwoTabs(body) {
	const context = await newContext();
	const openTab = () => open(context, `${address}#course=figure2`, false);
	await body(await openTab(), await openTab()).finally(() => context.close());
}

await run(TESTS, inTwoTabs, words);
await browser.close();
