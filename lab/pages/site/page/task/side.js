// SPDX-License-Identifier: Apache-2.0
// Shows the chosen step: its verdict, its task, and folds with hints and further reading.
import { resetStep, restoreGiven } from "../saving/files.js";
import { drawFinish } from "./finish.js";
import { linkNames } from "./names.js";
import { OwnQuestion } from "./own_question.js";
import { redraw } from "../redraw.js";
import { sign } from "./signs.js";
import { drawTests, drawVerdict } from "./verdict.js";
import { el, icon } from "../../../parts/dom.js";
import { hasModifier } from "../../../parts/widgets.js";
import { inLanguage, say } from "../../../parts/words.js";

// elsewhere, an open fold would hide the hints
const TALL_LANE_PX = matchMedia("(min-width: 1151px) and (min-height: 860px)");
const WIDE_SCREEN = 1200; // pixels that the lab and the paper need side by side

// An element with trusted HTML, which courses.py has generated from the lab's texts.
function html(kind, text) {
	const element = el("div", { class: `prose ${kind}` });
	element.innerHTML = text;
	return text && element;
}

// Opens a link in a window on the right of the screen, so that the task and the code stay in sight.
// On a small screen, with a modifier key, or if the browser refuses the window, the link opens a
// tab as usual.
function openBeside(event) {
	const link = event.target.closest("a[target=_blank]");
	const { availLeft = 0, availTop = 0, availWidth, availHeight } = screen;
	const width = Math.round(0.42 * availWidth);
	if (!link || availWidth < WIDE_SCREEN || hasModifier(event) || event.shiftKey) return;
	const beside = window.open(
		"",
		"_blank",
		`popup,left=${availLeft + availWidth - width},top=${availTop},width=${width},height=${availHeight}`,
	);
	if (!beside) return;
	event.preventDefault();
	beside.opener = null; // with "noopener", open() would not tell whether there is a window
	beside.location = link.href;
}

export class Side {
	// by step: the number of hints that are visible
	#page;
	#question;
	#shown = "";
	#hints = new Map();
	#folds = new Map(); // the folds that the student has opened or closed
	element = el("article", { class: "side", tabindex: -1, onclick: openBeside });

	constructor(page) {
		this.#page = page;
		this.#question = new OwnQuestion(page, () => this.draw());
	}

