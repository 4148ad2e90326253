// SPDX-License-Identifier: Apache-2.0
// The part that you read first: which property broke and how that happened, or the points to
// notice.
import { el, icon } from "../parts/dom.js";
import { copyButton } from "../parts/widgets.js";
import { say, inLanguage, languageName } from "../parts/words.js";
import { brokeText, promiseOf } from "./describe.js";
import { timeText, timeWord } from "./diagram.js";

const cardSign = (sign) => el("span", { class: "sign", "aria-hidden": "true" }, sign);

// A button that goes to an event, as the key does.
function jumpButton(app, event, id, word, key) {
	const where = say(
		timeWord(app.run, "where"),
		event,
		timeText(app.run, app.run.times[event] ?? 0),
	);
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
		const heading = el("h2", {}, cardSign("✓"), say("no-failure"));
		return el("section", { class: "card good" }, heading);
	}

	const { name, rest } = promiseOf(failure);
	const jump = jumpButton(app, failure.event, "jump", "jump-failure", "f");
	return el(
		"section",
		{ class: "card bad", "aria-labelledby": "broken" },
		el("p", { class: "kicker" }, cardSign("✗"), say("broken"), jump),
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

	const title = el("span", { id: "left-path" }, say("left-path"));
	const jump = jumpButton(app, left.event, "jump-left", "jump-left", "p");
	const steps = left.steps.map(({ name, line }) =>
		el("p", {}, app.source.link(line, name) ?? name),
	);
	return el(
		"section",
		{ class: "card left-path", "aria-labelledby": "left-path" },
		el("p", { class: "kicker" }, cardSign("↯"), title, jump),
		el(
			"dl",
			{},
			el("dt", {}, say("reference")),
			el("dd", {}, inLanguage(left.reference)),
			el("dt", {}, say("yours")),
			el("dd", { class: "violation" }, inLanguage(left.yours)),
			el("dt", {}, say("mistake-in")),
			el("dd", {}, steps),
		),
	);
}

function explanationItem(app, line, number) {
	const { run } = app;
	const time = line.time ?? run.times[line.event] ?? 0;
	const title = say(timeWord(run, "tick-at"), timeText(run, time));
	const button = el(
		"button",
		{ type: "button", onclick: () => app.go(line.event, { near: true }), "data-line": number },
		el("span", { class: "at-time", title }, timeText(run, time, 0.1)),
		el("span", { class: "sentence" }, line.text),
	);
	return el("li", {}, button);
}

function explanationTitle(app) {
	if (app.unexplained) return say("explanation-leaders");
	return say(app.run.failure ? "explanation" : "explanation-good");
}

function replayCommand({ run, toast }) {
	return el(
		"div",
		{ class: "command" },
		el("code", { tabindex: "0" }, run.command),
		copyButton(() => run.command, toast, { id: "copy-command" }),
	);
}

export class Explanation {
	constructor(app) {
		this.app = app;
		this.lines = app.run.explanation[languageName()];
		this.items = this.lines.map((line, i) => explanationItem(app, line, i));
		this.element = el(
			"div",
			{ class: "explanation-column" },
			failureCard(app),
			leftCard(app),
			this.chapters(),
		);
	}

	chapters() {
		const { app, items } = this;
		const chapters = el("div", { class: "chapters" });
		const add = (name, title, content) => {
			chapters.append(el("section", { class: name }, el("h2", {}, title), content));
		};

		const about = inLanguage(app.run.about);
		if (about) add("about", say("about"), el("p", {}, about));
		if (items.length) add("explanation", explanationTitle(app), el("ol", {}, items));
		if (app.run.command) add("replay", say("replay"), replayCommand(app));
		return chapters;
	}

	// Marks the explanation's last line at or before the cursor. When that line changes, it is
	// scrolled into view.
	update() {
		const now = this.lines.findLastIndex((line) => line.event <= this.app.cursor);
		const hasFailed = Boolean(this.app.run.failure);
		this.items.forEach((item, i) => {
			item.classList.toggle("now", i === now);
			item.classList.toggle("exactly", this.lines[i].event === this.app.cursor);
			item.classList.toggle("last", hasFailed && i === this.items.length - 1);
			item.firstChild.toggleAttribute("aria-current", i === now);
		});

		const hasMoved = this.current !== undefined && this.current !== now;
		if (hasMoved && now >= 0) this.reveal(this.items[now]);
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
