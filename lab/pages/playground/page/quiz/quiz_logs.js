// SPDX-License-Identifier: Apache-2.0
// The logs of a question, as the terms of their entries. Before the answer, the table has only what
// the question gives. Then it follows the run, and also shows how far each node has committed.
import { el, refill } from "../../../parts/dom.js";
import { indexesFrom, logLegend, logTable, stylesIn } from "../../../parts/log_table.js";
import { inLanguage, languageName, say } from "../../../parts/words.js";

const FOUNDING_TERM = 1; // of the entry at index 1, with which each node begins

// A node's row. A term of 0 stands for an entry that is in the snapshot.
export function rowOf({ run, event }, { id, place, view }) {
	const cells = run.cellsAt(place, event, view.first, view.last);
	const termBeforeLog = view.first === 2 ? FOUNDING_TERM : 0;
	const termAt = (index) => cells.get(index)?.[0] ?? termBeforeLog;
	return {
		name: id,
		role: view.role,
		first: 1,
		terms: Array.from({ length: view.last }, (_, k) => termAt(k + 1)),
		commit: view.commit,
	};
}

// The row of a log that the question gives. It tells neither the role nor what is committed.
function givenRow({ label, first, terms }) {
	const [, name] = label.en.match(/^node (\d+)$/) ?? [];
	if (name) return { name, first, terms };
	return { label: inLanguage(label), first, terms };
}

function logOfRow({ first, terms, commit, ...head }) {
	const entryAt = (index) => {
		const term = terms[index - first];
		if (term === 0) return { isCompacted: true };
		if (commit === undefined) return { term };
		return { term, isCommitted: index <= commit };
	};
	return { ...head, entryAt };
}

function quizTable(rows) {
	const last = Math.max(...rows.map(({ first, terms }) => first + terms.length - 1));
	const table = logTable(rows.map(logOfRow), indexesFrom(1, last));
	table.style.setProperty("--columns", last);

	const styles = stylesIn(table);
	return [table, styles.length ? logLegend(styles) : el("p", {}, say("ask-cells"))];
}

export class QuizLogs {
	element = el("div", { class: "quiz-logs" });

	#show(rows) {
		const key = JSON.stringify([languageName(), rows]);
		refill(this.element, key, () => (rows.length ? quizTable(rows) : []));
	}

	showGiven({ logs }) {
		this.#show(logs.map(givenRow));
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
		this.#show(rows);
	}
}
