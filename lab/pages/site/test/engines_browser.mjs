// SPDX-License-Identifier: Apache-2.0
// Follows a student from the first visit to ten passed steps, for engines_test.py. It prints a line
// of JSON for each test: {name, wrong}.
//
//	node engines_browser.mjs FOLDER SCRATCH TEXTS.json ENGINE...
//
// If TESTS is set in the environment, only the walks whose names match it run.
import { equal, match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Browser, nginx } from "./drivers_browser.mjs";
import { SWITCHES } from "./switches.mjs";

const [, , folder, scratch, listed, ...engines] = process.argv;
const TEXTS = JSON.parse(readFileSync(listed, "utf8"));
const coursesModule = readFileSync(`${folder}/courses.js`, "utf8");
const { COURSES } = await import(`data:text/javascript,${encodeURIComponent(coursesModule)}`);

// WebDriver's codes for keys.
const CONTROL = "\uE009";
const ENTER = "\uE007";

const textOf = (page, selector) =>
	page.run((wanted) => document.querySelector(wanted)?.textContent, selector);
const count = (page, selector) =>
	page.run((wanted) => document.querySelectorAll(wanted).length, selector);

function textsOf(page, selector) {
	const inPage = (wanted) => [...document.querySelectorAll(wanted)].map((one) => one.textContent);
	return page.run(inPage, selector);
}

// Waits until an element's text matches a pattern.
function reads(page, selector, pattern) {
	const matches = (wanted, source) => {
		const text = document.querySelector(wanted)?.textContent ?? "";
		return new RegExp(source).test(text);
	};
	return page.until(matches, selector, pattern.source);
}

// Runs in the page.
function frameShows(frame, selector) {
	const inner = document.querySelector(frame)?.contentDocument;
	return Boolean(inner?.querySelector(`.page:not([inert]) ${selector}`));
}

// Runs in the page.
function clickInFrame(selector) {
	document.querySelector("iframe").contentDocument.querySelector(selector).click();
}

// Waits until the page can check, and sets window.editor for later calls.
async function ready(page) {
	await page.until(() => {
		const isReady = document.querySelector(".state")?.textContent === "Ready";
		const hasFailed = Boolean(document.querySelector(".notice pre"));
		return isReady || hasFailed;
	});
	equal(await textOf(page, ".notice"), "");
	await page.run(async () => {
		const { EditorView } = await import(new URL("editor.js", location.href));
		window.editor = EditorView.findFromDOM(document.querySelector(".cm-editor"));
	});
}

function put(page, text) {
	return page.run((insert) => {
		const { editor } = window;
		editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert } });
	}, text);
}

async function check(page, press = () => page.click(".main-key")) {
	await page.run(() => {
		const bar = document.querySelector(".next-bar");
		window.wasBusy = false;
		const observer = new MutationObserver(() => {
			if (bar.matches(".busy")) window.wasBusy = true;
		});
		observer.observe(bar, { attributes: true });
	});
	await press();
	await page.until(() => window.wasBusy && !document.querySelector(".next-bar.busy"));
	equal(await textOf(page, ".notice"), "");
}

// Enters a wrong answer. The nodes and the verdict must both say what is wrong.
async function tryWrong(page, name, headline, title) {
	await put(page, TEXTS[name]);
	await reads(page, ".nodes-headline", headline);
	await check(page);
	equal(await textOf(page, ".side h1"), title);
	equal(await count(page, ".way .sign.failed"), 1);
}

