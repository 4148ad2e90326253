// SPDX-License-Identifier: Apache-2.0
// Decides where a playback of the student's nodes begins, and what the page says about it.
import { inLanguage, say } from "../../../parts/words.js";
import { describeSameTerm, summarize } from "../../../stage/summary.js";
import { promiseOf } from "../../../viewer/describe.js";
import { missingAt } from "./nodes_runs.js";
import "./nodes_words.js";

const BEFORE = 1500; // thousandths of a tick that are played before the interesting moment
const CHEER = 6000; // thousandths of a tick for which a passed step has the headline
const LAST = 3000; // thousandths of a tick that are played before a failure
const FINISHED = { student: false }; // keeps summarize() from looking for missing steps

// ---- the moments at which the steps show

const eventWhere = (run, is) =>
	run.events.findIndex(
		(_, e) => run.previous[e] && is(run.after[e], run.previous[e], run.events[e]),
	);
const sending = (run, type, since = 0) =>
	run.messages.find((m) => m.type === type && m.from !== m.to && m.sentEvent >= since)?.sentEvent;
const timeout = (run) =>
	eventWhere(
		run,
		(now, before, { k, l }) => k === "tick" && l?.length && before.e + 1 >= before.et,
	);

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

// By step: the roles in which the headline about that node is still true.
const ROLES = { e2: "FC", e3: "FC", e4: "C", e6: "L", r2: "L" };

function effectOf(run, id) {
	const event = EFFECTS[id]?.(run);
	return event >= 0
		? { id, event, time: run.times[event], node: run.ids[run.place[event]] }
		: null;
}

// Where a playback begins (from), the one moment to show with reduced motion (still), and the
// effect of the step that has just passed (cheer).
export function cueOf({ update, fault, missing, empty }, run, passed) {
	if (update.failure || fault) {
		return { from: Math.max(0, update.now - LAST), still: update.now, cheer: null };
	}
	const cheer = effectOf(run, passed);
	const isReplication = !passed || passed.startsWith("r");
	const isWaking = passed === "e1" || empty.includes("Election Step2");
	const first = isWaking ? null : (isReplication && effectOf(run, "r1")) || effectOf(run, "e2");
	return {
		from: Math.max(0, (first?.time ?? 0) - BEFORE),
		still: cheer?.time ?? missing?.time ?? update.now,
		cheer,
	};
}

// ---- headlines

// Names the step that is to blame. An empty step is no mistake, so it is not red.
function blaming(title, step, playback, { cause, ...more } = {}) {
	const isEmpty = playback.empty.includes(step);
	const reason = [cause, step && say(isEmpty ? "nodes-empty" : "nodes-look", step)]
		.filter(Boolean)
		.join(" ");
	return {
		tone: isEmpty ? "none" : "bad",
		title,
		reason,
		place: step && { step },
		isOutcome: true,
		...more,
	};
}

function describeFailure(scene, playback) {
	const { failure, explanation } = scene.run;
	const step =
		playback.blamed.find((name) => !playback.empty.includes(name)) ?? playback.blamed[0];
	const two = describeSameTerm(scene);
	const title =
		two?.title ??
		(failure.property === "panic"
			? say("nodes-panic")
			: `${say("broken")}: ${promiseOf(failure).name}`);
	return blaming(title, step, playback, {
		cause: two?.reason,
		hasExplanation: explanation.en.length > 0,
	});
}

function describeFault({ run }, playback, { wrong }) {
	const { kind, action, words, line, step = wrong?.marker } = playback.fault;
	const id = Number(/^(?:tick|put|restart|campaign) (\d)|->(\d)/.exec(action)?.slice(1).join(""));
	const more = {
		tone: "bad",
		place: (step || line) && { step, line },
		node: run.placeOf.get(id),
	};
	if (!["loop", "memory"].includes(kind)) return blaming(inLanguage(words), step, playback, more);
	return blaming(say(`nodes-${kind}`), step, playback, {
		...more,
		cause: say("nodes-sentence", inLanguage(words)),
	});
}

// Until a follower has answered once, the leader sends it nothing between heartbeats.
function describeCheer({ run }, { id, event, node }) {
	const reason = id === "r2" && event !== run.ops[0].call ? "nodes-repeats" : `nodes-${id}-why`;
	return {
		tone: "passed",
		title: say(`nodes-${id}`, node),
		reason: say(reason),
		isOutcome: true,
	};
}

