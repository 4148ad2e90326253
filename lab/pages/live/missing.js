// SPDX-License-Identifier: Apache-2.0
// In a handout, finds the step of the lab that may keep the cluster from electing a leader or from
// committing. The clue is which message never arrives.
import { stepsThatHandle, stepsWithEffect } from "../parts/steps.js";
import { sayWith, named } from "./live_words.js";

const WINDOW_MS = 12000;

// The state of the blanks when the page was built: { student, empty: ["Election Step1", ...] }.
export const blanks = JSON.parse(document.getElementById("blanks").textContent);

// Measures the current period without a leader.
function leaderless(playback, x) {
	const members = playback.list();
	let since = Math.min(...members.map((member) => member.states[0]?.x ?? x));
	for (const { role, to } of members.flatMap((member) => member.bands)) {
		const end = to === Infinity ? x : to;
		if (role === "L" && end <= x) since = Math.max(since, end);
	}
	return x - since;
}

function recentMessages(playback, x) {
	const recent = playback.messages.filter((m) => m.x <= x && m.x > x - WINDOW_MS);
	return {
		sent: (...types) => recent.filter((m) => types.includes(m.type)),
		heard: (...types) => recent.filter((m) => types.includes(m.type) && m.end <= x),
	};
}

// A diagnosis is { word, member, steps }: the key of a sentence, the member that the sentence
// names, and the steps to look at. Returns one, or null.
function diagnoseElection(playback, cluster, x) {
	const { sent, heard } = recentMessages(playback, x);
	const members = playback.list();
	// Takes the first sender in the list, so that the sentence does not change with each message.
	const senderOf = (messages) => members.find(({ id }) => messages.some((m) => m.from === id));

	const requests = sent("MsgPreVote", "MsgVote");
	if (!requests.length) {
		return { word: "missing-clock", steps: stepsWithEffect("clock", "timeout") };
	}

	const answers = sent("MsgPreVoteResp", "MsgVoteResp");
	if (!answers.length && heard("MsgPreVote", "MsgVote").length) {
		return {
			word: "missing-grant",
			member: senderOf(requests),
			steps: stepsThatHandle("MsgVote"),
		};
	}

	const voteRequests = sent("MsgVote");
	if (!voteRequests.length && heard("MsgPreVoteResp").length) {
		return {
			word: "missing-request",
			member: senderOf(requests),
			steps: stepsWithEffect("request"),
		};
	}

	const bands = members.flatMap((member) => member.bands);
	const hasCandidate = bands.some(({ role, from }) => role === "C" && from > x - WINDOW_MS);
	if (voteRequests.length && !hasCandidate) {
		const member = senderOf(voteRequests);
		return { word: "missing-candidate", member, steps: stepsWithEffect("candidate") };
	}

	const granted = heard("MsgVoteResp").filter((m) => !m.line.reject);
	const votes = 1 + new Set(granted.map((m) => m.from)).size;
	if (granted.length && votes >= cluster.needed) {
		const member = playback.member(granted.at(-1).to);
		return { word: "missing-win", member, steps: stepsWithEffect("win") };
	}
	return null;
}

function diagnoseCommit(playback, leader, x) {
	const { sent, heard } = recentMessages(playback, x);
	const { member, state } = leader;

	const accepted = heard("MsgAppResp").filter((m) => m.to === member.id && !m.line.reject);
	if (accepted.some((m) => m.line.index > state.commit)) {
		return { word: "missing-commit", member, steps: stepsThatHandle("MsgAppResp") };
	}

	const sendsEntries = sent("MsgApp").some((m) => m.from === member.id && m.line.entries);
	if (!sendsEntries) return { word: "missing-send", member, steps: stepsWithEffect("send") };
	return { word: "missing-follow", member, steps: stepsThatHandle("MsgApp") };
}

// Measures the period in which the leader has had an uncommitted entry.
function stuck({ member }, x) {
	const { commit, last } = member.at(x);
	if (last <= commit) return 0;

	const isStuck = (state) => state.role === "L" && state.commit === commit && state.last > commit;
	const since = member.states.find((state) => state.x <= x && isStuck(state));
	return since ? x - since.x : 0;
}

// Returns a diagnosis if the cluster has made no progress for too long, or else null.
function diagnoseCluster(playback, cluster, x) {
	const timeoutMs = 3000 + 3 * playback.settings.election;
	const { leader } = cluster;
	if (leader) return stuck(leader, x) > timeoutMs ? diagnoseCommit(playback, leader, x) : null;
	return leaderless(playback, x) > timeoutMs ? diagnoseElection(playback, cluster, x) : null;
}

// Returns parts of a text, or null.
export function whatIsMissing(playback, cluster, x) {
	if (!blanks.student) return null;
	const diagnosis = diagnoseCluster(playback, cluster, x);
	if (!diagnosis?.steps.length) return null;

	const { word, member, steps } = diagnosis;
	const symptom = member ? sayWith(word, named(member)) : sayWith(word);
	const advice = sayWith(steps.length > 1 ? "missing-steps" : "missing-step", ...steps);
	const parts = [...symptom, " ", ...advice, " "];

	const empty = steps.filter((step) => blanks.empty.includes(step));
	if (empty.length) parts.push(...sayWith("missing-empty", empty.join(", ")), " ");
	return [...parts, ...sayWith("missing-tool")];
}
