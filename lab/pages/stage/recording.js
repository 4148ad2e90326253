// SPDX-License-Identifier: Apache-2.0
// The history of a run so far: the cluster's events and the user's actions.
import { Axis } from "../viewer/axis.js";
import { Run } from "../viewer/run.js";
import { Entries } from "./entries.js";

const LINE = /^\s*(\d+)(?:\.(\d{1,3}))?\s+(\S.*?)\s*$/;

// Splits a run's text into actions, which are the timed lines as [time, what], and head, which is
// all other lines.
export function readText(text) {
	const head = [];
	const actions = [];
	for (const line of text.split("\n")) {
		const [, ticks, thousandths = "", what] = LINE.exec(line) ?? [];
		if (what === undefined) {
			head.push(line);
		} else if (what !== "stop") {
			actions.push([Number(ticks) * 1000 + Number(thousandths.padEnd(3, "0")), what]);
		}
	}
	return { head: head.filter((line) => line.trim()), actions };
}

// The options that a run's text sets: { voters: "5", ... }.
export function optionsOf(text) {
	return Object.fromEntries(
		[...text.matchAll(/^set (\S+) (\S+)/gm)].map(([, name, value]) => [name, value]),
	);
}

// The name of the mission that a run's text belongs to, or undefined.
export const missionName = (text) => /^#\s*mission\s+(\S+)/m.exec(text)?.[1];

function ticksText(time) {
	const ticks = Math.floor(time / 1000);
	const thousandths = String(Math.floor(time) % 1000).padStart(3, "0");
	return `${ticks}.${thousandths}`;
}

// The text of the same run, cut off at that moment.
export function stoppedAt(text, time) {
	const { head, actions } = readText(text);
	const earlier = actions.filter(([at]) => at <= time);
	const lines = earlier.map(([at, what]) => `${ticksText(at)} ${what}`);
	return [...head, ...lines, `${ticksText(time)} stop`, ""].join("\n");
}

export class Recording {
	// update is the first update of a run. It must have the start events of all nodes.
	constructor(update, text) {
		const nodes = update.events.filter((event) => event.k === "start").map((event) => event.n);
		this.run = new Run({ format: 1, tick: 1000, nodes, events: [], messages: [] });
		this.axis = new Axis(this.run, "time", true);
		this.entries = new Entries(this.run);
		this.version = 0; // increases whenever the recording changes
		this.maySleep = false; // whether nodes can be asleep, as with an unfinished raft.c
		this.raw = { nodes, events: [], messages: [], ops: [] }; // as in format.md
		this.add(update);
		this.readActions(text);
	}

	add(update) {
		const { raw, run } = this;
		if (update.events.length || update.messages.length || update.changed.length) this.version++;
		for (const event of update.events) raw.events.push(event);
		for (const message of update.messages) raw.messages.push(message);
		for (const [i, message] of update.changed) raw.messages[i] = message;
		for (const [i, op] of update.ops) raw.ops[i] = op;

		run.append({ ...update, end: update.now });
		this.axis.grow(update.changed.map(([i]) => i));
		this.entries.grow();
		if (update.failure) {
			Object.assign(raw, { failure: update.failure, story: update.story });
			run.readFailure(update.failure, update.story);
		}
	}

	// No event records a pause, because a paused node does nothing. A node that is stopped during a
	// pause restarts unpaused.
	readActions(text) {
		this.version++;
		this.pauses = [];
		for (const [at, what] of readText(text).actions) {
			const [word, node] = what.split(/\s+/);
			if (["pause", "resume", "crash"].includes(word)) {
				this.pauses.push({ at, word, id: Number(node) });
			}
		}
	}

	// Whether a node's clock has never moved. That happens with a raft.c that does not advance the
	// clock yet.
	isAsleep(place, event) {
		if (!this.maySleep) return false;
		const { events, views } = this.run.before[place];
		const firstAwake = views.findIndex((view) => view.e > 0 || view.role !== "F");
		return firstAwake < 0 || events[firstAwake] > event;
	}

	isPaused(id, time) {
		const last = this.pauses.findLast((action) => action.at <= time && action.id === id);
		return last?.word === "pause";
	}
}
