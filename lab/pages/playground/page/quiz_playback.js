// SPDX-License-Identifier: Apache-2.0
// Turns the run of a question into a playback. The times in such a run mean nothing: it is only a
// list of actions. So the playback gives each event a new time, at which the eye can follow it.
import { Recording } from "../../stage/recording.js";

// The time before an event, in thousandths of a tick.
const WAVE = 1000; // before messages arrive, or a node is made to act
const IN_WAVE = 120; // between messages that travel together
const UNSEEN = 20; // before an event that shows nothing
// the part of its way that a message has covered if the playback ends before it arrives
const HANGS = 0.55;

const NO_ACTION = /^\s*($|#|set\s|expect\s)/;

// The run's text up to the situation that the question describes.
function situationOf({ run, moment: count }) {
	let actions = 0;
	return run
		.split("\n")
		.filter((line) => NO_ACTION.test(line) || ++actions <= count)
		.join("\n");
}

// Returns the new time of each event, and the time at which its wave began. first is the first
// event of the answer.
function newTimes({ events, messages }, first) {
	const senders = new Set(messages.map(({ se }) => se));
	const isLink = ({ k }) => k === "cut" || k === "heal";
	let now = 0;
	let wave = { event: 0, time: 0 };
	return events.map((event, e) => {
		const travels =
			"m" in event &&
			"m" in events[wave.event] &&
			messages[event.m].se < wave.event &&
			(e < first || event.n !== events[e - 1].n);
		const isUnseen =
			event.k === "drop" ||
			(event.k === "tick" && !senders.has(e)) ||
			(isLink(event) && isLink(events[e - 1]));
		if (event.k === "start") now = 0;
		else if (e === first || !(travels || isUnseen)) wave = { event: e, time: (now += WAVE) };
		else now += travels ? IN_WAVE : UNSEEN;
		return { time: now, wave: wave.time };
	});
}

// A message that was held back appears only for the last part of its time, or when the question is
// asked. Messages that the run drops, or that the situation leaves behind in the network, don't
// appear at all.
function retimed(message, times, first, ends) {
	const sent = times[message.se].time;
	if (message.d === "lost" || (!("ae" in message) && message.se < first)) {
		return { ...message, a: sent, due: sent, b: undefined, d: undefined };
	}
	if (!("ae" in message)) return { ...message, a: sent, due: sent + (ends - sent) / HANGS };
	return {
		...message,
		a: Math.max(sent, times[Math.min(message.ae, first)].wave - WAVE),
		b: times[message.ae].time,
	};
}

// Plays a question's run in the engine. Returns { recording, asks, ends }: the playback, the moment
// of the question, and the moment at which the answer has played.
export function playbackOf(engine, question) {
	engine.begin(situationOf(question));
	const first = engine.takeUpdate().events.length;
	engine.begin(question.run);
	const update = engine.takeUpdate();
	const times = newTimes(update, first);
	const asks = times[first - 1].time + WAVE / 2;
	const ends = times.at(-1).time + WAVE / 2;
	const events = update.events.map((event, e) => ({ ...event, t: times[e].time }));
	const messages = update.messages.map((message) => retimed(message, times, first, ends));
	return { recording: new Recording({ ...update, now: ends, events, messages }, ""), asks, ends };
}
