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
	"rest-tests": [": {done} of {all} tests, {seconds} s", "：{done}/{all} 个测试，{seconds} 秒"],
	"rest-full": ["Full check of part {part}", "正在完整检查第 {part} 部分"],
	"check-full": ["Full check", "完整检查"],
	"check-full-title": ["Runs all that the grader runs", "运行的内容与评分时相同"],
	"took-quick": ["{score} in a quick check", "快速检查：{score}"],
	"rest-failed": ["{failed} fails. Looking for the cause ...", "{failed} 未通过。正在查找原因……"],
	"rest-all": ["The check goes on ...", "检查仍在继续……"],
	"rest-stopped": [
		"The check was stopped. Not all tests have run.",
		"检查已停止，还有测试没有运行。",
	],
});

function progressText({ runs, done, all, seconds }) {
	if (all) return say("rest-tests", { done, all, seconds });
	if (!runs) return "";
	return say(runs === 1 ? "rest-run" : "rest-runs", { runs });
}

export class Bar {
	#page;
	#clicked = null; // the task of the latest click
	#label = el("span");
	#state = el("span", { class: "state", role: "status" });
	#runs = el("span"); // outside the status, because screen readers would read each number
	#loaded = el("span", { class: "loaded" });
	#key = el(
		"button",
		{
			class: "text-button main-key",
			"aria-keyshortcuts": "Control+Enter",
			onclick: (event) => this.#click(event, this.#next),
		},
		this.#label,
		el("kbd", { "aria-hidden": "true" }, "Ctrl ↵"),
	);
	#secondKey = el("button", {
		class: "text-button quiet second-key",
		onclick: (event) => this.#click(event, this.#second),
	});
	// On a phone, this button leads to the code.
	#lead = el("button", { class: "text-button main lead", onclick: () => this.#page.write() });
	element = el(
		"div",
		{ class: "next-bar" },
		this.#lead,
		el("div", { class: "bar-keys" }, this.#key, this.#secondKey),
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
		const awaitsResult = lab.rest?.part === step.part && kind === "open";
		const isInFullCheck = lab.isFull && lab.rest;
		if (lab.busy || awaitsResult || isInFullCheck) return this.#stop;
		if (progress.error) {
			return {
				word: "check-again",
				action: check,
				lead: progress.error.isOld ? null : "to-own-code",
			};
		}
		if (progress.isFinished && !page.shared) {
			const hasArgument = page.harm && !progress.optionalLeft.length;
			return { word: hasArgument ? "to-argument" : "to-finish", action: () => page.finish() };
		}
		if (progress.isChecked && kind === "passed" && next) {
			return {
				word: "next-step",
				title: inLanguage(next.title),
				action: () => page.advance(next.id),
			};
		}
		if (page.isPython && progress.isChecked && kind === "passed") return this.#fullCheck;
		if (kind === "failed") {
			const lead = workspace.placeOf(step) ? "to-line" : "to-own-code";
			return { word: "check-again", action: check, lead: progress.isChecked ? lead : null };
		}
		const isEmpty = workspace.placeOf(step)?.isEmpty ?? workspace.isUntouched;
		// A check of a naive rule would only repeat the run that plays already.
		const isNaive = page.harm && (workspace.isUntouched || progress.isChecked);
		const lead = isEmpty || isNaive ? "to-code" : null;
		return { word: "check", action: check, isQuiet: isEmpty, lead };
	}

	#stop = { word: "stop-check", action: () => this.#page.stop(), isQuiet: true };
	#fullCheck = { word: "check-full", action: () => this.#page.check(true) };

	// The task of the second button, or null. Only Python has checks that take minutes.
	get #second() {
		const { lab, isPython } = this.#page;
		const task = lab.busy || lab.rest ? this.#stop : this.#fullCheck;
		return isPython && task !== this.#next ? task : null;
	}

	#drawSecond() {
		const task = this.#second;
		if (!task && document.activeElement === this.#secondKey) this.#key.focus();
		setText(this.#secondKey, task ? say(task.word) : "");
		this.#secondKey.title = task === this.#fullCheck ? say("check-full-title") : "";
	}

	// The second click of a double click must not stop a check that the first has begun, or begin
	// one that the first has stopped.
	#click({ detail: clicks }, task) {
		if (clicks > 1 && [task, this.#clicked].includes(this.#stop)) return;
		this.#clicked = task;
		task.action();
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
		this.element.classList.toggle("long", Boolean(rest?.all)); // a phone shows the progress, too
		this.#key.lastChild.style.display = rest && word !== "stop-check" ? "revert" : "";
		this.#key.classList.toggle("quiet", Boolean(isQuiet));
		this.#key.classList.toggle("main", !isQuiet);
		setText(this.#lead, lead ? say(lead) : "");
		// A screen reader would read each percentage of the download.
		this.#state.setAttribute("aria-live", !ready && percent > 0 ? "off" : "polite");
		setText(this.#state, remark || this.#output);
		setText(this.#runs, progressText(rest ?? {}));
		this.#drawSecond();
		this.#loaded.hidden = ready;
		this.#loaded.style.width = `${percent}%`;
	}

	get #output() {
		const { lab, progress } = this.#page;
		const { busy, ready, percent, rest } = lab;
		if (this.#page.isOpeningPlay) {
			return say(ready ? "opening-play" : "waiting-play", { percent });
		}
		if (busy) return this.#page.say(ready ? "checking" : "waiting", { percent });
		if (!ready) return this.#page.say(percent < 100 ? "loading" : "starting", { percent });
		if (progress.error) return say(progress.error.isOld ? "old-verdict" : "not-compiled");
		if (!progress.verdict) return say("ready");
		if (rest) return this.#runningText(rest);
		if (!progress.verdict.verdict) return say("rest-stopped");
		return this.#scoreText();
	}

	// Describes a check that goes on after its first result.
	#runningText({ part, failed }) {
		if (failed) return say("rest-failed", { failed });
		if (!part) return say("rest-all");

		const { progress, course, lab } = this.#page;
		if (lab.isFull) return say("rest-full", { part: part.toUpperCase() });
		const steps = course.steps.filter((step) => step.part === part);
		const isOwn = steps.some((step) => progress.statusOf(step) === "so-far");
		return say(isOwn ? "rest-own" : "rest-part", { part: part.toUpperCase() });
	}

	// Counts the passed tests of a tester, or else the passed steps. A function can be right long
	// before a test passes, because a test needs many functions.
	#scoreText() {
		const { progress, course } = this.#page;
		const tests = Object.values(progress.verdict.tests ?? {}).flat();
		if (tests.length && !progress.isChecked) return say("old-verdict");
		if (!tests.length || !course.tested) {
			const passed = progress.having("passed").length;
			return say("took", { passed, all: course.steps.length });
		}
		const passed = tests.filter(({ result }) => result === "passed").length;
		const score = say("took-tests", { passed, all: tests.length });
		const wasQuick = this.#page.isPython && !this.#page.lab.isFull;
		return wasQuick ? say("took-quick", { score }) : score;
	}
}
