// SPDX-License-Identifier: Apache-2.0
// The history of a run so far: the cluster's events and the user's actions.
import { Axis } from "../viewer/axis.js";
import { Run } from "../viewer/run.js";
import { Entries } from "./entries.js";

const LINE = /^\s*(\d+)(?:\.(\d{1,3}))?\s+(\S.*?)\s*$/;

// Splits a run's text into deeds, which are the timed lines as [moment, what], and head, which is all other lines.
export function readText(text) {
	const head = [], deeds = [];
	for (const line of text.split("\n")) {
		const [, ticks, thousandths = "", what] = LINE.exec(line) ?? [];
		if (what === undefined)
			head.push(line);
		else if (what !== "stop")
			deeds.push([Number(ticks) * 1000 + Number(thousandths.padEnd(3, "0")), what]);
	}
	return { head: head.filter((line) => line.trim()), deeds };
}

// The options that a run's text sets: { voters: "5", ... }.
export function optionsOf(text) {
	return Object.fromEntries([...text.matchAll(/^set (\S+) (\S+)/gm)].map(([, name, value]) => [name, value]));
}

// The name of the mission that a run's text belongs to, or undefined.
export const missionName = (text) => /^#\s*mission\s+(\S+)/m.exec(text)?.[1];

function momentText(moment) {
	return `${Math.floor(moment / 1000)}.${String(Math.floor(moment) % 1000).padStart(3, "0")}`;
}

// The text of the same run, cut off at that moment.
export function stoppedAt(text, moment) {
	const { head, deeds } = readText(text);
	return [...head, ...deeds.filter(([at]) => at <= moment).map(([at, what]) => `${momentText(at)} ${what}`), `${momentText(moment)} stop`, ""].join("\n");
}

export class Recording {
	// news is the first news of a run. It must have the start events of all nodes.
	constructor(news, text) {
		const nodes = news.events.filter((event) => event.k === "start").map((event) => event.n);
		this.run = new Run({ format: 1, tick: 1000, nodes, events: [], messages: [] });
		this.axis = new Axis(this.run, "time", true);
		this.entries = new Entries(this.run);
		this.version = 0; // increases whenever the recording changes
		this.maySleep = false; // whether nodes can be asleep, as with an unfinished raft.c
		this.raw = { nodes, events: [], messages: [], ops: [] }; // as in format.md
		this.add(news);
		this.readDeeds(text);
	}

	add(news) {
		const { raw, run } = this;
		if (news.events.length || news.messages.length || news.changed.length)
			this.version++;
		for (const event of news.events)
			raw.events.push(event);
		for (const message of news.messages)
			raw.messages.push(message);
		for (const [i, message] of news.changed)
			raw.messages[i] = message;
		for (const [i, op] of news.ops)
			raw.ops[i] = op;
		run.append({ ...news, end: news.now });
		this.axis.grow(news.changed.map(([i]) => i));
		this.entries.grow();
		if (news.failure) {
			Object.assign(raw, { failure: news.failure, story: news.story });
			run.readFailure(news.failure, news.story);
		}
	}

	// No event records a pause, because a paused node does nothing. A node that is stopped during a pause restarts
	// unpaused.
	readDeeds(text) {
		this.version++;
		this.pauses = readText(text).deeds.map(([at, what]) => [at, ...what.split(/\s+/)]).filter(([, word]) => ["pause", "resume", "crash"].includes(word));
	}

	// Whether a node's clock has never moved. That happens with a raft.c that does not advance the clock yet.
	isAsleep(place, event) {
		const first = this.run.before[place].views.findIndex((view) => view.e > 0 || view.role !== "F");
		return this.maySleep && (first < 0 || this.run.before[place].events[first] > event);
	}

	isPaused(id, moment) {
		return this.pauses.filter(([at, , node]) => at <= moment && Number(node) === id).at(-1)?.[1] === "pause";
	}
}
