// SPDX-License-Identifier: Apache-2.0
// Tests the playground's questions. page_test.py starts it:
//
//	node quiz_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { inflateRawSync } from "node:zlib";
import { equal, test, truth, runTests, POOR, PHONE } from "../../browser/harness.mjs";

const [, , module, chromiumPath, folder] = process.argv;
const [, packed] = /id="questions">([^<]*)/.exec(readFileSync(join(folder, "right.html"), "utf8"));
const POOL = JSON.parse(inflateRawSync(Buffer.from(packed, "base64")));

// The longest part of a text that has none of the paper's names, which the page replaces.
function plain(text) {
	const parts = text.split(/\w*[a-z][A-Z]\w*|C_\w+/);
	parts.sort((a, b) => b.length - a.length);
	return parts[0].trim();
}

const keyOf = ({ options }, option) => "abcd"[options.indexOf(option)];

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
		const name = await this.page.getAttribute(
			`#quiz[open][data-phase=${phase}]`,
			"data-question",
		);
		return POOL.find((question) => question.name === name);
	}

	// Presses a key that starts the answer, and skips its playback, unless that has ended by
	// itself.
	async answer(key) {
		await this.page.keyboard.press(key);
		await this.page.evaluate(() => document.getElementById("ask-skip")?.click());
		await this.reaches("tells");
	}

	text() {
		return this.page.innerText("#quiz");
	}
}

test("a question hides its answer until the choice, plays it, and gives the reason, with an empty step in raft.c", async (student) => {
	const { page } = student;
	const [question] = POOL;
	const right = question.options.find((option) => option.is_right);
	const nodes = () =>
		page.locator("#quiz .node").evaluateAll((all) => all.map((node) => node.ariaLabel));
	await student.open("empty", `#ask=${question.name}`);
	await page.waitForSelector("#quiz [data-rests]");

	const before = await page.textContent("#quiz");
	truth(before.includes(plain(question.ask.en)), "the question is missing");
	const reasons = [...question.options.map((option) => option.why), ...question.story];
	const givenAway = reasons.filter(({ en }) => before.includes(plain(en)));
	equal(givenAway, [], "reasons before the choice");
	equal(
		await page.locator("#quiz :is(.right, .wrong, .committed)").count(),
		0,
		"marks before the choice",
	);
	truth(
		(await nodes()).every((label) => !/commit/.test(label)),
		"a node tells what is committed",
	);

	await page.locator(".quiz-options button").nth(question.options.indexOf(right)).click();
	await student.reaches("tells");
	const after = await student.text();
	truth(
		[right.why, ...question.story].every(({ en }) => after.includes(plain(en))),
		"a reason is missing",
	);
	truth(/Right: it is/.test(after) && /1 of 1 right/.test(after), "the verdict is missing");
	truth(
		(await page.locator(".quiz-logs .log-row .committed").count()) > 0,
		"the logs don't show what is committed",
	);

	await page.click("#ask-next");
	truth(
		(await student.reaches("asks")).topic !== question.topic,
		"the next question has the same topic",
	);
});

test(
	"keys choose, a wrong choice gets its own reason, and Esc returns to the same run",
	async (student) => {
		const { page } = student;
		await student.open("right", "#nodes=3");
		await page.keyboard.press(" ");
		await page.keyboard.press("Q");
		const question = await student.reaches("asks");
		equal(question.kind, "vote-count", "the first question");
		const wrong = question.options.find((option) => !option.is_right);
		await page.keyboard.press("W"); // in the playground, it writes
		await student.answer(keyOf(question, wrong));
		truth(
			(await page.textContent(".quiz-options .wrong p")).includes(plain(wrong.why.en)),
			"the reason is missing",
		);
		await page.focus(".quiz .stage");
		await page.keyboard.press("l");
		truth(
			(await page.textContent(".quiz-options .wrong p")).includes(plain(wrong.why.zh)),
			"the reason in Chinese is missing",
		);
		equal(await page.evaluate(POOR), [], "texts with poor contrast");

		await page.keyboard.press("s");
		const similar = await student.reaches("asks");
		equal(
			[similar.kind, similar === question, new URL(page.url()).hash],
			[question.kind, false, `#ask=${similar.name}`],
			"a similar question",
		);

		await page.keyboard.press("Escape");
		await page.waitForFunction(() => !location.hash.includes("ask"));
		equal(
			[await page.locator("#stage .node").count(), await page.isDisabled("#undo")],
			[3, true],
			"the playground's nodes, and nothing to undo",
		);
		await page.click('[data-mission="ask"]');
		truth((await student.reaches("asks")) !== question, "an answered question comes first");
	},
	{ colorScheme: "dark" },
);

test(
	"an address names a topic, and an unknown name gets another question",
	async (student) => {
		const { page } = student;
		const { topic, kind } = POOL.at(-1);
		await student.open("right", `#ask=${topic}`);
		for (let i = 0; i < 3; i++) {
			equal((await student.reaches("asks")).topic, topic, "the topic");
			await page.keyboard.press("n");
		}
		await page.evaluate((name) => {
			location.hash = `ask=${name}`;
		}, `${kind}-987654321`);
		await page.waitForFunction(() =>
			/no question/.test(document.getElementById("quiz-toast").textContent),
		);
		equal((await student.reaches("asks")).kind, kind, "the kind");
		await page.evaluate(() => {
			location.hash = "nodes=3";
		});
		await page.waitForSelector("#quiz", { state: "hidden" });
	},
	{ reducedMotion: "reduce" },
);

