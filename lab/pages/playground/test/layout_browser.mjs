// SPDX-License-Identifier: Apache-2.0
// Tests the playground's layout and its table of logs. page_test.py starts it:
//
//	node layout_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
import { equal, test, truth, POOR, PHONE } from "../../browser/harness.mjs";
import { hashOf, runPlayerTests } from "./page_testing.mjs";

// ---- looks

// Runs in the page. Returns the controls that are too small for a finger.
function smallControls() {
	const controls = [...document.querySelectorAll("button, select, input:not(.unseen)")];
	const isExempt = (control) =>
		control.closest(".event-log") || control.matches("[type=checkbox]");
	return controls
		.filter((control) => control.checkVisibility() && !isExempt(control))
		.filter((control) => control.offsetHeight < 40 || control.offsetWidth < 40)
		.map((control) => control.id || control.textContent);
}

for (const [colorScheme, locale, viewport] of [
	["light", "en-US", PHONE],
	["dark", "zh-CN", { width: 360, height: 640 }],
	["dark", "en-US", { width: 844, height: 390 }],
	["light", "zh-CN", { width: 1440, height: 900 }],
]) {
	test(
		`looks: ${viewport.width} by ${viewport.height}, ${colorScheme}, ${locale}`,
		async (player) => {
			const check = async (where) => {
				const overflow = await player.overflow();
				truth(overflow <= 0, `${where}: ${overflow} pixels too wide`);
				equal(await player.page.evaluate(POOR), [], `${where}: poor contrast`);
				equal(
					await player.page.evaluate(smallControls),
					[],
					`${where}: too small for a finger`,
				);
			};
			await player.open("right");
			await check("at first");
			await player.click('[data-place="0"]');
			await check("the menu");
			// a word under the mouse would open a tip, which consumes the next Escape
			await player.page.mouse.move(0, 0);
			await player.press("Escape", "?");
			await check("the help");
			await player.press("Escape", "m");
			await check("the messages");
			await player.press("Escape");
			await player.click("#share");
			await check("sharing");
			await player.press("Escape");
			const language = await player.text("#headline");
			await player.pressInPicture("l");
			truth((await player.text("#headline")) !== language, "the other language is the same");
		},
		{ colorScheme, locale, viewport, touch: viewport.width < 900 },
	);
}

// ---- the logs

const SMALL = [
	{ width: 1280, height: 720 },
	{ width: 390, height: 844 },
	{ width: 900, height: 500 },
];
const THIRTY_WRITES = Array.from({ length: 30 }, (_, i) => {
	const time = (8 + i * 0.2).toFixed(3);
	return `${time} put 3 a=${i + 1}`;
});
const MANY = hashOf(...THIRTY_WRITES, "25.000 stop");

// Runs in the page. Measures which values of the logs can be read, and where the table is.
function measureLogs() {
	const box = (e) => e.getBoundingClientRect();
	const scroll = box(document.querySelector("#log-scroll"));
	const stage = box(document.querySelector("#stage"));
	const rows = [...document.querySelectorAll("[data-log]")];
	const entries = rows.map((row) => [...row.querySelectorAll(".entry")]);

	const isCut = (e) => e.scrollWidth > e.clientWidth + 1 || e.scrollHeight > e.clientHeight + 1;
	const isInView = (e) => box(e).left >= scroll.left && box(e).right <= scroll.right + 1;
	const valueOf = (e) => e.querySelector("b")?.textContent;
	const cut = [
		...document.querySelectorAll("[data-log] :is(.entry, .entry > b, .entry > i)"),
	].filter(isCut);
	return {
		cut: cut.map((e) => e.textContent),
		seen: entries.map((row) => row.filter(isInView).map(valueOf)),
		low: scroll.bottom - box(rows.at(-1)).bottom,
		separate: scroll.left >= stage.right || scroll.top >= stage.bottom,
	};
}

for (const viewport of SMALL) {
	test(
		`thirty entries at five nodes, ${viewport.width} by ${viewport.height}: their values can be read`,
		async (player) => {
			await player.open("right", { hash: MANY, elected: false });
			await player.says(/Node 3 leads/);
			const measure = () => player.page.evaluate(measureLogs);
			const newest = await measure();
			equal(newest.cut, [], "values that are cut off");
			equal(
				newest.seen.map((row) => row.at(-1)),
				Array(5).fill("a=30"),
				"the newest of each",
			);
			truth(
				newest.low >= 0 && newest.separate,
				"the logs are not all there, or lie on the nodes",
			);
			truth(newest.seen[0].length >= 5, `only ${newest.seen[0].length} entries are in view`);
			await player.page.evaluate(() => {
				document.querySelector("#log-scroll").scrollLeft = 0;
			});
			await player.settle();
			equal(
				(await measure()).seen.map((row) => row[2]), // after a snapshot and an empty entry
				Array(5).fill("a=1"),
				"the oldest",
			);
		},
		{ viewport },
	);
}

