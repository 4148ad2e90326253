// SPDX-License-Identifier: Apache-2.0
// Describes the cluster for beginners: a headline, and a sentence that explains it.
import { ARRIVED } from "../parts/kinds.js";
import { say } from "../parts/words.js";
import { blanks, whatIsMissing } from "./missing.js";
import "./stage_words.js";

const NEWLY = 2.6; // ticks for which an event counts as recent
const DONE = 1.6;

const headlineFor = (tone, key, values = [], reason = "", more = []) => ({
	tone,
	title: say(key, ...values),
	reason: reason && say(reason, ...more),
});

// An entry that changes the members: "+6", "~4", "-2".
function describeEntry(label, key, changeKey, reason, more, changeReason = reason) {
	const [, kind, id] = /^([+~-])(\d+)/.exec(label) ?? [];
	return kind
		? headlineFor("good", changeKey, [say(`change-${kind}`, id)], changeReason, more)
		: headlineFor("good", key, [label], reason, more);
}

export function listed(ids) {
	return ids.length < 2
		? String(ids[0] ?? "")
		: `${ids.slice(0, -1).join(say("comma"))}${say("and")}${ids.at(-1)}`;
}

// Why a node asks for votes: { clock, again, old }. clock: it timed out. again: it asked before,
// and was not elected.
// old: a leader of an older term whose messages still reach the node.
function electionCause(scene, node) {
	const { run } = scene;
	const { place, view } = node;
	const since = scene.asksSince(node);
	const before = run.previous[since];
	if (run.events[since].k !== "tick" || run.place[since] !== place) return {};
	const heard = (leader) =>
		run.messages.some(
			(m) =>
				m.from === leader.place &&
				m.to === place &&
				!m.answer &&
				m.delivery === ARRIVED &&
				m.term < before.term &&
				m.end <= since &&
				run.times[since] - run.times[m.end] < before.et * run.tick,
		);
	const old =
		view.role === "C" || view.role === "P"
			? scene.nodes.find(
					(node) => node.view.role === "L" && node.view.term < before.term && heard(node),
				)
			: undefined;
	return { clock: true, again: before.role === view.role, old };
}

function describeCandidates(scene) {
	const { candidates } = scene;
	const first = candidates.reduce((a, b) => (b.view.term > a.view.term ? b : a));
	const { id, view } = first;
	const { needed, voters } = scene.electorate(first);
	const asksFirst = view.role === "P";
	const rivals = candidates.filter(
		(one) => one.view.term === view.term && one.view.role === view.role,
	);
	if (rivals.length > 1) {
		return headlineFor(
			"vote",
			asksFirst ? "summary-both-ask" : "summary-rivals",
			[listed(rivals.map((one) => one.id))],
			asksFirst ? "summary-both-ask-why" : "summary-rivals-why",
			[view.term],
		);
	}
	const { yes, coming } = scene.votesFor(first);
	const { clock, again, old } = electionCause(scene, first);
	const reached = scene.reached(first, voters);
	const key = `${asksFirst ? "summary-asks" : "summary-stands"}${again ? "-again" : clock ? "" : "-now"}`;
	if (new Set([...reached.map((node) => node.id), ...yes, ...coming]).size < needed) {
		return headlineFor("bad", key, [id, view.term], "summary-stands-vain", [
			reached.length,
			voters.length,
			needed,
		]);
	}
	if (yes.length >= needed)
	// only with an unfinished raft.c
	{
		return headlineFor("vote", key, [id, view.term], "votes-enough", [
			yes.length,
			voters.length,
		]);
	}
	if (old) {
		return headlineFor("vote", key, [id, view.term], "summary-stands-deaf", [
			old.id,
			old.view.term,
		]);
	}
	return headlineFor(
		"vote",
		key,
		[id, view.term],
		asksFirst ? "summary-asks-why" : "summary-stands-why",
		[yes.length, needed, voters.length],
	);
}

// Describes a client's request that the leader has not committed yet. An entry of an earlier term
// must wait for an entry of the leader's own term.
function describeWaiting({ leader }, { term, label }) {
	if (term < leader.view.term) {
		return describeEntry(
			label,
			"summary-inherited",
			"summary-inherited-change",
			"summary-inherited-why",
			[term, leader.view.term],
		);
	}
	return describeEntry(label, "summary-write", "summary-change", "summary-write-why");
}

// Two leaders at once: the older one can't commit anything new once more than half know of the
// newer term.
function describeTwoLeaders({ needed, voters }, old, { id, view }) {
	const ahead = voters.filter((node) => node.view.term >= view.term).length;
	return headlineFor(
		"vote",
		"summary-two",
		[old.id, old.view.term, id, view.term],
		ahead >= needed ? "summary-two-why" : "",
		[ahead, voters.length, view.term, old.id],
	);
}

