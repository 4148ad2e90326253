// SPDX-License-Identifier: Apache-2.0
// Turns the run of a question into a playback. The times in such a run mean nothing: it is only a
// list of actions. So the playback gives each event a new time, at which the eye can follow it.
import { Recording } from "../../../stage/recording.js";

// The time before an event, in thousandths of a tick.
const WAVE = 1000; // before messages arrive, or a node is made to act
const IN_WAVE = 120; // between messages that travel together
const UNSEEN = 20; // before an event that shows nothing
// the part of its way that a message has covered if the playback ends before it arrives
const HANGS = 0.55;

const NO_ACTION = /^\s*($|#|set\s|expect\s)/;

// The run's text up to the situation that the question describes.
function situationOf({ run, moment: count }) {
	const lines = [];
	let actions = 0;
	for (const line of run.split("\n")) {
		const isAction = !NO_ACTION.test(line);
		if (isAction) actions++;
		if (!isAction || actions <= count) lines.push(line);
	}
	return lines.join("\n");
}

// Returns the new time of each event, and the time at which its wave began. first is the first
// event of the answer.
function newTimes({ events, messages }, first) {
	const senders = new Set(messages.map(({ se }) => se));
	const isLink = ({ k }) => k === "cut" || k === "heal";

	function isUnseen(e) {
		const event = events[e];
		if (event.k === "drop") return true;
		if (event.k === "tick") return !senders.has(e);
		return isLink(event) && isLink(events[e - 1]);
	}

	// A message joins a wave of messages if it was sent before that wave. In the answer, a node
	// receives its messages one by one.
	function joins(wave, e) {
		const event = events[e];
		const areMessages = "m" in event && "m" in events[wave.event];
		if (!areMessages || messages[event.m].se >= wave.event) return false;
		return e < first || event.n !== events[e - 1].n;
	}

	const times = [];
	let now = 0;
	let wave = { event: 0, time: 0 };
	for (const [e, event] of events.entries()) {
		if (event.k === "start") {
			now = 0;
		} else if (e !== first && joins(wave, e)) {
			now += IN_WAVE;
		} else if (e !== first && isUnseen(e)) {
			now += UNSEEN;
		} else {
			now += WAVE;
			wave = { event: e, time: now };
		}
		times.push({ time: now, wave: wave.time });
	}
	return times;
}

// A message that was held back appears only for the last part of its time, or when the question is
// asked. Messages that the run drops, or that the situation leaves behind in the network, don't
// appear at all.
function retimed(message, times, first, ends) {
	const sent = times[message.se].time;
	const hasEnded = "ae" in message;
	const isLeftBehind = !hasEnded && message.se < first;
	if (message.d === "lost" || isLeftBehind) {
		return { ...message, a: sent, due: sent, b: undefined, d: undefined };
	}
	if (!hasEnded) return { ...message, a: sent, due: sent + (ends - sent) / HANGS };

	const { wave } = times[Math.min(message.ae, first)];
	return { ...message, a: Math.max(sent, wave - WAVE), b: times[message.ae].time };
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
	const recording = new Recording({ ...update, now: ends, events, messages }, "");
	return { recording, asks, ends };
}
