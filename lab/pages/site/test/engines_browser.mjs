// SPDX-License-Identifier: Apache-2.0
// A student's way from the link to the crown, for engines_test.py. It prints a line of JSON for
// each test: {name, wrong}.
//
//	node engines_browser.mjs FOLDER SCRATCH TEXTS.json ENGINE...
import { deepEqual, equal, match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Browser, nginx } from "./drivers_browser.mjs";

const [, , folder, scratch, listed, ...engines] = process.argv;
const TEXTS = JSON.parse(readFileSync(listed, "utf8"));
const { COURSES } = await import(
	`data:text/javascript,${encodeURIComponent(readFileSync(`${folder}/courses.js`, "utf8"))}`
);
const CONTROL = "\uE009";
const ENTER = "\uE007"; // WebDriver's codes

const textOf = (page, selector) =>
	page.run((wanted) => document.querySelector(wanted)?.textContent, selector);
const count = (page, selector) =>
	page.run((wanted) => document.querySelectorAll(wanted).length, selector);
const reads = (page, selector, pattern) =>
	page.until(
		(wanted, source) =>
			new RegExp(source).test(document.querySelector(wanted)?.textContent ?? ""),
		selector,
		pattern.source,
	);

// Waits until the page can check, and gives later calls its editor.
async function ready(page) {
	await page.until(
		() =>
			document.querySelector(".state")?.textContent === "Ready" ||
			document.querySelector(".notice pre"),
	);
	equal(await textOf(page, ".notice"), "");
	await page.run(async () => {
		const { EditorView } = await import(new URL("editor.js", location.href));
		window.editor = EditorView.findFromDOM(document.querySelector(".cm-editor"));
	});
}

const put = (page, text) =>
	page.run(
		(insert) =>
			window.editor.dispatch({
				changes: { from: 0, to: window.editor.state.doc.length, insert },
			}),
		text,
	);

async function check(page, press = () => page.click(".main-key")) {
	await page.run(() => {
		const bar = document.querySelector(".next-bar");
		window.wasBusy = false;
		new MutationObserver(() => (window.wasBusy ||= bar.matches(".busy"))).observe(bar, {
			attributes: true,
		});
	});
	await press();
	await page.until(() => window.wasBusy && !document.querySelector(".next-bar.busy"));
	equal(await textOf(page, ".notice"), "");
}

// A wrong answer: the nodes and the verdict both tell what is wrong.
const wrong =
	(name, headline, title, more = async () => {}) =>
	async (page) => {
		await put(page, TEXTS[name]);
		await reads(page, ".nodes-headline", headline);
		await check(page);
		deepEqual(
			[await textOf(page, ".side h1"), await count(page, ".way .sign.failed")],
			[title, 1],
		);
		await more(page);
	};

// Each test continues in the page that the previous one left.
const TESTS = {
	"a first visit offers the tour, and Back follows it": async (page, server) => {
		const shows = (selector) =>
			page.until(
				(wanted) =>
					Boolean(
						document
							.querySelector("iframe")
							?.contentDocument?.querySelector(`.page:not([inert]) ${wanted}`),
					),
				selector,
			);
		await page.go(server.address);
		for (const [button, hash] of [
			["#tour-take", "#tour=1"],
			["#tour-next", "#tour=2"],
		]) {
			await shows(button);
			await page.run(
				(wanted) =>
					document.querySelector("iframe").contentDocument.querySelector(wanted).click(),
				button,
			);
			await page.until((wanted) => location.hash === wanted, hash);
		}
		await page.run(() => history.back());
		await shows("#tour-back:disabled");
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
	"a wrong step is blamed": wrong(
		"e3-vote-before-reset",
		/Look at Election Step3/,
		"Become a candidate",
	),
	"a null pointer is found": wrong(
		"e5-null",
		/follows a null pointer/,
		"Grant a vote",
		async (page) => {
			await reads(page, ".nodes-headline", /Look at Election Step5/);
			match(
				await page.run(() =>
					[...document.querySelectorAll(".cm-mistake")]
						.map((line) => line.textContent)
						.join(),
				),
				/raft_send\(r, NULL\);/,
			);
		},
	),
	"an endless loop is stopped": wrong(
		"e6-prints-for-ever",
		/does not come to an end/,
		"Win the election",
	),
	"ten of ten": async (page) => {
		await put(page, TEXTS.r4);
		await check(page);
		equal(await textOf(page, ".side h1"), "This Raft is yours");
		await page.until(() => document.querySelector(".nodes-ring button[aria-label*=leader]"));
	},
	"the work is there after a reload without a server": async (page, server) => {
		await page.until(async () => (await (await fetch("missing.json")).json()).length === 0);
		await server.end();
		await page.go(server.address);
		await ready(page);
		deepEqual(
			[
				await page.run(() => window.editor.state.doc.toString()),
				await count(page, ".way .sign.passed"),
			],
			[TEXTS.r4, 10],
		);
	},
	"Play opens the playground": async (page) => {
		await page.click("[data-name=playground]");
		await page.until(() =>
			Boolean(
				document
					.querySelector(".frame iframe")
					?.contentDocument?.querySelector(".page:not([inert])"),
			),
		);
	},
	...Object.fromEntries(
		Object.keys(COURSES)
			.slice(1)
			.map((course) => [
				`${course} gives a verdict`,
				async (page) => {
					await page.run((name) => (location.hash = `course=${name}`), course);
					await page.until(
						(name) => location.hash.startsWith(`#course=${name}&`),
						course,
					);
					await ready(page);
					await check(page);
					match(await textOf(page, ".state"), /^\d+ of \d+ tests passed/);
				},
			]),
	),
};

const shown = (page) =>
	page.run(() =>
		[...document.querySelectorAll(".notice, .state, .nodes-headline, .nodes-note")]
			.map((one) => one.textContent)
			.join(" | "),
	);

// The first failure ends the walk, because the next test would wait in vain.
async function walk(engine) {
	const server = await nginx(folder, scratch);
	const page = await Browser.open(engine, scratch);
	for (const [name, test] of Object.entries(TESTS)) {
		const failure = await test(page, server).then(
			() => "",
			async (error) => `${error.message}\nthe page shows: ${await shown(page).catch(String)}`,
		);
		console.log(JSON.stringify({ name: `${engine}: ${name}`, wrong: failure }));
		if (process.env.PICTURES) {
			await page.picture(
				`${process.env.PICTURES}/${engine}-${name.replace(/\W+/g, "-")}.png`,
			);
		}
		if (failure) break;
	}
	await Promise.all([page.end(), server.end()]);
}

for (const engine of engines) await walk(engine);
