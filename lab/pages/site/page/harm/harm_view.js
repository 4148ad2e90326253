// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The pane beside the editor in which the harm of the chosen rule plays, and the list of its
// sentences for the verdict's card.
import { drawSentence, HarmPlayer } from "./harm_player.js";
import { el } from "../../../parts/dom.js";
import { stillness } from "../../../parts/theme.js";
import { hasModifier } from "../../../parts/widgets.js";
import { learnWords, say } from "../../../parts/words.js";
import "../../../counterexamples/page/rules_words.js";

/** @typedef {import("./harm_player.js").Harm} Harm */

learnWords({
	"harm-pane": ["The run that does harm", "造成危害的那次运行"],
	"harm-begins": ["The nodes start with empty logs.", "节点启动，日志都是空的。"],
	"harm-awaited": [
		"Press Check. If the rule does harm, you will see it here.",
		"点击“检查”。如果这条规则有危害，你会在这里看到。",
	],
	"harm-not-found": [
		"Our runs found no harm. That is evidence, not a proof.",
		"我们的运行没有发现危害。这是证据，不是证明。",
	],
});

document.head.append(el("link", { rel: "stylesheet", href: "harm.css" }));

export class HarmView {
	#page;
	#player = new HarmPlayer((step) => this.#markSentence(step));
	/** @type {Harm | undefined} */
	#shown;
	/** @type {HTMLElement[]} */
	#buttons = [];
	element = el("aside", { class: "watch harm" });

	/** @param {any} page The Page of course/page.js. */
	constructor(page) {
		this.#page = page;
		this.element.addEventListener("keydown", this.#pressKey.bind(this));
	}

	/** @param {KeyboardEvent} event */
	#pressKey(event) {
		const player = this.#player;
		/** @type {Record<string, () => void>} */
		const actions = {
			ArrowLeft: () => player.choose(player.step - 1),
			ArrowRight: () => player.choose(player.step + 1),
			Home: () => player.replay(),
		};
		// On a button, the space bar presses that button.
		if (event.target === player.stage.element) actions[" "] = () => player.toggle();

		const action = actions[event.key];
		if (!action || hasModifier(event) || !this.#shown?.run) return;
		event.preventDefault();
		action();
	}

	// Shows the harm of the chosen step. A new harm begins to play.
	draw() {
		const { progress, view } = this.#page;
		const { step } = progress;
		const isFinish = view === "finish";
		const harm = isFinish ? undefined : progress.foundOf(step).card?.harm;
		this.element.ariaLabel = say("harm-pane");
		this.element.classList.toggle("is-old", Boolean(harm) && progress.isOld(step));
		if (harm && harm === this.#shown) return;

		this.#shown = harm;
		if (harm?.run) {
			this.#play(harm);
		} else if (harm) {
			this.element.replaceChildren(el("pre", { tabindex: 0 }, harm.drawing.join("\n")));
		} else {
			const passes = progress.shapeOf(step) === "passed" && !progress.isOld(step);
			const word = isFinish || passes ? "harm-not-found" : "harm-awaited";
			this.element.replaceChildren(el("p", { class: "remark" }, say(word)));
		}
	}

	/** @param {Harm} harm */
	#play(harm) {
		const player = this.#player;
		player.loadHarm(harm);
		const [replay, buttons] = player.controls();
		const controls = el("div", { class: "harm-controls" }, replay, buttons);
		const parts = [player.stage.element, player.evidence, player.caption, controls];
		this.element.replaceChildren(el("div", { class: "harm-parts" }, parts));

		const marked = 1 + harm.sentences.findIndex(({ code }) => code);
		if (stillness.matches) player.rest(marked);
		else player.play(1);
	}

	/**
	 * The sentences as a list. A press on one shows its moment.
	 * @param {Harm} harm
	 */
	sentences({ sentences, run }) {
		this.#buttons = sentences.map((sentence, i) => {
			const onclick = () => this.#player.choose(i + 1);
			const props = run ? { "data-name": `sentence ${i}`, onclick } : {};
			return el(run ? "button" : "div", props, drawSentence(sentence));
		});
		const items = this.#buttons.map((button) => el("li", {}, button));
		this.#player.frames.wake();
		return el("ol", { class: "harm-sentences" }, items);
	}

	/** @param {number} step */
	#markSentence(step) {
		for (const [i, button] of this.#buttons.entries()) {
			button.ariaCurrent = i + 1 === step ? "step" : null;
		}
	}
}
