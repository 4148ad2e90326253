// SPDX-License-Identifier: Apache-2.0
// Tests the playground's questions: node quiz_browser.mjs PLAYWRIGHT CHROMIUM FOLDER (page_test.py starts it).
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { inflateRawSync } from "node:zlib";
import { equal, test, truth, runTests, POOR, PHONE } from "../../browser/harness.mjs";

const [, , module, chromiumPath, folder] = process.argv;
const [, packed] = /id="questions">([^<]*)/.exec(readFileSync(join(folder, "right.html"), "utf8"));
const POOL = JSON.parse(inflateRawSync(Buffer.from(packed, "base64")));
const PROJECTOR = { width: 1920, height: 1080 };

const keyOf = ({ options }, isRight) => "abcd"[options.findIndex((option) => option.is_right === isRight)];

class Student {
	constructor(page) {
		this.page = page;
	}

	async open(name, hash) {
		await this.page.goto(`${pathToFileURL(join(folder, `${name}.html`))}${hash}`);
		await this.page.waitForSelector(".page:not([inert])", { state: "attached" });
	}

	// Waits for a phase. Returns the question in view.
	async reaches(phase) {
		const name = await this.page.getAttribute(`#quiz[open][data-phase=${phase}]`, "data-question");
		return POOL.find((question) => question.name === name);
	}

	// Presses a key that starts the answer, and skips its playback, unless that has ended by itself.
	async answer(key) {
		await this.page.keyboard.press(key);
		await this.page.evaluate(() => document.getElementById("ask-skip")?.click());
		await this.reaches("tells");
	}

	text() {
		return this.page.innerText("#quiz");
	}
}

test("a question hides its answer until the choice, plays it, and gives the reason, with an empty step in raft.c", async (q) => {
	const { page } = q, [question] = POOL, right = question.options.find((option) => option.is_right);
	const nodes = () => page.locator("#quiz .node").evaluateAll((all) => all.map((node) => node.ariaLabel));
	await q.open("empty", `#ask=${question.name}`);
	await page.waitForSelector("#quiz [data-rests]");
	const before = await page.textContent("#quiz");
	truth(before.includes(question.ask.en), "the question is missing");
	equal([...question.options.map(({ why: reason }) => reason), ...question.story].filter(({ en }) => before.includes(en)), [], "reasons before the choice");
	equal(await page.locator("#quiz :is(.right, .wrong, .committed)").count(), 0, "marks before the choice");
	truth((await nodes()).every((label) => !/commit/.test(label)), "a node tells what is committed");
	await page.locator(".quiz-options button").nth(question.options.indexOf(right)).click();
	await q.reaches("tells");
	const after = await q.text();
	truth([right.why, ...question.story].every(({ en }) => after.includes(en)), "a reason is missing");
	truth(/Right: it is/.test(after) && /1 of 1 right/.test(after), "the verdict is missing");
	truth(await page.locator(".quiz-logs .committed").count() > 0, "the logs don't show what is committed");
	await page.click("#ask-next");
	truth((await q.reaches("asks")).topic !== question.topic, "the next question has the same topic");
});

test("keys choose, a wrong choice gets its own reason, and Esc returns to the same run", async (q) => {
	const { page } = q;
	await q.open("right", "#nodes=3");
	await page.keyboard.press(" ");
	await page.keyboard.press("Q");
	const question = await q.reaches("asks"), wrong = question.options.find((option) => !option.is_right);
	await page.keyboard.press("W"); // in the playground, it writes
	await q.answer(keyOf(question, false));
	equal(await page.textContent(".quiz-options .wrong p"), wrong.why.en, "the reason");
	await page.keyboard.press("l");
	equal(await page.textContent(".quiz-options .wrong p"), wrong.why.zh, "the reason in Chinese");
	equal(await page.evaluate(POOR), [], "texts with poor contrast");
	await page.keyboard.press("s");
	const similar = await q.reaches("asks");
	equal([similar.kind, similar === question, new URL(page.url()).hash], [question.kind, false, `#ask=${similar.name}`], "a similar question");
	await page.keyboard.press("Escape");
	await page.waitForFunction(() => !location.hash.includes("ask"));
	equal([await page.locator("#stage .node").count(), await page.isDisabled("#undo")], [3, true], "the playground's nodes, and nothing to undo");
	await page.click('[data-mission="ask"]');
	truth(await q.reaches("asks") !== question, "an answered question comes first");
}, { colorScheme: "dark" });

