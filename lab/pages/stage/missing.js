// SPDX-License-Identifier: Apache-2.0
// In a handout, finds the step of the lab that keeps the cluster from electing a leader or from
// committing. The clue is which expected event does not happen.
import { ARRIVED } from "../parts/kinds.js";
import { lineOfOffset, openingMarker } from "../parts/markers.js";
import { idOfStep, stepsThatHandle, stepsWithEffect } from "../parts/steps.js";
import { say } from "../parts/words.js";

const STILL = 2.2; // ticks after which an unmoved clock counts as stopped
const SOON = 1.2; // ticks within which an answer should arrive
const COMMITS = 7; // ticks within which an entry should commit, even if it waits for a heartbeat

// The raft.c that the page was built from: whether it is a student's, the names of its empty steps,
// and its text. atWork is true if the cluster runs this raft.c.
export const blanks = { student: false, empty: [], atWork: true, path: "raft/raft.c", text: "" };

// The location of a step or function, such as "raft/raft.c:489", or "" if it is not in that file.
export function lineOfStep(step) {
	const opening = openingMarker(blanks.text, step);
	if (opening) return `${blanks.path}:${lineOfOffset(blanks.text, opening.start)}`;

	const beginsFunction = (line) =>
		/^\w/.test(line) && line.includes(`${step}(`) && !line.endsWith(";");
	const at = blanks.text.split("\n").findIndex(beginsFunction);
	return at < 0 ? "" : `${blanks.path}:${at + 1}`;
}

const whereIs = (step) => lineOfStep(step) || blanks.path;

// The messages of these types that were sent since an event and ended some time ago.
function ended({ run, time }, since, ...types) {
	const found = [];
	for (let i = run.messages.length - 1; i >= 0 && run.messages[i].sentEvent >= since; i--) {
		const m = run.messages[i];
		const isOld = m.delivery === ARRIVED && m.arrived <= time - SOON * run.tick;
		if (isOld && types.includes(m.type)) found.push(m);
	}
	return found;
}

// The messages of a type that an event has sent.
const sentBy = (run, e, type) =>
	(run.sentBy.get(e) ?? []).map((i) => run.messages[i]).filter((m) => m.type.startsWith(type));

// The last event at which a node's election timeout ran out without effect, or -1.
function ranOut({ run, event }, { place, view }) {
	const { events, views } = run.before[place];
	for (let k = events.length - 1; k > 0; k--) {
		const e = events[k];
		if (e > event || run.events[e].k !== "tick") continue;
		const before = views[k - 1];
		const after = views[k];
		const hasTimedOut = before.e + 1 >= before.et && after.e === 0;
		const hadNoEffect = after.role === "F" && !sentBy(run, e, "Msg").length;
		if (hasTimedOut && hadNoEffect) return e;
	}
	return view.e > view.et ? event : -1;
}

// Each diagnosis is [the title's key, the node that it names, the suspected steps], or null.
function diagnoseElection(scene, since) {
	const { run, needed } = scene;
	const able = scene.voters.filter((node) => node.isUp && !node.isPaused);
	const winner = scene.candidates.find((node) => {
		const hasMajority = scene.votesFor(node).yes.length >= needed;
		return hasMajority && scene.ticksSince(scene.since(node)) > SOON;
	});
	if (winner) return ["missing-win", winner, stepsWithEffect("win")];

	const asked = ended(scene, since, "MsgVote");
	const unanswered = asked.filter(
		(m) => !sentBy(run, m.end, "MsgVoteResp").length && run.after[m.end].term === m.term,
	);
	const asker = asked.find((m) => run.after[m.sentEvent].role !== "C");
	if (asker) {
		return [
			"missing-candidate",
			scene.nodes[asker.from],
			stepsWithEffect("candidate", "request"),
		];
	}

	const ignored = scene.candidates.find((node) => {
		const hasAsked = unanswered.some((m) => m.from === node.place && m.term === node.view.term);
		const { yes, no, coming } = scene.votesFor(node);
		return hasAsked && [...yes, ...no, ...coming].every((id) => id === node.id);
	});
	if (ignored) return ["missing-grant", ignored, stepsThatHandle("MsgVote")];
	if (unanswered.length) return null; // the candidate of those requests has given up

	const idle = able.find((node) => ranOut(scene, node) >= since);
	if (idle) return ["missing-hup", idle, stepsWithEffect("timeout", "candidate", "request")];

	const stopped = able.every(({ place, view }) => {
		const lastEvent = run.before[place].events.findLast((e) => e <= scene.event);
		return view.role === "F" && scene.ticksSince(lastEvent) > STILL;
	});
	return stopped ? ["missing-clock", able[0], stepsWithEffect("clock")] : null;
}

