// SPDX-License-Identifier: Apache-2.0
// Shows the chosen step: its verdict, its task, and folds with hints and further reading.
import { resetStep, restoreGiven } from "../saving/files.js";
import { drawCause } from "./card.js";
import { drawFinish } from "./finish.js";
import { linkNames } from "./names.js";
import { OwnQuestion } from "./own_question.js";
import { prose, quietButton, redraw } from "../redraw.js";
import { labelled, sign } from "./signs.js";
import { drawError, drawRaw, drawTests, drawVerdict } from "./verdict.js";
import { el, icon } from "../../../parts/dom.js";
import { hasModifier } from "../../../parts/widgets.js";
import { inLanguage, say } from "../../../parts/words.js";

// In a smaller window, an open fold would hide the hints.
const TALL_WINDOW = matchMedia("(min-width: 1151px) and (min-height: 860px)");
const WIDE_SCREEN = 1200; // pixels that the lab and the paper need side by side
const PAPER_SHARE = 0.42; // of the screen's width

const countLabel = (n, all) => el("small", {}, say("n-of", { n, all }));

// The key of the text that tells where in its course a step is.
function whereWord(course, step) {
	if (course.tested) return "where-part";
	if (course.showsHarm) return "where-rule";
	return step.file ? "where-function" : "where-step";
}

// Opens a link in a window on the right of the screen, so that the task and the code stay in sight.
// On a small screen, with a modifier key, or if the browser refuses the window, the link opens a
// tab as usual.
function openBeside(event) {
	const link = event.target.closest("a[target=_blank]");
	const { availLeft = 0, availTop = 0, availWidth, availHeight } = screen;
	if (!link || availWidth < WIDE_SCREEN || hasModifier(event) || event.shiftKey) return;

	const width = Math.round(PAPER_SHARE * availWidth);
	const left = availLeft + availWidth - width;
	const features = `popup,left=${left},top=${availTop},width=${width},height=${availHeight}`;
	const beside = window.open("", "_blank", features);
	if (!beside) return;
	event.preventDefault();
	beside.opener = null; // with "noopener", open() would not tell whether there is a window
	beside.location = link.href;
}

