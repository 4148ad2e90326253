// SPDX-License-Identifier: Apache-2.0
// The list of a run's important events, one line each.
import { el } from "../../parts/dom.js";
import { roleChangeLine } from "../../parts/kinds.js";
import { lastAtMost } from "../../parts/sorted.js";
import { languageName, say } from "../../parts/words.js";
import { listed } from "../../stage/summary.js";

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
	const votes = view.vote && (view.vote !== old.vote || view.term !== old.term);
	if (change) return [...change, id, view.term];
	return votes ? ["vote", "logged-votes", id, view.vote, view.term] : null;
}

const answerOf = (run, op) =>
	op.kind === "put"
		? ["good", "logged-confirmed", `${op.key}=${op.value}`]
		: ["good", "logged-read", op.node, op.key, op.value || "–"];

// One line of the event log. A click on its time or its text goes to its moment, except on a word
// of the glossary.
export function eventLine(time, text, go) {
	const clock = (time / 1000).toFixed(1);
	return [
		el(
			"button",
			{
				type: "button",
				title: say("go-there"),
				"aria-label": `${say("go-there")}: ${clock}`,
				onclick: () => go(time),
			},
			el("time", {}, clock),
		),
		el("span", {}, text),
	];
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
	grow({ run, entries }) {
		for (; this.read < run.count; this.read++) {
			const e = this.read;
			const line = lineOf(run, e);
			const answers = (run.answeredBy.get(e) ?? []).map((i) => answerOf(run, run.ops[i]));
			for (const one of [line, ...answers].filter(Boolean)) {
				this.lines.push({ time: run.times[e], line: one });
			}
			const lost = entries.lastLost(e);
			if (lost?.event === e) {
				this.lines.push({
					time: run.times[e],
					line: ["bad", "logged-lost", run.ids[lost.place], listed(lost.labels)],
				});
			}
			for (const note of run.events[e].l?.filter?.((line) => line[2]) ?? []) {
				this.lines.push({
					time: run.times[e],
					line: ["note", "logged-note", run.ids[run.place[e]], note[1]],
				});
			}
			if (run.events[e].k === "cut" || run.events[e].k === "heal") this.addLink(run, e);
		}
	}

	// Links that are cut or restored at the same moment share one line.
	addLink(run, e) {
		const { k, p, n } = run.events[e];
		const key = k === "cut" ? "logged-cut" : "logged-mended";
		const before = this.lines.at(-1);
		const link = [p, n].sort().join("–");
		if (before?.links && before.time === run.times[e] && before.line[1] === key) {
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

	// Returns the text of the last line at a moment, or "", for screen readers.
	latest(time) {
		const k = lastAtMost(this.lines, time, "time");
		return k < 0 ? "" : this.textOf(this.lines[k]);
	}

	show(time) {
		const shown = this.lines.filter((line) => line.time <= time).slice(-SHOWN);
		const last = shown.at(-1);
		const key = `${this.lines.length} ${shown.length} ${last?.time} ${last?.links?.size} ${languageName()}`;
		if (this.key === key) return;
		this.key = key;
		this.list.replaceChildren(
			...shown
				.reverse()
				.map((one) =>
					el(
						"li",
						{ "data-tone": one.line[0] },
						eventLine(one.time, this.textOf(one), this.go),
					),
				),
		);
	}
}
