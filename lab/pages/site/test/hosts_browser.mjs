// SPDX-License-Identifier: Apache-2.0
// Tests the lab's page on realistic hosts and in two tabs, for hosts_test.py. It prints a line of
// JSON for each test: {name, wrong}. wrong is "" or the failure.
//
//	node hosts_browser.mjs PLAYWRIGHT CHROMIUM FOLDER POLICY [WORDS of a name]
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { equal } from "../../browser/harness.mjs";
import {
	ARGUMENTS,
	browser,
	choose,
	inMenu,
	newContext,
	open as openAt,
	press,
	ready,
	run,
	saved,
	until,
} from "./testing_browser.mjs";

const [folder, policy, ...words] = ARGUMENTS;
// in place of worker.js: the page then stores all files
const READY = "postMessage({ ready: true });";
const NEWER = "There is a newer version of this page.";
const PIECE = 50000; // bytes
// as nginx has them
const TYPES = {
	html: "text/html",
	css: "text/css",
	js: "text/javascript",
	json: "application/json",
};

// A server of static files that lets browsers and proxies keep everything for a year, and redirects
// /index.html.
class Host {
	changed = {}; // {name: the new content}
	missing = new Set();
	isLoggedOut = false;
	asked = [];
	bytes = 0; // sent so far
	pause = 0; // milliseconds for each PIECE
	held = null; // sw.js is sent when this promise has resolved

	async open() {
		this.server = createServer((request, response) => this.#answer(request, response));
		await new Promise((resolve) => this.server.listen(0, "127.0.0.1", resolve));
		this.address = `http://127.0.0.1:${this.server.address().port}/lab/`;
		return this;
	}

	read(name) {
		return this.changed[name] ?? readFileSync(`${folder}/${name}`);
	}

	// All answers share one slow line.
	async #send(response, data) {
		for (let at = 0; at < data.length && !response.destroyed; at += PIECE) {
			const piece = data.subarray(at, at + PIECE);
			await (this.line = Promise.resolve(this.line).then(
				() => this.pause && sleep((this.pause * piece.length) / PIECE),
			));
			this.bytes += piece.length;
			response.write(piece);
		}
		response.end();
	}

	async #answer({ url }, response) {
		const name = new URL(url, this.address).pathname.replace("/lab/", "") || "index.html";
		this.asked.push(name);
		if (name === "sw.js") await this.held;
		if (this.isLoggedOut) {
			response
				.writeHead(200, { "content-type": "text/html" })
				.end("<!DOCTYPE html><title>Log in</title>Log in");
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
				"content-security-policy": policy,
				"cache-control": name === "sw.js" ? "no-cache" : "max-age=31536000",
			});
			this.#send(response, Buffer.from(data ?? ""));
		} catch {
			response.writeHead(404).end();
		}
	}

	// Publishes new content for a file, and updates its hash in sw.js as build.py would.
	publish(name, text) {
		const hash = (data) => createHash("sha256").update(data).digest("hex");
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
		Object.assign(this.changed, {
			"sw.js": renew(this.read("sw.js")),
			"index.html": rewrite(this.changed["index.html"]),
		});
	}
}

const open = (context, address) => openAt(context, `${address}#start`);
const controlled = (page) =>
	until(() => page.evaluate(() => navigator.serviceWorker.controller?.state === "activated"));
const allKept = (page) =>
	until(() =>
		page.evaluate(async () => (await (await fetch("missing.json")).json()).length === 0),
	);
const served = (page, name = "./") =>
	page.evaluate(async (path) => (await fetch(path)).text(), name);

// Opens a site whose grader does nothing, for the tests that need no compiler.
async function openLight(context, host, grader = "// no grader") {
	host.publish("worker.js", grader);
	const page = await open(context, host.address);
	await controlled(page);
	return page;
}

// Reloads the page, and lets the newer version arrive once the page is shown. Before that, the page
// would reload itself.
async function toldOfUpdate(page, host, reload = () => page.reload()) {
	host.held = page
		.waitForEvent("load")
		.then(() => page.waitForSelector("#loading", { state: "detached" }))
		.catch(() => {});
	await reload();
	await page.getByText(NEWER).waitFor();
}

async function write(page, text) {
	await page.click(".cm-line");
	await page.keyboard.type(text);
	await saved(page);
}

async function versions(page) {
	await inMenu(page, "Earlier versions");
	await page.waitForSelector("dialog label");
	const names = await page.locator("dialog label").allTextContents();
	await press(page, "Close");
	return names;
}

