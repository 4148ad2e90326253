// SPDX-License-Identifier: Apache-2.0
// "Step through it": replays the call of a failed test line by line, in the place of the five
// nodes. The trace comes with the verdict (lab/grader/line_trace.py). Each of its steps is a line
// that has run, and the values after it.
import { Decoration, EditorView, StateEffect, StateField } from "./editor.js";
import { redraw } from "../redraw.js";
import "./stepper_words.js";
import { el, icon, iconButton } from "../../../parts/dom.js";
import { hasModifier } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";

const OUTBOX = "outbox";
const MOST_MESSAGES = 6; // of an outbox that is not wrong
const KEYS = {
	ArrowLeft: -1,
	ArrowUp: -1,
	ArrowRight: 1,
	ArrowDown: 1,
	Home: -Infinity,
	End: Infinity,
};
const isVariable = (name) => /^[&~]/.test(name);
const labelOf = (name) => name.replace(/^[&~]/, "");
const shown = (value) => (value === "?" ? say("stepper-unset") : value);

// For each of these messages: whether the others lack it. A message that is sent twice needs two of
// them.
function missingIn(others, messages) {
	const left = [...others];
	return messages.map(
		(message) => !left.includes(message) || !left.splice(left.indexOf(message), 1),
	);
}

// The editor's mark on the current line: {line, text}, or null. An edit removes it.
const putMark = StateEffect.define();
const mark = StateField.define({
	create: () => Decoration.none,
	update(value, { docChanged, effects, newDoc }) {
		const put = effects.find((one) => one.is(putMark));
		const { line, text } = put?.value ?? {};
		return line
			? Decoration.set(
					Decoration.line({
						class: "cm-stepped",
						attributes: { "data-changes": text },
					}).range(newDoc.line(line).from),
				)
			: put || docChanged
				? Decoration.none
				: value;
	},
	provide: (field) => EditorView.decorations.from(field),
});

