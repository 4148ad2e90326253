// SPDX-License-Identifier: Apache-2.0
// Two lists that can stand below the student's nodes: what the nodes can do, and how a run has failed.
import { el, shape } from "../../parts/dom.js";
import { languageName, say } from "../../parts/words.js";

const STORY = 4; // lines from the end of a story
// The key of an ability's text, and the steps that it needs.
const ABILITIES = { time: ["e1"], notice: ["e2"], vote: ["e3", "e4", "e5"], elect: ["e6"], keep: ["r1", "r2", "r3", "r4"] };

const mark = (isDone) => shape("svg", { viewBox: "0 0 24 24", role: "img", "aria-label": say(isDone ? "nodes-done" : "nodes-open") },
	shape("circle", { cx: 12, cy: 12, r: 10 }), shape("path", { d: "m7 12.5 3.5 3.5 6.5-7.5" }));

// passed has the ids of the passed steps, and fresh is the one that has just passed. A click calls choose(id).
export function abilities(passed, fresh, choose) {
	return el("ol", { class: "nodes-can" }, ...Object.entries(ABILITIES).map(([name, ids]) => {
		const open = ids.find((id) => !passed.includes(id));
		return el("li", { class: open ? "" : ids.includes(fresh) ? "is-done is-new" : "is-done" },
			el("button", { type: "button", onclick: () => choose(open ?? ids[0]) }, mark(!open), say(`nodes-can-${name}`)));
	}));
}

// The events that led to a failure. A click calls look(moment).
export function story(run, look) {
	return el("ol", { class: "nodes-story" }, ...run.story[languageName()].slice(-STORY).map(({ event, text }) => el("li", {},
		el("button", { type: "button", onclick: () => look(run.times[event]) }, el("time", {}, (run.times[event] / run.tick).toFixed(1)), el("span", {}, text)))));
}
