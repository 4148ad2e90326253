// SPDX-License-Identifier: Apache-2.0
// Describes the cluster for beginners: a headline, and a sentence that explains it.
import { ARRIVED } from "../parts/kinds.js";
import { say } from "../parts/words.js";
import { blanks, whatIsMissing } from "./missing.js";
import "./stage_words.js";

const NEWLY = 2.6; // ticks for which an event counts as recent
const DONE = 1.6; // ticks for which a commit is reported

const headlineFor = (tone, title, reason) => ({ tone, title, reason });

// The words for an entry that changes the members ("+6", "~4", "-2"), or "" for any other entry.
function memberChangeWords(label) {
	const [, kind, id] = /^([+~-])(\d+)/.exec(label) ?? [];
	return kind ? say(`change-${kind}`, id) : "";
}

export function listed(ids) {
	if (ids.length < 2) return String(ids[0] ?? "");
	const allButLast = ids.slice(0, -1).join(say("comma"));
	return allButLast + say("and") + ids.at(-1);
}

// Why a candidate asks for votes:
//
//	clock   it timed out
//	again   it asked before, and was not elected
//	old     a leader of an older term whose messages still reach the candidate
function electionCause(scene, candidate) {
	const { run } = scene;
	const { place, view } = candidate;
	const since = scene.asksSince(candidate);
	const before = run.previous[since];
	if (run.events[since].k !== "tick" || run.place[since] !== place) return {};

	const timeout = before.et * run.tick;
	const wasIgnored = (m) => {
		const isOldRequest = m.to === place && !m.answer && m.term < before.term;
		const hadArrived = m.delivery === ARRIVED && m.end <= since;
		return isOldRequest && hadArrived && run.times[since] - run.times[m.end] < timeout;
	};
	const old = scene.nodes.find((node) => {
		const isOldLeader = node.view.role === "L" && node.view.term < before.term;
		return isOldLeader && run.messages.some((m) => m.from === node.place && wasIgnored(m));
	});
	return { clock: true, again: before.role === view.role, old };
}

function describeOneCandidate(scene, candidate) {
	const { id, view } = candidate;
	const { clock, again, old } = electionCause(scene, candidate);
	const key = view.role === "P" ? "summary-asks" : "summary-stands";
	let suffix = "";
	if (again) suffix = "-again";
	else if (!clock) suffix = "-now";
	const title = say(key + suffix, id, view.term);

	const { needed, voters } = scene.electorate(candidate);
	const { yes, coming } = scene.votesFor(candidate);
	const reached = scene.reached(candidate, voters);
	const possibleVotes = new Set([...reached.map((node) => node.id), ...yes, ...coming]);
	if (possibleVotes.size < needed) {
		const reason = say("summary-stands-vain", reached.length, voters.length, needed);
		return headlineFor("bad", title, reason);
	}
	if (yes.length >= needed) {
		// This happens only with an unfinished raft.c.
		return headlineFor("vote", title, say("votes-enough", yes.length, voters.length));
	}
	if (old) return headlineFor("vote", title, say("summary-stands-deaf", old.id, old.view.term));
	return headlineFor("vote", title, say(`${key}-why`, yes.length, needed, voters.length));
}

function describeCandidates(scene) {
	const { candidates } = scene;
	const newest = candidates.reduce((a, b) => (b.view.term > a.view.term ? b : a));
	const { term, role } = newest.view;
	const rivals = candidates.filter(({ view }) => view.term === term && view.role === role);
	if (rivals.length === 1) return describeOneCandidate(scene, newest);

	const key = role === "P" ? "summary-both-ask" : "summary-rivals";
	const ids = rivals.map((node) => node.id);
	return headlineFor("vote", say(key, listed(ids)), say(`${key}-why`, term));
}

// Describes a client's request that the leader has not committed yet. An entry of an earlier term
// must wait for an entry of the leader's own term.
function describeWaiting({ leader }, { term, label }) {
	const change = memberChangeWords(label);
	if (term < leader.view.term) {
		const title = change
			? say("summary-inherited-change", change)
			: say("summary-inherited", label);
		return headlineFor("good", title, say("summary-inherited-why", term, leader.view.term));
	}
	const title = change ? say("summary-change", change) : say("summary-write", label);
	return headlineFor("good", title, say("summary-write-why"));
}

function describeCommitted({ needed, voters }, label) {
	const change = memberChangeWords(label);
	const key = change ? "summary-changed" : "summary-done";
	return headlineFor("good", say(key, change || label), say(`${key}-why`, needed, voters.length));
}

