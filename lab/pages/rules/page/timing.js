// SPDX-License-Identifier: Apache-2.0
// Gives times to the events of a recorded run, so that a person can follow it. A tick is a second
// on the screen. The order of the events stays, and only messages that the schedule names are seen
// in flight.
import { Recording } from "../../stage/recording.js";

const OPENS = 5000; // the situation is made at time 0, and its last traces have faded by now
const READING = 220; // for each word of a caption
const EVENT_GAP = 850;
const TRAVEL = 750;
const REST = 700;
const NEVER = 1e9;

// Whether an event needs a beat of its own, after the events of the current beat: [event, ...],
// which begins at `first`.
function isNewBeat(event, beat, first, messages) {
	if ("m" in event) {
		return (
			!("m" in beat[0]) ||
			messages[event.m].se >= first ||
			beat.some(({ m }) => messages[m].o === event.n && messages[m].f === messages[event.m].f)
		);
	}
	return beat[0].k !== event.k || beat.some(({ n }) => n === event.n);
}

// Returns: the events with their times, and the steps as { from, to }.
function timedEvents({ events, messages, captions }) {
	const all = events.map((event) => ({ ...event, t: 0 }));
	let time = OPENS;
	const steps = captions.map(([english], step) => {
		const from = time;
		let first = -1;
		all.forEach((event, i) => {
			if (event.step !== step || !step) return;
			if (
				!event.unseen &&
				(first < 0 || isNewBeat(event, all.slice(first, i), first, messages))
			) {
				first = i;
				time += EVENT_GAP;
			}
			event.t = time;
		});
		time = Math.max(
			time + REST,
			from + (step < captions.length - 1 ? READING * english.split(" ").length : 0),
		);
		return { from, to: time - 1 };
	});
	return { all, steps };
}

// A message flies just before it arrives. If its copy has overtaken it, it is on its way all the
// time.
function timedMessage(m, messages, events) {
	const sent = events[m.se];
	const end = events[m.ae];
	if (!end || m.d === "cut" || end.unseen) return { ...m, a: NEVER, b: undefined, d: undefined };
	const isLate =
		!m.c && messages.some((other) => other.c && other.se === m.se && other.o === m.o);
	const flight = m.d === "lost" ? TRAVEL / 2 : TRAVEL;
	return {
		...m,
		a: isLate ? sent.t : Math.max(sent.t, end.t - flight),
		b: end.t,
		due: m.d === "lost" ? end.t + flight : 0,
	};
}

// run is a rule's `on` or `off` (../build.py). Returns: { recording, steps }.
export function timed(run) {
	const { all: events, steps } = timedEvents(run);
	const messages = run.messages.map((m) => timedMessage(m, run.messages, events));
	return {
		steps,
		recording: new Recording(
			{ now: steps.at(-1).to, events, messages, changed: [], ops: [...run.ops.entries()] },
			"",
		),
	};
}