test("an address names a topic, and an unknown name gets another question", async (q) => {
	const { page } = q, { topic, kind } = POOL.at(-1);
	await q.open("right", `#ask=${topic}`);
	for (let i = 0; i < 3; i++) {
		equal((await q.reaches("asks")).topic, topic, "the topic");
		await page.keyboard.press("n");
	}
	await page.evaluate((name) => (location.hash = `ask=${name}`), `${kind}-987654321`);
	await page.waitForFunction(() => /no question/.test(document.getElementById("quiz-toast").textContent));
	equal((await q.reaches("asks")).kind, kind, "the kind");
	await page.evaluate(() => (location.hash = "nodes=3"));
	await page.waitForSelector("#quiz", { state: "hidden" });
}, { reducedMotion: "reduce" });

// The words that are smaller than this part of the height, and the parts that have to be scrolled.
const UNREADABLE = (least) => [...document.querySelectorAll(".quiz-words, .quiz-logs, .quiz-situation p, .quiz h2, .quiz-options :is(span, p), .quiz-logs :is(th, td)")]
	.filter((e) => e.checkVisibility() && (parseFloat(getComputedStyle(e).fontSize) < least * innerHeight ||
		(e.matches("div") && (e.scrollHeight > e.clientHeight + 1 || e.scrollWidth > e.clientWidth + 1))))
	.map((e) => e.className || e.textContent);

test("on a projector, one key leads on, and each question fits in large words", async (q) => {
	const { page } = q, [longest] = POOL.toSorted((a, b) => JSON.stringify(b.situation).length - JSON.stringify(a.situation).length);
	await q.open("right", "#lecture&ask");
	for (let left = new Set(POOL.map(({ kind }) => kind)).size; left > 0; left--) {
		const question = await q.reaches("asks");
		equal(await page.evaluate(UNREADABLE, 1 / 30), [], `unreadable in ${question.name}`);
		await q.answer(left % 2 ? keyOf(question, false) : "PageDown");
		equal(await page.evaluate(UNREADABLE, 1 / 30), [], `unreadable in the answer to ${question.name}`);
		await page.keyboard.press("PageDown");
	}
	await page.evaluate((name) => (location.hash = `lecture&ask=${name}`), longest.name);
	await page.waitForSelector(`[data-question="${longest.name}"]`);
	equal(await page.evaluate(UNREADABLE, 1 / 45), [], "unreadable in the longest question, which only a link opens");
}, { viewport: PROJECTOR, reducedMotion: "reduce" });

test("on a projector of 4 to 3, the longest logs are not cut off", async (q) => {
	const entries = ({ logs }) => Math.max(0, ...logs.map(({ terms }) => terms.length));
	await q.open("right", "#lecture&ask");
	for (const { name } of POOL.toSorted((a, b) => entries(b) - entries(a)).slice(0, 8)) {
		await q.page.evaluate((wanted) => (location.hash = `lecture&ask=${wanted}`), name);
		await q.page.waitForSelector(`[data-question="${name}"]`);
		equal(await q.page.evaluate(UNREADABLE, 1 / 60), [], `unreadable in ${name}`);
	}
}, { viewport: { width: 1024, height: 768 }, reducedMotion: "reduce" });

test("on a phone, a finger answers, and nothing is wider than the screen", async (q) => {
	const { page } = q, isWide = () => page.locator("#quiz").evaluate((e) => e.scrollWidth > e.clientWidth);
	await q.open("right", "#ask");
	await page.waitForSelector("#quiz [data-rests]");
	equal([await isWide(), await page.evaluate(POOR)], [false, []], "too wide, and poor contrast");
	await page.locator(".quiz-options button").last().tap();
	await q.reaches("tells");
	equal([await isWide(), await page.evaluate(POOR)], [false, []], "too wide, and poor contrast, in the answer");
	await page.tap("#ask-next");
	await q.reaches("asks");
}, { viewport: PHONE, touch: true, reducedMotion: "reduce", locale: "zh-CN" });

await runTests(module, chromiumPath, (page) => new Student(page));
