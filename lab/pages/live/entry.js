// SPDX-License-Identifier: Apache-2.0
// Shows the request in a log entry: the key and value of a put, and one word for other requests.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";

const MOST_ENTRIES = 2000;

export class Entries {
	constructor() {
		this.lines = new Map(); // by term and index, which identify an entry in all logs
	}

	take(line) {
		this.lines.set(`${line.term} ${line.entry}`, line);
		if (this.lines.size > MOST_ENTRIES) {
			const [oldest] = this.lines.keys();
			this.lines.delete(oldest);
		}
	}

	at(index, term) {
		return this.lines.get(`${term} ${index}`);
	}
}

// For binary data, only the number of bytes is known.
function part(kind, text) {
	return typeof text === "number" ? { kind: "word", text: say("bytes", text) } : { kind, text };
}

// Returns one or two { kind, text }. Text that does not come from the entry has the kind "word".
function partsOf({ does, key, value }) {
	if (does === "put") return [part("name", key), part("value", value)];
	if (does === "delete") return [part("name", key), { kind: "word", text: say("deleted") }];
	if (does === "delete-from") {
		// The request deletes a range, usually all keys with this prefix.
		const prefix = typeof key === "string" ? `${key}…` : key;
		return [part("name", prefix), { kind: "word", text: say("deleted") }];
	}
	return [{ kind: "word", text: say(`does-${does}`) }];
}

export function entryLines(line) {
	return partsOf(line).map(({ kind, text }) => el("span", { class: kind }, text));
}

export function entryText(line) {
	return partsOf(line)
		.map(({ text }) => text)
		.join(line.does === "put" ? " = " : " ");
}
