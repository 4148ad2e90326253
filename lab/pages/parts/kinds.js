// SPDX-License-Identifier: Apache-2.0
// The kinds of messages, roles and marks that all pages show. Their ids name colours in theme.css
// and words in words.js.

// Kinds of messages, by etcd's names and the paper's. A request's marker is filled, its answer's
// hollow.
export const GROUPS = [
	{
		id: "app",
		shape: "square",
		types: ["MsgApp", "MsgAppResp", "AppendEntries", "AppendEntriesResp"],
	},
	{ id: "beat", shape: "circle", types: ["MsgHeartbeat", "MsgHeartbeatResp"] },
	{
		id: "vote",
		shape: "up",
		types: ["MsgVote", "MsgVoteResp", "RequestVote", "RequestVoteResp"],
	},
	{ id: "prevote", shape: "down", types: ["MsgPreVote", "MsgPreVoteResp"] },
	{
		id: "snap",
		shape: "diamond",
		types: ["MsgSnap", "MsgSnapStatus", "InstallSnapshot", "InstallSnapshotResp"],
	},
	{ id: "read", shape: "hexagon", types: ["MsgReadIndex", "MsgReadIndexResp"] },
	{ id: "prop", shape: "plus", types: ["MsgProp"] },
	{ id: "transfer", shape: "right", types: ["MsgTimeoutNow", "MsgTransferLeader"] },
	{ id: "other", shape: "bar", types: [] },
];
const OTHER = GROUPS.length - 1;
const GROUP_OF = new Map(GROUPS.flatMap((g, i) => g.types.map((type) => [type, i])));

export function groupOf(type) {
	return GROUP_OF.get(type) ?? OTHER;
}

export function isAnswer(type) {
	return type.endsWith("Resp");
}

// The roles. The height of a band also shows the role, and a pre-candidate's band is hollow.
export const ROLES = ["F", "P", "C", "L", "-"];
export const HALF = { F: 7, P: 9, C: 9, L: 11, "-": 7 };

const NEW_ROLE = {
	L: ["good", "logged-leads"],
	C: ["vote", "logged-stands"],
	P: ["vote", "logged-asks"],
};

// The event log's line for a change of role: [tone, word], or false if it gets no line.
export function roleChangeLine(before, role) {
	if (role === before) return false;
	if (NEW_ROLE[role]) return NEW_ROLE[role];
	if (before === "L") return ["bad", "logged-down"];
	return false;
}

// The outcomes of a delivery.
export const DELIVERIES = ["arrived", "lost", "cut", "down", "onway", "copy"];
export const ARRIVED = 0;
export const LOST = 1;
export const CUT = 2;
export const DOWN = 3;
export const ON_WAY = 4;
export const COPY = 5; // in addition to one of the other outcomes

// The marks in a lane.
export const MARKS = ["vote", "commit", "note", "client", "tick"];

export const TERM_COLOURS = 6;
