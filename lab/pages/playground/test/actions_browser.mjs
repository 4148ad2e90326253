// SPDX-License-Identifier: Apache-2.0
// Tests each action of the playground by mouse, finger and key. page_test.py starts it:
//
//	node actions_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
import { equal, test, truth, PHONE } from "../../browser/harness.mjs";
import { hashOf, runPlayerTests } from "./page_testing.mjs";

test("a node by mouse: its actions", async (player) => {
	await player.open("right");
	const leader = await player.leader();
	const other = (leader % 5) + 1;
	const choose = async (what) => {
		await player.click(`[data-place="${other - 1}"]`);
		await player.click(`[data-do="${what}"]`);
	};
	for (const what of [
		"do-stop",
		"do-start",
		"do-pause",
		"do-resume",
		"do-write",
		"do-read",
		"do-campaign",
		"do-isolate",
		"do-join",
	]) {
		await choose(what);
	}

	const done = await player.done();
	const count = (word) => done.filter((line) => line.startsWith(`${word} `)).length;
	equal(
		done.slice(0, 7),
		[
			`crash ${other}`,
			`restart ${other}`,
			`pause ${other}`,
			`resume ${other}`,
			`put ${other} a=1`,
			`get ${other} a`,
			`campaign ${other}`,
		],
		"what was done",
	);
	equal([count("cut"), count("heal")], [8, 8], "links cut, and mended");
});

test("a node by keys", async (player) => {
	await player.open("right");
	const leader = await player.leader();
	const other = (leader % 5) + 1;
	await player.press(String(other), "s", "s", "p", "p", "w", "r", "o");
	await player.press("Enter");
	truth(await player.page.isVisible("#menu"), "Enter opens nothing");
	await player.press("ArrowDown", "Escape");
	truth(!(await player.page.isVisible("#menu")), "Escape does not close it");

	const focusedPlace = () => player.page.evaluate(() => document.activeElement.dataset.place);
	equal(await focusedPlace(), String(other - 1), "the node in focus");
	await player.press("ArrowRight");
	equal(await focusedPlace(), String(other % 5), "the next one");
	equal(
		await player.done(),
		[
			`crash ${other}`,
			`restart ${other}`,
			`pause ${other}`,
			`resume ${other}`,
			`put ${other} a=1`,
			`get ${other} a`,
			`transfer ${leader} ${other}`,
		],
		"what was done",
	);
});

test("a link by mouse and by keys", async (player) => {
	await player.open("right");
	const { x, y } = await player.between(1, 2, 0.6);
	await player.page.mouse.click(x, y);
	await player.click('[data-do="do-cut"]');
	equal(await player.done(), ["cut 1->2", "cut 2->1"], "by mouse");
	await player.press("1", "ArrowDown");
	truth(
		/1 – 2: cut/.test(await player.page.getAttribute("#link-focus", "aria-label")),
		"it is not said",
	);
	await player.press("c", "1", "ArrowDown", "1");
	equal((await player.done()).slice(2), ["heal 1->2", "heal 2->1"], "by keys");
	await player.press("Escape", "ArrowDown", "Enter");
	await player.click('[data-do="do-cut-one"]');
	equal((await player.done()).slice(4), ["cut 1->2"], "one way");
});

// The lines that cut nodes 3 and 4 off from the others.
const SIDES = [];
for (const a of [1, 2, 5]) {
	for (const b of [3, 4]) SIDES.push(`cut ${a}->${b}`, `cut ${b}->${a}`);
}
SIDES.sort();

// A line that has nodes 3 and 4 below it.
async function across(player) {
	const left = await player.between(5, 4, 0.55);
	const right = await player.between(2, 3, 0.55);
	return Array.from({ length: 9 }, (_, i) => ({
		x: left.x - 40 + ((right.x - left.x + 80) * i) / 8,
		y: left.y + ((right.y - left.y) * i) / 8,
	}));
}

