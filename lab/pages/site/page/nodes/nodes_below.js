// SPDX-License-Identifier: Apache-2.0
// Two lists that can stand below the student's nodes: what the nodes can do, and how a run has
// failed.
import { el, shape } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";
import { brokeText } from "../../../viewer/describe.js";
import { abilitiesOf } from "./nodes_steps.js";

const EVENTS_BEFORE = 4; // events that are told before a failure

function mark(isDone) {
	const label = say(isDone ? "nodes-done" : "nodes-open");
	return shape(
		"svg",
		{ viewBox: "0 0 24 24", role: "img", "aria-label": label },
		shape("circle", { cx: 12, cy: 12, r: 10 }),
		shape("path", { d: "m7 12.5 3.5 3.5 6.5-7.5" }),
	);
}

// passed has the ids of the passed steps, and fresh is the one that has just passed. A click calls
// choose(id).
export function abilities(steps, passed, fresh, choose) {
	const items = abilitiesOf(steps).map(({ text, ids }) => {
		const open = ids.find((id) => !passed.includes(id));
		const onclick = () => choose(open ?? ids[0]);
		const button = el("button", { type: "button", onclick }, mark(!open), text);
		const doneClass = ids.includes(fresh) ? "is-done is-new" : "is-done";
		return el("li", { class: open ? "" : doneClass }, button);
	});
	return el("ol", { class: "nodes-can" }, items);
}

// An event in a beginner's words, or "" if it has changed little.
function eventLabel(run, e) {
	const { k: kind, s: state } = run.events[e];
	const place = run.place[e];
	const id = run.ids[place];
	const old = run.previous[e];
	const now = run.after[e];
	const entry = (index) => {
		const [term, label] = run.cellsAt(place, e, index, index).get(index) ?? [now.term];
		return label || say("nodes-first-entry", term);
	};
	const hasVoted = now.vote && (now.vote !== old.vote || now.term !== old.term);

	if (["crash", "restart", "cut", "heal"].includes(kind)) return say(`nodes-did-${kind}`, id);
	if (now.role === "L" && old.role !== "L") return say("nodes-did-win", id, now.term);
	if (now.role === "C" && now.term !== old.term) return say("nodes-did-ask", id, now.term);
	if (hasVoted) return say("nodes-did-vote", id, now.vote, now.term);
	if (now.commit > old.commit) return say("nodes-did-commit", id, entry(now.commit));
	if (state?.log) return say("nodes-did-store", id, entry(now.last));
	if (old.role === "L" && now.role !== "L") return say("nodes-did-yield", id);
	return "";
}

// The last events that led to a failure: [{event, text}]. If there are enough, only events of the
// network and of the nodes that broke the promise count.
function eventsBeforeFailure(run) {
	const { failure } = run;
	const isRelevant = ({ event }) => {
		const isOfNetwork = ["cut", "heal"].includes(run.events[event].k);
		return isOfNetwork || failure.places.includes(run.place[event]);
	};
	const all = run.explanation.en
		.filter(({ event }) => event < failure.event)
		.map(({ event }) => ({ event, text: eventLabel(run, event) }))
		.filter(({ text }) => text);
	const relevant = all.filter(isRelevant);
	const chosen = relevant.length < EVENTS_BEFORE ? all : relevant;
	const withoutRepeats = chosen.filter(({ text }, i) => text !== chosen[i - 1]?.text);
	return withoutRepeats.slice(-EVENTS_BEFORE);
}

// The list of those events, and the failure. A click calls seek(time).
export function explanation(run, seek) {
	const events = eventsBeforeFailure(run);
	events.push({ event: run.failure.event, text: brokeText(run) });
	const items = events.map(({ event, text }) => {
		const time = run.times[event];
		const label = [el("time", {}, (time / run.tick).toFixed(1)), el("span", {}, text)];
		return el("li", {}, el("button", { type: "button", onclick: () => seek(time) }, label));
	});
	return el("ol", { class: "nodes-explanation" }, items);
}
