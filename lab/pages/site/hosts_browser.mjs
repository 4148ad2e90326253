// SPDX-License-Identifier: Apache-2.0
// Tests the lab's page on realistic hosts and in two tabs, for hosts_test.py. It prints a line of JSON for each test:
// {name, wrong}. wrong is "" or the failure.
//
//	node hosts_browser.mjs PLAYWRIGHT CHROMIUM FOLDER POLICY [WORDS of a name]
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { pathToFileURL } from "node:url";
import { allKept } from "./kept_browser.mjs";

const [, , module, executablePath, folder, policy, words = ""] = process.argv;
const { chromium } = await import(pathToFileURL(module)), browser = await chromium.launch({ executablePath, args: ["--no-sandbox"] });
const LONG = 300000; // milliseconds; generous, because the machine may be busy
const TYPES = { html: "text/html", css: "text/css", js: "text/javascript", json: "application/json" }; // as nginx has them

// A server of static files that lets browsers and proxies keep everything for a year, and redirects /index.html.
class Host {
	changed = {}; // {name: the new content}
	missing = new Set();
	isLoggedOut = false;
	asked = [];

	async open() {
		this.server = createServer((request, response) => this.#answer(request, response));
		await new Promise((resolve) => this.server.listen(0, "127.0.0.1", resolve));
		this.address = `http://127.0.0.1:${this.server.address().port}/lab/`;
		return this;
	}

	read(name) {
		return this.changed[name] ?? readFileSync(`${folder}/${name}`);
	}

	#answer({ url }, response) {
		const name = new URL(url, this.address).pathname.replace("/lab/", "") || "index.html";
		this.asked.push(name);
		if (this.isLoggedOut) {
			response.writeHead(200, { "content-type": "text/html" }).end("<!DOCTYPE html><title>Log in</title>Log in");
			return;
		}
		if (url.startsWith("/lab/index.html")) {
			response.writeHead(301, { location: "/lab/" }).end();
			return;
		}
		try {
			const data = this.missing.has(name) ? null : this.read(name);
			response.writeHead(data ? 200 : 404, { "content-type": TYPES[name.split(".").pop()] ?? "application/octet-stream",
				"content-security-policy": policy, "cache-control": name === "sw.js" ? "no-cache" : "max-age=31536000" }).end(data);
		} catch {
			response.writeHead(404).end();
		}
	}

	// Publishes new content for a file, and updates its hash in sw.js as build.py would.
	publish(name, text) {
		const hash = (data) => createHash("sha256").update(data).digest("hex"), old = hash(this.read(name));
		this.changed[name] = text;
		this.changed["sw.js"] = this.read("sw.js").toString().replaceAll(old, hash(text));
	}
}

function equal(got, want, what) {
	if (got !== want)
		throw new Error(`${what}: wanted ${want}, got ${got}`);
}

async function open(context, address) {
	const page = await context.newPage();
	page.setDefaultTimeout(LONG);
	await page.goto(address);
	await page.waitForSelector(".cm-content");
	return page;
}

const ready = (page) => page.waitForFunction(() => document.querySelector(".state")?.textContent === "Ready");

async function write(page, text) {
	await page.click(".cm-line");
	await page.keyboard.type(text);
	await page.waitForTimeout(1500);
}

async function versions(page) {
	await page.getByRole("button", { name: "File", exact: true }).click();
	await page.getByRole("button", { name: "Earlier versions", exact: true }).click();
	const names = await page.locator("dialog li button").allTextContents();
	await page.getByRole("button", { name: "OK", exact: true }).click();
	return names;
}

const TESTS = {
	"a check and the playground work under the policy of site.md": async (context, host) => {
		const page = await open(context, host.address), refused = [];
		page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && refused.push(message.text()));
		await ready(page);
		await page.getByRole("button", { name: "Play", exact: true }).click();
		await page.frameLocator("iframe").locator("svg").first().waitFor();
		await page.getByRole("button", { name: "Check", exact: true }).click();
		await page.locator(".state", { hasText: "of 10 steps passed" }).waitFor();
		equal(refused.join("\n"), "", "what the policy refused");
		equal(await page.locator(".cm-editor").evaluate((editor) => getComputedStyle(editor).display), "flex", "the editor's style");
	},
	"a new version fetches only the files that changed": async (context, host) => {
		const page = await open(context, host.address);
		await ready(page);
		await allKept(page, LONG);
		host.publish("site.css", `${host.read("site.css")}\n/* a new version */\n`);
		host.asked = [];
		await page.reload();
		await page.getByText("There is a newer version of this page.").waitFor();
		await page.reload();
		await ready(page);
		equal((await page.evaluate(async () => (await fetch("site.css")).text())).includes("a new version"), true, "whether it is new");
		equal([...new Set(host.asked)].filter((name) => name !== "sw.js").join(), "site.css", "files that were fetched");
	},
	"a login that has ended leaves nothing behind": async (context, host) => {
		const page = await open(context, host.address); // the large files are not stored yet
		host.isLoggedOut = true;
		await page.evaluate(() => fetch("clang/llvm-resources.tar.packed").then((response) => response.text()).catch(() => {}));
		host.isLoggedOut = false;
		await page.reload();
		await ready(page);
	},
	"index.html can be opened again where it leads to another address": async (context, host) => {
		const page = await open(context, host.address);
		await ready(page);
		for (let i = 0; i < 2; i++) {
			await page.goto(`${host.address}index.html`);
			await page.waitForSelector(".cm-content");
		}
	},
	"a file that doesn't arrive is told of": async (context, host) => {
		host.missing.add("side.js");
		const page = await context.newPage();
		await page.goto(host.address);
		await page.getByText("one of its files did not arrive").waitFor({ timeout: LONG });
	},
	"what two tabs write is kept from both": async (context, host) => {
		const first = await open(context, host.address), second = await open(context, host.address);
		await write(first, "/* the first tab, */"); // becomes a version at once
		await write(first, "/* and more of it */");
		await write(second, "/* the second tab */");
		equal((await versions(second)).some((name) => name.endsWith("written in another tab")), true, "a version of the first tab's");
	},
};

for (const [name, body] of Object.entries(TESTS).filter(([text]) => text.includes(words))) {
	const context = await browser.newContext({ locale: "en-US" }), host = await new Host().open();
	const wrong = await body(context, host).then(() => "", (error) => error.message);
	console.log(JSON.stringify({ name, wrong }));
	await context.close();
	host.server.close();
}
await browser.close();