const steppers = new WeakMap(); // by page: the one that is open
document.head.append(el("link", { rel: "stylesheet", href: "stepper.css" }));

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
		page.show({ line: page.workspace.linesOf(page.workspace.placeOf(step)).begin });
		this.#view = EditorView.findFromDOM(
			page.workspace.element.querySelector(".editor-pane:not([hidden]) .cm-editor"),
		);
		if (!this.#view.state.field(mark, false)) {
			this.#view.dispatch({
				effects: StateEffect.appendConfig.of([
					mark,
					EditorView.updateListener.of(
						({ docChanged }) =>
							docChanged && queueMicrotask(() => steppers.get(page)?.draw()),
					),
				]),
			});
		}
		page.workspace.element.parentElement.append(this.element);
	}

	close() {
		const hasFocus = this.element.contains(document.activeElement);
		steppers.delete(this.#page);
		this.element.remove();
		this.#view.dispatch({ effects: putMark.of(null) });
		if (hasFocus) this.#page.write();
	}

	#press(event) {
		if (hasModifier(event) || !(event.key in KEYS || event.key === "Escape")) return;
		event.preventDefault();
		if (event.key === "Escape") this.close();
		else this.go(this.#at + KEYS[event.key]);
	}

	go(to) {
		this.#at = Math.max(0, Math.min(to, this.trace.steps.length - 1));
		const { line } = this.trace.steps[this.#at];
		this.draw();
		this.#body.querySelector(".lit")?.scrollIntoView({ block: "nearest" });
		if (line && this.#page.progress.isChecked) {
			this.#view.dispatch({
				effects: EditorView.scrollIntoView(this.#view.state.doc.line(line).from, {
					yMargin: 48,
				}),
			});
		}
	}

	draw() {
		const { steps, names, event } = this.trace;
		const at = this.#at;
		const now = steps[at];
		const before = steps[Math.max(0, at - 1)].values;
		const isStale = !this.#page.progress.isChecked;
		const changes = this.#changes(now, before);
		const button = (name, by) =>
			iconButton(name, say(`stepper-${name}`), () => this.go(at + by), {
				"data-name": name,
				"aria-disabled": String(by < 0 ? at === 0 : at === steps.length - 1),
			});
		const variables = names.filter((name) => isVariable(name) && name in now.values);
		const table = (head, some) =>
			some.length > 0 &&
			el(
				"dl",
				{ "aria-label": say(head) },
				some.map((name) => this.#row(name, now, before)),
			);
		this.element.classList.toggle("stale", isStale);
		this.element.ariaLabel = this.#title.textContent = say("step-through");
		redraw(
			this.#top,
			this.#title,
			el("small", {}, say("n-of", { n: at + 1, all: steps.length })),
			iconButton("close", say("close"), () => this.close(), { "data-name": "close" }),
		);
		redraw(
			this.#buttons,
			button("first", -Infinity),
			button("back", -1),
			button("next", 1),
			button("last", Infinity),
		);
		Object.assign(this.#slider, {
			value: at,
			ariaLabel: say("stepper-slider"),
			ariaValueText: this.#captionText,
		});
		this.#caption.replaceChildren(
			...(isStale
				? [say("stepper-stale")]
				: [this.#captionText, el("span", { class: "unseen" }, changes)]),
		);
		redraw(
			this.#body,
			el("p", { class: "stepper-event" }, event),
			el(
				"div",
				{ class: "stepper-card" },
				table(
					"stepper-value",
					names.filter((name) => !isVariable(name) && name !== OUTBOX),
				),
				this.#outbox(now, before),
				table("stepper-variables", variables),
			),
		);
		this.#finding.textContent = this.#findingText;
		this.#view.dispatch({
			effects: putMark.of(isStale ? null : { line: now.line, text: changes }),
		});
	}

	get #captionText() {
		const { steps, ended, cut } = this.trace;
		const { line, branch } = steps[this.#at];
		const ending = ended
			? `ends${cut ? "-cut" : ""}`
			: cut
				? "goes-on"
				: line
					? "stops"
					: "stops-given";
		const key =
			this.#at === steps.length - 1
				? ending
				: this.#at === 0
					? "begins"
					: !line
						? "given"
						: (branch ?? "line");
		return say(`stepper-${key}`, { line });
	}

	// The effect of a step in one line: "vote: 2 → 3".
	#changes({ values, branch, wrong }, before) {
		const sent = values[OUTBOX].length - before[OUTBOX].length;
		const changed = this.trace.names
			.filter((name) => name !== OUTBOX && name in values && values[name] !== before[name])
			// lists are too long
			.filter(
				(name) =>
					wrong.includes(name) ||
					(!values[name].includes(": ") && !before[name]?.includes(": ")),
			);
		return [
			branch !== null && say(`stepper-is-${branch}`),
			sent > 0 && say("stepper-sent", { n: sent }),
			...changed.map(
				(name) =>
					`${labelOf(name)}: ${name in before ? `${shown(before[name])} → ` : ""}${shown(values[name])}`,
			),
		]
			.filter(Boolean)
			.join("; ");
	}

	#row(name, { values, expected, wrong }, before) {
		const value = values[name];
		const isChanged = value !== before[name];
		const isRight = value === expected[name];
		const hasExpected = name in expected && (isChanged || wrong.includes(name));
		return el(
			"div",
			{ class: isChanged && "lit", "data-value": labelOf(name) },
			el("dt", {}, labelOf(name)),
			el(
				"dd",
				{},
				isChanged && name in before && [el("del", {}, shown(before[name])), " → "],
				el("b", {}, shown(value)),
			),
			hasExpected &&
				(isRight
					? el(
							"dd",
							{ class: "right" },
							el("span", { class: "unseen" }, say("stepper-as-expected")),
						)
					: el(
							"dd",
							{ class: wrong.includes(name) && "wrong" },
							say("stepper-expected-value", { value: shown(expected[name]) }),
						)),
		);
	}

	// The messages that this call has sent so far. If they are wrong in the end, the expected ones
	// follow.
	#outbox({ values, expected, wrong }, before) {
		const sent = values[OUTBOX];
		const isWrong = wrong.includes(OUTBOX);
		const wanted = expected[OUTBOX] ?? [];
		const some = isWrong ? sent : sent.slice(0, MOST_MESSAGES);
		const areNew = missingIn(before[OUTBOX], sent);
		const areExtra = missingIn(wanted, sent);
		const areMissing = missingIn(sent, wanted);
		const list = (messages, kindOf) =>
			el(
				"ul",
				{},
				messages.length
					? messages.map((text, i) => el("li", { class: kindOf(i) }, text))
					: el("li", { class: "none" }, say("stepper-empty")),
			);
		return el(
			"div",
			{ class: "stepper-outbox" },
			el("h3", {}, say("stepper-outbox")),
			list(some, (i) => `${areNew[i] ? "lit" : ""} ${isWrong && areExtra[i] ? "wrong" : ""}`),
			("more" in values || some.length < sent.length) && "…",
			isWrong && [
				el("h3", {}, say("stepper-expected")),
				list(wanted, (i) => (areMissing[i] ? "" : "right")),
			],
		);
	}

	// The grader's sentence appears at the line that it names, and at the last step.
	get #findingText() {
		const { steps, step, note, text, ended } = this.trace;
		const { failure } = this.#page.progress.foundOf(this.#step);
		const words =
			step && this.#at === step
				? note
				: this.#at === steps.length - 1 && (text || (ended ? "" : failure?.seen));
		return words || "";
	}
}

// The button for a step's card, or false if its verdict has no trace. The card is drawn after each
// verdict and each choice of a step, so this also closes a stepper that shows another trace.
export function stepperButton(page, step) {
	const { trace } = page.progress.foundOf(step);
	const open = steppers.get(page);
	if (open && open.trace !== trace) open.close();
	steppers.get(page)?.draw();
	return (
		Boolean(trace) &&
		el(
			"button",
			{
				class: "text-button quiet step-through",
				"data-name": "step-through",
				onclick: () => {
					if (!steppers.has(page)) steppers.set(page, new Stepper(page, step, trace));
					steppers.get(page).go(0);
					steppers.get(page).element.focus();
				},
			},
			icon("next"),
			say("step-through"),
		)
	);
}
