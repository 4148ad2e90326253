// SPDX-License-Identifier: Apache-2.0
// All logs in one table, aligned by index. Only the visible part of a long log is in the document.
// The table follows the newest entries until you scroll back.
import { el, keep, kept } from "../parts/dom.js";
import { TERM_COLOURS } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";
import { languageName, say } from "../parts/words.js";
import "./stage_words.js";

const FIRST_INDEX = 2; // a new cluster's log begins there
const INDEXES = 20;
const BELOW = 10; // pixels of the row of indexes, and below the last one
const LOWEST = 26;
const HIGHEST = 54;
const IN_LECTURE = 100; // pixels of a row
const BROAD = 11; // the table is at least this many row heights wide
const TALL_ROW_PX = 36; // pixels of a row that has room for the term above the value
const AROUND = 2; // entries beyond what is in view
const KEPT_PROGRESS = "raftlab-playground-progress";

export class Logs {
	// scrolled() is called when the table must be drawn again.
	constructor(scrolled) {
		const key = (names, word) =>
			el(
				"span",
				{ class: "log-key" },
				el("i", { class: `entry ${names}`, "aria-hidden": "true" }),
				say(word),
			);
		this.rows = el("div", { class: "log-rows", role: "table", "aria-label": say("logs") });
		this.scroll = el(
			"div",
			{
				class: "log-scroll",
				tabindex: "0",
				id: "log-scroll",
				role: "region",
				"aria-label": say("logs"),
			},
			this.rows,
		);
		this.button = el(
			"button",
			{
				type: "button",
				class: "text-button",
				id: "progress",
				title: `${say("progress-why")} (n)`,
				onclick: () => this.switchProgress(),
			},
			el("span", { class: "next" }, "next"),
			el("span", { class: "match" }, "match"),
		);
		this.element = el(
			"section",
			{ class: "logs", id: "logs" },
			this.scroll,
			el(
				"div",
				{ class: "log-keys" },
				el(
					"div",
					{},
					key("", "key-uncommitted"),
					key("committed", "key-committed"),
					key("committed applied", "key-applied"),
					el(
						"span",
						{ class: "log-key", title: say("key-first-why") },
						el("b", {}, "·"),
						say("key-first"),
					),
				),
				this.button,
			),
		);
		Object.assign(this, { follows: true, left: 0, width: 0, height: 0 });
		this.scroll.addEventListener(
			"scroll",
			() => {
				if (this.scroll.scrollLeft === this.left) return;
				this.follows = this.scroll.scrollLeft + this.width >= this.scroll.scrollWidth - 4;
				this.key = "";
				scrolled();
			},
			{ passive: true },
		);
		this.showProgress(kept(KEPT_PROGRESS) === "1");
	}

	showProgress(is) {
		this.hasProgress = is;
		this.button.setAttribute("aria-pressed", String(is));
		this.key = "";
	}

	switchProgress() {
		this.showProgress(!this.hasProgress);
		keep(KEPT_PROGRESS, this.hasProgress ? "1" : "0");
	}

	resized() {
		this.width = this.scroll.clientWidth;
		this.height = this.scroll.clientHeight;
	}

	// The visible state of a node.
	cacheKey({ run, event }, { id, view, place }) {
		return [
			id,
			view.role,
			view.first,
			view.last,
			view.commit,
			view.applied,
			lastAtMost(run.before[place].logEvents, event),
		].join(" ");
	}

