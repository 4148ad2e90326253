// SPDX-License-Identifier: Apache-2.0
// A server of static files, for hosts_browser.mjs. It lets browsers and proxies keep everything for
// a year, and redirects /index.html. A test can slow it down, and change or hide its files.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const PIECE = 50000; // bytes
// The content types, as nginx has them.
const TYPES = {
	html: "text/html",
	css: "text/css",
	js: "text/javascript",
	json: "application/json",
};

const hash = (data) => createHash("sha256").update(data).digest("hex");

export class Host {
	changed = {}; // {name: the new content}
	missing = new Set();
	isLoggedOut = false;
	asked = [];
	bytes = 0; // sent so far
	pause = 0; // milliseconds for each PIECE
	held = null; // sw.js is sent when this promise has resolved
	#line = Promise.resolve(); // resolves when all queued pieces have been sent

	constructor(folder, policy) {
		this.folder = folder;
		this.policy = policy;
	}

	async open() {
		this.server = createServer((request, response) => this.#answer(request, response));
		await new Promise((resolve) => this.server.listen(0, "127.0.0.1", resolve));
		this.address = `http://127.0.0.1:${this.server.address().port}/lab/`;
	}

	close() {
		this.server.closeAllConnections();
		this.server.close();
	}

	read(name) {
		return this.changed[name] ?? readFileSync(`${this.folder}/${name}`);
	}

	// Publishes new content for a file, and updates its hash in sw.js as build.py would.
	publish(name, text) {
		const old = hash(this.read(name));
		this.changed[name] = text;
		this.changed["sw.js"] = this.read("sw.js").toString().replaceAll(old, hash(text));
	}

	// Publishes an index.html with a new title and stamp. The host then serves it as rewrite()
	// makes it.
	publishPage(title, rewrite) {
		const renew = (text) =>
			text
				.toString()
				.replaceAll("write Raft in this page", title)
				.replace(/(raftlab-page-)\w{4}/g, "$1ffff");
		this.publish("index.html", renew(this.read("index.html")));
		this.changed["sw.js"] = renew(this.read("sw.js"));
		this.changed["index.html"] = rewrite(this.changed["index.html"]);
	}

	async #answer({ url }, response) {
		const name = new URL(url, this.address).pathname.replace("/lab/", "") || "index.html";
		this.asked.push(name);
		if (name === "sw.js") await this.held;

		if (this.isLoggedOut) {
			response.writeHead(200, { "content-type": "text/html" });
			response.end("<!DOCTYPE html><title>Log in</title>Log in");
			return;
		}
		if (url.startsWith("/lab/index.html")) {
			response.writeHead(301, { location: "/lab/" }).end();
			return;
		}

		try {
			const data = this.missing.has(name) ? null : this.read(name);
			response.writeHead(data ? 200 : 404, {
				"content-type": TYPES[name.split(".").pop()] ?? "application/octet-stream",
				"content-security-policy": this.policy,
				"cache-control": name === "sw.js" ? "no-cache" : "max-age=31536000",
			});
			this.#send(response, Buffer.from(data ?? ""));
		} catch {
			response.writeHead(404).end();
		}
	}

	// All answers share one slow line.
	async #send(response, data) {
		for (let at = 0; at < data.length && !response.destroyed; at += PIECE) {
			const piece = data.subarray(at, at + PIECE);
			this.#line = this.#line.then(() => this.#delay(piece));
			await this.#line;
			this.bytes += piece.length;
			response.write(piece);
		}
		response.end();
	}

	async #delay(piece) {
		if (this.pause) await sleep((this.pause * piece.length) / PIECE);
	}
}
