// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Draws the parts of a card. lab/pages/site/cards/card.py describes its fields, which arrive in the
// student's language.
import { el } from "../../../parts/dom.js";
import { logTable } from "../../../parts/log_table.js";
import { learnWords, say } from "../../../parts/words.js";

/**
 * @typedef {string[]} Text prose and code in turns
 * @typedef {{term: string, index: string, is_wrong_term: boolean, is_wrong_index: boolean}} Cell
 * @typedef {{label: Text, expected: string, seen: string}} Row
 * @typedef {{name: string, label: string, text: Text}} Fact
 * @typedef {{file: string, line: number}} Place
 */

const MOST_CHARS_SIDE_BY_SIDE = 18;

learnWords({
	"card-expected": ["Expected", "期望"],
	"card-seen": ["Seen", "看到"],
	"card-log": ["Log", "日志"],
	"card-no-entries": ["no entries", "没有条目"],
	"card-printed": ["Your code printed", "你的代码输出"],
	"card-line": ["Go to line {line} of {file}", "转到 {file} 的第 {line} 行"],
	"card-raw": ["Full output", "完整输出"],
});

/**
 * The spans prevent a line break within an arrow.
 * @param {string} code
 */
function drawCode(code) {
	const parts = code.split(/(->)/);
	const drawn = parts.map((part, i) => (i % 2 ? el("span", { class: "arrow" }, part) : part));
	return el("code", {}, drawn);
}

/** @param {Text} text */
export function drawText(text) {
	return text.map((part, i) => (i % 2 ? drawCode(part) : part));
}

/**
 * For a place that can't show code in another font. Only a name needs no quotation marks.
 * @param {Text} text
 */
export function plainText(text) {
	const quoted = (/** @type {string} */ code) => (/^\w\S*[\w)]$/.test(code) ? code : `“${code}”`);
	return text.map((part, i) => (i % 2 ? quoted(part) : part)).join("");
}

/** @param {[string, Cell[]]} log */
function drawLog([name, cells]) {
	const entryAt = (/** @type {string} */ _index, /** @type {number} */ column) => {
		const { term, is_wrong_term: isWrong } = cells[column];
		return { term, marks: isWrong ? ["differs"] : [] };
	};
	const beside = !cells.length && say("card-no-entries");
	const indexes = cells.map(({ index }) => index);
	const table = logTable([{ label: say(`card-${name}`), entryAt, beside }], indexes);
	for (const [column, heading] of table.querySelectorAll(".log-index").entries()) {
		heading.classList.toggle("differs", cells[column].is_wrong_index);
	}
	table.classList.add(name);
	return table;
}

/**
 * Each log has its own indexes, because wrong code may give two entries the same one.
 * @param {Record<string, Cell[]>} logs
 */
export function drawLogs(logs) {
	const tables = Object.entries(logs).map(drawLog);
	return tables.length > 0 && el("div", { class: "card-logs", tabindex: 0 }, tables);
}

/** @param {Row} row */
const isLong = ({ expected, seen }) => expected.length + seen.length > MOST_CHARS_SIDE_BY_SIDE;

/** @param {Row} row */
function drawRow({ label, expected, seen }) {
	return el(
		"tr",
		{},
		el("th", { scope: "row" }, drawText(label)),
		el(
			"td",
			{ class: "expected", "data-title": say("card-expected") },
			el("span", {}, expected),
		),
		el("td", { class: "seen", "data-title": say("card-seen") }, el("mark", {}, seen)),
	);
}

/** @param {{rows: Row[], logs: Record<string, Cell[]>}} card */
export function drawComparison({ rows, logs }) {
	const titles = ["card-expected", "card-seen"].map((key) =>
		el("th", { scope: "col" }, say(key)),
	);
	const head = el("thead", {}, el("tr", {}, el("td"), titles));
	const props = { class: rows.some(isLong) && "stacked" };
	const table = rows.length > 0 && el("table", props, head, el("tbody", {}, rows.map(drawRow)));
	const parts = [table, drawLogs(logs)].filter(Boolean);
	return parts.length > 0 && el("div", { class: "comparison" }, parts);
}

/**
 * @param {string[]} sentences
 * @param {number} cause the place of the sentence about the student's code
 */
function drawSentences(sentences, cause) {
	const items = sentences.map((text, i) =>
		el("li", {}, i === cause ? el("strong", {}, text) : text),
	);
	return items.length > 0 && el("ol", { class: "harm-story" }, items);
}

/** @param {{facts: Fact[], printed: string, sentences: string[], marked_sentence: number}} card */
export function drawFacts({ facts, printed, sentences, marked_sentence: cause }) {
	const items = facts.map(({ name, label, text }) => {
		const below = name === "harm" && drawSentences(sentences, cause);
		const content = el("dd", {}, drawText(text), below);
		return el("div", { class: name }, el("dt", {}, label), content);
	});
	if (printed) {
		const output = el("dd", {}, el("pre", { tabindex: 0 }, printed));
		items.push(el("div", { class: "printed" }, el("dt", {}, say("card-printed")), output));
	}
	return items.length > 0 && el("dl", {}, items);
}

/**
 * The sentence, and the student's line as a button.
 * @param {{cause: Text, place: Place | null, code: string}} card
 * @param {(place: Place) => void} show
 */
export function drawCause({ cause, place, code }, show) {
	const parts = cause.length ? [el("p", { class: "cause" }, drawText(cause))] : [];
	if (place && code) {
		const title = say("card-line", place);
		const props = {
			class: "card-line",
			"data-name": "line",
			title,
			onclick: () => show(place),
		};
		parts.push(el("button", props, el("small", {}, String(place.line)), el("samp", {}, code)));
	}
	return parts;
}
