// SPDX-License-Identifier: Apache-2.0
// The bar below the editor: the page's one filled button, which names what comes next, and the state of the check.
import { el, setText } from "../../parts/dom.js";
import { inLanguage, say } from "../../parts/words.js";

export class Bar {
	#page; #label = el("span"); #state = el("span", { class: "state", role: "status" });
	#loaded = el("span", { class: "loaded" });
	#key = el("button", { class: "text-button main-key", "aria-keyshortcuts": "Control+Enter", onclick: () => this.#next.action() },
		this.#label, el("kbd", { "aria-hidden": "true" }, "Ctrl ↵"));
	#lead = el("button", { class: "text-button main lead", onclick: () => this.#page.write() }); // on a phone: to the code
	element = el("div", { class: "next-bar" }, this.#lead, this.#key, el("p", {}, this.#state, this.#loaded));

	constructor(page) {
		this.#page = page;
	}

	// The button's task: {word, action, isQuiet, lead}. lead is the word that a phone shows while the code is hidden.
	get #next() {
		const page = this.#page, { lab, progress, workspace } = page, { step, next } = progress, kind = progress.shapeOf(step);
		const check = () => page.check();
		if (lab.busy)
			return { word: "stop-check", action: () => page.stop(), isQuiet: true };
		if (progress.isFinished)
			return { word: "to-finish", action: () => page.finish() };
		if (progress.isChecked && kind === "passed" && next)
			return { word: "next-step", title: inLanguage(next.title), action: () => page.advance(next.id) };
		if (kind === "failed")
			return { word: "check-again", action: check, lead: progress.isChecked && (workspace.placeOf(step) ? "to-line" : "to-own-code") };
		const isEmpty = workspace.placeOf(step)?.isEmpty ?? workspace.isUntouched;
		return { word: "check", action: check, isQuiet: isEmpty, lead: isEmpty && "to-code" };
	}

	// Ctrl+Enter presses the button, but never stops a check.
	press() {
		if (!this.#page.lab.busy)
			this.#next.action();
	}

	// remark replaces the usual state.
	draw(remark = "") {
		const { word, title, isQuiet, lead } = this.#next, { ready, percent } = this.#page.lab;
		setText(this.#label, say(word, { title }));
		this.element.classList.toggle("busy", this.#page.lab.busy);
		this.#key.className = `text-button main-key ${isQuiet ? "quiet" : "main"}`;
		setText(this.#lead, lead ? say(lead) : "");
		setText(this.#state, remark || this.#output);
		this.#loaded.hidden = ready;
		this.#loaded.style.width = `${percent}%`;
	}

	get #output() {
		const { lab: { busy, ready, percent }, progress, course } = this.#page;
		if (this.#page.isOpeningPlay)
			return say(ready ? "opening-play" : "waiting-play", { percent });
		if (busy)
			return say(ready ? "checking" : "waiting", { percent });
		if (!ready)
			return percent < 100 ? say("loading", { percent }) : say("starting");
		if (!progress.verdict)
			return say("ready");
		const tests = Object.values(progress.verdict.tests ?? {}).flat(), seconds = progress.verdict.seconds.toFixed(1);
		return tests.length
			? say("took-tests", { passed: tests.filter(({ result }) => result === "passed").length, all: tests.length, seconds })
			: say("took", { passed: progress.having("passed").length, all: course.steps.length, seconds });
	}
}
