// SPDX-License-Identifier: Apache-2.0
// Opens the run so far in the lab's timeline, with raft's log lines and their places in raft.c. The
// timeline is a separate page, whose parts are embedded in this one.
import { say } from "../../../parts/words.js";
import { unpacked } from "../../../stage/engine.js";
import { optionsOf } from "../../../stage/recording.js";

const MOST_KEPT = 60000; // milliseconds that a page has to open

// Leaves out the spare nodes that have never taken part. The other events get new numbers.
function withoutSpares(raw) {
	const used = new Set(raw.messages.flatMap((m) => [m.f, m.o]));
	for (const { n, k, p, s } of raw.events) {
		const isIdle = (k === "start" || k === "tick") && !s?.conf?.v.length;
		if (!isIdle) used.add(n).add(p);
	}
	for (const id of raw.failure?.nodes ?? []) used.add(id);

	const events = [];
	const numbers = [];
	for (const event of raw.events) {
		if (used.has(event.n)) events.push(event);
		numbers.push(events.length - 1);
	}

	const renumbered = (lines = []) => lines.map((line) => ({ ...line, e: numbers[line.e] }));
	return {
		nodes: raw.nodes.filter((id) => used.has(id)),
		events,
		messages: raw.messages.map((m) => ({ ...m, se: numbers[m.se], ae: numbers[m.ae] })),
		ops: raw.ops.map((op) => ({ ...op, call: numbers[op.call], ret: numbers[op.ret] })),
		failure: raw.failure && { ...raw.failure, event: numbers[raw.failure.event] },
		story: { en: renumbered(raw.story?.en), zh: renumbered(raw.story?.zh) },
		open: { ...raw.open, e: numbers[raw.open.e] },
	};
}

// text: the run's text; event: the event at which the timeline opens.
export async function openTimeline({ raw, run }, text, event) {
	const bytes = await unpacked(document.getElementById("timeline").textContent);
	const [head, tail] = new TextDecoder().decode(bytes).split("\0");
	const open = { e: event + run.starts, a: "time" };
	const whole = {
		...withoutSpares({ ...raw, open }),
		format: 1,
		tick: run.tick,
		end: run.end,
		title: { en: say("playground"), zh: say("playground") },
		options: optionsOf(text),
		command: "build/sim --replay run.sim",
		source: JSON.parse(document.getElementById("source").textContent),
	};

	const json = JSON.stringify(whole).replace(/</g, "\\u003c"); // so it can't end its element
	const page = new Blob([head, json, tail], { type: "text/html" });
	const url = URL.createObjectURL(page);
	window.open(url);
	setTimeout(() => URL.revokeObjectURL(url), MOST_KEPT);
}
