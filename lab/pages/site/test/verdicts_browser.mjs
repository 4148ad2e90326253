// SPDX-License-Identifier: Apache-2.0
// Prints the page's verdict on each {course, text, part} of a file, as a line of JSON, for
// site_test.py. If a part is named, the verdict has only that part.
//
//	node verdicts_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ TEXTS.json
import { readFileSync } from "node:fs";
import { ARGUMENTS, browser, newContext } from "./testing_browser.mjs";

const [address, texts] = ARGUMENTS;
const page = await (await newContext()).newPage();
const SILENCE_MS = 600000; // without a message from the grader
await page.goto(`${address}LICENSES.txt`); // any page of the site that does nothing

const judge = await page.evaluateHandle(async (silence) => {
	const { Lab } = await import("./lab.js");
	let lab;
	let of;
	let hear;
	let timer;
	return ({ course, text, part }) =>
		new Promise((resolve, reject) => {
			hear = (message) => {
				const hasPart = message.interim?.tests[part]?.every((test) => "seed" in test);
				clearTimeout(timer);
				timer = setTimeout(
					() => reject(new Error(`the grader of ${course} does not answer`)),
					silence,
				);
				if (message.verdict || message.broken || hasPart) {
					resolve(message.verdict ?? message.interim ?? message);
				}
			};
			if (course !== of) {
				lab?.leave();
				lab = new Lab((of = course), (message) => hear(message));
				lab.begin();
			}
			lab.check(text, "en", part);
			hear({});
		});
}, SILENCE_MS);
for (const text of JSON.parse(readFileSync(texts, "utf8"))) {
	console.log(JSON.stringify(await judge.evaluate((call, one) => call(one), text)));
}
await browser.close();
