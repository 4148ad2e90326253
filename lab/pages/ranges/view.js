// SPDX-License-Identifier: Apache-2.0
// One answer of /ranges.json (server/raftstore/report.c): the cluster as one node sees it.
import { lastAtMost } from "../parts/sorted.js";

// Each node borrows the colour of a kind of message in theme.css.
const HUES = ["app", "vote", "read", "snap", "prevote", "transfer", "prop", "other"];

// Leaves out the middle of a long text, because keys often begin alike.
export function shorten(text, most) {
	const all = [...text];
	const head = Math.floor(most / 3);
	return all.length > most
		? [...all.slice(0, head), "…", ...all.slice(head + 1 - most)].join("")
		: text;
}

// Converts a key, which has one character per byte, to text. Invisible characters and binary data
// become \xff.
export function keyText(key, most) {
	const inHex = (bytes) =>
		[...bytes].map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("");
	try {
		const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(
			Uint8Array.from(key, (c) => c.charCodeAt(0)),
		);
		return shorten(
			text.replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (c) => inHex(new TextEncoder().encode(c))),
			most,
		);
	} catch {
		return shorten(
			key.replace(/[^ -~]/g, (c) => inHex([c.charCodeAt(0)])),
			most,
		);
	}
}

export class View {
	constructor({ self, range_bytes, nodes, ranges }) {
		this.limit = range_bytes;
		this.nodes = nodes.map((node) => ({ ...node, name: shorten(node.name, 24), leads: 0 }));
		this.self = this.node(self);
		this.rows = this.nodes.filter((node) => node.state !== "removed");
		for (const node of this.rows) {
			const isFree = (hue) => !this.rows.some((other) => other.hue === hue);
			const own = HUES[(node.id - 1) % HUES.length];
			node.hue = [own, ...HUES].find(isFree) ?? own;
		}
		// The parts cover all keys. A part is a range, or a gap: keys of which this node has no
		// range.
		this.parts = [];
		const addGap = (start, end) =>
			this.parts.push({ gap: true, start, end, leader: 0, members: [], bytes: 0 });
		for (const range of ranges) {
			const start = atob(range.start);
			const covered = this.parts.at(-1)?.end ?? "";
			const leader =
				range.leader && this.node(range.leader).state === "up" ? range.leader : 0;
			if (start !== covered) addGap(covered, start);
			this.parts.push(Object.assign(range, { start, end: atob(range.end), leader }));
			this.node(leader).leads++;
		}
		if (this.parts.at(-1)?.end !== "") addGap(this.parts.at(-1)?.end ?? "", "");
		this.ranges = this.parts.filter((part) => !part.gap);
	}

	// A range may name a node that has only just joined, and is not in the list yet.
	node(id) {
		return this.nodes[id - 1] ?? { id, name: `#${id}`, state: "up", leads: 0 };
	}

	indexOf(key) {
		return lastAtMost(this.parts, key, "start");
	}

	// Compares with the previous view. Each part gets `from`, the previous place of its start as a
	// share of the bar, `cutAt`, the time at which a split made it, and `led`, its last known
	// leader. Returns the new splits and changes of leader.
	follow(before, now) {
		const splits = [];
		const takeovers = [];
		for (const part of this.parts) {
			const at = before.indexOf(part.start);
			const old = before.parts[at];
			const isNew = old.start !== part.start;
			const led = old.leader || old.led;
			Object.assign(part, {
				from: (at + (isNew ? 0.5 : 0)) / before.parts.length,
				cutAt: isNew ? undefined : old.cutAt,
				led,
			});
			if (isNew && !old.gap && !part.gap) splits.push(Object.assign(part, { cutAt: now }));
			else if (led && part.leader && led !== part.leader) takeovers.push(part);
		}
		return { splits, takeovers };
	}
}
