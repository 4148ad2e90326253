// SPDX-License-Identifier: Apache-2.0
// Decides where a film of the student's nodes begins, and what the page says about it.
import { inLanguage, say } from "../../parts/words.js";
import { tell } from "../../stage/tell.js";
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
	return event >= 0 ? { id, moment: run.times[event], node: run.ids[run.place[event]] } : null;
}

// Where a film begins (from), the one moment to show with reduced motion (still), and the effect of the step that has
// just passed (cheer).
export function cueOf({ news, fault, missing, empty }, run, passed) {
	if (news.failure || fault)
		return { from: Math.max(0, news.now - LAST), still: news.now, cheer: null };
	const cheer = effectOf(run, passed), isReplication = !passed || passed.startsWith("r");
	const isWaking = passed === "e1" || empty.includes("Election Step2");
	const first = isWaking ? null : (isReplication && effectOf(run, "r1")) || effectOf(run, "e2");
	return { from: Math.max(0, (first?.moment ?? 0) - BEFORE), still: cheer?.moment ?? missing?.moment ?? news.now, cheer };
}

// ---- headlines

// Names the step that is to blame. An empty step is no mistake, so it is not red.
function blaming(title, step, film, more = {}) {
	const isEmpty = film.empty.includes(step);
	const why = step ? say(isEmpty ? "nodes-empty" : "nodes-look", step) : "";
	return { tone: isEmpty ? "none" : "bad", title, why, place: step && { step }, isNews: true, ...more };
}

function tellFailure({ run }, film) {
	const { failure } = run, step = film.blamed.find((name) => !film.empty.includes(name)) ?? film.blamed[0];
	const title = failure.property === "election-safety" ? say("nodes-two", failure.term)
		: failure.property === "panic" ? say("nodes-panic") : `${say("broken")}: ${promiseOf(failure).name}`;
	return blaming(title, step, film, { hasStory: run.story.en.length > 0 });
}

function tellFault(film, { wrong }) {
	const { words, line, step = wrong?.marker } = film.fault;
	return blaming(inLanguage(words), step, film, { tone: "bad", place: (step || line) && { step, line } });
}

// Several steps can have the same effect. A check knows more than a run does, so its verdicts decide between them.
function tellMissing({ run, moment }, film, { wrong, passed, steps }) {
	const { key, nodes, steps: causes } = film.missing, place = nodes.findLast((node) => node.moment <= moment)?.place;
	const isPassed = (name) => passed.includes(steps.find(({ marker }) => marker === name).id);
	const step = causes.find((name) => name === wrong?.marker) ?? causes.find((name) => film.empty.includes(name)) ??
		wrong?.marker ?? causes.find((name) => !isPassed(name)) ?? causes[0];
	const lent = key === "nodes-no-writes" && film.empty.includes(step) && { why: say("nodes-lent", step) }; // see LENT in in_page.py
	return blaming(say(key, run.ids[place]), step, film, { node: key === "missing-clock" ? undefined : place, ...lent });
}

// { tone, title, why }, and if they apply:
//
//	place      where a click leads: { step, line }
//	node       the place of the node to point at
//	isNews     whether a screen reader should say it
//	hasStory   whether the run's story explains it
export function headlineOf(scene, film, known) {
	const { moment } = scene, { cheer, steps: [{ marker: first }] } = known, isOver = moment >= film?.news.now;
	if (film ? film.empty.includes(first) : known.isNew)
		return { tone: "none", title: say("nodes-asleep"), why: say("nodes-asleep-why") };
	if (!film)
		return { tone: "none", title: say("nodes-waiting"), why: say("nodes-waiting-why") };
	if (isOver && film.news.failure)
		return tellFailure(scene, film);
	if (isOver && film.fault)
		return tellFault(film, known);
	if (cheer && moment >= cheer.moment && moment < cheer.moment + CHEER)
		return { tone: "passed", title: say(`nodes-${cheer.id}`, cheer.node), why: say(`nodes-${cheer.id}-why`), isNews: true };
	if (film.missing && moment >= film.missing.moment)
		return tellMissing(scene, film, known);
	return { ...tell(scene), isNews: moment >= film.settled };
}

// A remark below the ring: { text, place }, or null. said is the headline.
export function noteOf(film, { stale, error, wrong }, said) {
	if (error)
		return { text: say("nodes-error", error) };
	if (stale) {
		const { line } = stale;
		return { text: [line ? say("nodes-stale-line", line) : say("nodes-stale"), film ? say("nodes-before") : ""].join(" "), place: line && { line, isCurrent: true } };
	}
	if (film?.trial && !said.hasStory)
		return { text: say(`nodes-${film.trial}`) };
	const shows = film && (film.fault || film.news.failure || (film.missing?.steps.includes(wrong?.marker)));
	return wrong && film && !shows ? { text: say("nodes-hidden", wrong.marker), place: { step: wrong.marker } } : null;
}