// Describes a run in which something is missing. The title says what is missing at this moment, or
// else what happens. Several steps can have the same effect. A check knows more than a run does, so
// its verdicts decide between them.
function describeMissing(scene, playback, { wrong, passed, steps }) {
	const { missing } = playback;
	const now =
		missing.key === "nodes-no-winner" && !scene.leader && scene.canElect
			? missing
			: missingAt(scene, playback.empty);
	const { key, node, steps: causes } = now ?? missing;
	const isPassed = (name) => passed.includes(steps.find(({ marker }) => marker === name).id);
	const step =
		causes.find((name) => name === wrong?.marker) ??
		causes.find((name) => playback.empty.includes(name)) ??
		wrong?.marker ??
		causes.find((name) => !isPassed(name)) ??
		causes[0];
	// see LENT in in_page.py
	const lent = key === "nodes-no-writes" &&
		playback.empty.includes(step) && { reason: say("nodes-lent", step) };
	const title = now ? say(key, node?.id) : summarize(scene, FINISHED).title;
	return blaming(title, step, playback, {
		node: now && key !== "missing-clock" ? node?.place : undefined,
		isOutcome: Boolean(now),
		...lent,
	});
}

// Describes a run in which nothing is missing so far. Some reasons predict what Raft will do. This
// raft.c may not do it, so they give way to plain facts.
function describeUsual(scene, playback) {
	const summary = summarize(scene, FINISHED);
	const fact = scene.candidates.length
		? ""
		: scene.leader
			? scene.waiting() && "nodes-uncommitted"
			: "nodes-timers";
	return {
		...summary,
		...(playback.missing && fact && { reason: say(fact) }),
		isOutcome: scene.time >= playback.settled,
	};
}

// { tone, title, reason }, and if they apply:
//
//	place      where a click leads: { step, line }
//	node       the place of the node to point at
//	isOutcome  whether a screen reader should say it
//	hasExplanation  whether the run's explanation explains it
export function headlineOf(scene, playback, known) {
	const { time } = scene;
	const {
		cheer,
		steps: [{ marker: first }],
	} = known;
	const isOver = time >= playback?.update.now;
	if (playback ? known.isBehind : !known.isNew) {
		return {
			tone: "none",
			title: say(known.stale || known.error ? "nodes-held" : "nodes-waiting"),
			reason: playback ? say("nodes-before") : known.error ? "" : say("nodes-waiting-why"),
		};
	}
	if (!playback || playback.empty.includes(first)) {
		return { tone: "none", title: say("nodes-asleep"), reason: say("nodes-asleep-why") };
	}
	if (isOver && playback.update.failure) return describeFailure(scene, playback);
	if (isOver && playback.fault) return describeFault(scene, playback, known);
	if (
		cheer &&
		time >= cheer.time &&
		time < cheer.time + CHEER &&
		(ROLES[cheer.id] ?? "FCL").includes(
			scene.nodes[scene.run.placeOf.get(cheer.node)].view.role,
		)
	) {
		return describeCheer(scene, cheer);
	}
	if (playback.missing && (time >= playback.missing.time || missingAt(scene, playback.empty))) {
		return describeMissing(scene, playback, known);
	}
	return describeUsual(scene, playback);
}

// A remark below the ring: { text, place }, or null. summary is the headline.
export function noteOf(playback, { stale, error, wrong, isBehind }, summary) {
	if (error) return { text: say("nodes-error", error) };
	if (stale) {
		const { line } = stale;
		return {
			text: line ? say("nodes-stale-line", line) : say("nodes-stale"),
			place: line && { line, isCurrent: true },
		};
	}
	if (isBehind) return null;
	if (playback?.trial && !summary.hasExplanation) return { text: say(`nodes-${playback.trial}`) };
	const shows =
		playback &&
		(playback.fault ||
			playback.update.failure ||
			playback.missing?.steps.includes(wrong?.marker));
	return wrong && playback && !shows
		? { text: say("nodes-hidden", wrong.marker), place: { step: wrong.marker } }
		: null;
}
