// SPDX-License-Identifier: Apache-2.0
// Describes a view in words: the state of the cluster, one range, and the events so far.
import { languageName, say } from "../parts/words.js";
import { keyText } from "./view.js";

const MOST_LINES = 40;
const TOGETHER = 5000; // milliseconds in which events of one kind share a line

const counted = (word, n) => say(n === 1 ? `one-${word}` : `${word}s`, n.toLocaleString("en"));
const listed = (nodes) =>
	new Intl.ListFormat(languageName()).format(nodes.map((node) => node.name));
const quoted = (key, most) => `“${keyText(key, most)}”`;

export function sizeText(bytes) {
	const [size, unit] = [
		[1 << 20, "MiB"],
		[1 << 10, "KiB"],
	].find(([least]) => bytes >= least) ?? [1, "B"];
	return `${Number((bytes / size).toFixed(1))} ${unit}`;
}

// Returns [tone, title, text] for the most important fact.
export function headline(view) {
	const { ranges, rows } = view;
	const count = (test) => ranges.filter(test).length;
	const all = counted("range", ranges.length);
	const stuck = count(
		({ members }) =>
			2 * members.filter((id) => view.node(id).state === "up").length <= members.length,
	);
	const leaderless = count((range) => !range.leader);
	const electing = leaderless && say("electing", counted("range", leaderless));
	const partial = ranges.length < view.parts.length && say("partial", view.self.name, all);
	const down = rows.filter((node) => node.state === "down");
	const leaders = rows.filter((node) => node.leads);
	const replacement = rows.findLast((node) => rows.includes(view.node(node.replaces)));
	if (stuck) {
		return ["bad", say("stuck"), say("stuck-why", view.self.name, counted("range", stuck))];
	}
	if (replacement?.state === "up") {
		const old = view.node(replacement.replaces);
		const moved = count(
			({ members }) => members.includes(replacement.id) && !members.includes(old.id),
		);
		return [
			"good",
			say("replacing", replacement.name, old.name),
			partial || say("replacing-why", moved.toLocaleString("en"), all, replacement.name),
		];
	}
	if (down.length) {
		return [
			"bad",
			say(down.length > 1 ? "are-down" : "is-down", listed(down)),
			partial || electing || say("down-why", listed(leaders)),
		];
	}
	return [
		"good",
		say("well", all, counted("node", rows.length)),
		partial || electing || say(ranges.length > 1 ? "well-why" : "well-one"),
	];
}

// Returns the facts about a range or a gap, its keys first.
export function describePart(view, part) {
	const names = (...ids) => listed(ids.map((id) => view.node(id)));
	const [closed, open] = part.start ? ["keys-between", "keys-from"] : ["keys-below", "all-keys"];
	const keys = say(part.end ? closed : open, quoted(part.start, 40), quoted(part.end, 40));
	if (part.gap) return [keys, say("gap", view.self.name)];
	return [
		keys,
		say("range-id", part.id),
		part.leader ? say("led-by", names(part.leader)) : say("no-leader"),
		say("voters", names(...part.members)),
		part.learner && say("learner-is", names(part.learner)),
		sizeText(part.bytes),
		say(part.asleep ? "asleep" : "awake"),
	].filter(Boolean);
}

export class EventLog {
	lines = []; // { time, tone, text() }, the newest first
	#growing = new Map(); // lines that can still count more ranges, by their topic

	#add(time, tone, text) {
		this.lines = [{ time, tone, text, count: 0, leaders: new Set() }, ...this.lines].slice(
			0,
			MOST_LINES,
		);
		return this.lines[0];
	}

	// Counts a range in the line of its topic. text(line) makes the sentence in the current
	// language.
	#grow(time, topic, range, text) {
		if (!(time - this.#growing.get(topic)?.time < TOGETHER)) {
			this.#growing.set(topic, this.#add(time, "none"));
		}
		const line = this.#growing.get(topic);
		line.count++;
		line.leaders.add(range.leader);
		line.text = () => text(line);
	}

	// Adds the differences between two views.
	follow(before, view, time) {
		const { splits, takeovers } = view.follow(before, time);
		const { nodes } = view;
		const known = before.nodes;
		const name = (id) => (nodes[id - 1] ?? { name: `#${id}` }).name;
		for (const { id, state, replaces } of nodes.filter(
			(node) => node.state !== known[node.id - 1]?.state,
		)) {
			const replacement = nodes.find((node) => node.replaces === id);
			const isNew = id > known.length;
			this.#growing.clear();
			this.#add(time, state === "down" && !isNew ? "bad" : "good", () =>
				isNew
					? say("logged-new", name(id), name(replaces))
					: say(`logged-${state}`, name(id), replacement?.name),
			);
		}
		for (const range of splits) {
			this.#grow(time, "split", range, ({ count }) =>
				say(count > 1 ? "logged-splits" : "logged-split", quoted(range.start, 30), count),
			);
		}
		for (const range of takeovers) {
			this.#grow(time, range.led, range, ({ count, leaders }) =>
				say(
					leaders.size > 1 ? "logged-takeovers" : "logged-takeover",
					listed(nodes.filter((node) => leaders.has(node.id))),
					counted("range", count),
					name(range.led),
				),
			);
		}
	}
}
