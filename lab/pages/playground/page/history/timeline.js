// SPDX-License-Identifier: Apache-2.0
// Opens the run so far in the lab's timeline, with raft's log lines and their places in raft.c. The
// timeline is a separate page, whose parts are embedded in this one.
import { say } from "../../../parts/words.js";
import { unpacked } from "../../../stage/engine.js";
import { optionsOf } from "../../../stage/recording.js";

const MOST_KEPT = 60000; // milliseconds that a page has to open

// text: the run's text; event: the event at which the timeline opens.
export async function openTimeline({ raw, run }, text, event) {
	const bytes = await unpacked(document.getElementById("timeline").textContent);
	const [head, tail] = new TextDecoder().decode(bytes).split("\0");
	const whole = {
		...raw,
		format: 1,
		tick: run.tick,
		end: run.end,
		title: { en: say("playground"), zh: say("playground") },
		open: { e: event + run.starts, a: "time" },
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
