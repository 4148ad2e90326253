// SPDX-License-Identifier: Apache-2.0
// The two bars above the diagram: the page's header, and the buttons that move through the run.
import { el, icon, iconButton } from "../parts/dom.js";
import { pageTools } from "../parts/widgets.js";
import { inLanguage, say } from "../parts/words.js";
import { timeText, timeWord } from "./diagram.js";

const BUTTON_ZOOM = 1.6;

const lastEventOf = (run) => Math.max(0, run.count - 1);

// Lists the options that the run has set. Returns null if there are none.
function runOptions(run) {
	const options = run.options.filter(([, value]) => value !== "0" && value !== "");
	if (!options.length) return null;

	const items = options.map(([name, value]) => el("code", {}, `${name}=${value}`));
	return el(
		"details",
		{ class: "options" },
		el("summary", {}, say("options")),
		el("span", { class: "option-list" }, items),
	);
}

function runFacts(run) {
	const facts = [
		say("count-nodes", run.ids.length),
		say("count-events", lastEventOf(run).toLocaleString("en")),
	];
	if (run.seed) facts.push(say("seed", run.seed));

	const items = facts.map((fact) => el("span", {}, fact));
	return el("p", { class: "facts" }, items, runOptions(run));
}

export function viewerHeader(app) {
	const title = inLanguage(app.run.title);
	const heading = el("h1", { title }, title || say("viewer"));
	const tools = pageTools(
		() => app.switchLanguage(),
		() => app.help.toggle(),
	);
	return el(
		"header",
		{ class: "top" },
		el("div", { class: "titles" }, heading, runFacts(app.run)),
		el("div", { class: "tools" }, tools),
	);
}

export class Toolbar {
	constructor(app) {
		const button = (id, iconName, onclick) => iconButton(iconName, say(id), onclick, { id });

		this.app = app;
		this.playButton = button("play", "play", () => app.play());
		this.counter = el("output", { class: "counter", id: "counter" });
		this.hint = el("span", { class: "hint", hidden: true }, say("counted"));
		this.axisButton = el(
			"button",
			{
				type: "button",
				class: "text-button with-icon",
				id: "axis",
				onclick: () => app.switchAxis(),
			},
			icon("axis"),
			el("span"),
		);

		const cursorButtons = [
			button("first", "first", () => app.go(0)),
			button("back", "back", () => app.step(-1)),
			this.playButton,
			button("next", "next", () => app.step(1)),
			button("last", "last", () => app.go(app.run.count - 1)),
		];
		const viewButtons = [
			this.axisButton,
			button("zoom-out", "out", () => app.zoom(1 / BUTTON_ZOOM)),
			button("zoom-in", "in", () => app.zoom(BUTTON_ZOOM)),
			button("fit", "fit", () => app.fit()),
		];
		this.element = el(
			"div",
			{ class: "bar", role: "toolbar", "aria-label": say("diagram") },
			el("div", { class: "bar-group" }, cursorButtons),
			this.counter,
			this.hint,
			el("div", { class: "bar-group end" }, viewButtons),
		);
	}

	update() {
		const { run, axis, cursor, chosen, playing } = this.app;

		const axisName = say(`axis-${axis.mode}`);
		this.axisButton.lastChild.textContent = axisName;
		this.axisButton.title = say("axis-label", axisName);

		const action = playing ? "pause" : "play";
		this.playButton.replaceChildren(icon(action));
		this.playButton.setAttribute("aria-label", say(action));

		const time = timeText(run, run.times[cursor] ?? 0);
		this.counter.replaceChildren(
			el("span", {}, el("b", {}, String(cursor)), ` / ${lastEventOf(run)}`),
			el("span", { class: "tick-at" }, say(timeWord(run, "tick-at"), time)),
		);
		if (chosen >= 0) {
			this.counter.append(el("span", { class: "only" }, say("of-node", run.nameAt(chosen))));
		}
	}
}
