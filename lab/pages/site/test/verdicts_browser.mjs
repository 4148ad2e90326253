// SPDX-License-Identifier: Apache-2.0
// Prints the page's verdict on each {course, text, part} of a file, as a line of JSON, for
// site_test.py. If a part is named, the verdict has only that part. For Python, isFull may be set.
//
//	node verdicts_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ TEXTS.json
import { readFileSync } from "node:fs";
import { ARGUMENTS, browser, newContext, serveSources } from "./testing_browser.mjs";

const [address, texts] = ARGUMENTS;
const SILENCE_MS = 600000; // without a message from the grader

// Runs in the page. Returns a function that checks a text, and resolves to the verdict.
async function makeJudge(silenceMs) {
	const { Lab } = await import("./sources/site/page/check/lab.js");
	let lab;
	let current; // the running check: { course, part, resolve, reject }
	let timer;

	function restartTimer() {
		const { course, reject } = current;
		const giveUp = () => reject(new Error(`the grader of ${course} does not answer`));
		clearTimeout(timer);
		timer = setTimeout(giveUp, silenceMs);
	}

	function receive(message) {
		restartTimer();
		const { verdict, interim, broken } = message;
		const hasPartEnded = interim?.tests[current.part]?.every((test) => "seed" in test);
		if (verdict || broken || hasPartEnded) current.resolve(verdict ?? interim ?? message);
	}

	return function judge({ course, text, part, isFull }) {
		const isOtherCourse = course !== current?.course;
		const verdict = new Promise((resolve, reject) => {
			current = { course, part, resolve, reject };
		});
		if (isOtherCourse) {
			lab?.end();
			lab = new Lab(course, receive);
			lab.begin();
		}
		lab.check(text, "en", part, isFull);
		restartTimer();
		return verdict;
	};
}

const context = await newContext();
const page = await context.newPage();
page.on("crash", () => {
	console.log("the tab has crashed");
	process.exit(1);
});
await serveSources(page);
await page.goto(`${address}LICENSES.txt`); // any page of the site that does nothing

const judge = await page.evaluateHandle(makeJudge, SILENCE_MS);
for (const trial of JSON.parse(readFileSync(texts, "utf8"))) {
	const verdict = await judge.evaluate((call, one) => call(one), trial);
	console.log(JSON.stringify(verdict));
}
await browser.close();
