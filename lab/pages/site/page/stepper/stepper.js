// SPDX-License-Identifier: Apache-2.0
// "Step through it": replays the call of a failed test line by line, in the place of the five
// nodes. The trace comes with the verdict (site/cards/stepper.py). Each of its steps is a line
// that has run, and the values after it.
import { Decoration, EditorView, StateEffect, StateField } from "./editor.js";
import { redraw } from "../redraw.js";
import { describeChanges, drawValues } from "./stepper_values.js";
import "./stepper_words.js";
import { drawText } from "../task/card.js";
import { el, icon, iconButton } from "../../../parts/dom.js";
import { hasModifier } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";

const SCROLL_MARGIN_PX = 48; // around the current line
// If the values don't all fit, the first of these is scrolled into view.
const HIGHLIGHTS = [".lit .wrong", ".lit", ".used", ".wrong, .surplus, .missing"];
// How many steps each key moves.
const KEYS = {
	ArrowLeft: -1,
	ArrowUp: -1,
	ArrowRight: 1,
	ArrowDown: 1,
	Home: -Infinity,
	End: Infinity,
};

// The editor's mark on the current line: {line, text}, or null. An edit removes it.
const putMark = StateEffect.define();
const mark = StateField.define({
	create: () => Decoration.none,
	update(value, { docChanged, effects, newDoc }) {
		const put = effects.find((one) => one.is(putMark));
		const { line, text } = put?.value ?? {};
		if (!line) return put || docChanged ? Decoration.none : value;

		// A word joiner prevents a line break within an arrow.
		const attributes = { "data-changes": text.replaceAll("->", "-\u2060>") };
		const stepped = Decoration.line({ class: "cm-stepped", attributes });
		return Decoration.set(stepped.range(newDoc.line(line).from));
	},
	provide: (field) => EditorView.decorations.from(field),
});

const steppers = new WeakMap(); // by page: the one that is open

// Gives an editor the mark, unless it has it, and redraws the open stepper after each edit.
function addStepperMark(view, page) {
	if (view.state.field(mark, false)) return;
	const listener = EditorView.updateListener.of(({ docChanged }) => {
		if (docChanged) queueMicrotask(() => steppers.get(page)?.draw());
	});
	view.dispatch({ effects: StateEffect.appendConfig.of([mark, listener]) });
}

// The word that describes a step of a trace.
function captionWord({ steps, ended, cut }, at) {
	const { line, branch } = steps[at];
	if (at === steps.length - 1) {
		if (ended) return cut ? "ends-cut" : "ends";
		if (cut) return "goes-on";
		return line ? "stops" : "stops-given";
	}
	if (at === 0) return "begins";
	if (!line) return "given";
	return branch ?? "line";
}