	draw() {
		const page = this.#page;
		const { step } = page.progress;
		const shown = page.view === "finish" ? page.view : step.id;
		redraw(this.element, page.view === "finish" ? drawFinish(page) : this.#step(step));
		linkNames(
			this.element,
			() => page.workspace.files,
			(place) => page.show(place),
		);
		if (shown !== this.#shown) this.element.scrollTop = 0;
		this.#shown = shown;
	}

	focus() {
		(this.element.querySelector("[data-name=go]") ?? this.element).focus();
	}

	// A fold stays as the student left it. isOpen applies until then.
	#fold(name, summary, content, isOpen = false) {
		const key = `${this.#page.progress.step.id} ${name}`;
		const toggle = (event) => {
			event.preventDefault();
			this.#folds.set(key, fold.toggleAttribute("open"));
			fold.scrollIntoView({ block: "nearest" });
		};
		const fold = el(
			"details",
			{ open: this.#folds.get(key) ?? isOpen },
			el("summary", { "data-name": name, onclick: toggle }, summary),
			content,
		);
		return fold;
	}

	#step(step) {
		const page = this.#page;
		const { course, progress } = page;
		const { intro, task, folds } = inLanguage(step.text);
		const part = course.parts.find(({ id }) => id === step.part);
		const steps = course.steps.filter((one) => one.part === part.id);
		const place = {
			part: part.label ?? inLanguage(part.name),
			n: steps.indexOf(step) + 1,
			all: steps.length,
		};
		const isNew = progress.shapeOf(step) === "open";
		const isFirst = step === course.steps[0];
		const heading = el(
			"div",
			{ class: "heading" },
			el(
				"p",
				{ class: "where" },
				say(
					course.tested ? "where-part" : step.file ? "where-function" : "where-step",
					place,
				),
			),
			el("h1", {}, inLanguage(step.title)),
		);
		const verdict = drawVerdict(page, step, (...all) => this.#fold(...all));
		const isWrong = progress.shapeOf(step) === "failed";
		const reading = folds.map(([name, text], i) =>
			this.#fold(`fold${i}`, name, html("", text), i === 0 && isNew && TALL_LANE_PX.matches),
		);
		return [
			isFirst && isNew && !course.begin && el("p", { class: "welcome" }, say("lab-welcome")),
			// A wrong step fits its verdict and its task into the window, above the hints. Its
			// introduction moves down.
			...(isWrong
				? [
						el(
							"div",
							{ class: "wrong-step" },
							heading,
							this.#outside(),
							verdict,
							html("task", task),
						),
					]
				: [
						heading,
						verdict,
						this.#question.draw(step),
						this.#outside(),
						html("intro", intro),
						html("task", task),
					]),
			el(
				"div",
				{ class: "folds" },
				isWrong
					? [
							this.#hint(step),
							intro && this.#fold("intro", say("background"), html("", intro)),
							...reading,
						].filter(Boolean)
					: [...reading, this.#hint(step)],
				course.begin &&
					this.#fold(
						"begin",
						say("how-to-begin"),
						[
							html("", inLanguage(course.begin)),
							course.tested && el("p", {}, say("in-this-page")),
						],
						isFirst && isNew && page.workspace.isUntouched && !progress.verdict,
					),
				steps.length > 1 && part.label && this.#list(part, steps),
				this.#tests(part, steps),
				progress.verdict?.text &&
					this.#fold(
						"whole",
						say("whole"),
						el("pre", { class: "whole", tabindex: 0 }, progress.verdict.text),
					),
			),
			el(
				"p",
				{ class: "links" },
				el(
					"a",
					{ href: step.address, target: "_blank", rel: "noopener" },
					inLanguage(step.source),
					icon("open"),
				),
				page.workspace.placeOf(step) &&
					el("button", { "data-name": "go", onclick: () => page.write() }, say("go")),
				page.workspace.placeOf(step) &&
					el(
						"button",
						{ "data-name": "reset", onclick: () => resetStep(page) },
						say("reset-step"),
					),
			),
			isFirst && el("p", { class: "key-help" }, say("editor-keys")),
		];
	}

	// The remarks on the code outside the steps. For a file with blanks, the page has its own: the
	// grader's refer to git.
	#outside() {
		const page = this.#page;
		const { damage, lockKey } = page.workspace;
		if (damage) {
			return el(
				"p",
				{ class: "outside" },
				say(damage),
				el(
					"button",
					{
						class: "text-button quiet",
						"data-name": "restore-given",
						onclick: () => restoreGiven(page),
					},
					say("restore-given"),
				),
			);
		}
		const text = !lockKey && page.progress.verdict?.outside.join("\n").trim();
		return text && el("p", { class: "outside" }, text);
	}

	// Each hint says more than the last, so the student asks for them one by one.
	#hint({ id, hints }) {
		const all = inLanguage(hints);
		const n = this.#hints.get(id) ?? 1;
		const more = el(
			"button",
			{
				class: "text-button quiet",
				"data-name": "more-hints",
				onclick: () => {
					this.#hints.set(id, n + 1);
					this.draw();
					const last = [...this.element.querySelectorAll(".hint")].at(-1);
					last.tabIndex = -1;
					last.focus();
				},
			},
			say("next-hint"),
		);
		const summary =
			all.length === 1
				? say("hints")
				: [say("one-hint"), el("small", {}, say("n-of", { n, all: all.length }))];
		return (
			all.length > 0 &&
			this.#fold("hints", summary, [
				...all.slice(0, n).map((text) => html("hint", text)),
				n < all.length && more,
			])
		);
	}

	// The functions of a part, by name.
	#list(part, steps) {
		const page = this.#page;
		const { progress } = page;
		const count = { n: progress.having("passed", steps).length, all: steps.length };
		return this.#fold(
			"list",
			[say("all-functions", { part: part.label }), el("small", {}, say("n-of", count))],
			el(
				"div",
				{ class: "function-list" },
				steps.map((step) =>
					el(
						"button",
						{
							"aria-current": step === progress.step && "step",
							"aria-label": `${step.id}: ${say(progress.statusOf(step))}`,
							title: inLanguage(step.title),
							"data-name": step.id,
							onclick: () => page.choose(step.id),
						},
						sign(progress.shapeOf(step), { isOld: progress.isOld(step) }),
						`${step.id}()`,
					),
				),
			),
			true,
		);
	}

	#tests(part, steps) {
		const { progress, course } = this.#page;
		const tests = progress.verdict?.tests?.[part.id] ?? [];
		const count = {
			n: tests.filter(({ result }) => result === "passed").length,
			all: tests.length,
		};
		const isBegun =
			progress.having("failed", steps).length > 0 ||
			progress.having("open", steps).length === 0;
		return (
			tests.length > 0 &&
			this.#fold(
				"tests",
				[say("all-tests", { part: part.label }), el("small", {}, say("n-of", count))],
				drawTests(tests, isBegun, !progress.isChecked),
				course.tested,
			)
		);
	}
}
