// SPDX-License-Identifier: Apache-2.0
// Decides where a playback of the student's nodes begins, and what the page says about it.
import { inLanguage, say } from "../../../parts/words.js";
import { describeSameTerm, summarize } from "../../../stage/summary.js";
import { promiseOf } from "../../../viewer/describe.js";
import { missingAt } from "./nodes_runs.js";
import { describeEffect, effectOf, startOf } from "./nodes_steps.js";
import "./nodes_words.js";

const BEFORE = 1500; // thousandths of a tick that are played before the interesting moment
const CHEER = 6000; // thousandths of a tick for which a passed step has the headline
const LAST = 3000; // thousandths of a tick that are played before a failure
const FINISHED = { student: false }; // keeps summarize() from looking for missing steps

// Where a playback begins (from), the one moment to show with reduced motion (still), and the
// effect of the step that has just passed (cheer). passed is the id of one of the steps, or null.
export function cueOf({ update, fault, missing, empty }, run, passed, steps) {
	if (update.failure || fault) {
		return { from: Math.max(0, update.now - LAST), still: update.now, cheer: null };
	}
	const step = steps.find(({ id }) => id === passed);
	const cheer = step ? effectOf(run, step) : null;
	const onlyTimersRun = steps.some(
		({ effect, marker }) => effect === "timeout" && empty.includes(marker),
	);
	const start = onlyTimersRun ? 0 : startOf(run, step);
	return {
		from: Math.max(0, start - BEFORE),
		still: cheer?.time ?? missing?.time ?? update.now,
		cheer,
	};
}

// ---- headlines

// Names the step that is to blame. An empty step is no mistake, so it is not red.
function blaming(title, step, playback, { cause, ...more } = {}) {
	const isEmpty = playback.empty.includes(step);
	const sentences = [];
	if (cause) sentences.push(cause);
	if (step) sentences.push(say(isEmpty ? "nodes-empty" : "nodes-look", step));
	return {
		tone: isEmpty ? "none" : "bad",
		title,
		reason: sentences.join(" "),
		place: step ? { step } : undefined,
		isOutcome: true,
		...more,
	};
}

function failureTitle(failure) {
	if (failure.property === "panic") return say("nodes-panic");
	return `${say("broken")}: ${promiseOf(failure).name}`;
}

function describeFailure(scene, playback) {
	const { failure, explanation } = scene.run;
	const step =
		playback.blamed.find((name) => !playback.empty.includes(name)) ?? playback.blamed[0];
	const twoLeaders = describeSameTerm(scene);
	const title = twoLeaders?.title ?? failureTitle(failure);
	return blaming(title, step, playback, {
		cause: twoLeaders?.reason,
		hasExplanation: explanation.en.length > 0,
	});
}

// The id of the node that an action of the simulator runs on, or undefined.
function actingNode(action) {
	const found = /^(?:tick|put|restart|campaign) (\d)/.exec(action) ?? /->(\d)/.exec(action);
	return found ? Number(found[1]) : undefined;
}

function describeFault({ run }, playback, { wrong }) {
	const { kind, action, words, line, step = wrong?.marker } = playback.fault;
	const more = {
		tone: "bad",
		place: step || line ? { step, line } : undefined,
		node: run.placeOf.get(actingNode(action)),
	};
	if (!["loop", "memory"].includes(kind)) return blaming(inLanguage(words), step, playback, more);
	return blaming(say(`nodes-${kind}`), step, playback, {
		...more,
		cause: say("nodes-sentence", inLanguage(words)),
	});
}

function describeCheer({ run }, cheer) {
	return { tone: "passed", ...describeEffect(run, cheer), isOutcome: true };
}

// Whether the passed step still has the headline.
function isCheering({ time, nodes, run }, cheer) {
	if (time < cheer.time || time >= cheer.time + CHEER) return false;
	const { role } = nodes[run.placeOf.get(cheer.node)].view;
	return cheer.roles.includes(role);
}

