// SPDX-License-Identifier: Apache-2.0
// Shows the steps: the task of each, its hints, and its test results.
import { el } from "../../parts/dom.js";
import { inLanguage, say } from "../../parts/words.js";

const NARROW = matchMedia("(max-width: 50em)"); // as in site.css

// An element with trusted HTML, which build.py has generated from the lab's texts.
function html(name, attributes, text) {
	const element = el(name, attributes);
	element.innerHTML = text;
	return element;
}

export class Side {
	#page; #chosen = null; #found = new Map(); #hints = new Map(); #verdict = null;
	#known = new Map(); // while tests run: the first failure of each step

	constructor(page) {
		this.#page = page;
		this.element = el("section", { class: "side" });
	}

	get #step() {
		return this.#page.course.steps.find(({ id }) => id === this.#chosen);
	}

	choose(id) {
		this.#chosen = id;
		this.draw();
		const place = this.#page.desk.placeOf(this.#step);
		if (place.line && !NARROW.matches) // in the stacked layout, the task would scroll out of view
			this.#page.desk.go(place, false);
	}

	forget() {
		this.#found.clear();
		this.#known.clear();
		this.#verdict = null;
		this.draw();
	}

	// Records a step's early result while tests still run.
	know(id, wrong) {
		this.#known.set(id, wrong);
		this.draw();
	}

	// Shows the grader's verdict. Selects the first failed step, unless the current step has also failed.
	show(verdict) {
		this.#verdict = verdict;
		this.#known.clear();
		this.#found = new Map(verdict.steps.map((step) => [step.id, step]));
		const bad = verdict.steps.filter(({ status }) => !["passed", "not-filled"].includes(status)).map(({ id }) => id);
		const next = bad[0] ?? verdict.steps.find(({ status }) => status !== "passed")?.id;
		const stays = bad.length ? bad.includes(this.#chosen) : this.#statusOf(this.#chosen) !== "not-checked";
		if (next && !stays)
			this.choose(next);
		else
			this.draw();
	}

	#statusOf(id) {
		if (this.#known.has(id))
			return this.#known.get(id) ? "failed" : "passed";
		return this.#found.get(id)?.status ?? "not-checked";
	}

	#colour(status) {
		return ["passed", "not-filled", "not-checked"].includes(status) ? status : "failed";
	}

	draw() {
		if (!this.#chosen)
			return;
		const { steps } = this.#page.course, step = this.#step;
		const key = ({ id, title, label = id }) => {
			const status = this.#statusOf(id);
			return el("button", {
				class: this.#colour(status), title: `${inLanguage(title)}: ${say(status)}`,
				"aria-label": `${label}, ${inLanguage(title)}, ${say(status)}`,
				...(id === this.#chosen ? { "aria-current": "step" } : {}), "data-name": id, onclick: () => this.choose(id),
			}, label);
		};
		const groups = [...new Set(steps.map(({ row }) => row))];
		const focused = this.element.contains(document.activeElement) && document.activeElement.dataset.name;
		this.element.replaceChildren(
			el("nav", { "aria-label": say("steps") }, ...groups.map((row) => el("div", { class: "steps" }, ...(row ? [row] : []),
				...steps.filter((one) => one.row === row).map(key)))),
			el("h2", {}, `${step.marker}: ${inLanguage(step.title)}`), this.#drawVerdict(step), html("div", {}, inLanguage(step.text)),
			...this.#drawHints(step), ...this.#drawEnd());
		if (focused)
			this.focus(focused);
	}

	// Restores the keyboard focus: to the button of that name, or else to the button that leads into the editor.
	focus(name = "go") {
		const key = (wanted) => this.element.querySelector(`[data-name="${wanted}"]`);
		(key(name) ?? key("go") ?? key(this.#chosen)).focus();
	}

	#drawVerdict(wanted) {
		const { id } = wanted, status = this.#statusOf(id), early = this.#known.get(id);
		const { says: said = [], story } = this.#found.get(id) ?? {}, tests = this.#verdict?.tests?.[wanted.group] ?? [];
		const place = this.#page.desk.placeOf(wanted), { steps } = this.#page.course;
		const following = steps[steps.findIndex((step) => step.id === id) + 1];
		return el("div", { class: `verdict ${this.#colour(status)}`, "aria-live": "polite" },
			el("strong", { class: `status ${this.#colour(status)}` }, say(status)), " ",
			...(place.line ? [el("button", { "data-name": "go", onclick: () => this.#page.desk.go(place) }, say("go"))] : []), " ",
			...(status === "passed" && following ? [el("button", { "data-name": "next", onclick: () => this.choose(following.id) }, say("next"))] : []),
			...(said.length || early ? [this.#drawSaid(said.length ? said : [["", early]])] : []),
			...(story ? this.#drawStory(story) : []), ...(tests.length ? [this.#drawTests(tests)] : []));
	}

	// Draws the tester's report on a run, and the run itself.
	#drawStory({ text, timeline }) {
		const key = () => this.#page.showPage(timeline, say("timeline"));
		return [el("pre", { class: "story" }, text), ...(timeline ? [el("button", { onclick: key }, say("timeline"))] : [])];
	}

	#drawTests(tests) {
		return el("details", { class: "tests" }, el("summary", {}, say("tests")), el("ul", {}, ...tests.map((test) => {
			const status = test.result === "passed" ? "passed" : test.result === "missing" ? "not-filled" : "failed";
			const more = status === "failed" ? test.message : test.rule ? `${say("warned")}: ${test.rule}` : "";
			return el("li", {}, el("strong", { class: `status ${status}` }, say(status)), ` ${test.name}${test.title ? `: ${test.title}` : ""}`,
				...(more ? [el("div", {}, more)] : []));
		})));
	}

	// Draws the tests' output, which is a list of [label, text].
	#drawSaid(said) {
		return el("dl", { class: "says" }, ...said.flatMap(([label, text]) =>
			(label ? [el("dt", {}, label), el("dd", {}, text)] : [el("pre", {}, text)])));
	}

	#drawHints({ id, hints }) {
		const shown = this.#hints.get(id) ?? 0, all = inLanguage(hints).length;
		const name = (n) => (all === 1 ? say("hints") : say("hint", { n, all }));
		return [
			...inLanguage(hints).slice(0, shown).map((text, i) =>
				el("div", { class: "hint" }, el("h3", {}, name(i + 1)), html("div", {}, text))),
			...(shown < all ? [el("button", { "data-name": "hint", onclick: () => {
				this.#hints.set(id, shown + 1);
				this.draw();
			} }, name(shown + 1))] : []),
		];
	}

	// Draws the introduction to the course.
	#drawBegin() {
		const { begin } = this.#page.course;
		return begin ? html("div", {}, inLanguage(begin)) : el("p", {}, say("welcome"));
	}

	#drawEnd() {
		if (!this.#verdict)
			return [this.#drawBegin(), el("p", {}, say("keys"))];
		const { text } = this.#verdict;
		return [
			...(this.#verdict.verdict === "pass" ? [el("p", {}, el("strong", {}, say("done")))] : []),
			...this.#verdict.outside.filter(Boolean).map((text) => el("p", {}, text)),
			...(text ? [el("details", {}, el("summary", {}, say("whole")), el("pre", { class: "whole" }, text))] : []),
		];
	}
}
