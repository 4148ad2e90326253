// SPDX-License-Identifier: Apache-2.0
// Describes the cluster in a sentence or two that need no knowledge of Raft, and lists past events,
// one line each.
import { roleChangeLine } from "../parts/kinds.js";
import { sayWith, named, namedAll } from "./live_words.js";
import { blanks, whatIsMissing } from "./missing.js";

// Returns the cluster's state at a moment of the playback.
export function clusterAt(playback, x) {
	const all = playback.list().map((member) => ({ member, state: member.at(x) }));
	const there = all.filter(({ state }) => state && state.role !== "-");
	const gone = all.filter(({ state }) => state?.role === "-");
	const votes = ({ member }) => !member.learner;
	const voters = all.filter(votes).length;
	const leader = there
		.filter(({ state }) => state.role === "L")
		.sort((a, b) => b.state.term - a.state.term)[0];
	return {
		all,
		there,
		gone,
		voters,
		leader,
		votersThere: voters - gone.filter(votes).length,
		needed: Math.floor(voters / 2) + 1,
	};
}

function votesFor(playback, id, type, term, x) {
	const from = playback.messages.filter(
		(m) =>
			m.type === type && m.to === id && m.end <= x && m.line.term === term && !m.line.reject,
	);
	return 1 + new Set(from.map((m) => m.from)).size;
}

function describeLeader(now) {
	const { all, there, votersThere, needed, leader, voters } = now;
	const missing = now.gone.map((a) => a.member);
	const behind = there
		.filter((a) => a !== leader && leader.state.last - a.state.last > 50)
		.map((a) => a.member);
	const are = (members) => sayWith(members.length > 1 ? "are" : "is", namedAll(members));
	if (votersThere < needed) return sayWith("leads-few", votersThere, voters);
	if (behind.length) return sayWith("leads-behind", are(behind), named(leader.member));
	if (missing.length) return sayWith("leads-without", are(missing), votersThere, voters);
	return sayWith(all.length > 1 ? "leads-all" : "leads-alone");
}

function ledLast(playback, x) {
	const [ended] = playback
		.list()
		.flatMap((member) =>
			member.bands.map((band, i) => ({ member, band, next: member.bands[i + 1] })),
		)
		.filter(({ band }) => band.role === "L" && band.to <= x)
		.sort((a, b) => b.band.to - a.band.to);
	return ended?.next.role === "-" && ended.member.at(x)?.role === "-" ? ended.member : null;
}

// Returns { tone, title, text }.
export function summarize(playback, x) {
	const now = clusterAt(playback, x);
	const { there, leader, needed, voters, votersThere } = now;
	if (!there.length) return { tone: "none", title: sayWith("waiting"), text: [] };
	const missing = whatIsMissing(playback, now, x);
	if (missing) {
		return {
			tone: "bad",
			title: leader ? sayWith("leads", named(leader.member)) : sayWith("nobody"),
			text: missing,
		};
	}
	if (leader) {
		const empty = blanks.empty.length
			? [" ", ...sayWith("missing-empty", blanks.empty.join(", "))]
			: [];
		return {
			tone: votersThere < needed ? "bad" : "good",
			title: sayWith("leads", named(leader.member)),
			text: [...describeLeader(now), ...empty],
		};
	}
	if (votersThere < needed) {
		return {
			tone: "bad",
			title: sayWith("few"),
			text: sayWith("few-why", votersThere, voters, needed),
		};
	}
	const candidate = there
		.filter((a) => a.state.role === "C")
		.sort((a, b) => b.state.term - a.state.term)[0];
	if (candidate) {
		const { member, state } = candidate;
		return {
			tone: "vote",
			title: sayWith("stands", named(member)),
			text: sayWith(
				"stands-why",
				state.term,
				votesFor(playback, member.id, "MsgVoteResp", state.term, x),
				needed,
			),
		};
	}
	const asking = there.find((a) => a.state.role === "P");
	if (asking) {
		const { member, state } = asking;
		return {
			tone: "vote",
			title: sayWith("asks", named(member)),
			text: sayWith(
				"asks-why",
				votesFor(playback, member.id, "MsgPreVoteResp", state.term + 1, x),
				needed,
			),
		};
	}
	const led = ledLast(playback, x);
	return {
		tone: "bad",
		title: sayWith("nobody"),
		text: led ? sayWith("nobody-lost", named(led)) : sayWith("nobody-yet"),
	};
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
	const voted =
		state.vote !== before.vote &&
		state.vote !== "0" &&
		state.vote !== member.id &&
		playback.members.get(state.vote);
	return voted ? line("vote", "logged-votes", named(voted), state.term) : null;
}
