// SPDX-License-Identifier: Apache-2.0
// Code that ends the tab, for crash_test.py. Only some browsers crash at an access out of bounds, so
// a reload without the event "pagehide" stands for the crash.
//
//	node crash_browser.mjs PLAYWRIGHT CHROMIUM ADDRESS
import { equal } from "node:assert/strict";
import {
	ARGUMENTS,
	browser,
	newContext,
	open,
	put,
	run,
	saved,
	textOf,
} from "./testing_browser.mjs";

const [address] = ARGUMENTS;

// Runs in the page.
function dropPageHide() {
	addEventListener("pagehide", (event) => event.stopImmediatePropagation(), true);
}

// Runs in the page. The nodes' thread never gets its request, so their run does not end.
function stallNodes() {
	const post = Worker.prototype.postMessage;
	Worker.prototype.postMessage = function (request) {
		if (request.module) document.body.classList.add("nodes-run");
		else post.call(this, request);
	};
}

const context = await newContext();
await context.addInitScript(dropPageHide);
await context.addInitScript(stallNodes);
const page = await open(context, `${address}#start`);
const empty = await textOf(page);

const TESTS = {
	"the code is kept, and the nodes run again only after an edit": async () => {
		const written = empty.replace("/* RaftLab Election Step1 end", "(void)r;\n$&");
		await put(page, written);
		await saved(page);
		await page.waitForFunction((text) => Object.values(localStorage).includes(text), written);
		await page.reload();
		await page.getByText("the tab crashed").first().waitFor();
		equal(await textOf(page), written);
		equal(await page.locator(".nodes-run").count(), 0);

		await put(page, empty);
		await page.waitForSelector(".nodes-run");
	},
	"a reload does not open the playground again": async () => {
		await saved(page);
		await page.click("[data-name=playground]");
		await page.waitForSelector(".frame iframe");
		await page.evaluate(() => localStorage.clear()); // the nodes' note would suffice
		await page.reload();
		await page.getByText("the playground stays closed").waitFor();
		equal(new URL(page.url()).hash.includes("play"), false);
	},
};

await run(TESTS);
await browser.close();
