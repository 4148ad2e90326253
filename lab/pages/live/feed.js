// SPDX-License-Identifier: Apache-2.0
// Receives the lines from the member that served this page, or from another member if that one
// stops answering.

const SILENT = 2500; // milliseconds of silence after which a member counts as hung
const PAUSE = 400; // milliseconds before the next attempt

export class Feed {
	// on: { begin(), line(object), end(), refused(why) }
	constructor(on) {
		this.on = on;
		this.others = []; // URLs of members
		this.at = ""; // the member that is asked; "" is the one that served the page
		this.token = "";
	}

	async run() {
		for (;;) {
			const reason = await this.listen();
			if (reason) {
				await this.on.refused(reason);
				continue;
			}
			this.on.end(this.at);
			this.at = this.another();
			await new Promise((done) => setTimeout(done, PAUSE));
		}
	}

	// Tries the members in turn.
	another() {
		const all = ["", ...this.others.filter((url) => url !== location.origin)];
		return all[(all.indexOf(this.at) + 1) % all.length];
	}

	// Reads until the stream ends. Returns the reason if the request was refused.
	async listen() {
		const stop = new AbortController();
		let silence = setTimeout(() => stop.abort(), SILENT);
		try {
			const headers = this.token ? { authorization: this.token } : {};
			const answer = await fetch(`${this.at}/lab/events`, {
				headers,
				cache: "no-store",
				signal: stop.signal,
			});
			if (answer.status === 401 || answer.status === 403) return (await answer.text()).trim();
			if (!answer.ok) return "";

			this.on.begin();
			const reader = answer.body.getReader();
			const decoder = new TextDecoder();
			let rest = ""; // the beginning of an unfinished line
			for (;;) {
				const { done, value } = await reader.read();
				if (done) return "";
				clearTimeout(silence);
				silence = setTimeout(() => stop.abort(), SILENT);
				const lines = (rest + decoder.decode(value, { stream: true })).split("\n");
				rest = lines.pop();
				this.read(lines);
			}
		} catch {
			return ""; // the member is unreachable
		} finally {
			clearTimeout(silence);
			stop.abort();
		}
	}

	read(lines) {
		for (const text of lines) {
			let line;
			try {
				line = JSON.parse(text);
			} catch {
				continue; // cut off by a connection that broke
			}
			this.on.line(line);
		}
	}

	// Returns the reason if signing in fails, or else "".
	async signIn(name, password) {
		const request = { method: "POST", body: JSON.stringify({ name, password }) };
		let answer;
		try {
			answer = await fetch(`${this.at}/v3/auth/authenticate`, request);
		} catch (error) {
			this.token = "";
			return error.message;
		}

		const body = await answer.json().catch(() => ({ message: String(answer.status) }));
		if (!answer.ok) {
			this.token = "";
			return body.message;
		}
		this.token = body.token;
		return "";
	}
}
