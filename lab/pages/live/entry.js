// SPDX-License-Identifier: Apache-2.0
// Shows the request in a log entry: the key and value of a put, and one word for other requests.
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
const dataText = (data) => (typeof data === "number" ? `(${say("bytes", data)})` : data);

// Returns "" for a new leader's empty entry.
export function commandOf({ does, key, value }) {
	if (does === "leads") return "";
	if (does === "put") return `${dataText(key)}=${dataText(value)}`;
	if (does === "delete") return say("deletes", dataText(key));
	// The request deletes a range, usually all keys with this prefix.
	if (does === "delete-from") return say("deletes", `${dataText(key)}…`);
	return say(`does-${does}`);
}
