// SPDX-License-Identifier: Apache-2.0
// The course `rules` in the page. page_test.py starts this script.
import { equal, match, ok } from "node:assert/strict";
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
} from "../../../pages/site/test/testing_browser.mjs";

const [address, givenFile] = ARGUMENTS;
const given = JSON.parse(readFileSync(givenFile, "utf8"));
const page = await open(await newContext(), `${address}#course=rules`);
const errors = [];
page.on("pageerror", (error) => errors.push(error.stack));
await ready(page);

const textOf = (selector) => page.locator(selector).first().textContent();
const captionMatches = (pattern) => until(async () => pattern.test(await textOf(".harm .caption")));

async function check(rule, text) {
	if (text) await put(page, text);
	await page.click(`.way [data-name=${rule}]`);
	await page.click(".main-key");
	await page.waitForSelector(".next-bar:not(.busy)", { state: "attached" });
	equal(await page.locator(".notice:not(:empty)").count(), 0, await textOf(".notice"));
}

const TESTS = {
	"the first check shows the harm of one rule, at the marked decision": async () => {
		match(await textOf(".harm"), /Press Check/);
		await check("may_vote");
		match(await textOf(".step-verdict .cause"), /One term has two leaders/);
		equal(await page.locator(".way .sign.failed").count(), 1);
		await captionMatches(/Step 2 of 4.*your may_vote\(voted_for=1, candidate=2\): true/);
	},
	"the buttons and the sentences move through the run": async () => {
		await check("may_commit");
		await captionMatches(/your may_commit/);
		equal(await page.locator(".harm [data-log='1'] .committed b").textContent(), "A");
		await page.click(".harm #back");
		await captionMatches(/Step 3 of 6/);
		equal(await page.locator(".harm .log-table .committed").count(), 0);
		await page.keyboard.press("ArrowLeft");
		await captionMatches(/Step 2 of 6/);
		await page.click(".harm-sentences li:last-child button");
		await captionMatches(/So write A was confirmed, and is lost/);
		equal(await page.locator(".harm [data-log='2'] .committed b").first().textContent(), "B");
		match(await textOf(".harm-sentences [aria-current]"), /So write A/);
	},
	"with motion, the sentences play by themselves": async () => {
		await page.emulateMedia({ reducedMotion: "no-preference" });
		await check("may_vote");
		await captionMatches(/Step 4 of 4/);
		await page.emulateMedia({ reducedMotion: "reduce" });
	},
	"the sentences follow the language": async () => {
		await page.click("[data-name=language]");
		await captionMatches(/你的 may_vote/);
		await page.click("[data-name=language]");
		await captionMatches(/your may_vote/);
	},
	"a file that does not compile, or lacks a rule, gets a message": async () => {
		await check("may_vote", given.solution.replace("== candidate;", "== candidate"));
		match(await textOf(".step-verdict"), /expected ';'/);
		await check("may_vote", given.solution.replace("bool may_commit", "bool may_comit"));
		match(await textOf(".step-verdict"), /must define may_commit/);
	},
};

for (const { text, line, message } of given.stopped) {
	TESTS[`a rule that can't run: ${message}`] = async () => {
		await check("stored_by_majority", text);
		const cause = await textOf(".step-verdict .cause");
		ok(cause.includes(message), cause);
		const code = await textOf(".step-verdict .card-line");
		ok(code.includes(line), code);
	};
}

for (const { name, rule, text, raw } of given.answers) {
	TESTS[`${name} gets the terminal's verdict`] = async () => {
		await check(rule, text);
		const [shown = ""] = await page.locator(".step-verdict .raw").allTextContents();
		equal(shown, raw);
		equal(await page.locator(".step-verdict.passed").count(), raw ? 0 : 1);
		if (raw) await page.waitForSelector(".harm :is(.caption code, pre)");
	};
}

TESTS["the solution ends the course, which leads to figure2"] = async () => {
	await check("may_vote", given.solution);
	equal(await textOf(".side h1"), "Our runs found no harm");
	match(await textOf(".ways-on"), /From an empty file/);
};

TESTS["the tour's end leads to the course"] = async () => {
	await page.goto(`${address}#tour`);
	const frame = page.frameLocator("iframe");
	await frame.locator(".tour-where button").last().click();
	while (!(await frame.locator("#tour-decide").count())) {
		await frame.locator("#tour-next").click();
	}
	await frame.locator("#tour-decide").click();
	await page.waitForURL(/#course=rules/);
};

TESTS["no script has thrown an error"] = () => equal(errors.join("\n"), "");

await run(TESTS);
await browser.close();
