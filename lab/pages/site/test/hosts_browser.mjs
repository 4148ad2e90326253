// SPDX-License-Identifier: Apache-2.0
// Tests the lab's page on realistic hosts, for hosts_test.py. It prints a line of
// JSON for each test: {name, wrong}. wrong is "" or the failure.
//
//	node hosts_browser.mjs PLAYWRIGHT CHROMIUM FOLDER POLICY [WORDS of a name]
import { equal, truth } from "../../browser/harness.mjs";
import { Host } from "./static_host.mjs";
import {
	ARGUMENTS,
	browser,
	choose,
	newContext,
	open as openAt,
	ready,
	run,
	until,
} from "./testing_browser.mjs";

const [folder, policy, ...words] = ARGUMENTS;
// A worker.js that is ready at once. The page then stores all files.
const READY = "postMessage({ ready: true });";
const NEWER = "There is a newer version of this page.";
// Browsers look for a newer sw.js at each visit, and sw.js does so for index.html.
const ALWAYS_FETCHED = ["sw.js", "index.html"];

const open = (context, address) => openAt(context, `${address}#start`);
const controlled = (page) =>
	until(() => page.evaluate(() => navigator.serviceWorker.controller?.state === "activated"));
const fetchedFrom = (host) => host.asked.filter((name) => !ALWAYS_FETCHED.includes(name));

// The text of a file, as the page gets it.
function served(page, name = "./") {
	return page.evaluate(async (path) => {
		const answer = await fetch(path);
		return answer.text();
	}, name);
}

// The files that the service worker has not stored.
async function missingFiles(page) {
	return JSON.parse(await served(page, "missing.json"));
}

const allKept = (page) => until(async () => (await missingFiles(page)).length === 0);

// Runs in the page. Returns the size of a file, or 0 if it can't be fetched.
async function fetchSize(name) {
	try {
		const answer = await fetch(name);
		const blob = await answer.blob();
		return blob.size;
	} catch {
		return 0;
	}
}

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

