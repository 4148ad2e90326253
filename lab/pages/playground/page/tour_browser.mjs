// SPDX-License-Identifier: Apache-2.0
// Tests the playground's help for beginners: node tour_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
// (page_test.py starts it).
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { deflateRawSync } from "node:zlib";
import { equal, test, truth, runTests, POOR, PHONE } from "../../browser/harness.mjs";

const [, , module, chromiumPath, folder] = process.argv;
const SMALL = { width: 1280, height: 720 };
const MISSIONS = fileURLToPath(new URL("../../../runs/missions/", import.meta.url));

class Newcomer {
	constructor(page) {
		this.page = page;
	}

	async open(name, hash = "") {
		await this.page.goto(`${pathToFileURL(join(folder, `${name}.html`))}${hash}`);
		await this.page.waitForSelector(".page:not([inert])");
	}

	// Waits until the tour's text matches the pattern.
	reads(pattern) {
		return this.page.waitForFunction(
			(source) => new RegExp(source).test(document.querySelector("#tour h2")?.textContent),
			pattern.source,
		);
	}

	clock() {
		return this.page.inputValue("#time-slider");
	}

	// Reports whether the whole element is visible without scrolling.
	isWhole(selector) {
		return this.page.evaluate((wanted) => {
			const e = document.querySelector(wanted);
			const { left, right, top, bottom } = e.getBoundingClientRect();
			const corners = [
				[left + 4, top + 4],
				[right - 4, top + 4],
				[left + 4, bottom - 4],
				[right - 4, bottom - 4],
			];
			return (
				e.scrollWidth <= e.clientWidth &&
				e.scrollHeight <= e.clientHeight &&
				corners.every(([x, y]) => e.contains(document.elementFromPoint(x, y)))
			);
		}, selector);
	}
}

test(
	"who comes for the first time is offered the tour, and nothing moves before",
	async (q) => {
		const { page } = q;
		await q.open("right");
		await q.reads(/five computers agree/);
		const before = await q.clock();
		await page.evaluate(async () => {
			for (let frame = 0; frame < 30; frame++) await new Promise(requestAnimationFrame);
		});
		equal(await q.clock(), before, "the time");
		await page.click("#tour-play");
		await page.waitForFunction(
			(was) => document.getElementById("time-slider").value > Number(was),
			before,
		);
		await page.reload();
		await page.waitForSelector(".page:not([inert])");
		truth(!(await page.isVisible("#tour")), "it is offered again");
	},
	{ viewport: SMALL },
);

for (const [viewport, locale] of [
	[SMALL, "en-US"],
	[PHONE, "en-US"],
	[PHONE, "zh-CN"],
]) {
	test(
		`the tour from its beginning to its end: ${viewport.width} by ${viewport.height}, ${locale}`,
		async (q) => {
			const { page } = q;
			const steps = [];
			const heights = new Set();
			await q.open("right");
			await page.click("#tour-take");
			const done = (count) =>
				page.waitForFunction(
					(wanted) => document.querySelectorAll(".tour-where .done").length === wanted,
					count,
				);
			for (let count = 1; ; count++) {
				await done(count);
				steps.push(await page.textContent("#tour h2"));
				heights.add(
					await page.evaluate(() => document.querySelector("#tour").offsetHeight),
				);
				equal(await page.evaluate(POOR), [], `${steps.at(-1)}: poor contrast`);
				if (await page.isVisible("#tour-mission")) break;
				if (count % 3) await page.keyboard.press(count % 3 === 1 ? "ArrowRight" : "Enter");
				else await page.click("#tour-next");
			}
			truth(new Set(steps).size === steps.length && steps.length > 10, steps.join("; "));
			equal(heights.size, 1, "its keys move up and down: heights");
			await page.keyboard.press("ArrowLeft");
			await done(steps.length - 1);
			await page.keyboard.press("Escape");
			await page.waitForSelector("#headline:not([hidden])");
			await page.waitForFunction(
				() =>
					document.querySelectorAll(
						'[data-place]:is([aria-label*="leader"], [aria-label*="领导者"])',
					).length === 1,
			);
		},
		{ viewport, locale, touch: viewport === PHONE },
	);
}

test(
	"the tour's steps can be chosen and linked, and the last ones split the network",
	async (q) => {
		const { page } = q;
		const hash = () => page.evaluate(() => location.hash);
		await q.open("right", "#tour=8");
		await q.reads(/A client writes a=1/);
		await page.waitForFunction(
			() => document.querySelectorAll('[data-place][aria-label*="leader"]').length === 1,
		);
		await page.click('[aria-label^="Step 18 of"]');
		await q.reads(/Two nodes lead/);
		equal(await hash(), "#tour=18", "the address");
		await page.waitForFunction(
			() => document.querySelectorAll('[data-place][aria-label*="leader"]').length === 2,
		);
		await page.click('[aria-label^="Step 20 of"]');
		await page.waitForFunction(
			() => document.querySelectorAll('[data-place][aria-label*="holds a=3"]').length === 5,
		);
		await page.evaluate(() => (location.hash = "#lecture&tour=2"));
		await q.reads(/breaks down/);
		await page.evaluate(() => (location.hash = "#lecture&tour=99"));
		await q.reads(/One computer/);
		equal(await page.textContent("#toast"), "The tour has steps 1 to 20", "the message");
		await page.keyboard.press("Escape");
		equal(await hash(), "#lecture", "the address after the tour");
	},
	{ viewport: SMALL },
);