test("a stroke of the mouse cuts all links that it crosses, and one button mends them", async (player) => {
	await player.open("right");
	const [first, ...others] = await across(player);
	await player.page.mouse.move(first.x, first.y);
	await player.page.mouse.down();
	for (const { x, y } of others) await player.page.mouse.move(x, y);
	await player.page.mouse.up();
	await player.settle();
	equal((await player.done()).sort(), SIDES, "what was cut");
	await player.click("#heal");
	equal(
		(await player.done()).filter((line) => line.startsWith("heal")).length,
		12,
		"links mended",
	);
	truth(await player.page.isDisabled("#heal"), "there is still something to mend");
});

// The page glides on after a swipe, so nothing follows it in this test.
test(
	"by finger: a swipe scrolls",
	async (player) => {
		await player.open("right");
		const from = await player.between(1, 3, 0.4);
		await player.stroke(
			Array.from({ length: 9 }, (_, i) => ({ x: from.x, y: from.y - 20 * i })),
		);
		truth((await player.page.evaluate(() => scrollY)) > 0, "the page does not scroll");
		equal(await player.done(), [], "what a swipe has cut");
	},
	{ viewport: PHONE, touch: true },
);

test(
	"by finger: a stroke after a moment cuts, a tap chooses",
	async (player) => {
		await player.open("right");
		await player.stroke(await across(player), true);
		equal((await player.done()).sort(), SIDES, "what was cut");
		const { x, y } = await player.node(1);
		await player.page.touchscreen.tap(x, y);
		await player.page.tap('[data-do="do-stop"]');
		equal((await player.done()).at(-1), "crash 1", "the tap");
		truth((await player.page.evaluate(() => scrollY)) === 0, "the page has scrolled");
	},
	{ viewport: PHONE, touch: true },
);

// Moves the mouse along a link until a tip appears. Returns that point, or null.
async function findMessage(player, from, to) {
	for (let share = 0.1; share < 0.95; share += 0.03) {
		for (const aside of [-7, 7]) {
			const { x, y } = await player.between(from, to, share);
			await player.page.mouse.move(x, y + aside);
			if (await player.page.isVisible(".tip")) return { x, y: y + aside };
		}
	}
	return null;
}

test("a message in flight: by mouse, and in a list by keys", async (player) => {
	await player.open("right");
	await player.press("W");
	const leader = await player.leader();
	const other = (leader % 5) + 1;
	await player.press("ArrowRight"); // after one more event, the write is on its way
	const found = await findMessage(player, leader, other);
	truth(found, "no message is found between two nodes");
	await player.page.mouse.click(found.x, found.y);
	await player.click('[data-do="do-lose"]');
	truth(/^lose \d+$/.test((await player.done()).at(-1)), "it is not lost");

	for (const word of ["delay", "again", "now"]) {
		await player.press("m");
		await player.page.focus(`#flying-list [data-do="do-${word}"]`);
		await player.press("Enter", "Escape");
		truth((await player.done()).at(-1).startsWith(`${word} `), `no ${word}`);
	}
});

test("nodes come and go", async (player) => {
	await player.open("right", { running: true });
	await player.click("#add");
	await player.page.waitForSelector('[data-place="5"]');
	const leader = await player.leader();
	const other = (leader % 5) + 1;
	await player.page.focus(`[data-place="${other - 1}"]`);
	await player.press("x");
	await player.settle();
	equal(
		(await player.done()).filter((line) => line.startsWith("change")),
		[`change ${leader} +6`, `change ${leader} -${other}`],
		"the changes",
	);
	await player.shows(".log-legend", /\+6Node 6 joins/);
	await player.shows(".log-legend", new RegExp(`-${other}Node ${other} leaves`));
});

test("the legend explains a learner's entry", async (player) => {
	await player.open("right", {
		elected: false,
		hash: hashOf("8.000 change 3 ~6", "12.000 stop"),
	});
	await player.shows(".log-legend", /~6Node 6 becomes a learner/);
});

test("a node's label has the indexes of the table of logs", async (player) => {
	await player.open("right", { running: true, details: false });
	await player.click("#write");
	const labelled = (words) => player.page.locator(`[data-place][aria-label*="${words}"]`).first();
	await labelled("last index 1, commit index 1").waitFor();
	await player.click("#details");
	await labelled("last index 3, commit index 3").waitFor();
});

await runPlayerTests();
