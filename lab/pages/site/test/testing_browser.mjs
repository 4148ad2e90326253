// SPDX-License-Identifier: Apache-2.0
// The common part of the scripts that test the site in Chromium. browser_testing.py starts them:
//
//	node SCRIPT PLAYWRIGHT CHROMIUM ARGUMENT...
import { equal, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { launch } from "../../browser/harness.mjs";
import { unpacked } from "../page/check/packed.js";

export const ARGUMENTS = process.argv.slice(4);
export const browser = await launch(process.argv[2], process.argv[3]);
// The timeout of each wait, in milliseconds. It is generous, because the machine may be busy.
const LONG = Number(process.env.LONG ?? 300000);
const MOST_STACK_CHARACTERS = 3000;
const TYPES = { html: "text/html", js: "text/javascript", css: "text/css" };

export function contentType(name) {
	const extension = name.split(".").pop();
	return TYPES[extension] ?? "application/octet-stream";
}

export const inTree = (path) =>
	readFileSync(new URL(`../../../../${path}`, import.meta.url), "utf8");

// The site's own description of its courses.
export async function coursesAt(address) {
	const answer = await fetch(`${address}courses.js`);
	const source = await answer.text();
	const { COURSES } = await import(`data:text/javascript,${encodeURIComponent(source)}`);
	return COURSES;
}

// The texts of one of these courses, loaded as the page loads them.
export async function textsAt(address, course) {
	const answer = await unpacked(address + course.texts);
	return answer.json();
}

// A browser profile that has not seen the site. Animations and the service worker take much
// processor time, so a test has them only if its options ask for them.
export async function newContext(options = {}) {
	const context = await browser.newContext({
		locale: "en-US",
		viewport: { width: 1280, height: 720 },
		reducedMotion: "reduce",
		serviceWorkers: "block",
		...options,
	});
	context.setDefaultTimeout(LONG);
	return context;
}

// Makes the threads of a page, or of all pages of a context, do nothing.
export const withoutCompiler = (target) =>
	target.addInitScript(() => {
		window.Worker = class extends EventTarget {
			postMessage() {}
			terminate() {}
		};
	});

// The site has only bundles. After this, a page without a service worker can also import the single
// modules of lab/pages/, as "./sources/PATH".
export const serveSources = (page) =>
	page.route("**/sources/**", (route) => {
		const [site, path] = route.request().url().split("/sources/");
		const isGenerated = path === "site/page/courses.js";
		const body = isGenerated
			? `export * from "${site}/courses.js";`
			: inTree(`lab/pages/${path}`);
		return route.fulfill({ body, contentType: TYPES.js });
	});

// Opens an address that shows the editor.
export async function open(context, address, hasCompiler = true) {
	const page = await context.newPage();
	if (!hasCompiler) await withoutCompiler(page);
	await page.goto(address);
	await page.waitForSelector(".cm-content", { state: "attached" }); // a phone shows the task first
	return page;
}

// Calls inspect(tab) with a new tab at the page's address. A reload would make the page load its
// compiler again.
export async function inNewTab(page, inspect) {
	const tab = await open(page.context(), page.url(), false);
	await inspect(tab).finally(() => tab.close());
}

// Asks until the answer is true. Playwright's waitForFunction() asks with each frame, and does not
// await the answer.
export async function until(ask) {
	const end = Date.now() + LONG;
	while (!(await ask())) {
		ok(Date.now() < end, `Timeout: waited in vain for ${ask}`);
		await sleep(200);
	}
}

export const press = (page, name) =>
	page.getByRole("button", { name, exact: true }).first().click();

export async function inMenu(page, name) {
	await press(page, "File");
	await page.locator(".file-menu").getByRole("button", { name, exact: true }).click();
}

export const ready = (page) =>
	page.locator(".state", { hasText: /^Ready$/ }).waitFor({ state: "attached" });

export async function choose(page, course) {
	await page.getByLabel("Course", { exact: true }).selectOption(course);
	await page.waitForURL(({ hash }) => hash.startsWith(`#course=${course}&`));
	await page.waitForSelector(".cm-content");
}

// The text of the file that the page saves.
export async function download(page, name = "raft.c", entry = "Save to hand in") {
	const [file] = await Promise.all([page.waitForEvent("download"), inMenu(page, entry)]);
	equal(file.suggestedFilename(), name);
	return readFileSync(await file.path(), "utf8");
}

export async function openFile(page, text, name = "raft.c") {
	const [chooser] = await Promise.all([
		page.waitForEvent("filechooser"),
		inMenu(page, "Open a file ..."),
	]);
	await chooser.setFiles({ name, mimeType: "text/x-c", buffer: Buffer.from(text) });
}

// Calls action(view, value) in the page, with the visible editor.
export async function inEditor(page, action, value) {
	const view = await page.evaluateHandle(async () => {
		const { EditorView } = await import("./editor.js");
		const element = document.querySelector(".editor-pane:not([hidden]) .cm-editor");
		return EditorView.findFromDOM(element);
	});
	return view.evaluate(action, value);
}

export const textOf = (page) => inEditor(page, (view) => view.state.doc.toString());

export function put(page, text) {
	const replaceAll = (view, insert) => {
		view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } });
	};
	return inEditor(page, replaceAll, text);
}

// Pastes at the editor's selection.
export function paste(page, text) {
	const dispatch = (view, pasted) => {
		const clipboardData = new DataTransfer();
		clipboardData.setData("text/plain", pasted);
		view.contentDOM.dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
	};
	return inEditor(page, dispatch, text);
}

// Runs in the page. Whether this is the saved text of any course.
async function isStored(text) {
	const done = (request) =>
		new Promise((resolve) => {
			request.onsuccess = () => resolve(request.result);
		});

	for (const { name } of await indexedDB.databases()) {
		const database = await done(indexedDB.open(name));
		const store = database.transaction("now").objectStore("now");
		const stored = await done(store.get("raft.c"));
		if (stored === text) return true;
	}
	return false;
}

// Waits until the browser has stored the editor's text (saves.js).
export async function saved(page) {
	const text = await textOf(page);
	await until(() => page.evaluate(isStored, text));
}

// Runs those of the tests, {name: body}, that have one of the words in their names, and prints
// {name, wrong} for each. call(body, name) runs one. A timeout or a crash ends the script, because
// the next tests would wait in vain, too.
export async function run(tests, call = (body) => body(), words = []) {
	for (const [name, body] of Object.entries(tests)) {
		const isSelected = !words.length || words.some((word) => name.includes(word));
		if (!isSelected) continue;

		console.log(JSON.stringify({ running: name }));
		let wrong = "";
		try {
			await call(body, name);
		} catch (error) {
			wrong = error.stack.slice(0, MOST_STACK_CHARACTERS);
		}
		console.log(JSON.stringify({ name, wrong }));

		if (/Timeout|(Page|Target) crashed|has been closed/.test(wrong)) {
			await browser.close();
			process.exit(1);
		}
	}
}
