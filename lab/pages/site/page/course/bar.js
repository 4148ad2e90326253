// SPDX-License-Identifier: Apache-2.0
// The bar below the editor: the page's one filled button, which names what comes next, and the
// state of the check.
import { el, setText } from "../../../parts/dom.js";
import { inLanguage, learnWords, say } from "../../../parts/words.js";

learnWords({
	"so-far": ["passed so far", "目前为止都通过"],
	"rest-own": ["Part {part} has passed so far", "第 {part} 部分目前为止都通过"],
	"rest-part": ["Checking part {part}", "正在检查第 {part} 部分"],
	"rest-runs": [", {runs} more runs", "，还要运行 {runs} 次"],
	"rest-run": [", 1 more run", "，还要运行 1 次"],
	"rest-failed": ["{failed} fails. Looking for the cause ...", "{failed} 未通过。正在查找原因……"],
	"rest-all": ["The check goes on ...", "检查仍在继续……"],
	"rest-stopped": [
		"The check was stopped. Not all tests have run.",
		"检查已停止，还有测试没有运行。",
	],
});

export class Bar {
	#page;
	#label = el("span");
	#state = el("span", { class: "state", role: "status" });
	#runs = el("span"); // outside the status, because screen readers would read each number
	#loaded = el("span", { class: "loaded" });
	#key = el(
		"button",
		{
			class: "text-button main-key",
			"aria-keyshortcuts": "Control+Enter",
			onclick: () => this.#next.action(),
		},
		this.#label,
		el("kbd", { "aria-hidden": "true" }, "Ctrl ↵"),
	);
	// on a phone: to the code
	#lead = el("button", { class: "text-button main lead", onclick: () => this.#page.write() });
	element = el(
		"div",
		{ class: "next-bar" },
		this.#lead,
		this.#key,
		el("p", {}, this.#state, this.#runs, this.#loaded),
	);

	constructor(page) {
		this.#page = page;
	}

	// The button's task: {word, action, isQuiet, lead}. lead is the word that a phone shows while
	// the code is hidden.
	get #next() {
		const page = this.#page;
		const { lab, progress, workspace } = page;
		const { step, next } = progress;
		const kind = progress.shapeOf(step);
		const check = () => page.check();
		if (lab.busy || (lab.rest?.part === step.part && kind === "open")) {
			return { word: "stop-check", action: () => page.stop(), isQuiet: true };
		}
		if (progress.isFinished) return { word: "to-finish", action: () => page.finish() };
		if (progress.isChecked && kind === "passed" && next) {
			return {
				word: "next-step",
				title: inLanguage(next.title),
				action: () => page.advance(next.id),
			};
		}
		if (kind === "failed") {
			return {
				word: "check-again",
				action: check,
				lead: progress.isChecked && (workspace.placeOf(step) ? "to-line" : "to-own-code"),
			};
		}
		const isEmpty = workspace.placeOf(step)?.isEmpty ?? workspace.isUntouched;
		return { word: "check", action: check, isQuiet: isEmpty, lead: isEmpty && "to-code" };
	}

	// Ctrl+Enter presses the button, but never stops a check.
	press() {
		if (this.#next.word !== "stop-check") this.#next.action();
	}

	// remark replaces the usual state.
	draw(remark = "") {
		const { word, title, isQuiet, lead } = this.#next;
		const { ready, percent, busy, rest } = this.#page.lab;
		setText(this.#label, say(word, { title }));
		this.element.classList.toggle("busy", busy || Boolean(rest));
		this.#key.lastChild.style.display = rest && word !== "stop-check" ? "revert" : "";
		this.#key.className = `text-button main-key ${isQuiet ? "quiet" : "main"}`;
		setText(this.#lead, lead ? say(lead) : "");
		setText(this.#state, remark || this.#output);
		setText(
			this.#runs,
			rest?.runs ? say(rest.runs === 1 ? "rest-run" : "rest-runs", { runs: rest.runs }) : "",
		);
		this.#loaded.hidden = ready;
		this.#loaded.style.width = `${percent}%`;
	}

	get #output() {
		const {
			lab: { busy, ready, percent, rest },
			progress,
			course,
		} = this.#page;
		if (this.#page.isOpeningPlay) {
			return say(ready ? "opening-play" : "waiting-play", { percent });
		}
		if (busy) return say(ready ? "checking" : "waiting", { percent });
		if (!ready) return percent < 100 ? say("loading", { percent }) : say("starting");
		if (!progress.verdict) return say("ready");
		if (rest?.failed || (rest && !rest.part)) {
			return say(rest.failed ? "rest-failed" : "rest-all", { failed: rest.failed });
		}
		if (rest) {
			const isOwn = course.steps.some(
				(step) => step.part === rest.part && progress.statusOf(step) === "so-far",
			);
			return say(isOwn ? "rest-own" : "rest-part", { part: rest.part.toUpperCase() });
		}
		if (!progress.verdict.verdict) return say("rest-stopped");
		const tests = Object.values(progress.verdict.tests ?? {}).flat();
		const seconds = progress.verdict.seconds.toFixed(1);
		if (tests.length && !progress.isChecked) return say("old-verdict");
		return tests.length
			? say("took-tests", {
					passed: tests.filter(({ result }) => result === "passed").length,
					all: tests.length,
					seconds,
				})
			: say("took", {
					passed: progress.having("passed").length,
					all: course.steps.length,
					seconds,
				});
	}
}