// Records the boxes of the texts in each canvas's latest picture, as canvas.texts.
function recordTexts() {
	const context = CanvasRenderingContext2D.prototype;
	const { clearRect, fillText } = context;
	context.clearRect = function (...args) {
		this.canvas.texts = [];
		clearRect.apply(this, args);
	};
	context.fillText = function (text, x, y) {
		const size = this.measureText(text);
		const at = x + this.getTransform().e;
		this.canvas.texts.push({
			text,
			left: at - size.actualBoundingBoxLeft,
			right: at + size.actualBoundingBoxRight,
			top: y - size.actualBoundingBoxAscent,
			bottom: y + size.actualBoundingBoxDescent,
		});
		fillText.call(this, text, x, y);
	};
}

// Runs in the page, after recordTexts(). Moves through the run, and compares the drawn texts.
async function scanTexts() {
	const slider = document.getElementById("time-slider");
	const overlap = (a, b) =>
		a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
	const covered = [];
	const seen = new Set();
	for (let time = 6000; time <= 9500; time += 25) {
		slider.value = String(time);
		slider.dispatchEvent(new Event("input", { bubbles: true }));
		await new Promise(requestAnimationFrame);

		const { texts } = document.querySelector("#stage canvas");
		for (const [i, a] of texts.entries()) {
			seen.add(a.text);
			for (const b of texts.slice(0, i)) {
				if (overlap(a, b)) covered.push(`${time}: ${a.text} on ${b.text}`);
			}
		}
	}

	const { texts } = document.querySelector("#strip canvas");
	const laneNames = texts.filter(({ text, top }) => text === "node" && top > 0);
	return { covered, seen: [...seen], rows: laneNames.map(({ top }) => top) };
}

test(
	"no text on the stage covers another, and the timeline's rows keep apart",
	async (player) => {
		await player.page.addInitScript(recordTexts);
		await player.open("right", {
			running: true,
			elected: false,
			hash: hashOf(
				"8.000 put 3 a=1",
				"8.050 put 3 a=2",
				"8.100 put 1 a=3",
				"9.000 cut 1->2",
				"9.500 stop",
			),
		});
		const { covered, seen, rows } = await player.page.evaluate(scanTexts);
		equal(covered, [], "texts that cover others");

		const expected = ["client", "vote for me?", "a=1", "got it", "leader"];
		const missing = expected.filter((text) => !seen.includes(text));
		equal(missing, [], "texts that were never drawn");
		const areSpaced = rows.slice(1).every((top, i) => top - rows[i] >= 22.9);
		truth(rows.length === 5 && areSpaced, `the rows are at ${rows}`);
	},
	{ viewport: SMALL[0] },
);

test("committed and applied, and what the leader knows", async (player) => {
	await player.open("right", {
		hash: hashOf(
			"8.000 put 3 a=1",
			"12.000 crash 5",
			"12.100 put 3 a=2",
			"20.000 compact 1",
			"20.100 cut 3->1",
			"20.100 cut 3->2",
			"20.100 cut 3->4",
			"20.200 put 3 a=3",
			"20.300 stop",
		),
		elected: false,
	});
	const entry = (node, text) =>
		player.page.getAttribute(`[data-log="${node}"] .entry:has(b:text-is("${text}"))`, "class");
	truth(
		/ committed/.test(await entry(3, "a=2")) && /uncommitted/.test(await entry(3, "a=3")),
		"what is committed looks like what is not",
	);
	await player.press("n");
	const progressOf = (id) =>
		player.page.locator(`[data-log="${id}"] .entry`).evaluateAll((entries) => ({
			match: entries.findIndex((entry) => entry.classList.contains("match")),
			next: entries.findIndex((entry) => entry.classList.contains("next")),
		}));
	const first = await progressOf(1);
	const fifth = await progressOf(5);
	equal(first, await progressOf(4), "nodes 1 and 4 have the same");
	equal(fifth.match, first.match - 1, "node 5 lacks one entry");
	truth(
		(await player.page.locator('[data-log="1"] .compacted').count()) > 0,
		"the snapshot is not to be seen",
	);
});

await runPlayerTests();
