// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The pane beside the editor in a course of rules. It plays the harm of the naive rule or of the
// student's, and the same run with the fixed rule. At the end, it shows the argument.
import { drawArgument } from "./argument.js";
import { HarmPlayer } from "./harm_player.js";
import { Lessons } from "./lessons.js";
import { quietButton } from "../redraw.js";
import { el } from "../../../parts/dom.js";
import { inflated } from "../../../parts/inflate.js";
import { inLanguage, languageName, say } from "../../../parts/words.js";
import "./harm_words.js";

export class HarmView {
	#page;
	#naive;
	#player = new HarmPlayer();
	/** @type {{content?: unknown, language?: string}} */
	#shown = {};
	element = el("aside", { class: "watch harm" });

	/** @param {any} page The Page of course/page.js. */
	static async load(page) {
		const packed = Uint8Array.from(atob(page.course.naiveRuns), (c) => c.charCodeAt(0));
		const json = new TextDecoder().decode(await inflated(packed, "deflate", Infinity));
		return new HarmView(page, JSON.parse(json));
	}

	/**
	 * @param {any} page
	 * @param {Record<string, any[]>} naive by language: the run of each naive rule, with a title
	 */
	constructor(page, naive) {
		this.#naive = naive;
		this.#page = page;
		this.lessons = new Lessons(page.shared ? null : page.name);
	}

	draw() {
		const { course, progress, view, workspace } = this.#page;
		const { argument } = this.lessons;
		const isFinish = view === "finish";
		// The argument needs all rules. Without it, the finish shows an optional rule's harm.
		const step = (isFinish && progress.optionalLeft[0]) || progress.step;
		const passes = progress.shapeOf(step) === "passed";
		const lesson = passes && !isFinish && this.lessons.of(step);
		const harm = progress.foundOf(step).card?.harm;
		const naive = inLanguage(this.#naive)[course.steps.indexOf(step)];
		const isOld = Boolean(lesson || harm) && progress.isOld(step);
		this.#player.note.textContent = isOld ? say("harm-old") : "";
		this.element.ariaLabel = say("harm-pane");
		this.element.classList.toggle("is-old", isOld);
		const comment = `/* Rule ${course.steps.indexOf(step) + 1}. `;
		this.element.classList.toggle("has-comment", workspace.text.includes(comment));

		if (isFinish && argument) this.#show(argument, () => this.#argument(argument));
		else if (lesson?.run) this.#show(lesson, () => this.#replay(lesson));
		else if (lesson) this.#show(lesson, () => this.#remark("harm-not-found"));
		else if (passes) this.#show("no lesson", () => this.#offerLesson());
		else if (harm) this.#show(harm, () => this.#play(harm, say("harm-run")));
		else this.#show(naive, () => this.#play(naive, say("harm-naive", naive.title)));
	}

	/**
	 * A run goes on playing while the content stays the same.
	 * @param {unknown} content
	 * @param {() => HTMLElement} make
	 */
	#show(content, make) {
		const language = languageName();
		if (content === this.#shown.content && language === this.#shown.language) return;
		this.#shown = { content, language };
		this.element.replaceChildren(make());
	}

	/**
	 * @param {import("./harm_player.js").Run} run
	 * @param {string} title
	 */
	#play(run, title) {
		this.#player.load(run, title);
		return this.#player.element;
	}

	/** @param {{run: any, was_seen: boolean}} lesson */
	#replay({ run, was_seen: wasSeen }) {
		const sentences = inLanguage(run.sentences);
		return this.#play({ ...run, sentences }, say(wasSeen ? "harm-same-run" : "harm-naive-run"));
	}

	/**
	 * @param {string} key
	 * @param {HTMLElement} [more]
	 */
	#remark(key, more) {
		const remark = el("p", { class: "remark" }, say(key));
		return el("div", { class: "harm-text", tabindex: 0 }, remark, more);
	}

	// The rule has passed in an earlier version of the page.
	#offerLesson() {
		const button = quietButton("why", say("harm-ask-why"), () => this.#page.check());
		return this.#remark("harm-not-found", button);
	}

	/** @param {Record<string, string>} argument */
	#argument(argument) {
		const figure = inLanguage(this.#page.course.figure);
		const text = drawArgument(inLanguage(argument), figure, this.#playWithout.bind(this));
		this.element.ariaLabel = text.querySelector("h2").textContent;
		return text;
	}

	/**
	 * Plays a naive rule in the place of the argument.
	 * @param {number} rule
	 * @param {HTMLElement} pressed
	 */
	#playWithout(rule, pressed) {
		const [argument] = this.element.children;
		const back = quietButton("to-argument", say("harm-back"), () => {
			this.element.replaceChildren(argument);
			pressed.focus();
		});
		const run = inLanguage(this.#naive)[rule - 1];
		this.element.replaceChildren(back, this.#play(run, say("harm-without", rule, run.title)));
		back.focus();
		this.element.scrollIntoView({ block: "nearest" });
	}
}
