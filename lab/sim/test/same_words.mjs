// SPDX-License-Identifier: Apache-2.0
// Does the viewer say what the explanation says? node same_words.mjs FOLDER PAGE... (sim_test.py
// starts it). FOLDER has the viewer's modules. Each sentence of an explanation that the viewer does
// not say at its event is printed.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , folder, ...pages] = process.argv;
globalThis.document = { documentElement: {} };
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(join(folder, name)));
const [{ Run }, { switchLanguage }, { eventText, changeTexts }] = await Promise.all(
	["run.js", "../parts/words.js", "describe.js"].map(load),
);
// Only the explanation looks at refusals, and at the log of a node that votes: the viewer shows
// messages and logs beside its words.
const OWN = /^(refuses|its own last entry|在任期 \d+ 拒绝|自己的最后日志条目)/;

let count = 0;
for (const language of ["en", "zh"]) {
	for (const page of pages) {
		const run = new Run(
			JSON.parse(/id="run">(.*?)<\/script>/s.exec(readFileSync(page, "utf8"))[1]),
		);
		for (const { event, text } of run.explanation[language].slice(0, -1)) {
			const sentences = [eventText(run, event), ...changeTexts(run, event)]
				.join("; ")
				.split(/; |；/);
			for (const sentence of text
				.replace(/( \(\d+ times\)|（\d+ 次）)$/, "")
				.split(/; |；/)
				.filter((one) => !OWN.test(one))) {
				count++;
				if (!sentences.includes(sentence)) {
					console.log(`${page} ${event}: ${sentence}   (${sentences.join(" | ")})`);
				}
			}
		}
	}
	switchLanguage();
}
console.log(`${count} sentences`);
