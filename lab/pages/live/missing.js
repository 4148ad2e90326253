// SPDX-License-Identifier: Apache-2.0
// In a handout, finds the step of the lab that may keep the cluster from electing a leader or from
// committing. The clue is which message never arrives.
import { sayWith, named } from "./live_words.js";

const WINDOW_MS = 12000;

// The state of the blanks when the page was built: { student, empty: ["Election Step1", ...] }.
export const blanks = JSON.parse(document.getElementById("blanks").textContent);

// Measures the current period without a leader.
function leaderless(playback, x) {
	const ends = playback
		.list()
		.flatMap((m) =>
			m.bands.filter(({ role }) => role === "L").map(({ to }) => (to === Infinity ? x : to)),
		);
	const begins = Math.min(...playback.list().map((m) => m.states[0]?.x ?? x));
	return x - Math.max(begins, ...ends.filter((end) => end <= x));
}

function recentMessages(playback, x) {
	const recent = playback.messages.filter((m) => m.x <= x && m.x > x - WINDOW_MS);
	return {
		sent: (...types) => recent.filter((m) => types.includes(m.type)),
		heard: (...types) => recent.filter((m) => types.includes(m.type) && m.end <= x),
	};
}

function diagnoseElection(playback, now, x) {
	const { sent, heard } = recentMessages(playback, x);
	// names the same member for a while
	const who = (messages) =>
		named(playback.list().find((m) => messages.some(({ from }) => from === m.id)));
	const asked = sent("MsgPreVote", "MsgVote");
	const won = heard("MsgVoteResp").filter((m) => !m.line.reject);
	if (!asked.length) return ["missing-clock", [], ["Election Step1", "Election Step2"]];
	if (!sent("MsgPreVoteResp", "MsgVoteResp").length && heard("MsgPreVote", "MsgVote").length) {
		return ["missing-grant", [who(asked)], ["Election Step5"]];
	}
	if (!sent("MsgVote").length && heard("MsgPreVoteResp").length) {
		return ["missing-request", [who(asked)], ["Election Step4"]];
	}
	if (
		sent("MsgVote").length &&
		!playback
			.list()
			.some((m) => m.bands.some((band) => band.role === "C" && band.from > x - WINDOW_MS))
	) {
		return ["missing-candidate", [who(sent("MsgVote"))], ["Election Step3"]];
	}
	if (won.length && now.needed <= 1 + new Set(won.map((m) => m.from)).size) {
		return ["missing-win", [named(playback.member(won.at(-1).to))], ["Election Step6"]];
	}
	return null;
}

function diagnoseCommit(playback, now, x) {
	const { sent, heard } = recentMessages(playback, x);
	const leader = now.leader.member;
	const who = [named(leader)];
	const entries = sent("MsgApp").filter((m) => m.from === leader.id && m.line.entries);
	if (
		heard("MsgAppResp").some(
			(m) => m.to === leader.id && !m.line.reject && m.line.index > now.leader.state.commit,
		)
	) {
		return ["missing-commit", who, ["Replication Step4"]];
	}
	if (!entries.length) return ["missing-send", who, ["Replication Step2"]];
	return ["missing-follow", who, ["Replication Step3"]];
}

// Measures the period in which the leader has had an uncommitted entry.
function stuck({ member }, x) {
	const { commit, last } = member.at(x);
	if (last <= commit) return 0;
	const since = member.states.find(
		(s) => s.x <= x && s.role === "L" && s.commit === commit && s.last > commit,
	);
	return since ? x - since.x : 0;
}

// Returns parts of a text, or null.
export function whatIsMissing(playback, now, x) {
	const timeoutMs = 3000 + 3 * playback.settings.election;
	if (!blanks.student || now.votersThere < now.needed) return null;
	const found = now.leader
		? stuck(now.leader, x) > timeoutMs && diagnoseCommit(playback, now, x)
		: leaderless(playback, x) > timeoutMs && diagnoseElection(playback, now, x);
	if (!found) return null;
	const [key, who, steps] = found;
	const empty = steps.filter((step) => blanks.empty.includes(step));
	return [
		...sayWith(key, ...who),
		" ",
		...sayWith(steps.length > 1 ? "missing-steps" : "missing-step", ...steps),
		" ",
		...(empty.length ? [...sayWith("missing-empty", empty.join(", ")), " "] : []),
		...sayWith("missing-tool"),
	];
}
