// SPDX-License-Identifier: Apache-2.0
// A running check and its timeline survive the switches between C and Python, and to Chinese.
// switches_browser.mjs runs these tests in Chromium, and engines_browser.mjs in other browsers.
// Each gets a Browser of drivers_browser.mjs, and continues in the page of the previous one.
import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { readFileSync } from "node:fs";

export const COURSE = "figure2.py";
const SOLUTION = readFileSync(
	new URL(`../../../courses/figure2/${COURSE}`, import.meta.url),
	"utf8",
);
const VOTES_FOR_ALL = SOLUTION.replace("self.voted_for in (None, args.candidate_id)", "True");
const QUICK_SWITCHES = 5;

const has = (page, selector) => page.run((css) => Boolean(document.querySelector(css)), selector);
const appears = (page, selector) =>
	page.until((css) => Boolean(document.querySelector(css)), selector);
const barText = (page) => page.run(() => document.querySelector(".next-bar").textContent);

function reads(page, selector, pattern) {
	const matches = (css, source) =>
		new RegExp(source).test(document.querySelector(css)?.textContent);
	return page.until(matches, selector, pattern.source);
}

function put(page, text) {
	return page.run(async (insert) => {
		const { EditorView } = await import(new URL("editor.js", location.href));
		const view = EditorView.findFromDOM(document.querySelector(".cm-editor"));
		view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } });
	}, text);
}

// Runs in the page. From now on, window.harms lists each check that begins or is stopped, and each
// thread that is terminated before it is ready: Chromium may crash then.
function watchThreads() {
	const { postMessage } = Worker.prototype;
	window.harms = [];
	Worker.prototype.postMessage = function (request) {
		if (request.check || request.stop) window.harms.push(Object.keys(request)[0]);
		postMessage.call(this, request);
	};
	window.Worker = class extends Worker {
		#isReady = false;

		constructor(...values) {
			super(...values);
			this.addEventListener("message", ({ data }) => {
				this.#isReady ||= Boolean(data.ready);
			});
		}

		terminate() {
			if (!this.#isReady) window.harms.push("terminate");
			super.terminate();
		}
	};
}

async function toCAndBack(page) {
	await page.click(".code-languages a", "C");
	await reads(page, ".file-tabs", /figure2\.c/);
	await page.click(".code-languages a", "Python");
	await reads(page, ".file-tabs", /figure2\.py/);
}

const switchLanguage = (page) => page.click("[data-name=language]");

export const SWITCHES = {
	"switches keep a full check, and the tick of a quick one": async (page, { address }) => {
		const tick = '.way [data-name="3a"] .sign.passed:not(.old)';
		await page.go(`${address}#course=${COURSE}&part=3A`);
		await reads(page, ".state", /^Ready$/);
		await put(page, SOLUTION);
		await page.click(".main-key");
		await appears(page, tick);
		await page.click(".second-key", "Stop");
		await reads(page, ".second-key", /Full check/);
		await page.run(() => document.querySelector(".second-key").click()); // no double click
		await reads(page, ".next-bar", /Full check of part 3A: [2-9]|Full check of part 3B/);

		await page.run(watchThreads);
		for (let i = 0; i < QUICK_SWITCHES; i++) await toCAndBack(page);
		match(await barText(page), /Full check of part/);
		await switchLanguage(page);
		match(await barText(page), /正在完整检查/);
		deepEqual(await page.run(() => window.harms), []);
		await switchLanguage(page);

		await page.go(`${address}#course=${COURSE}&part=3A`);
		await appears(page, ".way button");
		equal(await has(page, tick), true, "the tick after a reload");
	},
	"switches keep a failure and its timeline, and Forward opens that again": async (page) => {
		const failure = '.way [data-name="3a"] .sign.failed';
		notEqual(VOTES_FOR_ALL, SOLUTION);
		await put(page, VOTES_FOR_ALL);
		await page.click(".main-key");
		await page.click("[data-name=timeline]");
		await appears(page, ".run-timeline");
		await page.run(() => history.back());
		await appears(page, "[data-view=steps]");
		await page.run(() => history.forward());
		await appears(page, ".run-timeline");

		await switchLanguage(page);
		equal(await has(page, ".run-timeline"), true, "the timeline in Chinese");
		await toCAndBack(page);
		await appears(page, ".run-timeline");
		await reads(page, ".step-verdict.failed .cause", /服务器/);
		equal(await has(page, failure), true, "the failure");
		equal(await has(page, ".run-timeline"), true, "the timeline after the check");
		await switchLanguage(page);
	},
};
