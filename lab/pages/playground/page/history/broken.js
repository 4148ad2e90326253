// SPDX-License-Identifier: Apache-2.0
// Shows a broken promise of Raft: its name, what happened, the step with the mistake, and the
// events that led there.
import { el } from "../../../parts/dom.js";
import { inLanguage, languageName, say } from "../../../parts/words.js";
import { brokeText, promiseOf } from "../../../viewer/describe.js";
import { eventLine } from "./event_log.js";
import { lineOfStep } from "../../../stage/missing.js";

// Formats a step as build/sim does: "Replication Step4 (raft/raft.c:1110)".
function withPlace(step) {
	const place = lineOfStep(step);
	if (!place) return step;
	return inLanguage([`${step} (${place})`, `${step}（${place}）`]);
}

function stepsAtFault(steps) {
	if (!steps.length) return [];
	const items = steps.map((step) => el("dd", { class: "fault" }, withPlace(step)));
	return [el("dt", {}, say("mistake-in")), ...items];
}

function eventsBeforeViolation(run, go) {
	const lines = run.explanation[languageName()];
	if (!lines.length) return [];
	const item = ({ event, text }) => el("li", {}, eventLine(run.times[event], text, go));
	return [el("h3", {}, say("explanation")), el("ol", { class: "event-log" }, lines.map(item))];
}

// steps: the names of the steps at fault. go(time) shows a moment. harm: a headline that replaces
// the checker's words, or null.
export function brokenCard({ run }, steps, go, harm) {
	const { failure } = run;
	const { name, rest } = promiseOf(failure);
	return el(
		"section",
		{ class: "card bad", id: "broken", tabindex: "-1", "aria-labelledby": "broken-name" },
		el("p", { class: "kicker" }, say("broken")),
		el("h2", { id: "broken-name" }, harm?.title ?? name),
		!harm &&
			el(
				"dl",
				{},
				el("dt", {}, say("promise")),
				el("dd", {}, rest),
				el("dt", {}, say("happened")),
				el("dd", { class: "violation" }, brokeText(run)),
				stepsAtFault(steps),
			),
		eventsBeforeViolation(run, go),
	);
}

// The student's code crashed, or did not return.
export function faultCard(fault) {
	const words = fault.words ? inLanguage(fault.words) : fault.message;
	return el(
		"section",
		{ class: "card bad", id: "fault", tabindex: "-1" },
		el("p", { class: "kicker" }, say("fault")),
		el("h2", {}, fault.step ?? say("fault-title")),
		el("p", { class: "violation" }, words),
		el("p", {}, say("fault-why")),
	);
}
