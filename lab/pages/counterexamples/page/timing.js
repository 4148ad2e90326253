// SPDX-License-Identifier: Apache-2.0
// Gives times to the events of a recorded run, so that a person can follow it. A tick is a second
// on the screen. The order of the events stays, and only messages that the schedule names are seen
// in flight.
import { Recording } from "../../stage/recording.js";

// Times are in milliseconds.
const OPENS = 5000; // the situation is set up at time 0, and its animations have ended by now
const READING = 220; // for each word of a caption
const EVENT_GAP = 850;
const TRAVEL = 750;
const REST = 700;
const NEVER = 1e9;

// Whether event i can be shown at the same time as the events from `first` up to it.
function isSimultaneous(events, messages, first, i) {
	const event = events[i];
	const others = events.slice(first, i);
	const isDelivery = (one) => "m" in one;
	if (!isDelivery(event)) {
		return others[0].k === event.k && others.every((other) => other.n !== event.n);
	}
	if (!isDelivery(others[0])) return false;

	const message = messages[event.m];
	const isSentEarlier = message.se < first;
	const usesSameLink = ({ m }) => messages[m].o === event.n && messages[m].f === message.f;
	return isSentEarlier && !others.some(usesSameLink);
}

// Sets the times of a step's events. Returns the time of the last one.
function timeEventsOfStep(events, messages, step, from) {
	let time = from + 1; // at `from`, even an unseen event has not happened yet
	let first = -1; // the first event that is shown at this time
	for (const [i, event] of events.entries()) {
		if (event.step !== step) continue;
		const takesTime =
			!event.unseen && (first < 0 || !isSimultaneous(events, messages, first, i));
		if (takesTime) {
			first = i;
			time += EVENT_GAP;
		}
		event.t = time;
	}
	return time;
}

// Returns: the events with their times, and the steps as { from, to }.
function timedEvents(run) {
	const events = run.events.map((event) => ({ ...event, t: 0 }));
	const steps = [];
	let from = OPENS;
	for (const [step, [english]] of run.captions.entries()) {
		const isSituation = step === 0;
		const isResult = step === run.captions.length - 1;
		const lastEvent = isSituation ? from : timeEventsOfStep(events, run.messages, step, from);
		const reading = isResult ? 0 : READING * english.split(" ").length;

		const end = Math.max(lastEvent + REST, from + reading);
		steps.push({ from, to: end - 1 });
		from = end;
	}
	return { events, steps };
}

// A message flies just before it arrives. If its copy has overtaken it, it is on its way all the
// time.
function timedMessage(m, messages, events) {
	const sent = events[m.se];
	const end = events[m.ae];
	if (!end || m.d === "cut" || end.unseen) return { ...m, a: NEVER, b: undefined, d: undefined };

	const isItsCopy = (other) => other.c && other.se === m.se && other.o === m.o;
	const isLate = !m.c && messages.some(isItsCopy);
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
	const { events, steps } = timedEvents(run);
	const messages = run.messages.map((m) => timedMessage(m, run.messages, events));
	const ops = [...run.ops.entries()];
	const update = { now: steps.at(-1).to, events, messages, changed: [], ops };
	return { steps, recording: new Recording(update, "") };
}