function describeLeader(scene) {
	const { leader, oldLeaders, needed, voters } = scene;
	const { id, view } = leader;
	const reached = scene.reached(leader);
	const since = scene.since(leader);
	const old = oldLeaders.find((one) => one.view.term !== view.term);
	if (leader.isPaused) return headlineFor("bad", "summary-paused", [id], "summary-paused-why");
	if (old) return describeTwoLeaders(scene, old, leader);
	if (reached.length < needed) {
		return headlineFor(
			"bad",
			"summary-alone",
			[id, reached.length, voters.length],
			"summary-alone-why",
			[needed],
		);
	}
	const waiting = scene.waiting();
	const done = scene.committed(DONE);
	if (waiting) return describeWaiting(scene, waiting);
	if (done) {
		return describeEntry(
			done,
			"summary-done",
			"summary-changed",
			"summary-done-why",
			[needed, voters.length],
			"summary-changed-why",
		);
	}
	if (since > 0 && scene.ticksSince(since) < NEWLY) {
		// the members may have changed since
		const then = scene.electorate({ view: scene.run.previous[since] });
		return headlineFor(
			"good",
			"summary-elected",
			[id, view.term],
			then.voters.length > 1 ? "summary-elected-why" : "summary-single-why",
			[then.needed, then.voters.length],
		);
	}
	const away = voters.filter((node) => !reached.includes(node)).map((node) => node.id);
	const ahead = reached.find((node) => node.view.term > view.term);
	const unheard = reached.find((node) => node !== leader && node.view.lead !== id);
	if (away.length) {
		return headlineFor(
			"good",
			"summary-leads",
			[id, view.term],
			away.length > 1 ? "summary-without-more" : "summary-without",
			[listed(away), reached.length, voters.length],
		);
	}
	if (ahead) {
		return headlineFor("good", "summary-leads", [id, view.term], "summary-ahead", [
			ahead.id,
			ahead.view.term,
			view.term,
		]);
	}
	if (unheard) {
		return headlineFor("good", "summary-leads", [id, view.term], "summary-unheard", [
			unheard.id,
		]);
	}
	return headlineFor(
		"good",
		"summary-leads",
		[id, view.term],
		voters.length > 1 ? "summary-leads-why" : "summary-single-why",
	);
}

function describeNoLeader(scene) {
	const { needed, voters } = scene;
	const last = scene.ledLast()?.node;
	if (!scene.canElect) {
		return headlineFor("bad", "summary-few", [], "summary-few-why", [needed, voters.length]);
	}
	if (!last) return headlineFor("none", "summary-begin", [], "summary-begin-why");
	return last.isUp
		? headlineFor("none", "summary-nobody", [], "summary-begin-why")
		: headlineFor("none", "summary-lost", [last.id], "summary-lost-why");
}

// The headline for two leaders in one term, with its cause, or null.
export function describeSameTerm(scene) {
	const { term, winners, twice: [voter] = [] } = scene.twoLeaders() ?? {};
	if (!winners) return null;
	const ids = winners.map(({ node }) => node.id);
	const headline = (...reason) => headlineFor("bad", "same-term", [term], ...reason);
	if (ids.includes(voter)) {
		return headline("same-term-own", [voter, ids.find((id) => id !== voter)]);
	}
	if (voter) return headline("same-term-twice", [voter, ...ids]);
	const early = winners.find(({ node, yes }) => yes.length < scene.electorate(node).needed);
	return early
		? headline("same-term-few", [
				early.node.id,
				early.yes.length,
				scene.electorate(early.node).voters.length,
			])
		: headline("same-term-disjoint", ids);
}

// { tone, title, reason }. code describes the raft.c that runs, as the object blanks does.
export function summarize(scene, code = blanks) {
	if (!scene.nodes.some((node) => node.isSeen && node.isUp))
	// spare nodes are not members yet
	{
		return headlineFor("bad", "summary-dark", [], "summary-dark-why");
	}
	const missing = describeSameTerm(scene) ?? whatIsMissing(scene, code);
	if (missing) return missing;
	const { candidates, leader } = scene;
	const lost = scene.lostWrites(NEWLY);
	if (lost) {
		return headlineFor(
			"bad",
			"summary-gone",
			[lost.id, listed(lost.labels)],
			"summary-gone-why",
		);
	}
	if (
		candidates.length &&
		(!leader || candidates.some(({ view }) => view.term > leader.view.term))
	) {
		return describeCandidates(scene);
	}
	return leader ? describeLeader(scene) : describeNoLeader(scene);
}
