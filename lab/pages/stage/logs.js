// SPDX-License-Identifier: Apache-2.0
// All logs in one table, aligned by index. Only the visible part of a long log is in the document.
// The table follows the newest entries until you scroll back.
import { el, keep, kept } from "../parts/dom.js";
import { TERM_COLOURS } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";
import { languageName, say } from "../parts/words.js";
import "./stage_words.js";

const FIRST_INDEX = 2; // a new cluster's log begins there
const INDEXES = 20; // pixels of the row of indexes
const BELOW = 10; // pixels below the last row
const LOWEST = 26; // the least height of a row, in pixels
const HIGHEST = 54; // its greatest height
const IN_LECTURE = 100; // its greatest height in lecture mode
const BROAD = 11; // the table is at least this many row heights wide
const TALL_ROW_PX = 36; // pixels of a row that has room for the term above the value
const AROUND = 2; // entries beyond what is in view
const KEPT_PROGRESS = "raftlab-playground-progress";

function logsLegend() {
	const key = (names, word) => {
		const sample = el("i", { class: `entry ${names}`, "aria-hidden": "true" });
		return el("span", { class: "log-key" }, sample, say(word));
	};
	const dot = el("b", {}, "·");
	return el(
		"div",
		{},
		key("", "key-uncommitted"),
		key("committed", "key-committed"),
		key("committed applied", "key-applied"),
		el("span", { class: "log-key", title: say("key-first-why") }, dot, say("key-first")),
	);
}

function logsIndexRow(indexes) {
	return el(
		"div",
		{ class: "log-row", role: "row" },
		el("span", { class: "log-node", role: "columnheader", "aria-label": say("node") }),
		el("span", { class: "log-before", "aria-hidden": "true" }),
		indexes.map((i) => el("span", { class: "log-index", role: "columnheader" }, String(i))),
	);
}

export class Logs {
	// scrolled() is called when the table must be drawn again.
	constructor(scrolled) {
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
		const keys = el("div", { class: "log-keys" }, logsLegend(), this.button);
		this.element = el("section", { class: "logs", id: "logs" }, this.scroll, keys);

		this.follows = true;
		this.left = 0;
		this.width = 0;
		this.height = 0;

		const onScroll = () => {
			if (this.scroll.scrollLeft === this.left) return;
			this.follows = this.scroll.scrollLeft + this.width >= this.scroll.scrollWidth - 4;
			this.key = "";
			scrolled();
		};
		this.scroll.addEventListener("scroll", onScroll, { passive: true });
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
		const rows = nodes.map((node) => this.row(scene, node, indexes, known.get(node.id)));
		this.rows.replaceChildren(logsIndexRow(indexes), ...rows);
	}

	// Makes the rows as high as the room allows, and the cells wide enough for clients' values.
	// Returns: the indexes that are in view.
	layOut(rows, last, chars, isLecture) {
		const { scroll, element, width } = this;
		const highest = isLecture ? IN_LECTURE : HIGHEST;
		const room = Math.min(width / BROAD, (this.height - INDEXES - BELOW) / rows);
		const high = Math.floor(Math.max(LOWEST, Math.min(highest, room)));
		const isTall = high >= TALL_ROW_PX;
		const wide = Math.round(isTall ? high * Math.max(0.9, 0.26 * chars) + 12 : 8 * chars + 24);
		const beside = high + 4;

		this.chars = chars;
		element.classList.toggle("roomy", isTall);
		element.style.setProperty("--high", `${high}px`);
		element.style.setProperty("--wide", `${wide}px`);
		element.style.setProperty("--beside", `${beside}px`);
		element.style.setProperty("--rows", rows);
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
		const role = isUp ? view.role : "down";
		const name = el("b", { class: `role-${role}` }, String(id));
		return el(
			"div",
			{ class: isUp ? "log-row" : "log-row is-down", role: "row", "data-log": id },
			el("span", { class: "log-node", role: "rowheader" }, name),
			el("span", { class: "log-before", "aria-hidden": "true" }),
			...indexes.map((i) => this.entry(scene, view, i, cells.get(i), known)),
		);
	}

	entry(scene, view, index, cell, known) {
		let marks = "";
		if (known?.match === index) marks += " match";
		if (known?.next === index) marks += " next";

		if (!cell) {
			// no entry, or the snapshot has replaced it
			const isCompacted = index < view.first;
			const kind = isCompacted ? "compacted" : "none";
			return el("span", {
				class: `entry ${kind}${marks}`,
				role: "cell",
				title: isCompacted && say("key-compacted"),
			});
		}

		const [term, label] = cell;
		const isApplied = index <= view.applied;
		const isCommitted = isApplied || index <= view.commit || scene.isCommitted(index, term);
		let names = `entry term-${term % TERM_COLOURS}`;
		let state = say("key-uncommitted");
		if (isCommitted) {
			names += " committed";
			state = say("key-committed");
		}
		if (isApplied) {
			names += " applied";
			state = say("key-applied");
		}
		if (label.length > this.chars) names += " long";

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
