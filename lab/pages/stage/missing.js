// SPDX-License-Identifier: Apache-2.0
// In a handout, finds the step of the lab that keeps the cluster from electing a leader or from
// committing. The clue is which expected event does not happen.
import { ARRIVED } from "../parts/kinds.js";
import { say } from "../parts/words.js";

const STILL = 2.2; // ticks after which an unmoved clock counts as stopped
const SOON = 1.2; // ticks within which an answer should arrive
const COMMITS = 7; // ticks within which an entry should commit, even if it waits for a heartbeat

// The raft.c that the page was built from: whether it is a student's, its empty steps (["Election
// Step1", ...]), and its text. atWork is true if the cluster runs this raft.c.
export const blanks = { student: false, empty: [], atWork: true, path: "raft/raft.c", text: "" };

// The location of a step or function, such as "raft/raft.c:489", or "" if it is not in that file.
export function lineOfStep(step) {
	const lines = blanks.text.split("\n");
	const at = lines.findIndex(
		(line) =>
			line.includes(`RaftLab ${step}:`) ||
			(/^\w/.test(line) && line.includes(`${step}(`) && !line.endsWith(";")),
	);
	return at < 0 ? "" : `${blanks.path}:${at + 1}`;
}

const whereIs = (step) => lineOfStep(step) || blanks.path;

// The messages of these types that were sent since an event and ended some time ago.
function ended({ run, time }, since, ...types) {
	const found = [];
	for (let i = run.messages.length - 1; i >= 0 && run.messages[i].sentEvent >= since; i--) {
		const m = run.messages[i];
		if (
			types.includes(m.type) &&
			m.delivery === ARRIVED &&
			m.arrived <= time - SOON * run.tick
		) {
			found.push(m);
		}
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
		const isFull =
			views[k - 1].e + 1 >= views[k - 1].et &&
			views[k].e === 0 &&
			run.events[events[k]].k === "tick";
		if (
			events[k] <= event &&
			isFull &&
			views[k].role === "F" &&
			!sentBy(run, events[k], "Msg").length
		) {
			return events[k];
		}
	}
	return view.e > view.et ? event : -1;
}

function diagnoseElection(scene, since) {
	const { run, needed } = scene;
	const able = scene.voters.filter((node) => node.isUp && !node.isPaused);
	const winner = scene.candidates.find(
		(node) =>
			scene.votesFor(node).yes.length >= needed && scene.ticksSince(scene.since(node)) > SOON,
	);
	if (winner) return ["missing-win", winner, "Election Step6"];
	const asked = ended(scene, since, "MsgVote");
	const unanswered = asked.filter(
		(m) => !sentBy(run, m.end, "MsgVoteResp").length && run.after[m.end].term === m.term,
	);
	const asker = asked.find((m) => run.after[m.sentEvent].role !== "C");
	if (asker) {
		return ["missing-candidate", scene.nodes[asker.from], "Election Step3", "Election Step4"];
	}
	const ignored = scene.candidates.find(
		(node) =>
			unanswered.some((m) => m.from === node.place && m.term === node.view.term) &&
			Object.values(scene.votesFor(node))
				.flat()
				.every((id) => id === node.id),
	);
	if (ignored) return ["missing-grant", ignored, "Election Step5"];
	if (unanswered.length)
	// the candidate of those requests has given up
	{
		return null;
	}
	const idle = able.find((node) => ranOut(scene, node) >= since);
	if (idle) return ["missing-hup", idle, "Election Step2", "Election Step3", "Election Step4"];
	const stopped = able.every(
		({ place, view }) =>
			view.role === "F" &&
			scene.ticksSince(run.before[place].events.findLast((e) => e <= scene.event)) > STILL,
	);
	return stopped ? ["missing-clock", able[0], "Election Step1"] : null;
}

function diagnoseCommit(scene, since) {
	const { leader, run } = scene;
	const entries = ended(scene, since, "MsgApp").filter((m) => m.x.n && m.from === leader.place);
	if (!entries.length) return ["missing-send", leader, "Replication Step1", "Replication Step2"];
	if (!entries.some((m) => sentBy(run, m.end, "MsgAppResp").length)) {
		return ["missing-follow", leader, "Replication Step3"];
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
			"Replication Step1",
			"Replication Step2",
			"Replication Step3",
		];
	}
	return ["missing-commit", leader, "Replication Step4"];
}

// A client's last write is in the leader's log, and waits there for a heartbeat.
function diagnoseUnsent(scene, empty) {
	const { run, event, leader } = scene;
	const put =
		leader &&
		empty.includes("Replication Step2") &&
		run.ops.findLast((op) => op.kind === "put" && op.call <= event);
	const isIdle =
		put && put.node === leader.id && !put.refused && !sentBy(run, put.call, "MsgApp").length;
	return isIdle && scene.waiting() ? ["missing-late", leader, "Replication Step2"] : null;
}

// The event since which there has been no leader, or the leader has had an uncommitted entry. -1 if
// neither is true.
function stuckSince(scene) {
	const { run, event, leader } = scene;
	if (!leader) return scene.ledLast()?.until ?? 0;
	const { events, views } = run.before[leader.place];
	const k = views.findIndex(
		(view, i) =>
			events[i] <= event &&
			view.role === "L" &&
			view.commit === leader.view.commit &&
			view.last > view.commit,
	);
	return leader.view.last > leader.view.commit && k >= 0 ? events[k] : -1;
}

// "Election Step3" is e3 for raftLab_test.sh.
const shortName = (step) =>
	step.replace(/^(\w)\w* Step(\d+)$/, (_, kind, number) => kind.toLowerCase() + number);

// A headline that replaces the usual one, or null: { tone, title, why, step }. It also has the
// title's key, the node that the title names, and all steps that could be the cause. code is like
// the object blanks.
export function whatIsMissing(scene, code = blanks) {
	const { leader } = scene;
	const since = stuckSince(scene);
	const isStuck = since >= 0 && (!leader || scene.ticksSince(since) > COMMITS);
	if (
		!code.student ||
		!code.atWork ||
		!(leader ? scene.reached(leader).length >= scene.needed : scene.canElect)
	) {
		return null;
	}
	const found =
		diagnoseUnsent(scene, code.empty) ??
		(!isStuck ? null : leader ? diagnoseCommit(scene, since) : diagnoseElection(scene, since));
	if (!found) return null;
	const [key, node, ...steps] = found;
	const empty = steps.find((step) => code.empty.includes(step));
	const step = empty ?? steps[0];
	return {
		tone: "bad",
		title: say(key, node.id),
		reason: say(
			empty ? "missing-empty" : "missing-wrong",
			step,
			whereIs(step),
			shortName(step),
		),
		step,
		key,
		node,
		steps,
	};
}
