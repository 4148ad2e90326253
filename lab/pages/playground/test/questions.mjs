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
const [
	{ Engine },
	{ Scene },
	{ playbackOf },
	{ rowOf },
	{ say, speak },
	{ labText, situationText, subjectOf },
] = await Promise.all(
	[
		"stage/engine.js",
		"stage/scene.js",
		"playground/page/quiz_playback.js",
		"playground/page/quiz_logs.js",
		"parts/words.js",
		"playground/page/quiz_text.js",
		"playground/page/quiz_words.js",
	].map(load),
);

const engine = await Engine.load(readFileSync(module));
const questions = JSON.parse(readFileSync(file, "utf8"));

// Whether the lab's words keep each number of each text, and leave no name of the paper's figure 2.
function isReworded(question, language) {
	const { situation, ask, options, story, follow_up: more } = question;
	const numbers = (text) => text.replace(/→ \d/, "").match(/\d+/g)?.sort().join();
	globalThis.document = { documentElement: {} };
	speak(language);
	return [
		...situation,
		ask,
		...options.flatMap(({ text, why: reason }) => [text, reason]),
		...story,
		...Object.values(more ?? {}),
	].every((words) => {
		const text = labText(question, words);
		return (
			numbers(text) === numbers(words[language]) &&
			!/[a-z][A-Z]|C_|NaN/.test(text.replaceAll("MsgApp", ""))
		);
	});
}

// Whether the stage shows the sentences that a slide leaves out.
function isPictured(question, { nodes }) {
	const { facts, pictured } = situationText(question);
	const [, count] = /^(\d) nodes/.exec(facts) ?? [];
	const seen = nodes.filter((node) => node.isSeen);
	const { role, term } = seen.find(({ id }) => id === subjectOf(question))?.view ?? {};
	const name = { F: "a follower", C: "a candidate", L: "the leader" }[role];
	return (
		facts === pictured ||
		(seen.length === Number(count ?? seen.length) &&
			new RegExp(`is ${name} in term ${term}\\b`).test(facts))
	);
}

// The claims about a question, and whether each holds. The logs of safety-logs come at the end of
// the run, or never.
function claims(question) {
	const { recording, asks, ends } = playbackOf(engine, question);
	const { run } = recording;
	const asked = new Scene(recording, asks);
	const topic = `ask-topic-${question.topic}`;
	const actions = question.run
		.split("\n")
		.filter((line) => line && !/^(#|set |expect )/.test(line));
	return {
		"each action happens": new Scene(recording, ends).event === actions.length,
		"the playback stops at the question's moment": asked.event === question.moment,
		"the stage has the logs that the question gives":
			question.kind === "safety-logs" ||
			question.logs.every(({ label, terms }) =>
				asked.nodes
					.filter(({ id }) => [`node ${id}`, "all nodes"].includes(label.en))
					.every(
						(node) =>
							rowOf(asked, node).terms.every(
								(term, k) => !term || term === terms[k],
							) && node.view.last === terms.length,
					),
			),
		"no promise breaks": !run.failure,
		"no message arrives before it is sent": run.messages.every(
			({ sent, arrived }) => arrived === null || sent <= arrived,
		),
		"the stage shows no message of the answer": asked
			.flying()
			.every(({ m }) => m.sentEvent <= asked.event),
		"the lab's words lose nothing": ["zh", "en"].every((language) =>
			isReworded(question, language),
		),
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
