// SPDX-License-Identifier: Apache-2.0
// Each step gives the student's nodes an ability in their list, and an effect in a run. The
// course's steps.tsv names both. If it names none that is known here, the step's title is shown.
import { inLanguage, say } from "../../../parts/words.js";
import "./nodes_words.js";

// The abilities in the order of the course: [{ text, ids }]. ids are the steps that each needs.
export function abilitiesOf(steps) {
	const abilities = new Map();
	for (const { id, title, ability } of steps) {
		const word = `nodes-can-${ability}`;
		const isKnown = say(word) !== word;
		const text = isKnown ? say(word) : inLanguage(title);
		if (!abilities.has(text)) abilities.set(text, { text, ids: [] });
		abilities.get(text).ids.push(id);
	}
	return [...abilities.values()];
}

// Whether a node tried to campaign in this event. raft_hup() then writes to raft's logger.
export const isCampaignTick = ({ k: kind, l: logged }) => kind === "tick" && logged?.length > 0;

// The first event for which matches(node's state after it, state before it, event) holds, or -1.
function eventWhere(run, matches) {
	return run.events.findIndex((event, e) => {
		const before = run.previous[e];
		return before && matches(run.after[e], before, event);
	});
}

// The first event that sends a message of this type to another node, or undefined.
function sending(run, type, since = 0) {
	const isWanted = (m) => m.type === type && m.from !== m.to && m.sentEvent >= since;
	return run.messages.find(isWanted)?.sentEvent;
}

function sendingAfterWrite(run, type) {
	const [write] = run.ops;
	return write ? sending(run, type, write.call) : undefined;
}

function timeout(run) {
	return eventWhere(run, (_after, before, event) => {
		const { e: elapsed, et: limit } = before;
		return isCampaignTick(event) && elapsed + 1 >= limit;
	});
}

const firstTick = (run) => eventWhere(run, ({ e: elapsed }) => elapsed > 0);
const firstWin = (run) => eventWhere(run, ({ role }) => role === "L");
const writeOrTimeout = (run) => run.ops[0]?.call ?? timeout(run);

// The effects by name. nodes_words.js has their headlines.
//
//	event(run)   finds the first event that shows the effect
//	start(run)   finds the event at which a playback starts; by default, the first write
//	roles        the roles of that event's node in which the headline is true; by default, all
const EFFECTS = {
	clock: { event: firstTick, start: () => undefined },
	timeout: { event: timeout, start: timeout, roles: "FC" },
	candidate: { event: timeout, start: timeout, roles: "FC" },
	request: { event: (run) => sending(run, "MsgVote"), start: timeout, roles: "C" },
	grant: { event: (run) => sending(run, "MsgVoteResp"), start: timeout },
	win: { event: firstWin, start: timeout, roles: "L" },
	append: { event: (run) => run.ops[0]?.call },
	send: { event: (run) => sendingAfterWrite(run, "MsgApp"), roles: "L" },
	accept: { event: (run) => sendingAfterWrite(run, "MsgAppResp") },
	commit: { event: (run) => run.ops[0]?.ret },
};

// The first interesting moment of a run, after this step has passed. step may be undefined.
export function startOf(run, step) {
	const start = EFFECTS[step?.effect]?.start ?? writeOrTimeout;
	return run.times[start(run)] ?? 0;
}

// Where a run shows the effect of a step: { step, event, time, node, roles }, or null.
export function effectOf(run, step) {
	const { event: find = writeOrTimeout, roles = "FCL" } = EFFECTS[step.effect] ?? {};
	const event = find(run) ?? -1;
	if (event < 0) return null;
	return { step, event, time: run.times[event], node: run.ids[run.place[event]], roles };
}

// The words for a result of effectOf(): { title, reason }
export function describeEffect(run, { step, event, node }) {
	if (!Object.hasOwn(EFFECTS, step.effect)) {
		const title = say("nodes-built", inLanguage(step.title));
		return { title, reason: say("nodes-built-why", step.marker) };
	}

	// Until a follower has answered once, the leader sends it nothing between heartbeats.
	const isRepeated = step.effect === "send" && event !== run.ops[0].call;
	const word = `nodes-effect-${step.effect}`;
	return { title: say(word, node), reason: say(isRepeated ? "nodes-repeats" : `${word}-why`) };
}