const TESTS = {
	"a check and the playground work under the policy of site.md": async (context, host) => {
		const page = await open(context, host.address);
		const refused = [];
		page.on(
			"console",
			(message) =>
				/Content.Security.Policy/i.test(message.text()) && refused.push(message.text()),
		);
		await ready(page);
		await page.getByRole("button", { name: "Play", exact: true }).click();
		await page.frameLocator("iframe").locator("svg:visible").first().waitFor();
		await page.getByRole("button", { name: "Check", exact: true }).click();
		await page.locator(".state", { hasText: "of 10 steps passed" }).waitFor();
		equal(refused.join("\n"), "", "what the policy refused");
		equal(
			await page.locator(".cm-editor").evaluate((editor) => getComputedStyle(editor).display),
			"flex",
			"the editor's style",
		);
	},
	"a new version fetches only the files that changed": async (context, host) => {
		const page = await openLight(context, host, READY);
		await allKept(page);
		host.publish("site.css", `${host.read("site.css")}\n:root { --version: new; }\n`);
		host.asked = [];
		await toldOfUpdate(page, host);
		await page.reload();
		await allKept(page);
		equal((await served(page, "site.css")).includes("--version"), true, "whether it is new");
		equal(
			[...new Set(host.asked)]
				.filter((name) => !["sw.js", "index.html"].includes(name))
				.join(),
			"site.css",
			"files that were fetched",
		);
	},
	"on a slow line, the first cluster takes 1.5 MB at most, and nothing is fetched twice": async (
		context,
		host,
	) => {
		const page = await context.newPage();
		host.pause = 400; // 1 Mbit/s
		await page.goto(host.address);
		await page.frameLocator("iframe").locator(".page:not([inert])").waitFor();
		await controlled(page);
		await page.waitForTimeout(3000);
		equal(host.bytes < 1.5e6, true, `whether ${host.bytes} bytes are few enough`);
		host.pause = 20;
		await page.goto(`${host.address}#start`);
		await until(() => host.asked.some((name) => name.startsWith("clang/llvm.core.")));
		await page.reload(); // while the compiler arrives
		await ready(page);
		await allKept(page);
		// Browsers look for a newer sw.js at each visit, and sw.js does so for index.html.
		equal(
			host.asked
				.filter(
					(name, i) =>
						host.asked.indexOf(name) < i && !["sw.js", "index.html"].includes(name),
				)
				.join(),
			"",
			"fetched twice",
		);
		await context.setOffline(true);
		host.server.closeAllConnections();
		host.server.close();
		await page.reload();
		await ready(page);
		await choose(page, await page.locator(".course option").nth(1).getAttribute("value"));
		await ready(page);
		await page.goto(`${host.address}#tour`);
		await page.frameLocator("iframe").locator(".page:not([inert])").waitFor();
	},
	"update: a line that the host adds to index.html arrives with the new version": async (
		context,
		host,
	) => {
		const page = await openLight(context, host);
		host.publishPage("version 2", (text) =>
			text.replace("<head>", "<head><!-- of the host -->"),
		);
		await toldOfUpdate(page, host);
		equal(
			/of the host[^]*version 2/.test(await served(page)),
			true,
			"whether it is the host's new page",
		);
	},
	"update: an index.html that is cut off or a login page is not stored": async (
		context,
		host,
	) => {
		const page = await openLight(context, host);
		host.publishPage("version 2", (text) => text.slice(0, text.indexOf("<body")));
		await toldOfUpdate(page, host);
		host.isLoggedOut = true;
		await page.reload();
		await page.getByText("Perhaps you must log in again.").waitFor();
		equal(
			/version 2[^]*main\.js/.test(await served(page)),
			true,
			"whether it is the whole new page",
		);
		await page.getByRole("button", { name: "Go to the server" }).click();
		await page.waitForFunction(() => document.title === "Log in");
	},
	"update: a half-copied folder is reported, and the old version goes on": async (
		context,
		host,
	) => {
		const page = await openLight(context, host);
		const old = host.read("site.css");
		host.publish("site.css", `${old}/* new */`);
		host.changed["site.css"] = old;
		await page.reload();
		await page.getByText("You are using an older version of this page.").waitFor();
		await page.waitForSelector(".cm-content");
		host.changed["site.css"] = `${old}/* new */`;
		await toldOfUpdate(page, host, () =>
			page.getByRole("button", { name: "Try again" }).click(),
		);
	},
	"update: a compiler that has not loaded starts again": async (context, host) => {
		const page = await openLight(context, host);
		host.publish("worker.js", READY);
		await toldOfUpdate(page, host);
		await ready(page);
	},
	"update: nodes that wait for their thread start it again": async (context, host) => {
		host.publish("nodes_worker.js", "// never answers");
		const page = await openLight(
			context,
			host,
			"onmessage = ({ data }) => data.stage && postMessage({ staged: { text: data.stage, module: true } });",
		);
		await until(() => host.asked.includes("nodes_worker.js"));
		host.publish(
			"nodes_worker.js",
			'onmessage = () => postMessage({ error: "the new thread" });',
		);
		await page.evaluate(async () => (await navigator.serviceWorker.getRegistration()).update());
		await page.getByText(NEWER).waitFor();
		await page.locator(".nodes-note", { hasText: "the new thread" }).waitFor();
	},
	"update: rules.html works offline, with a line of the host": async (context, host) => {
		host.changed["rules.html"] = `${host.read("rules.html")}<!-- of the host -->`;
		const page = await openLight(context, host);
		equal(
			host.asked.includes("rules.html"),
			false,
			"whether it is fetched before it is needed",
		);
		await page.evaluate(async () => (await import("./offline.js")).keepAll());
		host.server.closeAllConnections();
		host.server.close();
		const response = await page.goto(`${host.address}rules.html`);
		equal(
			(await response.text()).endsWith("<!-- of the host -->"),
			true,
			"whether it is the host's",
		);
	},
	"update: a host that changes scripts gets a page without a service worker": async (
		context,
		host,
	) => {
		host.changed["offline.js"] = `${host.read("offline.js")}\n// of the host`;
		host.publish("worker.js", READY);
		const page = await open(context, host.address);
		await ready(page);
		equal(
			await page.evaluate(() => navigator.serviceWorker.controller),
			null,
			"the service worker",
		);
	},
	"update: a file that the teacher has edited is used, but not stored": async (context, host) => {
		host.changed["site.css"] = `${host.read("site.css")}/* edited */`;
		const page = await openLight(context, host);
		equal(
			(await served(page, "site.css")).endsWith("/* edited */"),
			true,
			"whether it is the teacher's",
		);
		equal(
			JSON.parse(await served(page, "missing.json")).includes("site.css"),
			true,
			"whether it is missing",
		);
	},
	"a login that has ended leaves nothing behind": async (context, host) => {
		// not stored yet
		const page = await openLight(context, host);
		const names = ["clang/llvm-resources.tar.packed", "clang/clang.js"];
		const sizes = () =>
			page.evaluate(
				(all) =>
					Promise.all(
						all.map((name) =>
							fetch(name)
								.then((answer) => answer.blob())
								.then(
									({ size }) => size,
									() => 0,
								),
						),
					),
				names,
			);
		host.isLoggedOut = true;
		await sizes();
		host.isLoggedOut = false;
		await page.reload();
		equal(
			await sizes(),
			names.map((name) => host.read(name).length),
			"the sizes of the files",
		);
	},
	"index.html can be opened again where it leads to another address": async (context, host) => {
		const page = await openLight(context, host);
		for (let i = 0; i < 2; i++) {
			await page.goto("about:blank"); // or else the same address would not load again
			await page.goto(`${host.address}index.html#start`);
			await page.waitForSelector(".cm-content");
		}
	},
	"a file that doesn't arrive is told of": async (context, host) => {
		host.missing.add("router.js");
		const page = await context.newPage();
		await page.goto(host.address);
		await page.getByText("one of its files did not arrive").waitFor();
	},
	"what two tabs write is kept from both": async (context, host) => {
		const first = await openLight(context, host);
		const second = await open(context, host.address);
		await write(first, "/* the first tab, */"); // becomes a version at once
		await write(first, "/* and more of it */");
		await write(second, "/* the second tab */");
		equal(
			(await versions(second)).some((name) => name.endsWith("written in another tab")),
			true,
			"a version of the first tab's",
		);
	},
};

await run(
	TESTS,
	async (body) => {
		const context = await newContext({ serviceWorkers: "allow" });
		const host = await new Host().open();
		await body(context, host).finally(() => context.close().then(() => host.server.close()));
	},
	words,
);
await browser.close();
