// SPDX-License-Identifier: Apache-2.0
// One answer of /ranges.json (server/raftstore/report.c): the cluster as one node sees it.
import { lastAtMost } from "../parts/sorted.js";

// Each node borrows the colour of a kind of message in theme.css.
const HUES = ["app", "vote", "read", "snap", "prevote", "transfer", "prop", "other"];

// Leaves out the middle of a long text, because keys often begin alike.
export function shorten(text, most) {
	const characters = [...text];
	if (characters.length <= most) return text;

	const head = Math.floor(most / 3);
	const tail = most - head - 1;
	return [...characters.slice(0, head), "…", ...characters.slice(-tail)].join("");
}

function escapeBytes(bytes) {
	const escapes = Array.from(bytes, (byte) => "\\x" + byte.toString(16).padStart(2, "0"));
	return escapes.join("");
}

function readableKey(key) {
	const bytes = Uint8Array.from(key, (c) => c.charCodeAt(0));
	const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
	const invisible = /[\p{C}\p{Zl}\p{Zp}]/gu;
	try {
		const text = decoder.decode(bytes);
		return text.replace(invisible, (c) => escapeBytes(new TextEncoder().encode(c)));
	} catch {
		// The key is not UTF-8, so only printable ASCII stays.
		return key.replace(/[^ -~]/g, (c) => escapeBytes([c.charCodeAt(0)]));
	}
}

// Converts a key, which has one character per byte, to text. Invisible characters and binary data
// become escapes such as \xff.
export function keyText(key, most) {
	return shorten(readableKey(key), most);
}

export class View {
	constructor({ self, range_bytes, nodes, ranges }) {
		this.limit = range_bytes;
		this.nodes = nodes.map((node) => ({ ...node, name: shorten(node.name, 24), leads: 0 }));
		this.self = this.node(self);
		this.rows = this.nodes.filter((node) => node.state !== "removed");
		this.#assignHues();

		// The parts cover all keys. A part is a range, or a gap: keys of which this node has no
		// range.
		this.parts = [];
		for (const range of ranges) this.#addRange(range);
		const reachesEnd = this.parts.at(-1)?.end === "";
		if (!reachesEnd) this.#addGap("");
		this.ranges = this.parts.filter((part) => !part.gap);
	}

	#assignHues() {
		const isFree = (hue) => !this.rows.some((other) => other.hue === hue);
		for (const node of this.rows) {
			const own = HUES[(node.id - 1) % HUES.length];
			node.hue = [own, ...HUES].find(isFree) ?? own;
		}
	}

	// The key at which the parts end so far.
	get #covered() {
		return this.parts.at(-1)?.end ?? "";
	}

	#addGap(end) {
		this.parts.push({ gap: true, start: this.#covered, end, leader: 0, members: [], bytes: 0 });
	}

	#addRange(range) {
		const start = atob(range.start);
		if (start !== this.#covered) this.#addGap(start);

		const hasLeader = range.leader && this.node(range.leader).state === "up";
		const leader = hasLeader ? range.leader : 0;
		this.parts.push({ ...range, start, end: atob(range.end), leader });
		if (hasLeader) this.node(leader).leads++;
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
			const oldPlace = isNew ? at + 0.5 : at;
			part.from = oldPlace / before.parts.length;
			part.led = old.leader || old.led;
			if (!isNew) part.cutAt = old.cutAt;

			const isSplit = isNew && !old.gap && !part.gap;
			const hasNewLeader = part.led && part.leader && part.led !== part.leader;
			if (isSplit) {
				part.cutAt = now;
				splits.push(part);
			} else if (hasNewLeader) {
				takeovers.push(part);
			}
		}
		return { splits, takeovers };
	}
}