function diagnoseCommit(scene, since) {
	const { leader, run } = scene;
	const entries = ended(scene, since, "MsgApp").filter((m) => m.x.n && m.from === leader.place);
	if (!entries.length) return ["missing-send", leader, stepsThatHandle("MsgProp")];
	if (!entries.some((m) => sentBy(run, m.end, "MsgAppResp").length)) {
		return ["missing-follow", leader, stepsThatHandle("MsgApp")];
	}

	const have = new Set(
		ended(scene, since, "MsgAppResp")
			.filter((m) => m.to === leader.place && !m.x.reject && m.x.index > leader.view.commit)
			.map((m) => m.from),
	);
	if (have.size + 1 < scene.needed) {
		return [
			"missing-few",
			leader,
			[...stepsThatHandle("MsgProp"), ...stepsThatHandle("MsgApp")],
		];
	}
	return ["missing-commit", leader, stepsThatHandle("MsgAppResp")];
}

// A client's last write is in the leader's log, and waits there for a heartbeat.
function diagnoseUnsent(scene, empty) {
	const { run, event, leader } = scene;
	const steps = stepsWithEffect("send");
	if (!leader || !steps.some((step) => empty.includes(step))) return null;
	const put = run.ops.findLast((op) => op.kind === "put" && op.call <= event);
	if (!put || put.node !== leader.id || put.refused) return null;
	const isIdle = !sentBy(run, put.call, "MsgApp").length;
	return isIdle && scene.waiting() ? ["missing-late", leader, steps] : null;
}

// The event since which there has been no leader, or the leader has had an uncommitted entry. -1 if
// neither is true.
function stuckSince(scene) {
	const { run, event, leader } = scene;
	if (!leader) return scene.ledLast()?.until ?? 0;
	const { commit, last } = leader.view;
	if (last <= commit) return -1;

	const { events, views } = run.before[leader.place];
	const waits = (view) => view.role === "L" && view.commit === commit && view.last > commit;
	return events.find((e, i) => e <= event && waits(views[i])) ?? -1;
}

function diagnoseStuck(scene) {
	const since = stuckSince(scene);
	if (since < 0) return null;
	if (!scene.leader) return diagnoseElection(scene, since);
	return scene.ticksSince(since) > COMMITS ? diagnoseCommit(scene, since) : null;
}

// A headline that replaces the usual one, or null: { tone, title, reason, step }. It also has the
// title's key, the node that the title names, and all steps that could be the cause. code is like
// the object blanks.
export function whatIsMissing(scene, code = blanks) {
	if (!code.student || !code.atWork) return null;
	const { leader } = scene;
	const hasQuorum = leader ? scene.reached(leader).length >= scene.needed : scene.canElect;
	if (!hasQuorum) return null;
	const found = diagnoseUnsent(scene, code.empty) ?? diagnoseStuck(scene);
	if (!found) return null;

	const [key, node, steps] = found;
	if (!steps.length) return null; // the course's table has no such step
	const empty = steps.find((step) => code.empty.includes(step));
	const step = empty ?? steps[0];
	const reasonKey = empty ? "missing-empty" : "missing-wrong";
	const reason = say(reasonKey, step, whereIs(step), idOfStep(step));
	return { tone: "bad", title: say(key, node.id), reason, step, key, node, steps };
}
