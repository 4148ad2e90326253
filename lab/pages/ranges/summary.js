// SPDX-License-Identifier: Apache-2.0
// Describes a view in words: the state of the cluster, one range, and the events so far.
import { languageName, say } from "../parts/words.js";
import { keyText } from "./view.js";

const MOST_LINES = 40;
const TOGETHER = 5000; // milliseconds in which events of one kind share a line
const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;

const counted = (word, n) => say(n === 1 ? `one-${word}` : `${word}s`, n.toLocaleString("en"));
const listed = (nodes) =>
	new Intl.ListFormat(languageName()).format(nodes.map((node) => node.name));
const quoted = (key, most) => `“${keyText(key, most)}”`;

export function sizeText(bytes) {
	const rounded = (value) => Number(value.toFixed(1));
	if (bytes >= MEBIBYTE) return `${rounded(bytes / MEBIBYTE)} MiB`;
	if (bytes >= KIBIBYTE) return `${rounded(bytes / KIBIBYTE)} KiB`;
	return `${bytes} B`;
}

function rangeHasQuorum(view, { members }) {
	const up = members.filter((id) => view.node(id).state === "up");
	return 2 * up.length > members.length;
}

// Says that the node knows only some of the ranges. Returns "" if it knows all.
function partialText({ ranges, parts, self }) {
	if (ranges.length === parts.length) return "";
	return say("partial", self.name, counted("range", ranges.length));
}

// Says how many ranges have no leader. Returns "" if all have one.
function electingText({ ranges }) {
	const leaderless = ranges.filter((range) => !range.leader);
	return leaderless.length ? say("electing", counted("range", leaderless.length)) : "";
}

function replacementHeadline(view, replacement) {
	const old = view.node(replacement.replaces);
	const hasMoved = ({ members }) => members.includes(replacement.id) && !members.includes(old.id);
	const moved = view.ranges.filter(hasMoved).length.toLocaleString("en");
	const all = counted("range", view.ranges.length);
	return {
		tone: "good",
		title: say("replacing", replacement.name, old.name),
		text: partialText(view) || say("replacing-why", moved, all, replacement.name),
	};
}

// Returns { tone, title, text } for the most important fact.
export function headline(view) {
	const { ranges, rows } = view;
	const stuck = ranges.filter((range) => !rangeHasQuorum(view, range));
	if (stuck.length) {
		const text = say("stuck-why", view.self.name, counted("range", stuck.length));
		return { tone: "bad", title: say("stuck"), text };
	}

	const replacement = rows.findLast((node) => rows.includes(view.node(node.replaces)));
	if (replacement?.state === "up") return replacementHeadline(view, replacement);

	const warning = partialText(view) || electingText(view);
	const down = rows.filter((node) => node.state === "down");
	if (down.length) {
		const leaders = rows.filter((node) => node.leads);
		return {
			tone: "bad",
			title: say(down.length > 1 ? "are-down" : "is-down", listed(down)),
			text: warning || say("down-why", listed(leaders)),
		};
	}

	return {
		tone: "good",
		title: say("well", counted("range", ranges.length), counted("node", rows.length)),
		text: warning || say(ranges.length > 1 ? "well-why" : "well-one"),
	};
}

function keyRangeWord({ start, end }) {
	if (start && end) return "keys-between";
	if (start) return "keys-from";
	if (end) return "keys-below";
	return "all-keys";
}

// Returns the facts about a range or a gap, its keys first.
export function describePart(view, part) {
	const keys = say(keyRangeWord(part), quoted(part.start, 40), quoted(part.end, 40));
	if (part.gap) return [keys, say("gap", view.self.name)];

	const names = (...ids) => listed(ids.map((id) => view.node(id)));
	const facts = [keys, say("range-id", part.id)];
	facts.push(part.leader ? say("led-by", names(part.leader)) : say("no-leader"));
	facts.push(say("voters", names(...part.members)));
	if (part.learner) facts.push(say("learner-is", names(part.learner)));
	facts.push(sizeText(part.bytes));
	facts.push(say(part.asleep ? "asleep" : "awake"));
	return facts;
}

const nodeNameIn = (nodes, id) => nodes[id - 1]?.name ?? `#${id}`;

export class EventLog {
	lines = []; // { time, tone, text() }, the newest first
	#growing = new Map(); // lines that can still count more ranges, by their topic

	// Adds the differences between two views.
	follow(before, view, time) {
		const { splits, takeovers } = view.follow(before, time);
		for (const node of view.nodes) {
			const old = before.nodes[node.id - 1];
			if (!old) this.#addNewNode(time, view.nodes, node);
			else if (node.state !== old.state) this.#addNewState(time, view.nodes, node);
		}
		for (const range of splits) this.#addSplit(time, range);
		for (const range of takeovers) this.#addTakeover(time, view.nodes, range);
	}

	#addNewNode(time, nodes, { name, replaces }) {
		this.#growing.clear();
		this.#add(time, "good", () => say("logged-new", name, nodeNameIn(nodes, replaces)));
	}

	#addNewState(time, nodes, { id, name, state }) {
		const replacement = nodes.find((node) => node.replaces === id);
		const tone = state === "down" ? "bad" : "good";
		this.#growing.clear();
		this.#add(time, tone, () => say(`logged-${state}`, name, replacement?.name));
	}

	#addSplit(time, range) {
		this.#grow(time, "split", range, ({ count }) => {
			const word = count > 1 ? "logged-splits" : "logged-split";
			return say(word, quoted(range.start, 30), count);
		});
	}

	#addTakeover(time, nodes, range) {
		this.#grow(time, range.led, range, ({ count, leaders }) => {
			const word = leaders.size > 1 ? "logged-takeovers" : "logged-takeover";
			const names = listed(nodes.filter((node) => leaders.has(node.id)));
			return say(word, names, counted("range", count), nodeNameIn(nodes, range.led));
		});
	}

	#add(time, tone, text) {
		const line = { time, tone, text, count: 0, leaders: new Set() };
		this.lines = [line, ...this.lines].slice(0, MOST_LINES);
		return line;
	}

	// Counts a range in the line of its topic. text(line) makes the sentence in the current
	// language.
	#grow(time, topic, range, text) {
		let line = this.#growing.get(topic);
		if (!line || time - line.time >= TOGETHER) {
			line = this.#add(time, "none");
			this.#growing.set(topic, line);
		}
		line.count++;
		line.leaders.add(range.leader);
		line.text = () => text(line);
	}
}
