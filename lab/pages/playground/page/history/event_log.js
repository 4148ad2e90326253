// SPDX-License-Identifier: Apache-2.0
// The list of a run's important events, one line each.
import { el } from "../../../parts/dom.js";
import { roleChangeLine } from "../../../parts/kinds.js";
import { lastAtMost } from "../../../parts/sorted.js";
import { languageName, say } from "../../../parts/words.js";
import { listed } from "../../../stage/summary.js";

const SHOWN = 60;

// Returns an event's line as [tone, key, ...values], or null if the event is not important.
function lineOf(run, e) {
	const event = run.events[e];
	const id = run.ids[run.place[e]];
	const old = run.previous[e];
	const view = run.after[e];
	switch (event.k) {
		case "crash":
			return ["bad", "logged-stopped", id];
		case "restart":
			return ["good", "logged-back", id];
		case "put":
		case "get":
			return run.ops[event.o]?.refused ? ["bad", "logged-refused", id] : null;
		case "compact":
			return view.first > old.first ? ["none", "logged-snapshot", id] : null;
		case "start":
			return null;
		default:
	}

	const change = roleChangeLine(old.role, view.role);
	if (change) return [...change, id, view.term];
	const hasVoted = view.vote && (view.vote !== old.vote || view.term !== old.term);
	return hasVoted ? ["vote", "logged-votes", id, view.vote, view.term] : null;
}

function answerOf(op) {
	if (op.kind === "put") return ["good", "logged-confirmed", `${op.key}=${op.value}`];
	return ["good", "logged-read", op.node, op.key, op.value || "–"];
}

// One line of the event log. A click on its time or its text goes to its moment, except on a word
// of the glossary.
export function eventLine(time, text, go) {
	const clock = (time / 1000).toFixed(1);
	const props = {
		type: "button",
		title: say("go-there"),
		"aria-label": `${say("go-there")}: ${clock}`,
		onclick: () => go(time),
	};
	return [el("button", props, el("time", {}, clock)), el("span", {}, text)];
}

export class EventLog {
	// go(time) shows a moment.
	constructor(go) {
		this.go = go;
		this.list = el("ol", { class: "event-log", id: "event-log" });
		this.begin();
	}

	begin() {
		this.lines = []; // { time, line }
		this.read = 0;
		this.key = "";
	}

	// Adds the lines for the run's new events.
	grow(recording) {
		for (; this.read < recording.run.count; this.read++) this.#addEvent(recording, this.read);
	}

	#addEvent({ run, entries }, e) {
		const event = run.events[e];
		const add = (line) => this.lines.push({ time: run.times[e], line });

		const line = lineOf(run, e);
		if (line) add(line);
		for (const op of run.answeredBy.get(e) ?? []) add(answerOf(run.ops[op]));

		const lost = entries.lastLost(e);
		if (lost?.event === e) {
			add(["bad", "logged-lost", run.ids[lost.place], listed(lost.labels)]);
		}

		const logged = Array.isArray(event.l) ? event.l : [];
		for (const [, text, isNote] of logged) {
			if (isNote) add(["note", "logged-note", run.ids[run.place[e]], text]);
		}
		if (event.k === "cut" || event.k === "heal") this.addLink(run, e);
	}

	// Links that are cut or restored at the same moment share one line.
	addLink(run, e) {
		const { k, p, n } = run.events[e];
		const key = k === "cut" ? "logged-cut" : "logged-mended";
		const before = this.lines.at(-1);
		const link = [p, n].sort().join("–");
		const sharesLine = before?.links && before.time === run.times[e] && before.line[1] === key;
		if (sharesLine) {
			before.links.add(link);
		} else {
			this.lines.push({
				time: run.times[e],
				links: new Set([link]),
				line: [k === "cut" ? "bad" : "good", key],
			});
		}
	}

	textOf({ line: [, key, ...values], links }) {
		return links ? say(key, listed([...links])) : say(key, ...values);
	}

	// Returns the text of the last line at a moment, or "", for screen readers. It skips single
	// votes, which would delay the name of the winner.
	latest(time) {
		let k = lastAtMost(this.lines, time, "time");
		while (this.lines[k]?.line[1] === "logged-votes") k--;
		return k < 0 ? "" : this.textOf(this.lines[k]);
	}

	show(time) {
		const shown = this.lines.filter((line) => line.time <= time).slice(-SHOWN);
		const last = shown.at(-1);
		const key = [
			this.lines.length,
			shown.length,
			last?.time,
			last?.links?.size,
			languageName(),
		].join();
		if (this.key === key) return;
		this.key = key;

		const items = shown.map((item) => {
			const [tone] = item.line;
			const content = eventLine(item.time, this.textOf(item), this.go);
			return el("li", { "data-tone": tone }, content);
		});
		this.list.replaceChildren(...items.reverse());
	}
}
