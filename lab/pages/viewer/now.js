// SPDX-License-Identifier: Apache-2.0
// Describes the event at the cursor, with raft's log lines, and lists the events around it.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { eventText, changeTexts, messageText, shortText, brokeText } from "./describe.js";
import { timeText } from "./diagram.js";
import { GROUPS } from "../parts/kinds.js";

const AROUND = 7;

export class Now {
	constructor(app) {
		this.app = app;
		this.box = el("div", { class: "now-box" });
		this.list = el("ol", { class: "nearby" });
		this.element = el(
			"section",
			{ class: "now", "aria-label": say("now") },
			this.box,
			el("div", { class: "around" }, el("h3", {}, say("nearby")), this.list),
		);
	}

	update() {
		const { app } = this;
		const { run, cursor } = app;
		if (!run.count) {
			this.box.replaceChildren(el("p", {}, say("nothing")));
			return;
		}
		const event = run.events[cursor];
		const changes = changeTexts(run, cursor);
		const handler = app.source.handlerOf(cursor);
		const broke = run.failure?.event === cursor;
		const left = run.left?.event === cursor;
		this.box.replaceChildren(
			el(
				"p",
				{ class: "kicker" },
				say("now"),
				el(
					"span",
					{ class: "when" },
					say("where", cursor, timeText(run, run.times[cursor])),
				),
			),
			el("h2", {}, eventText(run, cursor)),
			...(broke
				? [
						el(
							"p",
							{ class: "broke" },
							el("span", { "aria-hidden": "true" }, "✗ "),
							brokeText(run),
						),
					]
				: []),
			...(left
				? [
						el(
							"p",
							{ class: "left-here" },
							el("span", { "aria-hidden": "true" }, "↯ "),
							`${say("left-path")}: `,
							...run.left.steps.map(
								({ name, line }) => app.source.link(line, name) ?? name,
							),
						),
					]
				: []),
			...(changes.length
				? [
						el(
							"ul",
							{ class: "changes", "aria-label": say("changes") },
							...changes.map((text) => el("li", {}, text)),
						),
					]
				: []),
			...this.logLines(event),
			...this.sends(),
			...(handler
				? [
						el(
							"p",
							{ class: "handler" },
							`${say("handled-in")} `,
							app.source.link(handler[1], handler[0]),
						),
					]
				: []),
		);
		this.updateList();
	}

	logLines(event) {
		const { app } = this;
		const lines = Array.isArray(event.l) ? event.l : [];
		if (!lines.length) return [];
		const place = (line) =>
			`${(app.run.source?.path ?? "raft.c").split("/").pop().slice(0, 30)}:${line}`;
		return [
			el(
				"ul",
				{ class: "log-lines", "aria-label": say("log-lines") },
				...lines.map(([line, text, note]) =>
					el(
						"li",
						{ class: note ? "note" : "" },
						note ? el("span", { class: "tag" }, say("note")) : null,
						el("span", { class: "words", dir: "auto" }, String(text)),
						line > 0 ? app.source.link(line, place(line)) : null,
					),
				),
			),
		];
	}

	sends() {
		const { app } = this;
		const sent = app.run.sentBy.get(app.cursor) ?? [];
		if (!sent.length) return [];
		return [
			el("h3", {}, say("sends")),
			el(
				"ul",
				{ class: "sends" },
				...sent.map((i) => {
					const m = app.run.messages[i];
					const go = () => app.go(m.end >= 0 ? m.end : m.sentEvent);
					return el(
						"li",
						{},
						el(
							"button",
							{ type: "button", onclick: go },
							el("span", {
								class: `dot kind-${GROUPS[m.group].id}`,
								"aria-hidden": "true",
							}),
							messageText(app.run, m),
						),
					);
				}),
			),
		];
	}

	// Quiet ticks are left out, except the one at the cursor.
	updateList() {
		const { app } = this;
		const { run, cursor } = app;
		const walk = (way) => {
			const found = [];
			for (
				let e = cursor + way;
				e >= 0 && e < run.count && found.length < AROUND && Math.abs(e - cursor) < 3000;
				e += way
			) {
				if (!run.quiet[e]) found.push(e);
			}
			return found;
		};
		const events = [...walk(-1).reverse(), cursor, ...walk(1)];
		this.list.replaceChildren(
			...events.map((e) =>
				el(
					"li",
					{ class: e === cursor ? "now" : "" },
					el(
						"button",
						{
							type: "button",
							onclick: () => app.go(e),
							"aria-current": e === cursor ? "true" : null,
							tabindex: e === cursor ? "0" : "-1",
						},
						el("span", { class: "at-time" }, timeText(run, run.times[e])),
						el(
							"span",
							{
								class: `who role-${run.after[e].role === "-" ? "down" : run.after[e].role}`,
							},
							String(run.ids[run.place[e]]),
						),
						el("span", { class: "sentence" }, shortText(run, e)),
					),
				),
			),
		);
	}
}
