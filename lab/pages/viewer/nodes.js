// SPDX-License-Identifier: Apache-2.0
// The state of each node at the cursor, with the logs one below the other, index by index, as in
// the paper's figures.
import { el, refill } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { confText } from "./describe.js";
import { indexesFrom, logEntry, logLegend, logOfRun, stylesIn } from "../parts/log_table.js";

const CELL = 54; // pixels, as in parts.css
const BESIDE = 76; // pixels for the labels in front of the cells, and padding
const FACTS_WIDTH_GUESS = 480; // pixels, until the table has been laid out
const FEWEST_CELLS = 5;
const MOST_CELLS = 60;
const FACTS = ["term", "vote", "lead", "commit", "applied"];

function isConfMember(view, id) {
	return ["v", "o", "l", "ln"].some((part) => view.conf[part].includes(id));
}

// The table cell with a node's election timer.
function timerCell(view, id) {
	const canCampaign = view.role !== "-" && view.role !== "L" && isConfMember(view, id);
	if (!canCampaign || !view.et) {
		return el("td", { class: "clock" }, el("span", { class: "none" }, "–"));
	}

	const bar = el("span", { class: "fill" });
	const share = Math.min(1, view.e / view.et);
	bar.style.width = `${Math.round(share * 100)}%`;
	return el(
		"td",
		{ class: "clock", title: say("clock-title", view.e, view.et) },
		el("span", { class: share >= 0.8 ? "bar late" : "bar", "aria-hidden": "true" }, bar),
		el("span", { class: "numbers" }, `${view.e}/${view.et}`),
	);
}

export class Nodes {
	constructor(app) {
		this.app = app;
		this.head = el("tr");
		this.body = el("tbody");
		this.scroll = el(
			"div",
			{
				class: "nodes-scroll",
				tabindex: "0",
				role: "region",
				"aria-label": say("nodes"),
				"data-own-keys": true,
			},
			el("table", {}, el("thead", {}, this.head), this.body),
		);
		this.legend = el("div");
		// All that have occurred, so that the legend does not flicker.
		this.styles = new Set(["uncommitted", "committed"]);
		this.element = el(
			"section",
			{ class: "nodes" },
			el("header", {}, el("h2", {}, say("nodes")), this.legend),
			this.scroll,
		);
	}

	// Returns the indexes that fit, which are the last ones.
	window(views) {
		const last = Math.max(1, ...views.map((v) => v.last));
		const first = Math.min(...views.map((v) => Math.min(v.first, v.last + 1)));
		const facts = [...this.head.children]
			.slice(0, -1)
			.reduce((sum, column) => sum + column.offsetWidth, 0);
		const before = (this.head.firstChild ? facts : FACTS_WIDTH_GUESS) + BESIDE;
		const fitting = Math.floor((this.scroll.clientWidth - before) / CELL);
		const count = Math.min(MOST_CELLS, Math.max(FEWEST_CELLS, fitting));
		return { high: last, low: Math.max(first, last - count + 1) };
	}

	update() {
		const { run, cursor } = this.app;
		const views = run.ids.map((_, place) => run.viewAt(place, cursor));
		if (!views.length) return;

		const range = this.window(views);
		this.head.replaceChildren(...this.headings(range));
		const rows = this.app.rowOrder.map((place) => this.row(place, views[place], range));
		this.body.replaceChildren(...rows);

		for (const style of stylesIn(this.body)) this.styles.add(style);
		const styles = [...this.styles];
		refill(this.legend, styles.join(), () => [logLegend(styles)]);
	}

	headings({ low, high }) {
		const facts = ["node", ...FACTS, "clock"].map((name) =>
			el("th", { scope: "col", class: `col-${name}` }, say(`col-${name}`)),
		);

		const indexes = el("span", { class: "cells log-table" });
		indexes.append(el("span", { class: "cell-before" }, say("log-index")));
		for (let index = low; index <= high; index++) {
			indexes.append(el("span", { class: "log-index" }, String(index)));
		}
		return [...facts, el("th", { scope: "col", class: "log" }, indexes)];
	}

	// Whether the event at the cursor happens at this node.
	hasEvent(place) {
		return place === this.app.run.place[this.app.cursor];
	}

	row(place, view, range) {
		const { run, chosen } = this.app;
		let classes = "";
		if (this.hasEvent(place)) classes += "here ";
		if (place === chosen) classes += "chosen ";
		if (view.role === "-") classes += "is-down";

		return el(
			"tr",
			{ class: classes },
			el("th", { scope: "row", title: confText(view.conf) }, this.nameButton(place, view)),
			FACTS.map((name) => this.fact(place, view, name)),
			timerCell(view, run.ids[place]),
			el("td", { class: "log" }, this.log(place, view, range)),
		);
	}

	nameButton(place, view) {
		const { app } = this;
		const id = app.run.ids[place];
		const role = view.role === "-" ? "down" : view.role;
		const badge = el("span", { class: `badge role-${role}` }, app.run.nameOf(id));

		const name = el("span", { class: "role-name" }, say(`role-${view.role}`));
		if (view.learner) name.append(el("small", {}, say("learner")));
		if (!isConfMember(view, id)) name.append(el("small", {}, say("outside")));
		if (view.conf.o.length) name.append(el("small", { class: "conf" }, confText(view.conf)));

		const props = {
			type: "button",
			class: "node-name",
			"aria-pressed": String(place === app.chosen),
			onclick: () => app.choose(place),
		};
		return el("button", props, badge, name);
	}

	fact(place, view, name) {
		const { run, cursor } = this.app;
		const isNodeId = name === "vote" || name === "lead";
		const value = name === "vote" ? run.voteAt(place, cursor) : view[name];
		let text = String(value);
		if (isNodeId) text = value ? run.nameOf(value) : "–";
		const cell = el("td", { "data-label": say(`col-${name}`), class: `fact ${name}` }, text);

		const before =
			name === "vote" ? run.voteAt(place, cursor - 1) : run.previous[cursor]?.[name];
		const hasChanged = this.hasEvent(place) && value !== before;
		if (hasChanged && view.role !== "-" && run.events[cursor].k !== "start") {
			cell.classList.add("changed");
		}
		return cell;
	}

	log(place, view, { low, high }) {
		const { run, cursor } = this.app;
		const { entryAt } = logOfRun(run, place, cursor, indexesFrom(low, high));
		const change = run.events[cursor]?.s?.log;
		const firstFresh = this.hasEvent(place) && change ? change.from : Infinity;

		const before = el("span", { class: "cell-before" });
		if (view.first < low) {
			before.title = say("earlier");
			before.append("…");
		}

		const log = el("span", { class: "cells log-table" }, before);
		for (let index = low; index <= high; index++) {
			const isFresh = firstFresh <= index && index <= view.last;
			const marks = isFresh ? ["changed"] : [];
			log.append(logEntry(index, { ...entryAt(index), marks }));
		}
		return log;
	}
}
