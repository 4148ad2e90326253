// SPDX-License-Identifier: Apache-2.0
// A visitor's first minute, for opening_test.py. An error of the page fails a test at once.
//
//	node opening_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ [WORDS]
import {
	ARGUMENTS,
	browser,
	choose,
	coursesAt,
	newContext,
	ready,
	run,
	withoutCompiler,
} from "./testing_browser.mjs";

const [address, ...words] = ARGUMENTS;
const COURSES = Object.keys(await coursesAt(address));

const TESTS = {
	"a first visit opens a cluster that has a leader, and the tour": async (page) => {
		await page.goto(address);
		const frame = page.frameLocator("main iframe");
		await frame.locator(".headline", { hasText: /leads|leader/ }).waitFor();
		await frame.locator("#tour-take").click();
		await frame.locator("#tour-next").click();
		await page.waitForURL(({ hash }) => hash === "#tour=2");
	},
	"each course opens its editor": async (page) => {
		await withoutCompiler(page);
		await page.goto(`${address}#start`);
		await page.waitForSelector(".cm-content");
		for (const course of COURSES.slice(1)) await choose(page, course);
	},
	"the first course opens its compiler, and checks a typed line": async (page) => {
		await page.goto(`${address}#start`);
		await ready(page);
		await page.locator("a.skip").press("Enter");
		await page.keyboard.insertText("no_such_name++;\n");
		await page.click(".main-key");
		await page.locator(".cm-note.wrong").first().waitFor();
	},
};

// Rejects at the page's first error. The page catches some errors, and offers to try again.
function firstError(page) {
	return new Promise((_, reject) => {
		page.on("pageerror", (error) => reject(new Error(`a script fails: ${error.stack}`)));
		page.on("response", (response) => {
			if (response.status() >= 400) reject(new Error(`${response.url()} is missing`));
		});
		page.getByText("A part of this page did not arrive")
			.first()
			.textContent({ timeout: 0 })
			.then((text) => reject(new Error(text)), reject);
	});
}

async function inNewProfile(body) {
	const context = await newContext({ serviceWorkers: "allow" });
	const page = await context.newPage();
	await Promise.race([firstError(page), body(page)]).finally(() => context.close());
}

await run(TESTS, inNewProfile, words);
await browser.close();
