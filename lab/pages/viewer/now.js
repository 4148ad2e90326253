// SPDX-License-Identifier: Apache-2.0
// Describes the event at the cursor, with raft's log lines, and lists the events around it.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { eventText, changeTexts, messageText, shortText, brokeText } from "./describe.js";
import { timeText, timeWord } from "./diagram.js";
import { GROUPS } from "../parts/kinds.js";

const AROUND = 7; // events that are listed on each side of the cursor
const FARTHEST_NEARBY = 3000; // the search for them ends after this many events

const lineSign = (sign) => el("span", { "aria-hidden": "true" }, `${sign} `);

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
		const { run, cursor } = this.app;
		if (!run.count) {
			this.box.replaceChildren(el("p", {}, say("nothing")));
			return;
		}

		const when = say(timeWord(run, "where"), cursor, timeText(run, run.times[cursor]));
		this.box.replaceChildren(
			el("p", { class: "kicker" }, say("now"), el("span", { class: "when" }, when)),
			el("h2", {}, eventText(run, cursor)),
		);
		this.addFailure();
		this.addFirstDifference();
		this.addChanges();
		this.addLogLines();
		this.addSentMessages();
		this.addHandler();

		const events = [...this.nearby(-1).reverse(), cursor, ...this.nearby(1)];
		this.list.replaceChildren(...events.map((e) => this.eventItem(e)));
	}

	addFailure() {
		const { run, cursor } = this.app;
		if (run.failure?.event !== cursor) return;
		this.box.append(el("p", { class: "broke" }, lineSign("✗"), brokeText(run)));
	}

	addFirstDifference() {
		const { run, cursor, source } = this.app;
		if (run.left?.event !== cursor) return;

		const title = `${say("left-path")}: `;
		const steps = run.left.steps.map(({ name, line }) => source.link(line, name) ?? name);
		this.box.append(el("p", { class: "left-here" }, lineSign("↯"), title, steps));
	}

	addChanges() {
		const { run, cursor } = this.app;
		const items = changeTexts(run, cursor).map((text) => el("li", {}, text));
		if (!items.length) return;
		this.box.append(el("ul", { class: "changes", "aria-label": say("changes") }, items));
	}

	addLogLines() {
		const { run, cursor } = this.app;
		const lines = run.events[cursor].l;
		if (!Array.isArray(lines) || !lines.length) return;

		const items = lines.map((line) => this.logItem(line));
		this.box.append(el("ul", { class: "log-lines", "aria-label": say("log-lines") }, items));
	}

	logItem([line, text, isNote]) {
		const { run, source } = this.app;
		const item = el("li", { class: isNote ? "note" : "" });
		if (isNote) item.append(el("span", { class: "tag" }, say("note")));
		item.append(el("span", { class: "words", dir: "auto" }, String(text)));
		if (line > 0) {
			const path = run.source?.path ?? "raft.c";
			const file = path.split("/").pop().slice(0, 30);
			item.append(source.link(line, `${file}:${line}`));
		}
		return item;
	}

	addSentMessages() {
		const { run, cursor } = this.app;
		const sent = run.sentBy.get(cursor) ?? [];
		if (!sent.length) return;

		const items = sent.map((i) => this.messageItem(run.messages[i]));
		this.box.append(el("h3", {}, say("sends")), el("ul", { class: "sends" }, items));
	}

	messageItem(m) {
		const { app } = this;
		const onclick = () => app.go(m.end >= 0 ? m.end : m.sentEvent);
		const dot = el("span", { class: `dot kind-${GROUPS[m.group].id}`, "aria-hidden": "true" });
		const button = el("button", { type: "button", onclick }, dot, messageText(app.run, m));
		return el("li", {}, button);
	}

	addHandler() {
		const { run, source, cursor } = this.app;
		const isFailedTest = run.isTest && cursor === run.failure.event;
		const handler = isFailedTest ? this.app.suspect : source.handlerOf(cursor);
		if (!handler) return;

		const link = source.link(handler.line, handler.name);
		this.box.append(el("p", { class: "handler" }, `${say("handled-in")} `, link));
	}

	// The events after the cursor (way is 1) or before it (-1), without quiet ticks.
	nearby(way) {
		const { run, cursor } = this.app;
		const found = [];
		for (let distance = 1; distance < FARTHEST_NEARBY && found.length < AROUND; distance++) {
			const e = cursor + way * distance;
			if (e < 0 || e >= run.count) break;
			if (!run.quiet[e]) found.push(e);
		}
		return found;
	}

	eventItem(e) {
		const { run, cursor } = this.app;
		const isCurrent = e === cursor;
		const role = run.after[e].role === "-" ? "down" : run.after[e].role;
		const button = el(
			"button",
			{
				type: "button",
				onclick: () => this.app.go(e),
				"aria-current": isCurrent ? "true" : null,
				tabindex: isCurrent ? "0" : "-1",
			},
			el("span", { class: "at-time" }, timeText(run, run.times[e])),
			el("span", { class: `who role-${role}` }, run.nameAt(run.place[e])),
			el("span", { class: "sentence" }, shortText(run, e)),
		);
		return el("li", { class: isCurrent ? "now" : "" }, button);
	}
}
