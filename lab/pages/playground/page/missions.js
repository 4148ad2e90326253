// SPDX-License-Identifier: Apache-2.0
// The list of missions, and the current mission. Their texts are in the page. The engine's updates
// report the progress.
import { el, icon, keepNames, keptNames } from "../../parts/dom.js";
import { textButton } from "../../parts/widgets.js";
import { inLanguage, say } from "../../parts/words.js";
import { blanks } from "../../stage/missing.js";

const KEPT_DONE = "raftlab-playground-missions";
const catalogue = JSON.parse(document.getElementById("missions")?.textContent || "[]");

export const missionOf = (name) => catalogue.find((mission) => mission.name === name);

export class Missions {
	// on: { begin(mission), leave(), answer(mission) }. answer returns { done, read } for a mission
	// with packed texts.
	constructor(on) {
		this.on = on;
		this.element = el("section", {
			class: "missions",
			id: "missions-panel",
			"aria-label": say("missions"),
		});
		this.hints = 0;
		this.state = null;
		this.reached = keptNames(KEPT_DONE);
	}

	get first() {
		return catalogue[0];
	}

	// Enters the mission that the new run's text names.
	enter(name) {
		this.current = catalogue.find((mission) => mission.name === name) ?? null;
		this.hints = 0;
		this.state = null;
		this.answer = null;
		this.build();
	}

	// Returns whether a stage has just been reached.
	async update(state) {
		const before = this.state;
		this.state = state;
		if (
			!this.current ||
			!state ||
			(before && JSON.stringify(before) === JSON.stringify(state))
		) {
			return;
		}
		if (state.done && !before?.done) {
			this.reached.add(this.current.name);
			keepNames(KEPT_DONE, this.reached);
			this.answer = await this.on.answer(this.current);
		}
		this.build();
		if (state.done && !before?.done)
		// on a phone, the mission may be out of view
		{
			(
				this.element.querySelector(".changed") ?? this.element.querySelector(".well-done")
			)?.scrollIntoView({ block: "nearest" });
		}
	}

	build() {
		this.element.hidden = !catalogue.length;
		this.element.replaceChildren(
			...(this.current ? this.underWay() : this.list()).filter(Boolean),
		);
	}

	list() {
		const item = (mission, i) =>
			el(
				"li",
				{},
				el(
					"button",
					{
						type: "button",
						class: this.reached.has(mission.name) ? "mission done" : "mission",
						"data-mission": mission.name,
						onclick: () => this.on.begin(mission),
					},
					el(
						"span",
						{ class: "number", "aria-hidden": "true" },
						this.reached.has(mission.name) ? "✓" : String(i + 1),
					),
					el(
						"span",
						{},
						inLanguage(mission.title),
						this.reached.has(mission.name) &&
							el("span", { class: "unseen" }, ` (${say("mission-done")})`),
					),
				),
			);
		const tasks = catalogue.filter((mission) => !mission.bug);
		const bugs = catalogue.filter((mission) => mission.bug);
		const other = (name, sign) =>
			el(
				"button",
				{
					type: "button",
					class: "mission",
					"data-mission": name,
					onclick: () => this.on.begin({ name }),
				},
				el("span", { class: "number", "aria-hidden": "true" }, sign),
				el("span", {}, say(name)),
			);
		return [
			el("h2", {}, say("missions")),
			other("tour", icon("play")),
			bugs.length > 0 && other("ask", "?"),
			el("ol", {}, ...tasks.map(item)),
			bugs.length > 0 && el("h2", {}, say("bugs")),
			bugs.length > 0 && el("p", { class: "soft" }, say("bugs-why")),
			bugs.length > 0 && el("ol", { class: "bugs" }, ...bugs.map(item)),
		];
	}

	// Shows the changed lines in the raft.c of a bug, without their common indentation, so that
	// they fit a narrow column. In a step of the lab, students see only the wrong lines, and only
	// after they have written that step.
	changed({ function: name, was: right, is, step }) {
		if (!is) return [el("p", {}, say("changed-hidden", name))];
		if (blanks.empty.includes(step)) return [el("p", {}, say("changed-step", step))];
		const was = step && blanks.student ? [] : right;
		const wide = [...is, ...was].map((text) => text.replaceAll("\t", "    "));
		const margin = Math.min(
			...wide.filter((text) => text.trim()).map((text) => text.search(/\S/)),
		);
		const lines = wide.map((text, i) => [i < is.length ? "is" : "was", text.slice(margin)]);
		return [
			el("p", {}, say("changed", name)),
			el(
				"pre",
				{ class: "changed" },
				...lines.map(([mark, text]) =>
					el(
						"code",
						{ class: mark },
						`${mark === "was" ? "✓" : "✗"} `,
						...text
							.split(/(->)/)
							.map((part) =>
								part === "->" ? el("span", { class: "arrow" }, part) : part,
							),
						"\n",
					),
				),
			),
		];
	}

	underWay() {
		const { current, state, hints } = this;
		const done = state?.done;
		const next = catalogue[catalogue.indexOf(current) + 1];
		const texts = this.answer ?? current;
		const count =
			state?.best === undefined
				? state?.moves > 0 && say("moves", state.moves)
				: say("moves-best", state.moves, state.best);
		return [
			el(
				"p",
				{ class: "kicker" },
				say(current.bug ? "bug" : "mission"),
				count && el("span", { class: "moves" }, count),
			),
			el("h2", {}, inLanguage(current.title)),
			!(done && current.bug) && el("p", {}, inLanguage(current.task)),
			current.stages?.length > 0 &&
				el(
					"ul",
					{ class: "stages" },
					...current.stages.map((stage, i) =>
						el(
							"li",
							{ class: i < (state?.reached ?? 0) ? "done" : "" },
							inLanguage(stage),
						),
					),
				),
			!done &&
				!current.bug &&
				blanks.atWork &&
				blanks.empty.length > 0 &&
				el("p", { class: "soft" }, say("play-finished")),
			!done &&
				current.hints.length > 0 &&
				el(
					"div",
					{ class: "tips" },
					...current.hints
						.slice(0, hints)
						.map((hint) => el("p", { class: "tip-text" }, inLanguage(hint))),
					hints < current.hints.length &&
						textButton(hints ? "more-tips" : "tip", () => this.tip(), { id: "tip" }),
				),
			done &&
				el(
					"div",
					{ class: "reached", role: "status" },
					el("p", { class: "well-done" }, say("well-done")),
					texts.changed?.flatMap(this.changed),
					texts.done && el("p", {}, inLanguage(texts.done)),
					texts.read?.length > 0 &&
						el(
							"ul",
							{ class: "read" },
							...texts.read.map((place) => el("li", {}, inLanguage(place))),
						),
				),
			el(
				"div",
				{ class: "row" },
				done &&
					next &&
					el(
						"button",
						{
							type: "button",
							class: "text-button main",
							id: "next-mission",
							onclick: () => this.on.begin(next),
						},
						say("next-mission"),
					),
				textButton("again", () => this.on.begin(current), { id: "again" }),
				textButton("all-missions", () => this.on.leave(), { id: "leave" }),
			),
		];
	}

	tip() {
		this.hints++;
		this.build();
		(this.element.querySelector("#tip") ?? this.element.querySelector("#again")).focus();
	}
}