export class Side {
	#page;
	#question;
	#shown = "";
	#hints = new Map(); // by step and topics: the number of hints that are visible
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
		const target = this.element.querySelector("[data-name=go]") ?? this.element;
		target.focus();
	}

	// In a low window, the sentences on a harm would push the task out of sight.
	#foldHarm(verdict) {
		const sentences = verdict.querySelector(".harm-story");
		if (!sentences) return;
		const fact = sentences.parentElement;
		const isTall = matchMedia("(min-height: 920px)").matches;
		fact.append(this.#fold("harm", [say("harm-how")], sentences, isTall));
	}

	// A fold stays as the student left it. isOpen applies until then.
	#fold(name, summary, content, isOpen = false) {
		const key = `${this.#page.progress.step.id} ${name}`;
		const toggle = (event) => {
			event.preventDefault();
			fold.open = !fold.open;
			this.#folds.set(key, fold.open);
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
		const { course, progress } = this.#page;
		const part = course.parts.find(({ id }) => id === step.part);
		const steps = course.steps.filter((one) => one.part === part.id);
		const isFirst = step === course.steps[0];
		const isBeginning = isFirst && progress.shapeOf(step) === "open";
		const folds = [
			...this.#helpFolds(step),
			this.#howToBegin(isBeginning),
			this.#basics(),
			this.#list(part, steps),
			this.#tests(part, steps),
			this.#wholeReport(),
		];
		return [
			isBeginning && !course.begin && el("p", { class: "welcome" }, say("lab-welcome")),
			...this.#task(step, this.#heading(step, part, steps)),
			el("div", { class: "folds" }, folds),
			this.#links(step),
		];
	}

	#heading(step, part, steps) {
		const where = say(whereWord(this.#page.course, step), {
			part: part.label ?? inLanguage(part.name),
			n: steps.indexOf(step) + 1,
			all: steps.length,
		});
		const title = el("h1", {}, inLanguage(step.title));
		const label = el("p", { class: "where" }, labelled(step, where));
		return el("div", { class: "heading" }, label, title);
	}

	// A wrong step fits its verdict and its task into the window, above the hints. Its introduction
	// moves into a fold.
	#task(step, heading) {
		const text = inLanguage(step.text);
		const task = prose("task", text.task);
		const verdict = drawVerdict(this.#page, step, (...all) => this.#fold(...all));
		if (verdict) this.#foldHarm(verdict);
		const error = drawError(this.#page, (...all) => this.#fold(...all));
		if (error) return [heading, error, verdict, task];
		if (this.#page.progress.shapeOf(step) === "failed") {
			return [el("div", { class: "wrong-step" }, heading, this.#outside(), verdict, task)];
		}
		if (this.#page.harm && !verdict) {
			return [heading, el("p", { class: "harm-lead" }, say("harm-lead")), task];
		}
		const question = this.#question.draw(step);
		return [heading, verdict, question, this.#outside(), prose("intro", text.intro), task];
	}

	// The further reading and the hints. For a wrong step, the hints come first.
	#helpFolds(step) {
		const { intro, folds } = inLanguage(step.text);
		const kind = this.#page.progress.shapeOf(step);
		const opensFirst = kind === "open" && TALL_WINDOW.matches;
		const reading = folds.map(([name, text], i) =>
			this.#fold(`fold${i}`, name, prose("", text), i === 0 && opensFirst),
		);
		if (kind !== "failed") return [...reading, ...this.#hintFolds(step)];

		if (intro) reading.unshift(this.#fold("intro", say("background"), prose("", intro)));
		return [...this.#hintFolds(step), ...reading];
	}

	#howToBegin(isBeginning) {
		const { course, progress, workspace } = this.#page;
		if (!course.begin) return null;
		const content = [prose("", inLanguage(course.begin))];
		if (course.tested) content.push(el("p", {}, this.#page.say("in-this-page")));
		const isNew = isBeginning && workspace.isUntouched && !progress.verdict;
		return this.#fold("begin", say("how-to-begin"), content, isNew && !course.showsHarm);
	}

	#basics() {
		const { basics } = this.#page.course;
		if (!basics) return null;
		const { title, text } = inLanguage(basics);
		return this.#fold("basics", title, prose("basics", text));
	}

	#wholeReport() {
		const text = this.#page.progress.verdict?.text;
		if (!text) return null;
		return this.#fold("whole", say("whole"), el("pre", { class: "whole", tabindex: 0 }, text));
	}

	#links(step) {
		const page = this.#page;
		const props = { href: step.address, target: "_blank", rel: "noopener" };
		const links = [el("a", props, inLanguage(step.source), icon("open"))];
		if (page.workspace.placeOf(step)) {
			const write = () => page.write();
			const reset = () => resetStep(page);
			links.push(el("button", { "data-name": "go", onclick: write }, say("go")));
			links.push(el("button", { "data-name": "reset", onclick: reset }, say("reset-step")));
		}
		return el("p", { class: "links" }, links);
	}

	// The remarks on the code outside the steps. For a file with blanks, the page has its own: the
	// grader's refer to git.
	#outside() {
		const page = this.#page;
		const { damage, lockKey } = page.workspace;
		if (damage) {
			const restore = () => restoreGiven(page);
			const button = quietButton("restore-given", say("restore-given"), restore);
			return el("p", { class: "outside" }, say(damage), button);
		}
		if (lockKey) return null;
		const cards = page.progress.verdict?.outside ?? [];
		const content = cards.flatMap((card) => [
			...drawCause(card, (place) => page.showAsIn(page.progress.verdictText, place)),
			drawRaw(card, (...all) => this.#fold(...all), "outside"),
		]);
		return cards.length ? el("div", { class: "outside" }, content) : null;
	}

	// In a course with a tester, the topics of a failure choose its hints. The step has only the list
	// of symptoms.
	#hintFolds(step) {
		const { course, progress } = this.#page;
		const ofStep = inLanguage(step.hints);
		const isBegun = progress.shapeOf(step) !== "open";
		const topics = (isBegun && progress.foundOf(step).card?.topics) || [];
		const byTopic = course.topics ? inLanguage(course.topics) : {};
		if (!byTopic[topics[0]]) return [this.#hint(step.id, ofStep)];

		const found = topics.map((topic) => byTopic[topic]).filter(Boolean);
		const levels = found[0].map((_, level) => found.map((texts) => texts[level]).join(""));
		return [
			this.#hint(`${step.id} ${topics}`, levels),
			this.#fold("symptoms", say("hints"), prose("", ofStep[0])),
		];
	}

	// Each hint says more than the last, so the student asks for them one by one.
	#hint(id, all) {
		if (!all.length) return null;

		const count = this.#hints.get(id) ?? 1;
		const content = all.slice(0, count).map((text) => prose("hint", text));
		if (count < all.length) {
			const showNext = () => this.#showHints(id, count + 1);
			content.push(quietButton("more-hints", say("next-hint"), showNext));
		}
		if (all.length === 1) return this.#fold("hints", say("hints"), content);
		return this.#fold("hints", [say("one-hint"), countLabel(count, all.length)], content);
	}

	#showHints(id, count) {
		this.#hints.set(id, count);
		this.draw();
		const last = [...this.element.querySelectorAll(".hint")].at(-1);
		last.tabIndex = -1;
		last.focus();
	}

	// The functions of a part, by name.
	#list(part, steps) {
		if (!part.label || steps.length < 2) return null;
		const passed = this.#page.progress.having("passed", steps);
		const summary = [
			say("all-functions", { part: part.label }),
			countLabel(passed.length, steps.length),
		];
		const buttons = steps.map((step) => this.#functionButton(step));
		return this.#fold("list", summary, el("div", { class: "function-list" }, buttons), true);
	}

	#functionButton(step) {
		const { progress } = this.#page;
		const props = {
			"aria-current": step === progress.step && "step",
			"aria-label": `${step.id}: ${say(progress.statusOf(step))}`,
			title: inLanguage(step.title),
			"data-name": step.id,
			onclick: () => this.#page.choose(step.id),
		};
		const mark = sign(progress.shapeOf(step), { isOld: progress.isOld(step) });
		return el("button", props, mark, labelled(step, `${step.id}()`));
	}

	#tests(part, steps) {
		const { progress, course } = this.#page;
		const tests = progress.verdict?.tests?.[part.id] ?? [];
		if (!tests.length) return null;

		const passed = tests.filter(({ result }) => result === "passed");
		const summary = [
			say("all-tests", { part: part.label }),
			countLabel(passed.length, tests.length),
		];
		const hasFailed = progress.having("failed", steps).length > 0;
		const isAllWritten = progress.having("open", steps).length === 0;
		const list = drawTests(tests, hasFailed || isAllWritten, !progress.isChecked);
		return this.#fold("tests", summary, list, course.tested);
	}
}
