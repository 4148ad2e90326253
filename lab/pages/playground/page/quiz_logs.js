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
	const termBeforeLog = view.first === 2 ? FOUNDING_TERM : 0;
	const termAt = (index) => cells.get(index)?.[0] ?? termBeforeLog;
	return {
		name: say("ask-node", id),
		first: 1,
		terms: Array.from({ length: view.last }, (_, k) => termAt(k + 1)),
		commit: view.commit,
	};
}

function logCell({ first, terms, commit = 0 }, index) {
	const term = terms[index - first];
	if (term === 0) return el("td", { class: "compacted", "aria-label": say("key-compacted") });
	if (!term) return el("td");

	const cell = el("td", { class: `term-${term % TERM_COLOURS}` }, String(term));
	if (index <= commit) {
		cell.classList.add("committed");
		cell.append(el("span", { class: "unseen" }, ` ${say("key-committed")}`));
	}
	return cell;
}

function quizTable(rows) {
	const lastIndexes = rows.map(({ first, terms }) => first + terms.length - 1);
	const indexes = Array.from({ length: Math.max(...lastIndexes) }, (_, k) => k + 1);
	const tableRow = (name, cellAt) =>
		el("tr", {}, el("th", { scope: "row" }, name), indexes.map(cellAt));

	const head = tableRow(say("ask-index"), (index) => el("th", { scope: "col" }, String(index)));
	const body = rows.map((row) => tableRow(row.name, (index) => logCell(row, index)));
	return el("table", { "aria-label": say("logs") }, head, body);
}

export class QuizLogs {
	element = el("div", { class: "quiz-logs" });

	#show(rows, caption) {
		refill(this.element, JSON.stringify(rows), () =>
			rows.length ? [quizTable(rows), el("p", {}, say(caption))] : [],
		);
	}

	showGiven({ logs }) {
		const toRow = ({ label, first, terms }) => ({ name: inLanguage(label), first, terms });
		this.#show(logs.map(toRow), "ask-cells");
	}

	// Shows the nodes whose logs the question gives, and those at which something happens after the
	// moment `asks`.
	showScene({ logs }, scene, asks) {
		const { run } = scene;
		const isInAnswer = (e) => run.times[e] > asks && run.events[e].k !== "drop";
		const acts = ({ place }) => run.place.some((at, e) => at === place && isInAnswer(e));
		const isGiven = ({ id }) => logs.some(({ label }) => label.en === `node ${id}`);

		const nodes = scene.nodes.filter((node) => acts(node) || isGiven(node));
		const rows = nodes.map((node) => rowOf(scene, node));
		this.#show(rows, "ask-frames");
	}
}
