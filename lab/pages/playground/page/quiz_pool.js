// SPDX-License-Identifier: Apache-2.0
// The questions in the page (lab/questions/question.py), and the order in which they are asked.
import { keepNames, keptNames } from "../../parts/dom.js";
import { unpacked } from "../../stage/engine.js";

const KEPT_ANSWERED = "raftlab-playground-answered";

// Takes one from each group in turn.
function inTurn(questions, groupOf) {
	const counts = new Map();
	const turnOf = (group) => counts.set(group, (counts.get(group) ?? 0) + 1).get(group);
	return questions
		.map((question) => [turnOf(groupOf(question)), question])
		.sort(([a], [b]) => a - b)
		.map(([, question]) => question);
}

export class QuizPool {
	// packed: the questions as JSON, as build.py packs them.
	static async load(packed) {
		return new QuizPool(JSON.parse(new TextDecoder().decode(await unpacked(packed))));
	}

	// Neighbours differ in topic, and within a topic in kind.
	constructor(questions) {
		this.questions = inTurn(
			inTurn(questions, ({ kind }) => kind),
			({ topic }) => topic,
		);
		this.topics = [...new Set(questions.map(({ topic }) => topic))];
		this.answered = keptNames(KEPT_ANSWERED);
	}

	named(wanted) {
		return this.questions.find(({ name }) => name === wanted);
	}

	has(group) {
		return Boolean(this.next(group));
	}

	// The first question after `last` that is of this topic or kind, and has not been answered. If
	// all have been answered, the round begins again. An empty group means all questions.
	next(group, last) {
		const after = this.questions.indexOf(last) + 1;
		const round = [...this.questions.slice(after), ...this.questions.slice(0, after)].filter(
			({ topic, kind }) => ["", topic, kind].includes(group),
		);
		return (
			round.find(({ name }) => !this.answered.has(name) && name !== last?.name) ?? round[0]
		);
	}

	answer({ name }) {
		keepNames(KEPT_ANSWERED, this.answered.add(name));
	}
}