class Stepper {
	#page;
	#step;
	#view;
	#at = 0;
	#title = el("h2");
	#buttons = el("div", { class: "stepper-controls" });
	#body = el("div", { class: "stepper-body" });
	#top = el("header");
	#finding = el("p", { class: "stepper-finding" });
	#caption = el("p", { class: "stepper-caption", role: "status" });
	#slider = el("input", {
		type: "range",
		min: 0,
		oninput: () => this.go(Number(this.#slider.value)),
	});
	element = el(
		"section",
		{ class: "stepper", tabindex: -1, onkeydown: (event) => this.#press(event) },
		this.#top,
		el("div", { class: "stepper-bar" }, this.#buttons, this.#slider),
		this.#caption,
		this.#body,
		this.#finding,
	);

	constructor(page, step, trace) {
		this.#page = page;
		this.#step = step;
		this.trace = trace;
		this.#slider.max = trace.steps.length - 1;

		const { workspace } = page;
		const { begin } = workspace.linesOf(workspace.placeOf(step));
		page.show({ line: begin });
		const editor = workspace.element.querySelector(".editor-pane:not([hidden]) .cm-editor");
		this.#view = EditorView.findFromDOM(editor);
		addStepperMark(this.#view, page);
		workspace.element.parentElement.append(this.element);
	}

	close() {
		const hasFocus = this.element.contains(document.activeElement);
		steppers.delete(this.#page);
		this.element.remove();
		this.#view.dispatch({ effects: putMark.of(null) });
		if (hasFocus && this.#page.view === "steps") this.#page.write();
	}

	#press(event) {
		const isOwnKey = event.key in KEYS || event.key === "Escape";
		if (!isOwnKey || hasModifier(event)) return;
		event.preventDefault();
		if (event.key === "Escape") this.close();
		else this.go(this.#at + KEYS[event.key]);
	}

	go(to) {
		this.#at = Math.max(0, Math.min(to, this.trace.steps.length - 1));
		const { line } = this.trace.steps[this.#at];
		this.draw();
		const found = HIGHLIGHTS.map((selector) => this.#body.querySelector(selector)).find(
			Boolean,
		);
		if (this.#at) found?.scrollIntoView({ block: "nearest" });
		else this.#body.scrollTop = 0;
		if (line && this.#page.progress.isChecked) {
			const { from } = this.#view.state.doc.line(line);
			const effects = EditorView.scrollIntoView(from, { yMargin: SCROLL_MARGIN_PX });
			this.#view.dispatch({ effects });
		}
	}

	draw() {
		const { steps, event } = this.trace;
		const at = this.#at;
		const now = steps[at];
		const isStale = !this.#page.progress.isChecked;
		const changes = describeChanges(now);
		const caption = say(`stepper-${captionWord(this.trace, at)}`, { line: now.line });

		this.element.classList.toggle("stale", isStale);
		this.#drawTop();
		this.#drawControls(caption);
		if (isStale) this.#caption.replaceChildren(say("stepper-stale"));
		else this.#caption.replaceChildren(caption, el("span", { class: "unseen" }, changes));

		const heading = el("p", { class: "stepper-event" }, drawText(event));
		redraw(this.#body, heading, drawValues(now));
		this.#finding.replaceChildren(...drawText(this.#findingText));

		const marked = isStale ? null : { line: now.line, text: changes };
		this.#view.dispatch({ effects: putMark.of(marked) });
	}

	#drawTop() {
		this.element.ariaLabel = say("step-through");
		this.#title.textContent = say("step-through");
		redraw(
			this.#top,
			this.#title,
			el("small", {}, say("n-of", { n: this.#at + 1, all: this.trace.steps.length })),
			iconButton("close", say("close"), () => this.close(), { "data-name": "close" }),
		);
	}

	#drawControls(caption) {
		const at = this.#at;
		const button = (name, by) => {
			const limit = by < 0 ? 0 : this.trace.steps.length - 1;
			const props = { "data-name": name, "aria-disabled": String(at === limit) };
			return iconButton(name, say(`stepper-${name}`), () => this.go(at + by), props);
		};
		redraw(
			this.#buttons,
			button("first", -Infinity),
			button("back", -1),
			button("next", 1),
			button("last", Infinity),
		);
		this.#slider.value = at;
		this.#slider.ariaLabel = say("stepper-slider");
		this.#slider.ariaValueText = caption;
	}

	// The card's sentence appears at the line that it names, and at the last step.
	get #findingText() {
		const { steps, blamed } = this.trace;
		const isBlamed = blamed > 0 && this.#at === blamed;
		if (!isBlamed && this.#at < steps.length - 1) return [];
		return this.#page.progress.foundOf(this.#step).card?.cause ?? [];
	}
}

// Only the view of the steps has a stepper, because it covers the five nodes.
export function closeStepper(page) {
	steppers.get(page)?.close();
}

// The button for a step's card, or false if its verdict has no trace. The card is drawn after each
// verdict and each choice of a step, so this also closes a stepper that shows another trace.
export function stepperButton(page, step) {
	const { trace } = page.progress.foundOf(step);
	const open = steppers.get(page);
	// A later result of the same check brings a copy of the trace.
	const isOutdated = open && JSON.stringify(open.trace) !== JSON.stringify(trace);
	if (isOutdated) open.close();
	steppers.get(page)?.draw();
	if (!trace) return false;

	const onclick = () => {
		if (!steppers.has(page)) steppers.set(page, new Stepper(page, step, trace));
		const stepper = steppers.get(page);
		stepper.go(0);
		stepper.element.focus();
	};
	const props = { class: "text-button quiet step-through", "data-name": "step-through", onclick };
	return el("button", props, icon("next"), say("step-through"));
}
