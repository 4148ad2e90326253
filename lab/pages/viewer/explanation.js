// SPDX-License-Identifier: Apache-2.0
// The part that you read first: which property broke and how that happened, or the points to
// notice.
import { el, icon } from "../parts/dom.js";
import { copyButton } from "../parts/widgets.js";
import { say, inLanguage, languageName } from "../parts/words.js";
import { brokeText, promiseOf } from "./describe.js";
import { timeText } from "./diagram.js";

// A button that goes to an event, as the key does.
function jumpButton(app, event, id, word, key) {
	const where = say("where", event, timeText(app.run, app.run.times[event] ?? 0));
	const onclick = () => app.go(event, { near: true });
	return el(
		"button",
		{
			type: "button",
			class: "jump",
			id,
			"aria-label": `${say(word)}: ${where}`,
			title: `${say(word)} (${key})`,
			onclick,
		},
		icon("target"),
		where,
	);
}

function failureCard(app) {
	const { run } = app;
	const { failure } = run;
	if (!failure) {
		return el(
			"section",
			{ class: "card good" },
			el(
				"h2",
				{},
				el("span", { class: "sign", "aria-hidden": "true" }, "✓"),
				say("no-failure"),
			),
		);
	}
	const { name, rest } = promiseOf(failure);
	return el(
		"section",
		{ class: "card bad", "aria-labelledby": "broken" },
		el(
			"p",
			{ class: "kicker" },
			el("span", { class: "sign", "aria-hidden": "true" }, "✗"),
			say("broken"),
			jumpButton(app, failure.event, "jump", "jump-failure", "f"),
		),
		el("h2", { id: "broken" }, name),
		el(
			"dl",
			{},
			el("dt", {}, say("promise")),
			el("dd", { class: "promise" }, rest),
			el("dt", {}, say("happened")),
			el("dd", { class: "violation" }, brokeText(run)),
		),
	);
}

// Shows the first difference from the reference, and the steps that contain the mistake.
function leftCard(app) {
	const { run } = app;
	const { left } = run;
	if (!left) return null;
	return el(
		"section",
		{ class: "card left-path", "aria-labelledby": "left-path" },
		el(
			"p",
			{ class: "kicker" },
			el("span", { class: "sign", "aria-hidden": "true" }, "↯"),
			el("span", { id: "left-path" }, say("left-path")),
			jumpButton(app, left.event, "jump-left", "jump-left", "p"),
		),
		el(
			"dl",
			{},
			el("dt", {}, say("reference")),
			el("dd", {}, inLanguage(left.reference)),
			el("dt", {}, say("yours")),
			el("dd", { class: "violation" }, inLanguage(left.yours)),
			el("dt", {}, say("mistake-in")),
			el(
				"dd",
				{},
				...left.steps.map(({ name, line }) =>
					el("p", {}, app.source.link(line, name) ?? name),
				),
			),
		),
	);
}

export class Explanation {
	constructor(app) {
		this.app = app;
		const { run } = app;
		const lines = run.explanation[languageName()];
		const about = inLanguage(run.about);
		this.items = lines.map((line, i) =>
			el(
				"li",
				{},
				el(
					"button",
					{
						type: "button",
						onclick: () => app.go(line.event, { near: true }),
						"data-line": i,
					},
					el(
						"span",
						{
							class: "at-time",
							title: say("tick-at", timeText(run, run.times[line.event] ?? 0)),
						},
						timeText(run, run.times[line.event] ?? 0, 0.1),
					),
					el("span", { class: "sentence" }, line.text),
				),
			),
		);
		this.lines = lines;
		this.element = el(
			"div",
			{ class: "explanation-column" },
			failureCard(app),
			leftCard(app),
			el(
				"div",
				{ class: "chapters" },
				about &&
					el(
						"section",
						{ class: "about" },
						el("h2", {}, say("about")),
						el("p", {}, about),
					),
				lines.length > 0 &&
					el(
						"section",
						{ class: "explanation" },
						el(
							"h2",
							{},
							say(
								app.unexplained
									? "explanation-leaders"
									: run.failure
										? "explanation"
										: "explanation-good",
							),
						),
						el("ol", {}, ...this.items),
					),
				run.command &&
					el(
						"section",
						{ class: "replay" },
						el("h2", {}, say("replay")),
						el(
							"div",
							{ class: "command" },
							el("code", { tabindex: "0" }, run.command),
							copyButton(() => run.command, app.toast, { id: "copy-command" }),
						),
					),
			),
		);
	}

	// Marks the explanation's last line at or before the cursor. When that line changes, it is
	// scrolled into view.
	update() {
		const now = this.lines.findLastIndex((line) => line.event <= this.app.cursor);
		this.items.forEach((item, i) => {
			item.classList.toggle("now", i === now);
			item.classList.toggle("exactly", this.lines[i].event === this.app.cursor);
			item.classList.toggle(
				"last",
				i === this.items.length - 1 && Boolean(this.app.run.failure),
			);
			item.firstChild.toggleAttribute("aria-current", i === now);
		});
		if (this.current !== undefined && this.current !== now && now >= 0) {
			this.reveal(this.items[now]);
		}
		this.current = now;
	}

	reveal(item) {
		const { element } = this;
		const box = element.getBoundingClientRect();
		const { top, bottom } = item.getBoundingClientRect();
		if (top < box.top) element.scrollTop += top - box.top - 8;
		else if (bottom > box.bottom) element.scrollTop += bottom - box.bottom + 8;
	}
}
