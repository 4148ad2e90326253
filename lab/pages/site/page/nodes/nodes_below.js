// SPDX-License-Identifier: Apache-2.0
// Two lists that can stand below the student's nodes: what the nodes can do, and how a run has
// failed.
import { el, shape } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";
import { brokeText } from "../../../viewer/describe.js";

const EVENTS_BEFORE = 4; // events that are told before a failure
// The key of an ability's text, and the steps that it needs.
const ABILITIES = {
	time: ["e1"],
	notice: ["e2"],
	vote: ["e3", "e4", "e5"],
	elect: ["e6"],
	keep: ["r1", "r2", "r3", "r4"],
};

const mark = (isDone) =>
	shape(
		"svg",
		{
			viewBox: "0 0 24 24",
			role: "img",
			"aria-label": say(isDone ? "nodes-done" : "nodes-open"),
		},
		shape("circle", { cx: 12, cy: 12, r: 10 }),
		shape("path", { d: "m7 12.5 3.5 3.5 6.5-7.5" }),
	);

// passed has the ids of the passed steps, and fresh is the one that has just passed. A click calls
// choose(id).
export function abilities(passed, fresh, choose) {
	return el(
		"ol",
		{ class: "nodes-can" },
		...Object.entries(ABILITIES).map(([name, ids]) => {
			const open = ids.find((id) => !passed.includes(id));
			return el(
				"li",
				{ class: open ? "" : ids.includes(fresh) ? "is-done is-new" : "is-done" },
				el(
					"button",
					{ type: "button", onclick: () => choose(open ?? ids[0]) },
					mark(!open),
					say(`nodes-can-${name}`),
				),
			);
		}),
	);
}

// An event in a beginner's words, or "" if it has changed little.
function eventLabel(run, e) {
	const { k, s } = run.events[e];
	const place = run.place[e];
	const id = run.ids[place];
	const old = run.previous[e];
	const now = run.after[e];
	const entry = (index) => {
		const [term, label] = run.cellsAt(place, e, index, index).get(index) ?? [now.term];
		return label || say("nodes-first-entry", term);
	};
	if (["crash", "restart", "cut", "heal"].includes(k)) return say(`nodes-did-${k}`, id);
	if (now.role === "L" && old.role !== "L") return say("nodes-did-win", id, now.term);
	if (now.role === "C" && now.term !== old.term) return say("nodes-did-ask", id, now.term);
	if (now.vote && (now.vote !== old.vote || now.term !== old.term)) {
		return say("nodes-did-vote", id, now.vote, now.term);
	}
	if (now.commit > old.commit) return say("nodes-did-commit", id, entry(now.commit));
	if (s?.log) return say("nodes-did-store", id, entry(now.last));
	return old.role === "L" && now.role !== "L" ? say("nodes-did-yield", id) : "";
}

// The last events that led to a failure, and the failure. The nodes that broke the promise come
// first if there is too much to show. A click calls seek(time).
export function explanation(run, seek) {
	const { failure } = run;
	const isNear = (e) =>
		failure.places.includes(run.place[e]) || ["cut", "heal"].includes(run.events[e].k);
	const all = run.explanation.en
		.filter(({ event }) => event < failure.event)
		.map(({ event }) => [event, eventLabel(run, event)])
		.filter(([, text]) => text);
	const near = all.filter(([event]) => isNear(event));
	const events = (near.length < EVENTS_BEFORE ? all : near).filter(
		([, text], i, lines) => text !== lines[i - 1]?.[1],
	);
	return el(
		"ol",
		{ class: "nodes-explanation" },
		...[...events.slice(-EVENTS_BEFORE), [failure.event, brokeText(run)]].map(([event, text]) =>
			el(
				"li",
				{},
				el(
					"button",
					{ type: "button", onclick: () => seek(run.times[event]) },
					el("time", {}, (run.times[event] / run.tick).toFixed(1)),
					el("span", {}, text),
				),
			),
		),
	);
}
