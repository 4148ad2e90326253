// SPDX-License-Identifier: Apache-2.0
// Checks that the page can play each question: node questions.mjs FOLDER RAFT.wasm QUESTIONS.json
// (module_test.py starts it). FOLDER has the page's files. It prints a line for each fault, and
// then the totals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , folder, module, file] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(join(folder, "lab/pages", name)));
const { Engine } = await load("stage/engine.js");
const { Scene } = await load("stage/scene.js");
const { playbackOf } = await load("playground/page/quiz/quiz_playback.js");
const { rowOf } = await load("playground/page/quiz/quiz_logs.js");
const { say, speak } = await load("parts/words.js");
const { labText, situationText, subjectOf } = await load("playground/page/quiz/quiz_text.js");
await load("playground/page/quiz/quiz_words.js");

const engine = await Engine.load(readFileSync(module));
const questions = JSON.parse(readFileSync(file, "utf8"));

// Whether the lab's words keep each number of each text, and leave no name of the paper's figure 2.
function isReworded(question, language) {
	const { situation, ask, options, story, follow_up: more } = question;
	const numbers = (text) => text.replace(/→ \d/, "").match(/\d+/g)?.sort().join();
	globalThis.document = { documentElement: {} };
	speak(language);

	const optionTexts = options.flatMap(({ text, why: reason }) => [text, reason]);
	const texts = [...situation, ask, ...optionTexts, ...story, ...Object.values(more ?? {})];
	return texts.every((words) => {
		const text = labText(question, words);
		const keepsNumbers = numbers(text) === numbers(words[language]);
		const hasLeftovers = /[a-z][A-Z]|C_|NaN/.test(text.replaceAll("MsgApp", ""));
		return keepsNumbers && !hasLeftovers;
	});
}

// Whether the stage shows the sentences that a slide leaves out.
function isPictured(question, { nodes }) {
	const { facts, pictured } = situationText(question);
	if (facts === pictured) return true;

	const [, count] = /^(\d) nodes/.exec(facts) ?? [];
	const seen = nodes.filter((node) => node.isSeen);
	if (count && Number(count) !== seen.length) return false;

	const { role, term } = seen.find(({ id }) => id === subjectOf(question))?.view ?? {};
	const name = { F: "a follower", C: "a candidate", L: "the leader" }[role];
	return new RegExp(`is ${name} in term ${term}\\b`).test(facts);
}

function hasLog(scene, node, terms) {
	const shown = rowOf(scene, node).terms;
	const matches = (term, k) => !term || term === terms[k]; // a compacted entry has no term
	return node.view.last === terms.length && shown.every(matches);
}

function hasGivenLogs(question, scene) {
	// The logs of this kind come at the end of the run, or never.
	if (question.kind === "safety-logs") return true;
	return question.logs.every(({ label, terms }) => {
		const isNamed = ({ id }) => label.en === `node ${id}` || label.en === "all nodes";
		return scene.nodes.filter(isNamed).every((node) => hasLog(scene, node, terms));
	});
}

// The claims about a question, and whether each holds.
function claims(question) {
	const { recording, asks, ends } = playbackOf(engine, question);
	const { run } = recording;
	const asked = new Scene(recording, asks);
	const topic = `ask-topic-${question.topic}`;
	const actions = question.run
		.split("\n")
		.filter((line) => line && !/^(#|set |expect )/.test(line));
	const isInOrder = ({ sent, arrived }) => arrived === null || sent <= arrived;
	const isBeforeAnswer = ({ m }) => m.sentEvent <= asked.event;
	return {
		"each action happens": new Scene(recording, ends).event === actions.length,
		"the playback stops at the question's moment": asked.event === question.moment,
		"the stage has the logs that the question gives": hasGivenLogs(question, asked),
		"no promise breaks": !run.failure,
		"no message arrives before it is sent": run.messages.every(isInOrder),
		"the stage shows no message of the answer": asked.flying().every(isBeforeAnswer),
		"the lab's words lose nothing": isReworded(question, "zh") && isReworded(question, "en"),
		"the stage shows what a slide leaves out": isPictured(question, asked),
		"the topic has a title": say(topic) !== topic,
	};
}

for (const question of questions) {
	for (const [claim, holds] of Object.entries(claims(question))) {
		if (!holds) console.log(`${question.name}: not true: ${claim}`);
	}
}
console.log(JSON.stringify({ played: questions.length }));