// Chooses among steps that can have the same effect. A check knows more than a run does, so its
// verdicts decide between them.
function likeliestCause(causes, empty, { wrong, passed, steps }) {
	if (wrong && causes.includes(wrong.marker)) return wrong.marker;
	const emptyCause = causes.find((name) => empty.includes(name));
	if (emptyCause) return emptyCause;
	if (wrong) return wrong.marker;

	const open = steps.filter(({ id }) => !passed.includes(id)).map(({ marker }) => marker);
	return causes.find((name) => open.includes(name)) ?? causes[0];
}

// Describes a run in which something is missing. The title says what is missing at this moment, or
// else what happens.
function describeMissing(scene, playback, known) {
	const { missing, empty } = playback;
	const hasNoWinner = missing.key === "nodes-no-winner" && !scene.leader && scene.canElect;
	const now = hasNoWinner ? missing : missingAt(scene, empty);
	const { key, node, steps: causes } = now ?? missing;
	const step = likeliestCause(causes, empty, known);

	const title = now ? say(key, node?.id) : summarize(scene, FINISHED).title;
	const isOfOneNode = now && key !== "missing-clock";
	const headline = blaming(title, step, playback, {
		node: isOfOneNode ? node?.place : undefined,
		isOutcome: Boolean(now),
	});
	const isLent = key === "nodes-no-writes" && empty.includes(step); // see LENT in in_page.py
	if (isLent) headline.reason = say("nodes-lent", step);
	return headline;
}

// Describes a run in which nothing is missing so far. Some reasons predict what Raft will do. This
// raft.c may not do it, so they give way to plain facts.
function describeUsual(scene, playback) {
	const headline = { ...summarize(scene, FINISHED), isOutcome: scene.time >= playback.settled };
	if (!playback.missing || scene.candidates.length) return headline;
	if (!scene.leader) headline.reason = say("nodes-timers");
	else if (scene.waiting()) headline.reason = say("nodes-uncommitted");
	return headline;
}

// Describes nodes that don't run the editor's text yet.
function describeWaiting(playback, { stale, error }) {
	const title = say(stale || error ? "nodes-held" : "nodes-waiting");
	if (playback) return { tone: "none", title, reason: say("nodes-before") };
	return { tone: "none", title, reason: error ? "" : say("nodes-waiting-why") };
}

// The headline at a moment. It has { tone, title, reason }, and these fields if they apply:
//
//	place           where a click leads: { step, line }
//	node            the place of the node to point at
//	isOutcome       whether a screen reader should say it
//	hasExplanation  whether the run lists the events that led to it
export function headlineOf(scene, playback, known) {
	const { cheer, steps } = known;
	const isWaiting = playback ? known.isBehind : !known.isNew;
	if (isWaiting) return describeWaiting(playback, known);
	if (!playback || playback.empty.includes(steps[0].marker)) {
		return { tone: "none", title: say("nodes-asleep"), reason: say("nodes-asleep-why") };
	}

	const isOver = scene.time >= playback.update.now;
	if (isOver && playback.update.failure) return describeFailure(scene, playback);
	if (isOver && playback.fault) return describeFault(scene, playback, known);
	if (cheer && isCheering(scene, cheer)) return describeCheer(scene, cheer);

	const { missing, empty } = playback;
	const isOverdue = missing && (scene.time >= missing.time || missingAt(scene, empty));
	if (isOverdue) return describeMissing(scene, playback, known);
	return describeUsual(scene, playback);
}

// A remark below the ring: { text, place }, or null. summary is the headline.
export function noteOf(playback, { stale, error, wrong, isBehind }, summary) {
	if (error) return { text: say("nodes-error", error) };
	if (stale) {
		const { line } = stale;
		if (!line) return { text: say("nodes-stale") };
		return { text: say("nodes-stale-line", line), place: { line, isCurrent: true } };
	}
	if (isBehind || !playback) return null;

	const { trial, fault, update, missing } = playback;
	if (trial && !summary.hasExplanation) return { text: say(`nodes-${trial}`) };
	if (!wrong) return null;
	const showsMistake = fault || update.failure || missing?.steps.includes(wrong.marker);
	if (showsMistake) return null;
	return { text: say("nodes-hidden", wrong.marker), place: { step: wrong.marker } };
}
