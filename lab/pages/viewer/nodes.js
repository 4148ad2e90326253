// SPDX-License-Identifier: Apache-2.0
// The state of each node at the cursor, with the logs one below the other, index by index, as in
// the paper's figures.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { confText } from "./describe.js";
import { TERM_COLOURS } from "../parts/kinds.js";

const CELL = 40; // pixels, as in parts.css
const BESIDE = 76; // pixels for the labels in front of the cells, and padding
const FACTS = ["term", "vote", "lead", "commit", "applied"];

function member(view, id) {
	return ["v", "o", "l", "ln"].some((part) => view.conf[part].includes(id));
}

function clock(view, id) {
	if (view.role === "-" || !member(view, id) || view.role === "L" || !view.et) {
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

function stateOf(view, index) {
	const words = [
		say(
			index <= view.applied
				? "key-applied"
				: index <= view.commit
					? "key-committed"
					: "key-uncommitted",
		),
	];
	if (index > view.stable) words.push(say("key-unstable"));
	return words.join(", ");
}

function cellOf(view, index, cell, fresh) {
	const [term, label] = cell;
	const names = [
		"cell",
		`term-${((term % TERM_COLOURS) + TERM_COLOURS) % TERM_COLOURS}`,
		index <= view.commit && "committed",
		index <= view.applied && "applied",
		index > view.stable && "unstable",
		fresh && "fresh",
	];
	return el(
		"span",
		{
			class: names.filter(Boolean).join(" "),
			title: say("cell", index, term, stateOf(view, index), label || say("cell-empty")),
		},
		el("span", { class: "cell-term" }, String(term)),
		el("span", { class: "cell-label" }, label || "·"),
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
		this.element = el(
			"section",
			{ class: "nodes" },
			el("header", {}, el("h2", {}, say("nodes")), this.key()),
			this.scroll,
		);
	}

	// The legend of the cells.
	key() {
		const sample = (names, text) =>
			el(
				"span",
				{ class: "key" },
				el("span", { class: `cell small term-2 ${names}`, "aria-hidden": "true" }, "3"),
				text,
			);
		return el(
			"div",
			{ class: "keys" },
			sample("", say("key-uncommitted")),
			sample("committed", say("key-committed")),
			sample("committed applied", say("key-applied")),
			sample("unstable", say("key-unstable")),
			sample("compacted", say("key-compacted")),
		);
	}

	// Returns the indexes that fit, which are the last ones.
	window(views) {
		const last = Math.max(1, ...views.map((v) => v.last));
		const first = Math.min(...views.map((v) => Math.min(v.first, v.last + 1)));
		const facts = [...this.head.children]
			.slice(0, -1)
			.reduce((sum, column) => sum + column.offsetWidth, 0);
		const before = (this.head.firstChild ? facts : 480) + BESIDE;
		const capacity = Math.max(6, Math.floor((this.scroll.clientWidth - before) / CELL));
		return { high: last, low: Math.max(first, last - Math.min(60, capacity) + 1) };
	}

	update() {
		const { app } = this;
		const { run, cursor } = app;
		const views = run.ids.map((_, i) => run.viewAt(i, cursor));
		if (!views.length) return;
		const { low, high } = this.window(views);
		const change = run.events[cursor]?.s?.log;
		const indexes = Array.from({ length: Math.max(0, high - low + 1) }, (_, k) => low + k);
		const columns = ["node", ...FACTS, "clock"].map((name) =>
			el("th", { scope: "col", class: `col-${name}` }, say(`col-${name}`)),
		);
		this.head.replaceChildren(
			...columns,
			el(
				"th",
				{ scope: "col", class: "log" },
				el(
					"span",
					{ class: "cells" },
					el("span", { class: "cell-before" }, say("col-log")),
					...indexes.map((i) => el("span", { class: "index" }, String(i))),
				),
			),
		);
		this.body.replaceChildren(
			...run.ids.map((id, place) => {
				const fresh = place === run.place[cursor] && change ? change.from : Infinity;
				return this.row(id, place, views[place], low, indexes, fresh);
			}),
		);
	}

	row(id, place, view, low, indexes, fresh) {
		const { app } = this;
		const { run, cursor } = app;
		const down = view.role === "-";
		const old = place === run.place[cursor] ? run.previous[cursor] : view;
		const cells = run.cellsAt(place, cursor, low, indexes[indexes.length - 1] ?? 0);
		const hasEarlier = view.first < low;
		const before = el(
			"span",
			{ class: "cell-before", title: hasEarlier && say("earlier") },
			hasEarlier && "…",
		);
		const compact = indexes.filter((i) => i < view.first);
		const log = el(
			"span",
			{ class: "cells" },
			before,
			...compact.map((i, k) =>
				el(
					"span",
					{ class: "cell compacted", title: say("compacted-title", view.first - 1) },
					k === compact.length - 1 ? String(i) : "",
				),
			),
			...indexes
				.filter((i) => i >= view.first)
				.map((i) =>
					cells.has(i)
						? cellOf(view, i, cells.get(i), i >= fresh)
						: el("span", { class: "cell none" }),
				),
		);
		const facts = FACTS.map((name) => {
			const value = name === "vote" || name === "lead" ? view[name] || "–" : view[name];
			return el(
				"td",
				{
					"data-label": say(`col-${name}`),
					class: `fact ${name}${!down && view[name] !== old[name] && run.events[cursor].k !== "start" ? " changed" : ""}`,
				},
				String(value),
			);
		});
		return el(
			"tr",
			{
				class: `${place === run.place[cursor] ? "here " : ""}${place === app.chosen ? "chosen " : ""}${down ? "is-down" : ""}`,
			},
			el(
				"th",
				{ scope: "row", title: confText(view.conf) },
				el(
					"button",
					{
						type: "button",
						class: "node-name",
						"aria-pressed": String(place === app.chosen),
						onclick: () => app.choose(place),
					},
					el("span", { class: `badge role-${down ? "down" : view.role}` }, String(id)),
					el(
						"span",
						{ class: "role-name" },
						say(`role-${view.role}`),
						view.learner && el("small", {}, say("learner")),
						!member(view, id) && el("small", {}, say("outside")),
						view.conf.o.length > 0 &&
							el("small", { class: "conf" }, confText(view.conf)),
					),
				),
			),
			...facts,
			clock(view, id),
			el("td", { class: "log" }, log),
		);
	}
}