const TESTS = {
	"a check and the playground work under the policy of site.md": async (context, host) => {
		const page = await open(context, host.address);
		const refused = [];
		page.on("console", (message) => {
			if (/Content.Security.Policy/i.test(message.text())) refused.push(message.text());
		});
		await ready(page);
		await page.getByRole("button", { name: "Play", exact: true }).click();
		await page.frameLocator("iframe").locator("svg:visible").first().waitFor();
		await page.getByRole("button", { name: "Check", exact: true }).click();
		await page.locator(".state", { hasText: "of 10 steps passed" }).waitFor();
		equal(refused.join("\n"), "", "what the policy refused");
		const display = await page.$eval(".cm-editor", (one) => getComputedStyle(one).display);
		equal(display, "flex", "the editor's style");
	},
	"a new version fetches only the files that changed": async (context, host) => {
		const page = await openLight(context, host, READY);
		await allKept(page);
		host.publish("page.css", `${host.read("page.css")}\n:root { --version: new; }\n`);
		host.asked = [];
		await toldOfUpdate(page, host);
		await page.reload();
		await allKept(page);
		const style = await served(page, "page.css");
		truth(style.includes("--version"), "page.css is not the new one");
		equal([...new Set(fetchedFrom(host))], ["page.css"], "files that were fetched");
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
		truth(host.bytes < 1.5e6, `${host.bytes} bytes are too many`);

		host.pause = 20;
		await page.goto(`${host.address}#start`);
		await until(() => host.asked.some((name) => name.startsWith("clang/llvm.core.")));
		await page.reload(); // while the compiler arrives
		await ready(page);
		await allKept(page);
		const fetched = fetchedFrom(host);
		const repeated = fetched.filter((name, i) => fetched.indexOf(name) < i);
		equal(repeated, [], "fetched twice");

		await context.setOffline(true);
		host.close();
		await page.reload();
		await ready(page);
		const secondCourse = await page.locator(".course option").nth(1).getAttribute("value");
		await choose(page, secondCourse);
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
		const html = await served(page);
		truth(/of the host[^]*version 2/.test(html), "it is not the host's new page");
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
		const html = await served(page);
		truth(/version 2[^]*main-\w+\.js/.test(html), "it is not the whole new page");

		await page.getByRole("button", { name: "Go to the server" }).click();
		await page.waitForFunction(() => document.title === "Log in");
	},
	"update: a half-copied folder is reported, and the old version goes on": async (
		context,
		host,
	) => {
		const page = await openLight(context, host);
		const old = host.read("page.css");
		host.publish("page.css", `${old}/* new */`);
		host.changed["page.css"] = old;
		await page.reload();
		await page.getByText("You are using an older version of this page.").waitFor();
		await page.waitForSelector(".cm-content");
		host.changed["page.css"] = `${old}/* new */`;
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
		const grader = `onmessage = ({ data }) => {
			if (data.stage) postMessage({ staged: { text: data.stage, module: true } });
		};`;
		const page = await openLight(context, host, grader);
		await until(() => host.asked.includes("nodes_worker.js"));

		const newWorker = 'onmessage = () => postMessage({ error: "the new thread" });';
		host.publish("nodes_worker.js", newWorker);
		await page.evaluate(async () => {
			const registration = await navigator.serviceWorker.getRegistration();
			await registration.update();
		});
		await page.getByText(NEWER).waitFor();
		await page.locator(".nodes-note", { hasText: "the new thread" }).waitFor();
	},
	"update: rules.html works offline, with a line of the host": async (context, host) => {
		host.changed["rules.html"] = `${host.read("rules.html")}<!-- of the host -->`;
		const page = await openLight(context, host);
		truth(!host.asked.includes("rules.html"), "it is fetched before it is needed");

		await page.evaluate(async () => {
			const { keepAll } = await import("./offline.js");
			await keepAll({});
		});
		host.close();
		const response = await page.goto(`${host.address}rules.html`);
		const html = await response.text();
		truth(html.endsWith("<!-- of the host -->"), "it is not the host's page");
	},
	"update: a host that changes scripts gets a page without a service worker": async (
		context,
		host,
	) => {
		host.changed["offline.js"] = `${host.read("offline.js")}\n// of the host`;
		host.publish("worker.js", READY);
		const page = await open(context, host.address);
		await ready(page);
		const controller = await page.evaluate(() => navigator.serviceWorker.controller);
		equal(controller, null, "the service worker");
	},
	"update: a file that the teacher has edited is used, but not stored": async (context, host) => {
		host.changed["page.css"] = `${host.read("page.css")}/* edited */`;
		const page = await openLight(context, host);
		const style = await served(page, "page.css");
		truth(style.endsWith("/* edited */"), "page.css is not the teacher's");
		const missing = await missingFiles(page);
		truth(missing.includes("page.css"), "page.css is stored");
	},
	"a login that has ended leaves nothing behind": async (context, host) => {
		const page = await openLight(context, host);
		const names = ["clang/llvm-resources.tar.packed", "clang/clang.js"]; // not stored yet
		const sizes = () => Promise.all(names.map((name) => page.evaluate(fetchSize, name)));

		host.isLoggedOut = true;
		await sizes();
		host.isLoggedOut = false;
		await page.reload();
		const wanted = names.map((name) => host.read(name).length);
		equal(await sizes(), wanted, "the sizes of the files");
	},
	"index.html can be opened again where it leads to another address": async (context, host) => {
		const page = await openLight(context, host);
		for (let i = 0; i < 2; i++) {
			await page.goto("about:blank"); // or else the same address would not load again
			await page.goto(`${host.address}index.html#start`);
			await page.waitForSelector(".cm-content");
		}
	},
	"a file that doesn't arrive is reported": async (context, host) => {
		host.missing.add("courses.js");
		const page = await context.newPage();
		await page.goto(host.address);
		await page.getByText("one of its files did not arrive").waitFor();
	},
};

async function withNewHost(body) {
	const context = await newContext({ serviceWorkers: "allow" });
	const host = new Host(folder, policy);
	await host.open();
	try {
		await body(context, host);
	} finally {
		await context.close();
		host.close();
	}
}

await run(TESTS, withNewHost, words);
await browser.close();
