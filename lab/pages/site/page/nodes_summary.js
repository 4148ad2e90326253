// SPDX-License-Identifier: Apache-2.0
// Decides where a playback of the student's nodes begins, and what the page says about it.
import { inLanguage, say } from "../../parts/words.js";
import { summarize } from "../../stage/summary.js";
import { promiseOf } from "../../viewer/describe.js";
import "./nodes_words.js";

const BEFORE = 1500; // thousandths of a tick that are played before the interesting moment
const CHEER = 6000; // thousandths of a tick for which a passed step has the headline
const LAST = 3000; // thousandths of a tick that are played before a failure

// ---- the moments at which the steps show

const eventWhere = (run, is) => run.events.findIndex((_, e) => run.previous[e] && is(run.after[e], run.previous[e], run.events[e]));
const sending = (run, type, since = 0) => run.messages.find((m) => m.type === type && m.from !== m.to && m.sentEvent >= since)?.sentEvent;
const timeout = (run) => eventWhere(run, (now, before, { k }) => k === "tick" && before.e + 1 >= before.et);

// By step: the first event of a run that the step makes possible, or nothing.
const EFFECTS = {
	e1: (run) => eventWhere(run, ({ e }) => e > 0),
	e2: timeout,
	e3: timeout,
	e4: (run) => sending(run, "MsgVote"),
	e5: (run) => sending(run, "MsgVoteResp"),
	e6: (run) => eventWhere(run, ({ role }) => role === "L"),
	r1: (run) => run.ops[0]?.call,
	r2: (run) => run.ops[0] && sending(run, "MsgApp", run.ops[0].call),
	r3: (run) => run.ops[0] && sending(run, "MsgAppResp", run.ops[0].call),
	r4: (run) => run.ops[0]?.ret,
};

function effectOf(run, id) {
	const event = EFFECTS[id]?.(run);
	return event >= 0 ? { id, time: run.times[event], node: run.ids[run.place[event]] } : null;
}

// Where a playback begins (from), the one moment to show with reduced motion (still), and the effect of the step that
// has just passed (cheer).
export function cueOf({ update, fault, missing, empty }, run, passed) {
	if (update.failure || fault)
		return { from: Math.max(0, update.now - LAST), still: update.now, cheer: null };
	const cheer = effectOf(run, passed), isReplication = !passed || passed.startsWith("r");
	const isWaking = passed === "e1" || empty.includes("Election Step2");
	const first = isWaking ? null : (isReplication && effectOf(run, "r1")) || effectOf(run, "e2");
	return { from: Math.max(0, (first?.time ?? 0) - BEFORE), still: cheer?.time ?? missing?.time ?? update.now, cheer };
}

// ---- headlines

// Names the step that is to blame. An empty step is no mistake, so it is not red.
function blaming(title, step, playback, more = {}) {
	const isEmpty = playback.empty.includes(step);
	const reason = step ? say(isEmpty ? "nodes-empty" : "nodes-look", step) : "";
	return { tone: isEmpty ? "none" : "bad", title, reason, place: step && { step }, isOutcome: true, ...more };
}

function describeFailure({ run }, playback) {
	const { failure } = run, step = playback.blamed.find((name) => !playback.empty.includes(name)) ?? playback.blamed[0];
	const title = failure.property === "election-safety" ? say("nodes-two", failure.term)
		: failure.property === "panic" ? say("nodes-panic") : `${say("broken")}: ${promiseOf(failure).name}`;
	return blaming(title, step, playback, { hasExplanation: run.explanation.en.length > 0 });
}

function describeFault(playback, { wrong }) {
	const { words, line, step = wrong?.marker } = playback.fault;
	return blaming(inLanguage(words), step, playback, { tone: "bad", place: (step || line) && { step, line } });
}

// Several steps can have the same effect. A check knows more than a run does, so its verdicts decide between them.
function describeMissing({ run, time }, playback, { wrong, passed, steps }) {
	const { key, nodes, steps: causes } = playback.missing, place = nodes.findLast((node) => node.time <= time)?.place;
	const isPassed = (name) => passed.includes(steps.find(({ marker }) => marker === name).id);
	const step = causes.find((name) => name === wrong?.marker) ?? causes.find((name) => playback.empty.includes(name)) ??
		wrong?.marker ?? causes.find((name) => !isPassed(name)) ?? causes[0];
	const lent = key === "nodes-no-writes" && playback.empty.includes(step) && { reason: say("nodes-lent", step) }; // see LENT in in_page.py
	return blaming(say(key, run.ids[place]), step, playback, { node: key === "missing-clock" ? undefined : place, ...lent });
}

// { tone, title, why }, and if they apply:
//
//	place      where a click leads: { step, line }
//	node       the place of the node to point at
//	isNews     whether a screen reader should say it
//	hasExplanation  whether the run's explanation explains it
export function headlineOf(scene, playback, known) {
	const { time } = scene, { cheer, steps: [{ marker: first }] } = known, isOver = time >= playback?.update.now;
	if (playback ? playback.empty.includes(first) : known.isNew)
		return { tone: "none", title: say("nodes-asleep"), reason: say("nodes-asleep-why") };
	if (!playback)
		return { tone: "none", title: say("nodes-waiting"), reason: say("nodes-waiting-why") };
	if (isOver && playback.update.failure)
		return describeFailure(scene, playback);
	if (isOver && playback.fault)
		return describeFault(playback, known);
	if (cheer && time >= cheer.time && time < cheer.time + CHEER)
		return { tone: "passed", title: say(`nodes-${cheer.id}`, cheer.node), reason: say(`nodes-${cheer.id}-why`), isOutcome: true };
	if (playback.missing && time >= playback.missing.time)
		return describeMissing(scene, playback, known);
	return { ...summarize(scene), isOutcome: time >= playback.settled };
}

// A remark below the ring: { text, place }, or null. summary is the headline.
export function noteOf(playback, { stale, error, wrong }, summary) {
	if (error)
		return { text: say("nodes-error", error) };
	if (stale) {
		const { line } = stale;
		return { text: [line ? say("nodes-stale-line", line) : say("nodes-stale"), playback ? say("nodes-before") : ""].join(" "), place: line && { line, isCurrent: true } };
	}
	if (playback?.trial && !summary.hasExplanation)
		return { text: say(`nodes-${playback.trial}`) };
	const shows = playback && (playback.fault || playback.update.failure || (playback.missing?.steps.includes(wrong?.marker)));
	return wrong && playback && !shows ? { text: say("nodes-hidden", wrong.marker), place: { step: wrong.marker } } : null;
}
