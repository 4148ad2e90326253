// SPDX-License-Identifier: Apache-2.0
// Tests the gallery of rules in a browser, for rules_test.py.
//
//	node rules_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
import { pathToFileURL } from "node:url";
import { equal, PHONE, POOR, runTests, test, truth } from "../browser/harness.mjs";

const [, , module, chromiumPath, folder] = process.argv;
const open = (page, address) => page.goto(`${pathToFileURL(folder)}/${address}`);
const shows = (page, text) => page.locator("#caption h2", { hasText: text }).waitFor();
const hash = (page) => page.evaluate(() => location.hash);

// Runs in the page, and goes through every step of every run. Returns: the steps that need
// scrolling, or lack their caption or the marks of their result.
const WALK = async (mayBeTall) => {
	async function show(rule, state, step) {
		const changed = new Promise((done) => addEventListener("hashchange", done, { once: true }));
		location.hash = `rule=${rule.name}&switch=${state}&step=${step}`;
		await changed;
		await new Promise(requestAnimationFrame);
	}

	function fits() {
		const { scrollWidth, scrollHeight } = document.documentElement;
		return scrollWidth <= innerWidth && (mayBeTall || scrollHeight <= innerHeight);
	}

	function isRight(rule, state, step) {
		const { captions } = rule[state];
		const { textContent, dataset } = document.getElementById("caption");
		if (!captions[step - 1].some((text) => textContent.includes(text))) return false;

		const isMarked = Boolean(document.querySelector(".harmed, .ops .bad"));
		if (step < captions.length) return dataset.tone === "" && !isMarked;
		if (state === "on") return dataset.tone === "good" && !isMarked;
		// Two leaders are marked only on the stage.
		return dataset.tone === "bad" && (isMarked || rule.off.harm.kind === "two-leaders");
	}

	const wrong = [];
	for (const rule of JSON.parse(document.getElementById("rules").textContent)) {
		for (const state of ["off", "on"]) {
			for (let step = 1; step <= rule[state].captions.length; step++) {
				await show(rule, state, step);
				if (!fits() || !isRight(rule, state, step)) wrong.push(location.hash);
			}
		}
	}
	return wrong;
};

test("every step fits a frame of 640 x 480", async (page) => {
	await open(page, "blog.html");
	equal(await page.frames()[1].evaluate(WALK, false), [], "wrong steps");
});

test(
	"every step fits a phone, in Chinese and dark",
	async (page) => {
		await open(page, "rules.html");
		equal(await page.evaluate(POOR), [], "poor contrast in the gallery");
		equal(await page.evaluate(WALK, true), [], "wrong steps");
		await shows(page, "规则守住了");
		equal(await page.evaluate(POOR), [], "poor contrast");
	},
	{ viewport: PHONE, touch: true, locale: "zh-CN", colorScheme: "dark" },
);

test("each card has a picture, and a lost write stands beside the log", async (page) => {
	await open(page, "rules.html");
	equal(await page.locator(".card:not(:has(.log-row))").count(), 0, "cards without a picture");
	equal(await page.locator(".entry > i").count(), 0, "empty entries");
	equal(await page.locator(".card .is-off .lever").count(), 12, "switches that are off");
	await open(page, "rules.html#rule=up-to-date&step=99");
	await shows(page, "A lost write");
	equal(await page.locator('[data-log="3"] .entry:has-text("a=1")').count(), 0, "in the log");
	const notes = await page.locator(".log-beside").allInnerTexts();
	equal(notes, ["", "lost\na=1", "never had\na=1"], "beside the logs");
});

test("a disk holds a write only if the node has synced it", async (page) => {
	const count = (selector) => page.locator(`${selector}:has-text("a=1")`).count();
	await open(page, "rules.html#rule=log-on-disk&step=2");
	await shows(page, "Step 2");
	equal([await count(".unstable"), await count(".disk")], [2, 0], "without the rule");
	await open(page, "rules.html#rule=log-on-disk&switch=on&step=3");
	await shows(page, "Step 3");
	equal([await count(".unstable"), await count(".disk")], [0, 2], "with the rule");
});

test("a run plays to its harm, the switch mends it, and Back returns", async (page) => {
	await open(page, "rules.html");
	await page.click("#card-majority-to-elect");
	await shows(page, "Two leaders");
	await page.click("#onward");
	await shows(page, "The rule holds");
	equal(await hash(page), "#rule=majority-to-elect&switch=on", "the address");
	await page.goBack();
	await page.locator("#switch[aria-checked=false]").waitFor();
	await page.goBack();
	await page.locator("#card-majority-to-elect:focus").waitFor();
});

test(
	"with reduced motion, nothing plays, and keys go through the steps",
	async (page) => {
		await open(page, "rules.html#rule=one-vote");
		await shows(page, "Step 1 of 5");
		equal(await page.getAttribute("#play", "aria-label"), "Play (space)", "the button");
		await page.focus("[role=img][tabindex='0']");
		for (const [key, text] of [
			["ArrowLeft", "Step 1"],
			["ArrowRight", "Step 2"],
			["End", "Two leaders"],
			["ArrowRight", "Two leaders"],
			["s", "Step 4"],
			["ArrowLeft", "Step 3"],
		]) {
			await page.keyboard.press(key);
			await shows(page, text);
		}
		await page.click("#language");
		await shows(page, "第 3 步");
		await page.reload();
		await shows(page, "第 3 步");
		equal(await hash(page), "#rule=one-vote&switch=on&step=3&lang=zh", "the address");
	},
	{ reducedMotion: "reduce" },
);

test(
	"wrong addresses",
	async (page) => {
		await open(page, "rules.html#rule=<img src=x>&lang=%&theme=pink");
		truth(await page.isVisible(".unknown"), "an unknown rule gets a message");
		truth(await page.isVisible("#card-one-vote"), "an unknown rule gets the gallery");
		for (const [step, text] of [
			["99", "Two leaders"],
			["-3", "Step 1"],
			["x", "Step 1"],
		]) {
			await open(page, `rules.html#rule=one-vote&step=${step}`);
			await shows(page, text);
		}
	},
	{ reducedMotion: "reduce" },
);

test("an embedded rule leaves the history alone", async (page) => {
	await open(page, "blog.html");
	const frame = page.frames()[1];
	const length = await page.evaluate(() => history.length);
	await frame.click("#switch");
	equal(await hash(frame), "#rule=figure-8&switch=on", "the address");
	equal(await page.evaluate(() => history.length), length, "the length of the history");
});

await runTests(module, chromiumPath, (page) => page);