// Each test continues in the page that the previous one left.
const TESTS = {
	"a first visit offers the tour, and Back leaves it": async (page, server) => {
		await page.go(server.address);
		for (const [button, hash] of [
			["#tour-take", "#tour=1"],
			["#tour-next", "#tour=2"],
		]) {
			await page.until(frameShows, "iframe", button);
			await page.run(clickInFrame, button);
			await page.until((wanted) => location.hash === wanted, hash);
		}
		await page.run(() => history.back());
		await page.until(frameShows, "iframe", "#tour-take");
	},
	"the link opens, and the nodes sleep": async (page, server) => {
		await page.go(`${server.address}#start`);
		await ready(page);
		await reads(page, ".nodes-headline", /^Your five nodes are asleep/);
	},
	"a typed step wakes the nodes, and passes": async (page) => {
		await page.click("button", "Show in the editor");
		await page.type("r->election_elapsed++;");
		await reads(page, ".nodes-headline", /Election Step2 is still empty/);
		await check(page, () => page.type([[CONTROL, ENTER]]));
		match(await textOf(page, ".state"), /^1 of 10 steps passed/);
	},
	"a wrong step is blamed": async (page) => {
		const headline = /Look at Election Step3/;
		await tryWrong(page, "e3-vote-before-reset", headline, "Become a candidate");
	},
	"a null pointer is found": async (page) => {
		await tryWrong(page, "e5-null", /follows a null pointer/, "Grant a vote");
		await reads(page, ".nodes-headline", /Look at Election Step5/);
		const marked = await textsOf(page, ".cm-mistake");
		match(marked.join(), /raft_send\(r, NULL\);/);
	},
	"an endless loop is stopped": async (page) => {
		await tryWrong(page, "e6-prints-for-ever", /does not come to an end/, "Win the election");
	},
	"ten of ten": async (page) => {
		await put(page, TEXTS.r4);
		await check(page);
		equal(await textOf(page, ".side h1"), "This Raft is yours");
		await page.until(() => document.querySelector(".nodes-ring button[aria-label*=leader]"));
	},
	"the work is there after a reload without a server": async (page, server) => {
		await page.until(async () => {
			const answer = await fetch("missing.json");
			const missing = await answer.json();
			return missing.length === 0;
		});
		await server.end();
		await page.go(server.address);
		await ready(page);
		equal(await page.run(() => window.editor.state.doc.toString()), TEXTS.r4);
		equal(await count(page, ".way .sign.passed"), 10);
	},
	"Play opens the playground": async (page) => {
		await page.click("[data-name=playground]");
		await page.until(frameShows, ".frame iframe", "");
	},
};

for (const course of Object.keys(COURSES).slice(1)) {
	TESTS[`${course} gives a verdict`] = async (page) => {
		await page.run((name) => {
			location.hash = `course=${name}`;
		}, course);
		await page.until((name) => location.hash.startsWith(`#course=${name}&`), course);
		await ready(page);
		await check(page);
		match(await textOf(page, ".state"), /^\d+ of \d+ (tests|steps) passed/);
	};
}

// The server has ended, so this also tests that Python's threads start offline.
for (const [file, { binding, of }] of Object.entries(COURSES)) {
	if (!binding) continue;
	const solution = readFileSync(
		new URL(`../../../courses/${of}/${file}`, import.meta.url),
		"utf8",
	);
	const judge = async (page, text, pattern) => {
		await put(page, text);
		await page.click(".main-key");
		await reads(page, ".step-verdict:not(.old)", pattern);
	};
	const giveVerdict = TESTS[`${file} gives a verdict`];
	TESTS[`${file} gives a verdict`] = async (page) => {
		await giveVerdict(page);
		await judge(page, `while True: pass\n${solution}`, /does not return, .* at line 1\./);
		const recursion =
			"import sys; sys.setrecursionlimit(99999); f = lambda n: [*map(f, [n])]; f(1)";
		await judge(page, `${recursion}\n${solution}`, /line 1: RecursionError/);
		await judge(page, solution, /quick check/); // the first part has passed
	};
}

async function shown(page) {
	const texts = await textsOf(page, ".notice, .state, .nodes-headline, .nodes-note");
	return texts.join(" | ");
}

// Runs a test. Returns its failure, or "".
async function failureOf(test, page, server) {
	try {
		await test(page, server);
		return "";
	} catch (error) {
		const state = await shown(page).catch(String);
		return `${error.message}\nthe page shows: ${state}`;
	}
}

// The first failure ends the walk, because the next test would wait in vain.
async function walk(engine, tests) {
	const server = await nginx(folder, scratch);
	const page = await Browser.open(engine, scratch);
	for (const [name, test] of Object.entries(tests)) {
		console.log(JSON.stringify({ running: `${engine}: ${name}` }));
		const failure = await failureOf(test, page, server);
		console.log(JSON.stringify({ name: `${engine}: ${name}`, wrong: failure }));
		if (process.env.PICTURES) {
			const file = name.replace(/\W+/g, "-");
			await page.picture(`${process.env.PICTURES}/${engine}-${file}.png`);
		}
		if (failure) break;
	}
	await Promise.all([page.end(), server.end()]);
}

for (const [name, tests] of Object.entries({ lab: TESTS, switches: SWITCHES })) {
	if (!new RegExp(process.env.TESTS ?? "").test(name)) continue;
	for (const engine of engines) await walk(engine, tests);
}
