// SPDX-License-Identifier: Apache-2.0
// Draws the values at one step of a line trace (stepper.js): the node's fields, its outbox, and the
// local variables. A step is {values, expected, wrong, branch}. `before` has the previous values.
import { drawEntries, drawSentence, entriesIn } from "../task/sentence.js";
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

const OUTBOX = "outbox";
const MOST_MESSAGES = 6; // of an outbox that is not wrong
const VARIABLE_PREFIX = /^[&~]/;

const isVariable = (name) => VARIABLE_PREFIX.test(name);
const shown = (value) => value.replaceAll("?", say("stepper-unset"));

// These values are no direct fields of struct raft.
const INDIRECT = ["log", "committed", "applied", "votes", "match/next"];

function labelOf(name) {
	if (isVariable(name)) return name.replace(VARIABLE_PREFIX, "");
	return INDIRECT.includes(name) ? name : `r->${name}`;
}

// For each of these messages: whether the others lack it. A message that is sent twice needs two of
// them.
function missingIn(others, messages) {
	const left = [...others];
	return messages.map((message) => {
		const at = left.indexOf(message);
		if (at >= 0) left.splice(at, 1);
		return at < 0;
	});
}

// The effect of a step in one line: "vote: 2 → 3".
export function describeChanges(names, { values, branch, wrong }, before) {
	const parts = [];
	if (branch !== null) parts.push(say(`stepper-is-${branch}`));
	const sent = values[OUTBOX].length - before[OUTBOX].length;
	if (sent > 0) parts.push(say("stepper-sent", { n: sent }));

	for (const name of names) {
		const isChanged = name in values && values[name] !== before[name];
		if (name === OUTBOX || !isChanged) continue;
		if (name === "log") {
			parts.push(say("stepper-log-changed"));
			continue;
		}
		// Lists are long, so they appear only if they are wrong.
		const isList = values[name].includes(": ") || before[name]?.includes(": ");
		if (isList && !wrong.includes(name)) continue;

		const old = name in before ? `${shown(before[name])} → ` : "";
		parts.push(`${labelOf(name)}: ${old}${shown(values[name])}`);
	}
	return parts.join("; ");
}

function expectedCell(value, expected, isWrong) {
	if (value === expected) {
		const label = el("span", { class: "unseen" }, say("stepper-as-expected"));
		return el("dd", { class: "right" }, label);
	}
	const text = say("stepper-expected-value", { value: shown(expected) });
	return el("dd", { class: isWrong && "wrong" }, text);
}

function drawLog({ values, expected, wrong }, before) {
	const logs = [drawEntries(entriesIn(values.log), say("stepper-log"))];
	if (wrong.includes("log")) {
		logs.push(drawEntries(entriesIn(expected.log), say("stepper-expected")));
	}
	return el("div", { class: values.log !== before.log && "lit" }, logs);
}

function valueRow(name, { values, expected, wrong }, before) {
	const value = values[name];
	const isChanged = value !== before[name];
	const isWrong = wrong.includes(name);

	const cell = el("dd", {}, el("b", {}, shown(value)));
	if (isChanged && name in before) cell.prepend(el("del", {}, shown(before[name])), " → ");

	const cells = [el("dt", {}, labelOf(name)), cell];
	if (name in expected && (isChanged || isWrong)) {
		cells.push(expectedCell(value, expected[name], isWrong));
	}
	return el("div", { class: isChanged && "lit", "data-value": labelOf(name) }, cells);
}

function valueTable(word, names, step, before) {
	if (!names.length) return null;
	const rows = names.map((name) => valueRow(name, step, before));
	return el("dl", { "aria-label": say(word) }, rows);
}

function messageList(messages, classOf) {
	const items = messages.map((text, i) => el("li", { class: classOf(i) }, drawSentence(text)));
	if (!items.length) items.push(el("li", { class: "none" }, say("stepper-empty")));
	return el("ul", {}, items);
}

// The messages that the call has sent so far. If they are wrong, the expected ones follow.
function drawOutbox({ values, expected, wrong }, before) {
	const sent = values[OUTBOX];
	const wanted = expected[OUTBOX] ?? [];
	const isWrong = wrong.includes(OUTBOX);

	const areNew = missingIn(before[OUTBOX], sent);
	const areExtra = missingIn(wanted, sent);
	const classOfSent = (i) => {
		const highlight = areNew[i] ? "lit" : "";
		const verdict = isWrong && areExtra[i] ? "wrong" : "";
		return `${highlight} ${verdict}`;
	};
	const listed = isWrong ? sent : sent.slice(0, MOST_MESSAGES);
	const content = [el("h3", {}, say("stepper-outbox")), messageList(listed, classOfSent)];
	if ("more" in values || listed.length < sent.length) content.push("…");

	if (isWrong) {
		const areMissing = missingIn(sent, wanted);
		const classOfWanted = (i) => (areMissing[i] ? "" : "right");
		content.push(el("h3", {}, say("stepper-expected")), messageList(wanted, classOfWanted));
	}
	return el("div", { class: "stepper-outbox" }, content);
}

export function drawValues(names, step, before) {
	const fields = names.filter((name) => !isVariable(name) && name !== OUTBOX && name !== "log");
	const variables = names.filter((name) => isVariable(name) && name in step.values);
	return el(
		"div",
		{ class: "stepper-card" },
		valueTable("stepper-value", fields, step, before),
		names.includes("log") && drawLog(step, before),
		names.includes(OUTBOX) && drawOutbox(step, before),
		valueTable("stepper-variables", variables, step, before),
	);
}
