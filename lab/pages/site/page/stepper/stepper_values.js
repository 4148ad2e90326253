// SPDX-License-Identifier: Apache-2.0
// Draws the values at one step of a line trace: the node's fields, the variables, its log and its
// outbox. lab/pages/site/cards/stepper.py has chosen and compared them.
import { drawLogs, drawText } from "../task/card.js";
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

const MOST_CHANGES = 4; // beside a line of the editor

// The effect of a step in one line: "r->term: 2 → 3".
export function describeChanges({ branch, rows, log, outbox }) {
	const parts = [];
	if (branch !== null) parts.push(say(`stepper-is-${branch}`));
	const sent = outbox?.messages.filter((message) => message.is_new) ?? [];
	if (sent.length) parts.push(say("stepper-sent", { n: sent.length }));
	if (log?.is_changed) parts.push(say("stepper-log-changed"));

	for (const { label, before, value } of rows.filter((row) => row.is_changed)) {
		const old = before === null ? "" : `${before} → `;
		parts.push(`${label.join("")}: ${old}${value}`);
	}
	if (parts.length > MOST_CHANGES) parts.splice(MOST_CHANGES, Infinity, "…");
	return parts.join("; ");
}

function expectedCell({ value, expected, is_wrong: isWrong }) {
	if (expected === null) return null;
	if (value === expected) {
		const label = el("span", { class: "unseen" }, say("stepper-as-expected"));
		return el("dd", { class: "right" }, label);
	}
	const text = say("stepper-expected-value", { value: expected });
	return el("dd", { class: isWrong && "wrong" }, text);
}

function valueRow(row) {
	const { label, value, before } = row;
	const cell = el("dd", {}, el("b", {}, value));
	if (before !== null) cell.prepend(el("del", {}, before), " → ");

	const name = el("dt", {}, drawText(label));
	const element = el("div", { "data-value": label.join("") }, name, cell, expectedCell(row));
	element.classList.toggle("lit", row.is_changed);
	element.classList.toggle("used", row.is_used);
	return element;
}

function drawField({ name, value, expected }) {
	const namesItself = name === "entries"; // as in "entry 3"
	const content = namesItself ? [value] : [el("code", {}, name), ` ${value}`];
	if (value === expected) return el("span", {}, content);
	return el("mark", {}, content, say("stepper-instead-of", { value: expected }));
}

function drawMessage({ title, fields, status, is_new: isNew }) {
	const remark = status && el("small", {}, say(`stepper-${status}`));
	const item = el(
		"li",
		{ class: status },
		el("p", {}, el("span", {}, drawText(title)), remark),
		el("p", { class: "fields" }, fields.map(drawField)),
	);
	item.classList.toggle("lit", Boolean(isNew));
	return item;
}

function drawOutbox({ messages, has_more: hasMore }) {
	const items = messages.map(drawMessage);
	if (!items.length) items.push(el("li", { class: "none" }, say("stepper-empty")));
	if (hasMore) items.push(el("li", { class: "none" }, "…"));
	const title = el("h3", {}, say("stepper-outbox"));
	return el("div", { class: "stepper-outbox" }, title, el("ul", {}, items));
}

export function drawValues({ rows, log, outbox }) {
	return el(
		"div",
		{ class: "stepper-card" },
		rows.length > 0 && el("dl", { "aria-label": say("stepper-variables") }, rows.map(valueRow)),
		log && el("div", { class: log.is_changed && "lit" }, drawLogs(log.logs)),
		outbox && drawOutbox(outbox),
	);
}