test(
	"each view has one filled button",
	async (q) => {
		const filled = () =>
			q.page.evaluate(() => {
				const accent = getComputedStyle(document.querySelector(".brand svg")).fill;
				return [...document.querySelectorAll("button")]
					.filter(
						(b) =>
							b.checkVisibility() && getComputedStyle(b).backgroundColor === accent,
					)
					.map((b) => b.id);
			});
		await q.open("right");
		equal(await filled(), ["tour-take"], "at first");
		await q.page.click("#tour-take");
		await q.reads(/One computer/);
		equal(await filled(), ["tour-next"], "in the tour");
		await q.page.keyboard.press("Escape");
		await q.page.keyboard.press("n");
		equal(await filled(), ["write"], "after the tour");
	},
	{ viewport: SMALL },
);

test(
	"the tour needs no step of the student's",
	async (q) => {
		const { page } = q;
		await q.open("empty", "#tour");
		for (const title of [
			/One computer/,
			/breaks down/,
			/five/,
			/has to lead/,
			/asks for votes/,
			/leads/,
		]) {
			await q.reads(title);
			await page.keyboard.press("ArrowRight");
		}
		await q.reads(/heartbeats/);
	},
	{ viewport: SMALL },
);

test(
	"who does something has left the tour, and the cluster goes on from there",
	async (q) => {
		const { page } = q;
		await q.open("right", "#mission=tour");
		await q.reads(/One computer/);
		for (const title of [
			/breaks down/,
			/five/,
			/has to lead/,
			/asks for votes/,
			/leads/,
			/heartbeats/,
		]) {
			await page.keyboard.press("ArrowRight");
			await q.reads(title);
		}
		await page.keyboard.press("W");
		await page.waitForFunction(() =>
			/a=1/.test(document.querySelector("#headline").textContent),
		);
		truth(!(await page.isVisible("#tour")), "the tour is still there");
	},
	{ viewport: SMALL },
);

test(
	"words are explained by mouse, by keys and by finger",
	async (q) => {
		const { page } = q;
		const tip = page.locator("#word-tip:not([hidden])");
		await q.open("right", "#tour");
		await page.keyboard.press("Escape");
		await page.waitForSelector("#headline .word");
		await page.click("#play");
		await page.hover("#headline .word");
		await tip.waitFor();
		truth((await tip.textContent()).length > 40, "that explains nothing");
		await page.mouse.move(2, 2);
		await page.waitForSelector("#word-tip", { state: "hidden" });
		await page.focus("#headline .word");
		await tip.waitFor();
		await page.keyboard.press("Escape");
		await page.waitForSelector("#word-tip", { state: "hidden" });
		await page.click('[data-place="0"]');
		await page.tap(".menu .word");
		await tip.waitFor();
		truth(await page.isVisible("#menu"), "the menu is gone");
	},
	{ touch: true },
);

test("the line of the step at fault is named", async (q) => {
	await q.open("faulty");
	await q.page.click("#tour-play");
	await q.page.waitForSelector("#broken");
	const fault = await q.page.textContent("#broken .fault");
	const [, line] = /^Replication Step4 \(raft\/raft\.c:(\d+)\)$/.exec(fault) ?? [];
	truth(
		line &&
			JSON.parse(await q.page.textContent("#source"))
				.text.split("\n")
				[line - 1].includes("Replication Step4:"),
		fault,
	);
});

// The address of a run in which a bug is caught.
function caught(bug) {
	const read = (name) => readFileSync(join(MISSIONS, name), "utf8").replace(/^#.*\n/gm, "");
	const run = `# mission bug-${bug}\n${read(`bug-${bug}.sim`)}${read(`test/bug-${bug}.sim`)}`;
	return `#r=${deflateRawSync(run).toString("base64url")}`;
}

for (const viewport of [SMALL, PHONE]) {
	test(
		`the lines that were wrong are seen at once: ${viewport.width} by ${viewport.height}`,
		async (q) => {
			for (const bug of [1, 2, 7, 8]) {
				// the shortest, the longest, and those in steps of the lab
				await q.page.goto("about:blank");
				await q.open("right", caught(bug));
				await q.page.waitForSelector(".changed");
				truth(await q.isWhole(".changed"), `bug ${bug}: not all of it is to be seen`);
			}
		},
		{ viewport, touch: viewport === PHONE },
	);
}

test("students see of a step of the lab what was wrong, and not what is right", async (q) => {
	await q.open("empty", caught(2));
	await q.page.waitForSelector(".changed .is");
	truth((await q.page.locator(".changed .was").count()) === 0, "the step's own line is shown");
});

await runTests(module, chromiumPath, (page) => new Newcomer(page));
