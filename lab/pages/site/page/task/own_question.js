// SPDX-License-Identifier: Apache-2.0
// The card below a passed verdict, with a question about the student's own code
// (lab/questions/own_question.py). The question is computed only when the student opens the card,
// so that no check has to wait for it.
import { sign } from "./signs.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, say } from "../../../parts/words.js";

// A text of a question. It has at most one piece of code, between backticks.
function worded(words) {
	const text = inLanguage(words);
	const [, before, code, after] = /^([^`]*)`(.*)`([^`]*)$/s.exec(text) ?? [];
	return code ? [before, el("samp", {}, code), after] : text;
}

export class OwnQuestion {
	#page;
	#redraw;
	// by step: {code, isOpen, questions, at, chosen}. questions is null until the grader answers.
	#cards = new Map();

	// redraw() draws the side that contains the card.
	constructor(page, redraw) {
		this.#page = page;
		this.#redraw = redraw;
	}

	// The state of a step's card. It begins anew when the step's code has changed.
	#cardOf(step) {
		const { code } = this.#page.workspace.placeOf(step);
		if (this.#cards.get(step.id)?.code !== code) {
			this.#cards.set(step.id, { code, isOpen: false, questions: null, at: 0, chosen: null });
		}
		return this.#cards.get(step.id);
	}

	// The card, or false if the step has none now.
	draw(step) {
		const { progress, workspace } = this.#page;
		if (
			!step.asks ||
			progress.statusOf(step) !== "passed" ||
			progress.isOld(step) ||
			!workspace.placeOf(step)
		) {
			return false;
		}
		const card = this.#cardOf(step);
		const toggle = (event) => {
			event.preventDefault();
			card.isOpen = !card.isOpen;
			if (card.isOpen) this.#compute(step, card);
			this.#redraw();
		};
		return el(
			"details",
			{ class: "own-question", open: card.isOpen },
			el(
				"summary",
				{ "data-name": "own-question", onclick: toggle },
				el("span", {}, say("own-offer"), el("small", {}, say("own-ungraded"))),
			),
			card.isOpen &&
				(card.questions?.length
					? this.#question(card)
					: el(
							"p",
							{ class: "aside", role: "status" },
							say(card.questions ? "own-none" : "own-running"),
						)),
		);
	}

	async #compute(step, card) {
		if (card.questions) return;
		const questions = await this.#page.lab.ask(this.#page.workspace.text, step.id);
		// the student can try again
		Object.assign(card, questions ? { questions } : { isOpen: false });
		this.#redraw();
	}

	#question(card) {
		const { situation, ask, options, story: explanation } = card.questions[card.at];
		const chosen = options[card.chosen];
		const right = options.find((option) => option.is_right);
		const change = (changes, focus) => {
			Object.assign(card, changes);
			this.#redraw();
			document.querySelector(`.own-question ${focus}`).focus();
		};
		const choice = (option, n) => {
			const kind = !chosen
				? "open"
				: option === right
					? "passed"
					: option === chosen
						? "failed"
						: "open";
			return el(
				"button",
				{
					class: kind,
					"data-name": `option${n}`,
					disabled: Boolean(chosen),
					onclick: () => change({ chosen: n }, ".reason"),
				},
				sign(kind, { number: "abcd"[n] }),
				el("span", {}, worded(option.text)),
			);
		};
		return [
			situation.map((text) => el("p", {}, worded(text))),
			el("p", { class: "ask", tabindex: -1 }, worded(ask)),
			el("div", { class: "options", role: "group" }, options.map(choice)),
			chosen &&
				el(
					"div",
					{ class: "reason", tabindex: -1 },
					chosen !== right &&
						el("p", {}, el("b", {}, say("own-wrong")), " ", worded(chosen.why)),
					chosen !== right &&
						el("p", {}, el("b", {}, say("own-answer")), " ", worded(right.text)),
					el(
						"p",
						{},
						chosen === right && el("b", {}, say("own-right"), " "),
						worded(right.why),
					),
					explanation.map((text) => el("p", { class: "aside" }, worded(text))),
				),
			chosen &&
				card.at + 1 < card.questions.length &&
				el(
					"button",
					{
						class: "text-button quiet",
						"data-name": "own-another",
						onclick: () => change({ at: card.at + 1, chosen: null }, ".ask"),
					},
					say("own-another"),
				),
		].flat();
	}
}
