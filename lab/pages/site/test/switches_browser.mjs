// SPDX-License-Identifier: Apache-2.0
// Runs the tests of switches.mjs in Chromium, for switches_test.py.
//
//	node switches_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/
import { equal } from "node:assert/strict";
import { COURSE, SWITCHES } from "./switches.mjs";
import { ARGUMENTS, browser, newContext, open, run, until } from "./testing_browser.mjs";

const [address] = ARGUMENTS;
const context = await newContext();
const tab = await context.newPage();

// The tab, as a Browser of drivers_browser.mjs.
const page = {
	async go(url) {
		await tab.goto("about:blank");
		await tab.goto(url);
	},
	run: (call, ...values) => tab.evaluate(`(${call})(...${JSON.stringify(values)})`),
	until: (...question) => until(() => page.run(...question)),
	click: (selector, text = "") => tab.locator(selector, { hasText: text }).first().click(),
};

await run(SWITCHES, (body) => body(page, { address }));
await tab.close();
await run({
	"a double click begins a check, and does not stop it": async () => {
		const other = await open(context, `${address}#course=${COURSE}`, false);
		await other.dblclick(".main-key");
		equal(await other.locator(".next-bar.busy").count(), 1);
	},
});
await browser.close();
