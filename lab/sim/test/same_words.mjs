// SPDX-License-Identifier: Apache-2.0
// Prints each sentence of an explanation that the viewer does not show at its event.
//
//     node same_words.mjs FOLDER PAGE...
//
// FOLDER has the viewer's modules. sim_test.py starts this program.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [folder, ...pages] = process.argv.slice(2);

// The viewer's modules expect these parts of a browser.
globalThis.document = { documentElement: {} };
globalThis.navigator ??= { language: "en" };

const load = (name) => import(pathToFileURL(join(folder, name)));
const { Run } = await load("run.js");
const { switchLanguage } = await load("../parts/words.js");
const { eventText, changeTexts } = await load("describe.js");

// Only the explanation looks at refusals, and at the log of a node that votes: the viewer shows
// messages and logs beside its words.
const OWN = /^(refuses|its own last entry|在任期 \d+ 拒绝|自己的最后日志条目)/;
const REPETITIONS = /( \(\d+ times\)|（\d+ 次）)$/;
const SEPARATOR = /; |；/;

function readRun(page) {
	const html = readFileSync(page, "utf8");
	const [, json] = /id="run">(.*?)<\/script>/s.exec(html);
	return new Run(JSON.parse(json));
}

function shownSentences(run, event) {
	const texts = [eventText(run, event), ...changeTexts(run, event)];
	return texts.join("; ").split(SEPARATOR);
}

function expectedSentences(text) {
	const sentences = text.replace(REPETITIONS, "").split(SEPARATOR);
	return sentences.filter((sentence) => !OWN.test(sentence));
}

// Returns the number of sentences that were compared.
function comparePage(page, language) {
	const run = readRun(page);
	let compared = 0;
	for (const { event, text } of run.explanation[language].slice(0, -1)) {
		const shown = shownSentences(run, event);
		for (const sentence of expectedSentences(text)) {
			compared++;
			if (shown.includes(sentence)) continue;
			const instead = shown.join(" | ");
			console.log(`${page} ${event}: ${sentence}   (${instead})`);
		}
	}
	return compared;
}

let count = 0;
for (const language of ["en", "zh"]) {
	for (const page of pages) {
		count += comparePage(page, language);
	}
	switchLanguage();
}
console.log(`${count} sentences`);