// Goes through all slides of these questions. Returns the parts that have to be scrolled, or whose
// words are too small.
const UNREADABLE = async (questions) => {
	const quiz = document.getElementById("quiz");
	const found = [];
	const frame = () => new Promise(requestAnimationFrame);
	const press = (key) =>
		document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
	const parts = [
		".quiz-words",
		".quiz-logs",
		".quiz-situation p",
		"h2",
		":is(.quiz-options, .quiz-more) :is(span, p)",
		".quiz-logs :is(.log-node, .log-index, small, p, .log-key)",
	].join();

	function isUnreadable(part) {
		if (!part.checkVisibility()) return false;
		if (parseFloat(getComputedStyle(part).fontSize) < innerHeight / 30) return true;
		if (!part.matches("div")) return false;
		return part.scrollHeight > part.clientHeight + 1 || part.scrollWidth > part.clientWidth + 1;
	}

	function measure(slide) {
		const part = [...quiz.querySelectorAll(parts)].find(isUnreadable);
		if (!part) return;
		const name = part.className || part.textContent;
		found.push(`${quiz.dataset.question}, ${slide}: ${name}`);
	}

	for (const { name, key, hasMore } of questions) {
		location.hash = `lecture&ask=${name}`;
		while (quiz.dataset.question !== name || quiz.dataset.phase !== "asks") await frame();
		measure("question");
		const { clientWidth, clientHeight } = quiz.querySelector(".stage");
		if (Math.min(clientWidth, clientHeight) < innerHeight / 2) {
			// The stage's words are a fifteenth of its size.
			found.push(`${name}: the stage is small`);
		}
		press(key);
		press("PageDown");
		measure("answer");
		if (!hasMore) continue;
		for (const next of ["i", "PageDown"]) {
			press(next);
			measure(`follow-up ${quiz.dataset.more}`);
		}
	}
	return found;
};

// The key of the wrong option with the longest reason.
function wordiest(question, language) {
	const wrong = question.options.filter((option) => !option.is_right);
	wrong.sort((a, b) => b.why[language].length - a.why[language].length);
	return keyOf(question, wrong[0]);
}

// Each question is tried on one of the projectors, and each kind of question on all. Four seeds try
// all pairs.
const PROJECTORS = [
	[1280, 720, "en-US"],
	[1280, 720, "zh-CN"],
	[1024, 768, "en-US"],
	[1024, 768, "zh-CN"],
];
const SEED = Number(process.env.SEED ?? 1);
for (const [number, [width, height, locale]] of PROJECTORS.entries()) {
	test(
		`on a projector of ${width} by ${height}, each slide fits in large words, in ${locale}`,
		async (student) => {
			const chosen = POOL.filter((_, i) => (i + SEED) % PROJECTORS.length === number);
			const questions = chosen.map((question) => ({
				name: question.name,
				key: wordiest(question, locale.slice(0, 2)),
				hasMore: Boolean(question.follow_up),
			}));
			await student.open("right", `#lecture&ask=${questions.at(-1).name}`);
			await student.reaches("asks");
			equal(await student.page.evaluate(UNREADABLE, questions), [], "unreadable");
		},
		{ viewport: { width, height }, locale, reducedMotion: "reduce" },
	);
}

test(
	"after the answer, the question's follow-up is offered, and one key leads on",
	async (student) => {
		const { page } = student;
		const question = POOL.find(({ kind, follow_up: more }) => kind === "vote-count" && more);
		const { ask, answer } = question.follow_up;
		const shown = async () => {
			const text = await student.text();
			return [ask.en, answer.en, "Only this happens"].map((part) => text.includes(part));
		};
		await student.open("right", `#lecture&ask=${question.name}`);
		await student.reaches("asks");
		await student.answer("PageDown");
		await page.click("#ask-more");
		equal(await shown(), [true, false, true], "the follow-up, beside the situation");
		await page.keyboard.press("PageDown");
		equal(await shown(), [true, true, false], "its answer");
		await page.keyboard.press("PageDown");
		truth((await student.reaches("asks")) !== question, "the same question");
	},
	{ reducedMotion: "reduce" },
);

test(
	"on a phone, a finger answers, and nothing is wider than the screen",
	async (student) => {
		const { page } = student;
		const isWide = () => page.locator("#quiz").evaluate((e) => e.scrollWidth > e.clientWidth);
		await student.open("right", "#ask");
		await page.waitForSelector("#quiz [data-rests]");
		equal(
			[await isWide(), await page.evaluate(POOR)],
			[false, []],
			"too wide, and poor contrast",
		);
		await page.locator(".quiz-options button").last().tap();
		await student.reaches("tells");
		equal(
			[await isWide(), await page.evaluate(POOR)],
			[false, []],
			"too wide, and poor contrast, in the answer",
		);
		await page.tap("#ask-next");
		await student.reaches("asks");
	},
	{ viewport: PHONE, touch: true, reducedMotion: "reduce", locale: "zh-CN" },
);

await runTests(module, chromiumPath, (page) => new Student(page));
