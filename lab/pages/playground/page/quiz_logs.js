// SPDX-License-Identifier: Apache-2.0
// The logs of a question, as the terms of their entries. Before the answer, the table has only what
// the question gives. Then it follows the run, and also shows how far each node has committed.
import { el, refill } from "../../parts/dom.js";
import { TERM_COLOURS } from "../../parts/kinds.js";
import { inLanguage, say } from "../../parts/words.js";

const FOUNDING_TERM = 1; // of the entry at index 1, with which each node begins

// A node's row. A term of 0 stands for an entry that is in the snapshot.
export function rowOf({ run, event }, { id, place, view }) {
	const cells = run.cellsAt(place, event, view.first, view.last);
	const termAt = (index) => cells.get(index)?.[0] ?? (view.first === 2 ? FOUNDING_TERM : 0);
	return {
		name: say("ask-node", id),
		first: 1,
		terms: Array.from({ length: view.last }, (_, k) => termAt(k + 1)),
		commit: view.commit,
	};
}

function logCell({ first, terms, commit = 0 }, index) {
	const term = terms[index - first];
	if (!term) {
		return el(
			"td",
			term === 0 ? { class: "compacted", "aria-label": say("key-compacted") } : {},
		);
	}
	return el(
		"td",
		{ class: `term-${term % TERM_COLOURS}${index <= commit ? " committed" : ""}` },
		String(term),
		index <= commit && el("span", { class: "unseen" }, ` ${say("key-committed")}`),
	);
}

function logTable(rows) {
	const indexes = Array.from(
		{ length: Math.max(...rows.map(({ first, terms }) => first + terms.length - 1)) },
		(_, k) => k + 1,
	);
	return el(
		"table",
		{ "aria-label": say("logs") },
		el(
			"tr",
			{},
			el("th", { scope: "row" }, say("ask-index")),
			indexes.map((index) => el("th", { scope: "col" }, String(index))),
		),
		rows.map((row) =>
			el(
				"tr",
				{},
				el("th", { scope: "row" }, row.name),
				indexes.map((index) => logCell(row, index)),
			),
		),
	);
}

export class QuizLogs {
	element = el("div", { class: "quiz-logs" });

	#show(rows, caption) {
		refill(this.element, JSON.stringify(rows), () =>
			rows.length ? [logTable(rows), el("p", {}, say(caption))] : [],
		);
	}

	showGiven({ logs }) {
		this.#show(
			logs.map(({ label, first, terms }) => ({ name: inLanguage(label), first, terms })),
			"ask-cells",
		);
	}

	// Shows the nodes whose logs the question gives, and those at which something happens after the
	// moment `asks`.
	showScene({ logs }, scene, asks) {
		const { run } = scene;
		const acts = ({ place }) =>
			run.place.some(
				(at, e) => at === place && run.times[e] > asks && run.events[e].k !== "drop",
			);
		const nodes = scene.nodes.filter(
			(node) => acts(node) || logs.some(({ label }) => label.en === `node ${node.id}`),
		);
		this.#show(
			nodes.map((node) => rowOf(scene, node)),
			"ask-frames",
		);
	}
}
