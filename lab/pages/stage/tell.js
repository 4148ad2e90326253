// SPDX-License-Identifier: Apache-2.0
// Describes the cluster for beginners: a headline, and a sentence that explains it.
import { ARRIVED } from "../parts/kinds.js";
import { say } from "../parts/words.js";
import { whatIsMissing } from "./missing.js";
import "./stage_words.js";

const NEWLY = 2.6; // ticks for which an event counts as recent
const DONE = 1.6;

const told = (tone, key, values = [], why = "", more = []) => ({ tone, title: say(key, ...values), why: why && say(why, ...more) });

// An entry that changes the members: "+6", "~4", "-2".
function tellEntry(label, key, changeKey, why, more, changeWhy = why) {
	const [, kind, id] = /^([+~-])(\d+)/.exec(label) ?? [];
	return kind ? told("good", changeKey, [say(`change-${kind}`, id)], changeWhy, more) : told("good", key, [label], why, more);
}

export function listed(ids) {
	return ids.length < 2 ? String(ids[0] ?? "") : `${ids.slice(0, -1).join(say("comma"))}${say("and")}${ids.at(-1)}`;
}

// Why a node asks for votes: { clock, again, old }. clock: it timed out. again: it asked before, and was not elected.
// old: a leader of an older term whose messages still reach the node.
function whyItAsks(scene, node) {
	const { run } = scene, { place, view } = node, since = scene.asksSince(node), before = run.previous[since];
	if (run.events[since].k !== "tick" || run.place[since] !== place)
		return {};
	const heard = (leader) => run.messages.some((m) => m.from === leader.place && m.to === place && !m.answer && m.fate === ARRIVED &&
		m.term < before.term && m.end <= since && run.times[since] - run.times[m.end] < before.et * run.tick);
	const old = view.role === "C" || view.role === "P" ? scene.nodes.find((node) => node.view.role === "L" && node.view.term < before.term && heard(node)) : undefined;
	return { clock: true, again: before.role === view.role, old };
}

function tellCandidates(scene) {
	const { candidates } = scene, first = candidates.reduce((a, b) => (b.view.term > a.view.term ? b : a));
	const { id, view } = first, { needed, voters } = scene.electorate(first), asksFirst = view.role === "P", rivals = candidates.filter((one) => one.view.term === view.term && one.view.role === view.role);
	if (rivals.length > 1)
		return told("vote", asksFirst ? "tell-both-ask" : "tell-rivals", [listed(rivals.map((one) => one.id))], asksFirst ? "tell-both-ask-why" : "tell-rivals-why", [view.term]);
	const { yes, coming } = scene.votesFor(first), { clock, again, old } = whyItAsks(scene, first), reached = scene.reached(first, voters);
	const key = `${asksFirst ? "tell-asks" : "tell-stands"}${again ? "-again" : clock ? "" : "-now"}`;
	if (new Set([...reached.map((node) => node.id), ...yes, ...coming]).size < needed)
		return told("bad", key, [id, view.term], "tell-stands-vain", [reached.length, voters.length, needed]);
	if (old)
		return told("vote", key, [id, view.term], "tell-stands-deaf", [old.id, old.view.term]);
	return told("vote", key, [id, view.term], asksFirst ? "tell-asks-why" : "tell-stands-why", [yes.length, needed, voters.length]);
}

// Describes a client's request that the leader has not committed yet. An entry of an earlier term must wait for an
// entry of the leader's own term.
function tellWaiting({ leader }, { term, label }) {
	if (term < leader.view.term)
		return tellEntry(label, "tell-inherited", "tell-inherited-change", "tell-inherited-why", [term, leader.view.term]);
	return tellEntry(label, "tell-write", "tell-change", "tell-write-why");
}

// Two leaders at once: the older one can't commit anything new once more than half know of the newer term.
function tellTwo({ needed, voters }, old, { id, view }) {
	const ahead = voters.filter((node) => node.view.term >= view.term).length;
	return told("vote", "tell-two", [old.id, old.view.term, id, view.term], ahead >= needed ? "tell-two-why" : "", [ahead, voters.length, view.term, old.id]);
}

function tellLeader(scene) {
	const { leader, oldLeaders, needed, voters } = scene, { id, view } = leader, reached = scene.reached(leader), since = scene.since(leader);
	const old = oldLeaders.find((one) => one.view.term !== view.term);
	if (leader.isPaused)
		return told("bad", "tell-paused", [id], "tell-paused-why");
	if (old)
		return tellTwo(scene, old, leader);
	if (reached.length < needed)
		return told("bad", "tell-alone", [id, reached.length, voters.length], "tell-alone-why", [needed]);
	const waiting = scene.waiting(), done = scene.committed(DONE);
	if (waiting)
		return tellWaiting(scene, waiting);
	if (done)
		return tellEntry(done, "tell-done", "tell-changed", "tell-done-why", [needed, voters.length], "tell-changed-why");
	if (since > 0 && scene.ticksSince(since) < NEWLY) {
		const then = scene.electorate({ view: scene.run.previous[since] }); // the members may have changed since
		return told("good", "tell-elected", [id, view.term], then.voters.length > 1 ? "tell-elected-why" : "tell-single-why", [then.needed, then.voters.length]);
	}
	const away = voters.filter((node) => !reached.includes(node)).map((node) => node.id);
	const ahead = reached.find((node) => node.view.term > view.term), unheard = reached.find((node) => node !== leader && node.view.lead !== id);
	if (away.length)
		return told("good", "tell-leads", [id, view.term], away.length > 1 ? "tell-without-more" : "tell-without", [listed(away), reached.length, voters.length]);
	if (ahead)
		return told("good", "tell-leads", [id, view.term], "tell-ahead", [ahead.id, ahead.view.term, view.term]);
	if (unheard)
		return told("good", "tell-leads", [id, view.term], "tell-unheard", [unheard.id]);
	return told("good", "tell-leads", [id, view.term], voters.length > 1 ? "tell-leads-why" : "tell-single-why");
}

function tellNobody(scene) {
	const { needed, voters } = scene, last = scene.ledLast()?.node;
	if (!scene.canElect)
		return told("bad", "tell-few", [], "tell-few-why", [needed, voters.length]);
	if (!last)
		return told("none", "tell-begin", [], "tell-begin-why");
	return last.isUp ? told("none", "tell-nobody", [], "tell-begin-why") : told("none", "tell-lost", [last.id], "tell-lost-why");
}

// { tone, title, why }
export function tell(scene) {
	if (!scene.nodes.some((node) => node.isSeen && node.isUp)) // spare nodes are not members yet
		return told("bad", "tell-dark", [], "tell-dark-why");
	const missing = whatIsMissing(scene);
	if (missing)
		return missing;
	const { candidates, leader } = scene, lost = scene.lostWrites(NEWLY);
	if (lost)
		return told("bad", "tell-gone", [lost.id, listed(lost.labels)], "tell-gone-why");
	if (candidates.length && (!leader || candidates.some(({ view }) => view.term > leader.view.term)))
		return tellCandidates(scene);
	return leader ? tellLeader(scene) : tellNobody(scene);
}