	// Shows the logs of a moment.
	draw(scene, isLecture) {
		const nodes = scene.nodes.filter((node) => node.isSeen);
		const known = this.hasProgress ? scene.progress() : new Map();
		const key = [
			this.width,
			this.height,
			isLecture,
			languageName(),
			...nodes.map((node) => this.cacheKey(scene, node)),
			...[...known.values()].map(({ match, next }) => `${match} ${next}`),
		].join();
		if (this.key === key || !this.width) return;
		this.key = key;
		const last = Math.max(
			FIRST_INDEX,
			...nodes.map(({ view }) => view.last),
			...[...known.values()].map(({ next }) => next),
		);
		const chars = 2 + String(scene.run.ops.length).length;
		const indexes = this.layOut(nodes.length, last, chars, isLecture);
		this.rows.replaceChildren(
			el(
				"div",
				{ class: "log-row", role: "row" },
				el("span", { class: "log-node", role: "columnheader", "aria-label": say("node") }),
				el("span", { class: "log-before", "aria-hidden": "true" }),
				...indexes.map((i) =>
					el("span", { class: "log-index", role: "columnheader" }, String(i)),
				),
			),
			...nodes.map((node) => this.row(scene, node, indexes, known.get(node.id))),
		);
	}

	// Makes the rows as high as the room allows, and the cells wide enough for clients' values.
	// Returns: the indexes that are in view.
	layOut(rows, last, chars, isLecture) {
		const { scroll, element, width } = this;
		const high = Math.floor(
			Math.max(
				LOWEST,
				Math.min(
					isLecture ? IN_LECTURE : HIGHEST,
					width / BROAD,
					(this.height - INDEXES - BELOW) / rows,
				),
			),
		);
		const isTall = high >= TALL_ROW_PX;
		const wide = Math.round(isTall ? high * Math.max(0.9, 0.26 * chars) + 12 : 8 * chars + 24);
		const beside = high + 4;
		this.chars = chars;
		element.classList.toggle("roomy", isTall);
		for (const [name, value] of [
			["high", `${high}px`],
			["wide", `${wide}px`],
			["beside", `${beside}px`],
			["rows", rows],
		]) {
			element.style.setProperty(`--${name}`, value);
		}
		this.rows.style.width = `${beside + (last - FIRST_INDEX + 1) * wide}px`;
		if (this.follows) scroll.scrollLeft = scroll.scrollWidth;
		this.left = scroll.scrollLeft;
		const low = Math.max(FIRST_INDEX, FIRST_INDEX + Math.floor(this.left / wide) - AROUND);
		const end = Math.min(last, low + Math.ceil(width / wide) + 2 * AROUND);
		element.style.setProperty("--before", `${(low - FIRST_INDEX) * wide}px`);
		return Array.from({ length: end - low + 1 }, (_, k) => low + k);
	}

	row(scene, { id, place, view, isUp }, indexes, known) {
		const cells = scene.run.cellsAt(place, scene.event, indexes[0], indexes.at(-1));
		return el(
			"div",
			{ class: isUp ? "log-row" : "log-row is-down", role: "row", "data-log": id },
			el(
				"span",
				{ class: "log-node", role: "rowheader" },
				el("b", { class: `role-${isUp ? view.role : "down"}` }, String(id)),
			),
			el("span", { class: "log-before", "aria-hidden": "true" }),
			...indexes.map((i) => this.entry(scene, view, i, cells.get(i), known)),
		);
	}

	entry(scene, view, index, cell, known) {
		const marks = `${known?.match === index ? " match" : ""}${known?.next === index ? " next" : ""}`;
		if (!cell) {
			// no entry, or the snapshot has replaced it
			const isCompacted = index < view.first;
			return el("span", {
				class: `entry ${isCompacted ? "compacted" : "none"}${marks}`,
				role: "cell",
				title: isCompacted && say("key-compacted"),
			});
		}
		const [term, label] = cell;
		const isApplied = index <= view.applied;
		const isCommitted = isApplied || index <= view.commit || scene.isCommitted(index, term);
		const names = [
			"entry",
			`term-${term % TERM_COLOURS}`,
			isCommitted && "committed",
			isApplied && "applied",
			label.length > this.chars && "long",
		]
			.filter(Boolean)
			.join(" ");
		const state = say(
			isApplied ? "key-applied" : isCommitted ? "key-committed" : "key-uncommitted",
		);
		return el(
			"span",
			{
				class: names + marks,
				role: "cell",
				title: say("cell", index, term, state, label || say("cell-empty")),
			},
			el("small", {}, String(term)),
			el("b", {}, label || "·"),
		);
	}
}