// Two leaders at once: the older one can't commit anything new once more than half know of the
// newer term.
function describeTwoLeaders({ needed, voters }, old, { id, view }) {
	const title = say("summary-two", old.id, old.view.term, id, view.term);
	const ahead = voters.filter((node) => node.view.term >= view.term).length;
	if (ahead < needed) return headlineFor("vote", title, "");
	const reason = say("summary-two-why", ahead, voters.length, view.term, old.id);
	return headlineFor("vote", title, reason);
}

// Uses the voters at the event of the election, because the members may have changed since.
function describeElected(scene, event) {
	const { id, view } = scene.leader;
	const { needed, voters } = scene.electorate({ view: scene.run.previous[event] });
	const reasonKey = voters.length > 1 ? "summary-elected-why" : "summary-single-why";
	const reason = say(reasonKey, needed, voters.length);
	return headlineFor("good", say("summary-elected", id, view.term), reason);
}

// The sentence about the followers of an idle leader.
function followersSentence({ leader, voters }, reached) {
	const away = voters.filter((node) => !reached.includes(node)).map((node) => node.id);
	if (away.length) {
		const key = away.length > 1 ? "summary-without-more" : "summary-without";
		return say(key, listed(away), reached.length, voters.length);
	}

	const ahead = reached.find((node) => node.view.term > leader.view.term);
	if (ahead) return say("summary-ahead", ahead.id, ahead.view.term, leader.view.term);
	const unheard = reached.find((node) => node !== leader && node.view.lead !== leader.id);
	if (unheard) return say("summary-unheard", unheard.id);
	return say(voters.length > 1 ? "summary-leads-why" : "summary-single-why");
}

function describeLeader(scene) {
	const { leader, oldLeaders, needed, voters } = scene;
	const { id, view } = leader;
	if (leader.isPaused) {
		return headlineFor("bad", say("summary-paused", id), say("summary-paused-why"));
	}
	const old = oldLeaders.find((node) => node.view.term !== view.term);
	if (old) return describeTwoLeaders(scene, old, leader);

	const reached = scene.reached(leader);
	if (reached.length < needed) {
		const title = say("summary-alone", id, reached.length, voters.length);
		return headlineFor("bad", title, say("summary-alone-why", needed));
	}

	const waiting = scene.waiting();
	if (waiting) return describeWaiting(scene, waiting);
	const committed = scene.committed(DONE);
	if (committed) return describeCommitted(scene, committed);
	const since = scene.since(leader);
	if (since > 0 && scene.ticksSince(since) < NEWLY) return describeElected(scene, since);

	const title = say("summary-leads", id, view.term);
	return headlineFor("good", title, followersSentence(scene, reached));
}

function describeNoLeader(scene) {
	const { needed, voters } = scene;
	if (!scene.canElect) {
		const reason = say("summary-few-why", needed, voters.length);
		return headlineFor("bad", say("summary-few"), reason);
	}

	const last = scene.ledLast()?.node;
	if (!last) return headlineFor("none", say("summary-begin"), say("summary-begin-why"));
	if (last.isUp) return headlineFor("none", say("summary-nobody"), say("summary-begin-why"));
	return headlineFor("none", say("summary-lost", last.id), say("summary-lost-why"));
}

function sameTermCause(scene, { winners, twice }) {
	const [voter] = twice;
	const ids = winners.map(({ node }) => node.id);
	if (ids.includes(voter)) {
		const rival = ids.find((id) => id !== voter);
		return say("same-term-own", voter, rival);
	}
	if (voter) return say("same-term-twice", voter, ...ids);

	for (const { node, yes } of winners) {
		const { needed, voters } = scene.electorate(node);
		if (yes.length < needed) return say("same-term-few", node.id, yes.length, voters.length);
	}
	return say("same-term-disjoint", ...ids);
}

// The headline for two leaders in one term, with its cause, or null.
export function describeSameTerm(scene) {
	const elections = scene.twoLeaders();
	if (!elections) return null;
	return headlineFor("bad", say("same-term", elections.term), sameTermCause(scene, elections));
}

// { tone, title, reason }. code describes the raft.c that runs, as the object blanks does.
export function summarize(scene, code = blanks) {
	// Spare nodes are not members yet, so they don't count.
	const isAnyUp = scene.nodes.some((node) => node.isSeen && node.isUp);
	if (!isAnyUp) return headlineFor("bad", say("summary-dark"), say("summary-dark-why"));
	const missing = describeSameTerm(scene) ?? whatIsMissing(scene, code);
	if (missing) return missing;

	const lost = scene.lostWrites(NEWLY);
	if (lost) {
		const title = say("summary-gone", lost.id, listed(lost.labels));
		return headlineFor("bad", title, say("summary-gone-why"));
	}

	const { candidates, leader } = scene;
	const hasElection = candidates.some(({ view }) => !leader || view.term > leader.view.term);
	if (hasElection) return describeCandidates(scene);
	return leader ? describeLeader(scene) : describeNoLeader(scene);
}
