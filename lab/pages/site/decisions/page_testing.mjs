// SPDX-License-Identifier: Apache-2.0
// The common part of the scripts that take a course of rules in the page (page_testing.py).
import { equal } from "node:assert/strict";
import { readFileSync } from "node:fs";
import {
	ARGUMENTS,
	browser,
	newContext,
	open,
	put,
	ready,
	run,
	until,
} from "../test/testing_browser.mjs";

export const address = ARGUMENTS[0];
export const given = JSON.parse(readFileSync(ARGUMENTS[1], "utf8"));
export const page = await open(await newContext(), `${address}#course=${given.course}`);
const errors = [];
page.on("pageerror", (error) => errors.push(error.stack));
await ready(page);

export const textOf = (selector) => page.locator(selector).first().textContent();
export const captionMatches = (pattern) =>
	until(async () => pattern.test(await textOf(".harm .caption")));

// A file in which one rule has another body.
export function withBody(text, rule, body) {
	const definition = new RegExp(`^(\\w+ ${rule}\\([^)]*\\)\\n)\\{[^]*?^\\}`, "m");
	return text.replace(definition, (_, head) => `${head}{\n\t${body}\n}`);
}

export async function check(rule, text) {
	if (text) await put(page, text);
	await page.click(`.way [data-name=${rule}]`);
	await page.click(".main-key");
	await page.waitForSelector(".next-bar:not(.busy)", { state: "attached" });
	equal(await page.locator(".notice:not(:empty)").count(), 0, await textOf(".notice"));
}

// Shows the last picture, and returns the request that it marks.
export async function outcome() {
	await page.click(".harm-sentences li:last-child button");
	await page.waitForSelector(".harm-sentences li:last-child [aria-current]");
	return textOf(".harm-client li:has(strong)");
}

export const OF_ANSWERS = {};
for (const { name, rule, text, raw, difference } of given.answers) {
	OF_ANSWERS[`${name} gets the terminal's verdict`] = async () => {
		await check(rule, text);
		const shown = async (selector) => (await page.locator(selector).allTextContents()).join();
		equal(await shown(".step-verdict .raw"), raw);
		equal(await shown(".step-verdict .difference"), difference);
		equal(await page.locator(".step-verdict .reason").count(), raw ? 0 : 1);
		equal(await page.getAttribute(".harm-parts", "data-tone"), raw ? "bad" : "good");
	};
}

export async function runAndClose(tests) {
	await run({ ...tests, "no script has thrown an error": () => equal(errors.join("\n"), "") });
	await browser.close();
}
