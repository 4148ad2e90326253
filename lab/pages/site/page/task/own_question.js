// SPDX-License-Identifier: Apache-2.0
// The card below a passed verdict, with a question about the student's own code
// (lab/questions/own_question.py). The question is computed only when the student opens the card,
// so that no check has to wait for it.
import { quietButton } from "../redraw.js";
import { sign } from "./signs.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, say } from "../../../parts/words.js";

// A text of a question. It has at most one piece of code, between backticks.
function worded(words) {
	const text = inLanguage(words);
	const [, before, code, after] = /^([^`]*)`(.*)`([^`]*)$/s.exec(text) ?? [];
	return code ? [before, el("samp", {}, code), after] : text;
}

// The shape of an option's sign. chosen is the student's answer, if there is one.
function optionShape(option, chosen) {
	if (!chosen) return "open";
	if (option.is_right) return "passed";
	return option === chosen ? "failed" : "open";
}

// Explains why the chosen option is right or wrong.
function drawReason({ options, story: explanation }, chosen) {
	const right = options.find((option) => option.is_right);
	const reason = el("div", { class: "reason", tabindex: -1 });
	if (chosen === right) {
		reason.append(el("p", {}, el("b", {}, say("own-right"), " "), worded(right.why)));
	} else {
		reason.append(
			el("p", {}, el("b", {}, say("own-wrong")), " ", worded(chosen.why)),
			el("p", {}, el("b", {}, say("own-answer")), " ", worded(right.text)),
			el("p", {}, worded(right.why)),
		);
	}
	for (const text of explanation) reason.append(el("p", { class: "aside" }, worded(text)));
	return reason;
}

export class OwnQuestion {
	#page;
	#redraw;
	// By step: {code, isOpen, questions, at, chosen}. questions is null until the grader answers.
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
		if (!step.asks || !workspace.placeOf(step)) return false;
		if (progress.statusOf(step) !== "passed" || progress.isOld(step)) return false;

		const card = this.#cardOf(step);
		const toggle = (event) => {
			event.preventDefault();
			card.isOpen = !card.isOpen;
			if (card.isOpen) this.#compute(step, card);
			this.#redraw();
		};
		const offer = el("span", {}, say("own-offer"), el("small", {}, say("own-ungraded")));
		const summary = el("summary", { "data-name": "own-question", onclick: toggle }, offer);
		const props = { class: "own-question", open: card.isOpen };
		return el("details", props, summary, this.#content(card));
	}

	#content(card) {
		if (!card.isOpen) return null;
		if (card.questions?.length) return this.#question(card);
		const text = say(card.questions ? "own-none" : "own-running");
		return el("p", { class: "aside", role: "status" }, text);
	}

	async #compute(step, card) {
		if (card.questions) return;
		const questions = await this.#page.lab.ask(this.#page.workspace.text, step.id);
		if (questions) card.questions = questions;
		else card.isOpen = false; // the student can try again
		this.#redraw();
	}

	// Changes a card's state, and gives the focus to the element with that selector.
	#change(card, changes, selector) {
		Object.assign(card, changes);
		this.#redraw();
		document.querySelector(`.own-question ${selector}`).focus();
	}

	#question(card) {
		const question = card.questions[card.at];
		const chosen = question.options[card.chosen];
		const buttons = question.options.map((option, n) => this.#option(card, option, n, chosen));
		const content = [
			...question.situation.map((text) => el("p", {}, worded(text))),
			el("p", { class: "ask", tabindex: -1 }, worded(question.ask)),
			el("div", { class: "options", role: "group" }, buttons),
		];
		if (!chosen) return content;

		content.push(drawReason(question, chosen));
		if (card.at + 1 < card.questions.length) {
			const onclick = () => this.#change(card, { at: card.at + 1, chosen: null }, ".ask");
			content.push(quietButton("own-another", say("own-another"), onclick));
		}
		return content;
	}

	#option(card, option, n, chosen) {
		const kind = optionShape(option, chosen);
		const props = {
			class: kind,
			"data-name": `option${n}`,
			disabled: Boolean(chosen),
			onclick: () => this.#change(card, { chosen: n }, ".reason"),
		};
		const mark = sign(kind, { number: "abcd"[n] });
		return el("button", props, mark, el("span", {}, worded(option.text)));
	}
}
