// SPDX-License-Identifier: Apache-2.0
// Compares the headlines of the student's nodes with the record of each run, for headlines_test.py.
//
//	node headlines.mjs PAGES CASES.json
import { appendFileSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { Facts, isTrue } from "./headline_facts.mjs";

const [, , folder, file] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(`${folder}/${name}.js`));
const { Engine } = await load("stage/engine");
const { Recording, stoppedAt } = await load("stage/recording");
const { Scene } = await load("stage/scene");
const { firstPlayback, continuedPlayback } = await load("site/page/nodes/nodes_runs");
const { cueOf, headlineOf, noteOf } = await load("site/page/nodes/nodes_summary");

// Times are in thousandths of a tick.
const STEP = 110;
const AFTER_CHEER = 7000; // how long the playback of a passed step is followed

function filledSteps({ steps, empty }) {
	return steps.filter(({ marker }) => !empty.includes(marker)).map(({ id }) => id);
}

function lastScene(playback) {
	return new Scene(new Recording(playback.update, playback.text), playback.update.now);
}

// Whether a playback still points to the code after the editor's text has changed.
function speaksAboutEditor(playback, known) {
	const behind = { ...known, isBehind: true };
	const summary = headlineOf(lastScene(playback), playback, behind);
	if (summary.place || /Step/.test(summary.reason)) return true;
	return Boolean(noteOf(playback, behind, summary));
}

// Returns the false sentences of a playback. Each headline is also logged once. passed is the step
// that has just passed, or null. since is the time at which the leader was stopped.
function falseIn(playback, testCase, passed, since = 0) {
	const { name, steps, empty } = testCase;
	const recording = new Recording(playback.update, playback.text);
	const { from, cheer } = cueOf(playback, recording.run, passed, steps);
	const known = { steps, cheer, passed: filledSteps(testCase), wrong: null };

	let begin = since;
	let end = playback.update.now;
	let label = since ? "stopped" : "";
	if (passed) {
		begin = from;
		end = Math.min(end, (cheer?.time ?? 0) + AFTER_CHEER);
		label = passed;
	}

	const wrong = new Set();
	let last = "";
	for (let time = begin; time <= end; time += STEP) {
		const scene = new Scene(recording, time);
		const { title, reason } = headlineOf(scene, playback, known);
		const facts = new Facts(scene, empty, title);
		for (const sentence of [title, reason]) {
			if (sentence && !isTrue(sentence, facts)) wrong.add(sentence);
		}

		const headline = `${title} | ${reason}`;
		if (process.env.HEADLINES && headline !== last) {
			const line = `${name}, ${label} ${time / 1000}: ${headline}\n`;
			appendFileSync(process.env.HEADLINES, line);
		}
		last = headline;
	}

	if (speaksAboutEditor(playback, known)) wrong.add("an old run speaks about the editor's text");
	return [...wrong];
}

// The run of wrong code must end with the expected headline. Returns the headline if it does not.
function checkWrongCode(engine, { empty, steps, last }) {
	const playback = firstPlayback(engine, empty);
	const { title, reason } = headlineOf(lastScene(playback), playback, { steps });
	const headline = `${title} | ${reason}`;
	return new RegExp(last).test(headline) ? [] : [headline];
}

// Returns the false sentences about right code: in the plain run, after each passed step, and
// after the leader is stopped.
function checkRightCode(engine, testCase) {
	const { empty } = testCase;
	const playback = firstPlayback(engine, empty);
	const wrong = falseIn(playback, testCase, null);
	for (const passed of filledSteps(testCase)) {
		wrong.push(...falseIn(playback, testCase, passed));
	}

	const { leader, time } = lastScene(playback);
	if (leader) {
		const schedule = stoppedAt(playback.text, time);
		const continued = continuedPlayback(engine, empty, schedule, [`crash ${leader.id}`]);
		wrong.push(...falseIn(continued, testCase, null, time));
	}
	return wrong;
}

for (const testCase of JSON.parse(readFileSync(file, "utf8"))) {
	console.log(JSON.stringify({ running: testCase.name }));
	const engine = await Engine.load(readFileSync(testCase.path));
	const check = testCase.last ? checkWrongCode : checkRightCode;
	const wrong = new Set(check(engine, testCase));
	console.log(JSON.stringify({ name: testCase.name, wrong: [...wrong].join("\n") }));
}
