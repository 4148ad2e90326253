// SPDX-License-Identifier: Apache-2.0
// Draws a sentence of the grader. The grader writes for a terminal: code stands in backticks, and a
// log is a list of term/index, such as [1/1 2/2].
import { el } from "../../../parts/dom.js";
import { logTable } from "../../../parts/log_table.js";
import { say } from "../../../parts/words.js";

const CODE = /`([^`\n]+)`/g;
const CODE_OR_LOG = /(`[^`\n]+`|\[(?:\.{3} )?\d+\/\d+(?: \d+\/\d+)*(?: \.{3})?\])/;
// A drawn log needs no remark on the notation.
const NOTATION = " ?[(（](?:term/index|任期/索引)[)）]";
const NOTATION_AT_LOG = new RegExp(`${NOTATION}(?= ?\\[)|(\\])${NOTATION}`, "g");

// The entries that a text lists: [{term, index}]. Wrong code may give two of them the same index.
export function entriesIn(text) {
	return [...text.matchAll(/(\d+)\/(\d+)/g)].map(([, term, index]) => ({ term, index }));
}

export function drawEntries(entries, label = say("quoted-entries")) {
	const indexes = entries.map(({ index }) => index);
	const table = logTable([{ label, entryAt: (_, column) => entries[column] }], indexes);
	return el("div", { class: "quoted-log", tabindex: 0 }, table);
}

// Returns texts and elements.
export function drawSentence(text) {
	const parts = text.replace(NOTATION_AT_LOG, "$1").split(CODE_OR_LOG);
	return parts.flatMap((part, i) => {
		const isPlain = i % 2 === 0;
		if (isPlain) return part;
		if (part.startsWith("`")) return el("code", {}, part.slice(1, -1));
		const rest = part.endsWith("...]") ? "…" : "";
		return [drawEntries(entriesIn(part)), rest];
	});
}

// The sentence for a place that shows only plain text.
export const plainSentence = (text) => text.replace(CODE, "“$1”");
