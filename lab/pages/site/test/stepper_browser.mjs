// SPDX-License-Identifier: Apache-2.0
// The stepper in a browser, for stepper_test.py. Each action continues in the page that the
// previous one left.
//
//	node stepper_browser.mjs PLAYWRIGHT CHROMIUM GIVEN.json http://127.0.0.1:PORT/
import { deepEqual, match, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { ARGUMENTS, browser, newContext, open as openPage, put, run } from "./testing_browser.mjs";

const [given, address] = ARGUMENTS;
const { course, text, empty, notes } = JSON.parse(readFileSync(given, "utf8"));
const page = await openPage(await newContext(), `${address}#course=${course}`);
const { keyboard } = page;
const IDS = Object.keys(notes).sort();
const caption = () => page.textContent(".stepper-caption");
const row = (name) => page.locator(`.stepper [data-value="${name}"] dd`).allTextContents();
const choose = (id) => page.locator(".way button").nth(IDS.indexOf(id)).click();

async function open(id) {
	await choose(id);
	await page.getByRole("button", { name: "Step through it" }).click();
}

async function check(whole) {
	await put(page, whole);
	await keyboard.press("Control+Enter");
}

const TESTS = {
	"each red card has the button, and its note names the value": async () => {
		for (const id of IDS) {
			await choose(id);
			await page.locator(`.cm-note.wrong[data-note^="${notes[id]}"]`).first().waitFor();
			ok(await page.isVisible(".step-through"), id);
		}
	},
	"the harm follows the verdict": async () => {
		await choose("e3");
		await page.getByText("One term has two leaders.").waitFor();
		match(await page.textContent(".harm-story strong"), /Cause: your e3/);
		await choose("r2");
		await page.locator(".harm", { hasText: "A client waits" }).waitFor();
	},
	"keys and slider step through the classic mistake": async () => {
		await open("e3");
		await keyboard.press("ArrowRight");
		await keyboard.press("ArrowRight");
		deepEqual(await row("r->vote"), ["node 2 → node 3", "as expected"]);
		await page.getByRole("button", { name: "Step forward" }).click();
		deepEqual(await row("r->vote"), ["node 3 → nobody", "expected node 3"]);
		deepEqual(await row("r->term"), ["3 → 4", "as expected"]);
		match(await page.textContent(".cm-stepped"), /raft_reset/);
		match(await page.textContent(".stepper-finding"), /changed r->vote from node 3 to nobody/);

		await keyboard.press("ArrowLeft");
		match(await page.textContent(".cm-stepped"), /r->vote = r->id/);
		await page.getByRole("slider", { name: "Step of the call" }).fill("0");
		deepEqual(await row("r->vote"), ["node 2", "expected node 3"]);
	},
	"a missing message names its receiver and its entry": async () => {
		await open("e6");
		await keyboard.press("End");
		match(await page.textContent(".stepper-outbox .missing"), /^MsgApp to node 2.*entry 3/);
	},
	"a branch, a message, a crash and a loop": async () => {
		const textAfter = async (id, keys, selector) => {
			await open(id);
			for (const key of keys) await keyboard.press(key);
			return page.textContent(selector);
		};
		const twoSteps = ["ArrowRight", "ArrowRight"];
		match(await textAfter("r4", twoSteps, ".stepper-caption"), /condition is false/);
		match(await textAfter("e5", ["End"], ".stepper li.wrong mark"), /^term 4, expected 5$/);
		match(await textAfter("r3", ["End"], ".stepper-caption"), /stops in line/);
		match(await textAfter("e2", ["End"], ".stepper-finding"), /does not end/);
	},
	"an edit makes it stale, and Escape closes it": async () => {
		await page.click(".cm-stepped");
		await keyboard.press("End");
		await keyboard.type(" ");
		match(await caption(), /out of date/);
		deepEqual(await page.locator(".cm-stepped").count(), 0);
		await page.press(".stepper", "Escape");
		deepEqual(await page.locator(".stepper").count(), 0);
	},
	"a line below its blank gets a note for the page": async () => {
		await check(empty.replace("Election Step1 end */\n", "$&\tr->election_elapsed++;\n"));
		await page.locator(".next-bar:not(.busy)").waitFor();
		await choose("e1");
		const note = await page.getAttribute(".cm-note.wrong", "data-note");
		match(note, /^Move line \d+ up into the blank/);
	},
	"unset variables, earlier elements, and code in a sentence": async () => {
		const blanks = {
			"Election Step1": "r->election_elapsed =+ 1;",
			"Election Step4": "raft_become_candidate(r);\nvote_msg = MSG_VOTE;",
			"Replication Step1":
				"int k;\nint j = -1;\nk = -j;\nes[i].term = r->term;\nes[i].index = li + k;",
		};
		let code = empty;
		for (const [marker, lines] of Object.entries(blanks)) {
			const end = new RegExp(`(?:return;)?(\\s*/\\* RaftLab ${marker} end)`);
			code = code.replace(end, `\n${lines}$1`);
		}
		await check(code);
		await page.locator(".next-bar:not(.busy)").waitFor();

		await choose("e1");
		deepEqual(await page.textContent(".cause code"), "=+");
		await page.waitForSelector('.cm-note.wrong[data-note*="“=+”"]');

		await open("e4");
		await keyboard.press("End");
		match(await page.textContent(".stepper li.wrong"), /term \(not set\)/);
		match(await page.textContent(".step-verdict mark"), /\(not set\)/);

		await open("r1");
		const slider = page.getByRole("slider", { name: "Step of the call" });
		await slider.fill("3");
		deepEqual([await row("k"), await row("j")], [["(not set)"], ["-1"]]);
		await slider.fill("12");
		deepEqual(await row("es[0].index"), ["4"]);
		deepEqual(await row("es[1].index"), ["0 → 4", "expected 5"]);
	},
};

await check(text);
await page.waitForSelector(".step-through");
await run(TESTS);
await browser.close();
