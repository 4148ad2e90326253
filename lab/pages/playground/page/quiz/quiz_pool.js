// SPDX-License-Identifier: Apache-2.0
// The questions in the page (lab/questions/question.py), and the order in which they are asked.
import { keepNames, keptNames } from "../../../parts/dom.js";
import { unpacked } from "../../../stage/engine.js";

const KEPT_ANSWERED = "raftlab-playground-answered";
const SAFETY_DIFFICULTY = 100;

// Takes one from each group in turn.
function inTurn(questions, groupOf) {
	const counts = new Map();
	const turns = new Map();
	for (const question of questions) {
		const group = groupOf(question);
		const turn = counts.get(group) ?? 0;
		turns.set(question, turn);
		counts.set(group, turn + 1);
	}
	return [...questions].sort((a, b) => turns.get(a) - turns.get(b));
}

// A measure of difficulty: how many numbers you must read. Questions on safety have few numbers,
// but need all of Raft's rules.
function difficultyOf({ situation, options, logs, topic }) {
	const texts = [...situation, ...options.map(({ text }) => text)];
	const numbers = texts.flatMap(({ en }) => en.match(/\d+/g) ?? []);
	const count = numbers.length + logs.flatMap(({ terms }) => terms).length;
	return topic === "safety" ? count + SAFETY_DIFFICULTY : count;
}

export class QuizPool {
	// packed: the questions as JSON, as build.py packs them.
	static async load(packed) {
		const json = new TextDecoder().decode(await unpacked(packed));
		return new QuizPool(JSON.parse(json));
	}

	// Easy questions come first. Neighbours differ in topic, and within a topic in kind.
	constructor(questions) {
		const easyFirst = [...questions].sort((a, b) => difficultyOf(a) - difficultyOf(b));
		const mixedKinds = inTurn(easyFirst, ({ kind }) => kind);
		this.questions = inTurn(mixedKinds, ({ topic }) => topic);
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
		const rotated = [...this.questions.slice(after), ...this.questions.slice(0, after)];
		const round = rotated.filter(({ topic, kind }) => ["", topic, kind].includes(group));
		const isNew = ({ name }) => !this.answered.has(name) && name !== last?.name;
		return round.find(isNew) ?? round[0];
	}

	answer({ name }) {
		this.answered.add(name);
		keepNames(KEPT_ANSWERED, this.answered);
	}
}
