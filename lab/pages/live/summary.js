// SPDX-License-Identifier: Apache-2.0
// Describes the cluster in a sentence or two that need no knowledge of Raft, and lists past events,
// one line each.
import { roleChangeLine } from "../parts/kinds.js";
import { linksTo, sayWith, named, namedAll } from "./live_words.js";
import { blanks, whatIsMissing } from "./missing.js";

const FAR_BEHIND = 50; // entries

// Returns the { member, state } that has this role in the highest term.
function latestInRole(members, role) {
	const inRole = members.filter(({ state }) => state.role === role);
	inRole.sort((a, b) => b.state.term - a.state.term);
	return inRole[0];
}

// Returns the cluster's state at a moment of the playback.
export function clusterAt(playback, x) {
	const all = playback.list().map((member) => ({ member, state: member.at(x) }));
	const there = all.filter(({ state }) => state && state.role !== "-");
	const gone = all.filter(({ state }) => state?.role === "-");
	const isVoter = ({ member }) => !member.learner;
	const voters = all.filter(isVoter).length;
	return {
		all,
		there,
		gone,
		voters,
		leader: latestInRole(there, "L"),
		votersThere: voters - gone.filter(isVoter).length,
		needed: Math.floor(voters / 2) + 1,
	};
}

// Counts the votes that a member has received by x, and its own.
function votesFor(playback, id, type, term, x) {
	const answers = playback.messages.filter((m) => m.type === type && m.to === id && m.end <= x);
	const granted = answers.filter(({ line }) => line.term === term && !line.reject);
	return 1 + new Set(granted.map((m) => m.from)).size;
}

// The page knows only what one member reaches. The others may be a majority with a new leader.
function summarizeMinority(playback, { gone, leader, needed, voters, votersThere }) {
	const text = [
		...sayWith("few-reached", named(playback.viewpoint), votersThere, voters),
		" ",
		...sayWith(leader ? "leads-few" : "few-why", needed),
		" ",
		...sayWith("few-others", linksTo(gone.map(({ member }) => member))),
	];
	const title = leader ? sayWith("believes", named(leader.member)) : sayWith("few");
	return { tone: "bad", title, text };
}

function describeLeader(cluster) {
	const { all, there, gone, votersThere, leader, voters } = cluster;
	const missing = gone.map(({ member }) => member);
	const behind = there
		.filter(({ state }) => leader.state.last - state.last > FAR_BEHIND)
		.map(({ member }) => member);
	const isAstray = ({ state }) => state.role !== "F" || state.term !== leader.state.term;
	const astray = there
		.filter((one) => one !== leader && isAstray(one))
		.map(({ member }) => member);
	const are = (members) => sayWith(members.length > 1 ? "are" : "is", namedAll(members));

	if (astray.length) return sayWith("leads-not-all", are(astray));
	if (behind.length) return sayWith("leads-behind", are(behind), named(leader.member));
	if (missing.length) return sayWith("leads-without", namedAll(missing), votersThere, voters);
	return sayWith(all.length > 1 ? "leads-all" : "leads-alone");
}

// Returns the last leader, if contact with it was lost while it led, and still is. Otherwise null.
function lostLeader(playback, x) {
	let last = null;
	for (const member of playback.list()) {
		for (const [i, { role, to }] of member.bands.entries()) {
			if (role !== "L" || to > x) continue;
			if (!last || to > last.to) last = { member, to, nextRole: member.bands[i + 1].role };
		}
	}
	if (last?.nextRole !== "-") return null;
	return last.member.at(x)?.role === "-" ? last.member : null;
}

function summarizeLeaderless(playback, { there, needed }, x) {
	const candidate = latestInRole(there, "C");
	if (candidate) {
		const { member, state } = candidate;
		const votes = votesFor(playback, member.id, "MsgVoteResp", state.term, x);
		const text = sayWith("stands-why", state.term, votes, needed);
		return { tone: "vote", title: sayWith("stands", named(member)), text };
	}

	const preCandidate = there.find(({ state }) => state.role === "P");
	if (preCandidate) {
		const { member, state } = preCandidate;
		const votes = votesFor(playback, member.id, "MsgPreVoteResp", state.term + 1, x);
		const text = sayWith("asks-why", votes, needed);
		return { tone: "vote", title: sayWith("asks", named(member)), text };
	}

	const lost = lostLeader(playback, x);
	const text = lost ? sayWith("nobody-lost", named(lost)) : sayWith("nobody-yet");
	return { tone: "bad", title: sayWith("nobody"), text };
}

// Returns { tone, title, text }.
export function summarize(playback, x) {
	const cluster = clusterAt(playback, x);
	const { there, leader, needed, votersThere } = cluster;
	if (!there.length) return { tone: "none", title: sayWith("waiting"), text: [] };
	if (votersThere < needed) return summarizeMinority(playback, cluster);

	const title = leader ? sayWith("leads", named(leader.member)) : sayWith("nobody");
	const missing = whatIsMissing(playback, cluster, x);
	if (missing) return { tone: "bad", title, text: missing };
	if (!leader) return summarizeLeaderless(playback, cluster, x);

	const text = describeLeader(cluster);
	if (blanks.empty.length) text.push(" ", ...sayWith("missing-empty", blanks.empty.join(", ")));
	return { tone: "good", title, text };
}

// Returns a line of the event log, { tone, parts }, if the change is important enough.
export function eventLine(playback, { member, before, state, snapshot }) {
	const who = named(member);
	const line = (tone, key, ...more) => ({ tone, parts: sayWith(key, who, ...more) });
	if (snapshot) return line("none", "logged-snapshot");
	if (state.role === "-") return before.role === "-" ? null : line("bad", "logged-gone");
	if (before.role === "-" && !state.inferred) return line("good", "logged-back");

	const change = roleChangeLine(before.role, state.role);
	if (change) return line(...change, state.term);

	const votesForOther = state.vote !== "0" && state.vote !== member.id;
	if (!votesForOther || state.vote === before.vote) return null;
	const candidate = playback.members.get(state.vote);
	return candidate ? line("vote", "logged-votes", named(candidate), state.term) : null;
}
