// SPDX-License-Identifier: Apache-2.0
// Tests the playground in a browser: node page_browser.mjs PLAYWRIGHT CHROMIUM FOLDER (page_test.py
// starts it). No test depends on the speed of the machine: each waits for the result that it
// expects.
import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { equal, test, truth, runTests, POOR, PHONE } from "../../browser/harness.mjs";

const [, , module, chromiumPath, folder] = process.argv;

class Player {
	constructor(page) {
		this.page = page;
	}

	// Opens a page, paused unless `running` is set. With `elected`, waits for the first leader.
	async open(name, { running = false, elected = true, speed = 3, hash = "" } = {}) {
		await this.page.goto("about:blank");
		// it was offered
		await this.page.addInitScript(
			() =>
				location.protocol === "file:" &&
				localStorage.setItem("raftlab-playground-tour", "1"),
		);
		await this.page.goto(`${pathToFileURL(join(folder, `${name}.html`))}${hash}`);
		await this.page.waitForSelector(".page:not([inert])");
		await this.set("#speed", speed);
		if (elected) await this.says(/^Node \d leads|^节点 \d 是任期/);
		if (!running) await this.click("#play");
	}

	set(selector, value) {
		return this.page.locator(selector).evaluate((range, wanted) => {
			range.value = String(wanted);
			range.dispatchEvent(new Event("input", { bubbles: true }));
		}, value);
	}

	// Waits until the picture and the texts show what was done.
	settle() {
		return this.page.evaluate(async () => {
			const frame = () => new Promise(requestAnimationFrame);
			await frame(); // scrolling and resizing are reported with a frame
			await frame();
			while (document.documentElement.hasAttribute("data-words")) await frame();
		});
	}

	async click(selector) {
		await this.page.click(selector);
		await this.settle();
	}

	async press(...keys) {
		for (const key of keys) await this.page.keyboard.press(key);
		await this.settle();
	}

	// Waits until the headline matches the pattern.
	says(pattern) {
		return this.page.waitForFunction(
			([source]) => new RegExp(source).test(document.querySelector("#headline").textContent),
			[pattern.source],
		);
	}

	logs(pattern) {
		return this.page.waitForFunction(
			([source]) => new RegExp(source).test(document.querySelector("#event-log").textContent),
			[pattern.source],
		);
	}

	text(selector) {
		return this.page.textContent(selector);
	}

	// The player's actions, as the address records them: ["crash 2", ...].
	async done() {
		await this.page.waitForFunction(() => !document.documentElement.dataset.address);
		const packed = new URLSearchParams(
			(await this.page.evaluate(() => location.hash)).slice(1),
		).get("r");
		const text = packed ? inflateRawSync(Buffer.from(packed, "base64url")).toString() : "";
		return text
			.split("\n")
			.filter((line) => /^\d/.test(line) && !line.endsWith("stop"))
			.map((line) => line.replace(/^\S+ /, ""));
	}

	// The middle of a node's button.
	async node(id) {
		const box = await this.page.locator(`[data-place="${id - 1}"]`).boundingBox();
		return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
	}

	async between(a, b, share) {
		const from = await this.node(a);
		const to = await this.node(b);
		return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
	}

	async leader() {
		return Number(
			(
				await this.page
					.locator('[aria-label*="leader"], [aria-label*="领导者"]')
					.first()
					.getAttribute("aria-label")
			).match(/\d/)[0],
		);
	}

	// Moves a finger along these points. held: the finger first rests until it can cut.
	async stroke(points, held) {
		const session = await this.page.context().newCDPSession(this.page);
		const touch = (type, at) =>
			session.send("Input.dispatchTouchEvent", { type, touchPoints: at ? [at] : [] });
		await touch("touchStart", points[0]);
		if (held) await this.page.waitForFunction(() => document.querySelector(".stage.cuts"));
		for (const at of points.slice(1)) await touch("touchMove", at);
		await touch("touchEnd");
		await this.settle();
	}

	overflow() {
		return this.page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
	}
}

// ---- the first view

test("a leader is elected before one's eyes, and it is said in words", async (p) => {
	await p.open("right", { running: true, elected: false, speed: 0 });
	await p.says(/asks for votes in term 2.*of the 3 votes/);
	await p.says(/leads term 2/);
	await p.logs(/leads term 2.*votes for/);
	const leader = await p.leader();
	await p.page.waitForSelector("#hint:not([hidden])");
	truth((await p.text("#hint")).includes("stop it"), "another hint");
	await p.page.click(`[data-place="${leader - 1}"]`);
	await p.page.click('[data-do="do-stop"]');
	await p.says(new RegExp(`The leader, node ${leader}, is down`));
	await p.says(/leads term \d/);
	truth((await p.leader()) !== leader, "who is stopped leads");
});

// ---- actions

test("a node by mouse: its actions", async (p) => {
	await p.open("right");
	const leader = await p.leader();
	const other = (leader % 5) + 1;
	const choose = async (what) => {
		await p.click(`[data-place="${other - 1}"]`);
		await p.click(`[data-do="${what}"]`);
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
	const cuts = await p.done();
	const [cut, heal] = ["cut", "heal"].map(
		(word) => cuts.filter((line) => line.startsWith(`${word} `)).length,
	);
	equal(
		cuts.slice(0, 7),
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
	equal([cut, heal], [8, 8], "links cut, and mended");
});

test("a node by keys", async (p) => {
	await p.open("right");
	const leader = await p.leader();
	const other = (leader % 5) + 1;
	await p.press(String(other), "s", "s", "p", "p", "w", "r", "o");
	await p.press("Enter");
	truth(await p.page.isVisible("#menu"), "Enter opens nothing");
	await p.press("ArrowDown", "Escape");
	truth(!(await p.page.isVisible("#menu")), "Escape does not close it");
	equal(
		await p.page.evaluate(() => document.activeElement.dataset.place),
		String(other - 1),
		"who has the focus",
	);
	await p.press("ArrowRight");
	equal(
		await p.page.evaluate(() => document.activeElement.dataset.place),
		String(other % 5),
		"the next one",
	);
	equal(
		await p.done(),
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

test("a link by mouse and by keys", async (p) => {
	await p.open("right");
	const { x, y } = await p.between(1, 2, 0.6);
	await p.page.mouse.click(x, y);
	await p.click('[data-do="do-cut"]');
	equal(await p.done(), ["cut 1->2", "cut 2->1"], "by mouse");
	await p.press("1", "ArrowDown");
	truth(
		/1 – 2: cut/.test(await p.page.getAttribute("#link-focus", "aria-label")),
		"it is not said",
	);
	await p.press("c", "1", "ArrowDown", "1");
	equal((await p.done()).slice(2), ["heal 1->2", "heal 2->1"], "by keys");
	await p.press("Escape", "ArrowDown", "Enter");
	await p.click('[data-do="do-cut-one"]');
	equal((await p.done()).slice(4), ["cut 1->2"], "one way");
});

const SIDES = [
	"1->3",
	"1->4",
	"2->3",
	"2->4",
	"5->3",
	"5->4",
	"3->1",
	"4->1",
	"3->2",
	"4->2",
	"3->5",
	"4->5",
]
	.map((link) => `cut ${link}`)
	.sort();

// A line that has nodes 3 and 4 below it.
async function across(p) {
	const left = await p.between(5, 4, 0.55);
	const right = await p.between(2, 3, 0.55);
	return Array.from({ length: 9 }, (_, i) => ({
		x: left.x - 40 + ((right.x - left.x + 80) * i) / 8,
		y: left.y + ((right.y - left.y) * i) / 8,
	}));
}

test("a stroke of the mouse cuts all links that it crosses, and one button mends them", async (p) => {
	await p.open("right");
	const [first, ...others] = await across(p);
	await p.page.mouse.move(first.x, first.y);
	await p.page.mouse.down();
	for (const { x, y } of others) await p.page.mouse.move(x, y);
	await p.page.mouse.up();
	await p.settle();
	equal((await p.done()).sort(), SIDES, "what was cut");
	await p.click("#heal");
	equal((await p.done()).filter((line) => line.startsWith("heal")).length, 12, "links mended");
	truth(await p.page.isDisabled("#heal"), "there is still something to mend");
});

// The page glides on after a swipe, so nothing follows it in this test.
test(
	"by finger: a swipe scrolls",
	async (p) => {
		await p.open("right");
		const from = await p.between(1, 3, 0.4);
		await p.stroke(Array.from({ length: 9 }, (_, i) => ({ x: from.x, y: from.y - 20 * i })));
		truth((await p.page.evaluate(() => scrollY)) > 0, "the page does not scroll");
		equal(await p.done(), [], "what a swipe has cut");
	},
	{ viewport: PHONE, touch: true },
);

test(
	"by finger: a stroke after a moment cuts, a tap chooses",
	async (p) => {
		await p.open("right");
		await p.stroke(await across(p), true);
		equal((await p.done()).sort(), SIDES, "what was cut");
		const { x, y } = await p.node(1);
		await p.page.touchscreen.tap(x, y);
		await p.page.tap('[data-do="do-stop"]');
		equal((await p.done()).at(-1), "crash 1", "the tap");
		truth((await p.page.evaluate(() => scrollY)) === 0, "the page has scrolled");
	},
	{ viewport: PHONE, touch: true },
);

test("a message in flight: by mouse, and in a list by keys", async (p) => {
	await p.open("right");
	await p.press("W");
	const leader = await p.leader();
	const other = (leader % 5) + 1;
	await p.press("ArrowRight"); // after one more event, the write is on its way
	let found = false;
	for (let share = 0.1; share < 0.95 && !found; share += 0.03) {
		for (const aside of [-7, 7]) {
			const { x, y } = await p.between(leader, other, share);
			await p.page.mouse.move(x, y + aside);
			found ||= await p.page.isVisible(".tip");
			if (found) {
				await p.page.mouse.click(x, y + aside);
				break;
			}
		}
	}
	truth(found, "no message is found between two nodes");
	await p.click('[data-do="do-lose"]');
	truth(/^lose \d+$/.test((await p.done()).at(-1)), "it is not lost");
	for (const [what, word] of [
		["do-delay", "delay"],
		["do-again", "again"],
		["do-now", "now"],
	]) {
		await p.press("m");
		await p.page.focus(`#flying-list [data-do="${what}"]`);
		await p.press("Enter", "Escape");
		truth((await p.done()).at(-1).startsWith(`${word} `), `no ${word}`);
	}
});

test("nodes come and go", async (p) => {
	await p.open("right", { running: true });
	await p.click("#add");
	await p.page.waitForSelector('[data-place="5"]');
	const leader = await p.leader();
	const other = (leader % 5) + 1;
	await p.page.focus(`[data-place="${other - 1}"]`);
	await p.press("x");
	await p.settle();
	equal(
		(await p.done()).filter((line) => line.startsWith("change")),
		[`change ${leader} +6`, `change ${leader} -${other}`],
		"the changes",
	);
});

// ---- time

test("back in time, another future, and the old one again", async (p) => {
	await p.open("right");
	await p.press("1", "s");
	const before = await p.done();
	const now = Number((await p.text("#clock")).match(/[\d.]+/)[0]);
	const strip = await p.page.locator("#strip").boundingBox();
	await p.page.mouse.click(strip.x + 140, strip.y + 60);
	await p.settle();
	truth(Number((await p.text("#clock")).match(/[\d.]+/)[0]) < now, "it is not earlier");
	truth(await p.page.isVisible("#past"), "it is not said that this is the past");
	await p.press("2", "s");
	equal(await p.done(), ["crash 2"], "the other future");
	await p.press("z");
	equal(await p.done(), before, "the old one");
	await p.press("Z");
	equal(await p.done(), ["crash 2"], "again the other");
});

test("single events, on and back", async (p) => {
	await p.open("right");
	const clock = async () => Number(await p.page.inputValue("#time-slider"));
	const first = await clock();
	await p.press("ArrowRight");
	await p.page.waitForFunction(
		(was) => Number(document.getElementById("time-slider").value) > was,
		first,
	);
	await p.settle();
	const next = await clock();
	await p.press("ArrowLeft");
	await p.page.waitForFunction(
		(was) => Number(document.getElementById("time-slider").value) < was,
		next,
	);
	await p.press("End");
	equal(await clock(), next, "back at the end");
});

test(
	"with little motion time goes from event to event",
	async (p) => {
		await p.open("right", { running: true, elected: false });
		await p.says(/leads term 2/);
	},
	{ reducedMotion: "reduce" },
);

// ---- the lines that ran

test("a moment has its lines, and so has a message", async (p) => {
	await p.open("right");
	await p.press("Home", "ArrowRight");
	await p.page.waitForSelector("#lines:not([hidden])");
	truth(/clock ticks: 1 of/.test(await p.text("#lines")), await p.text("#lines"));
	equal(
		await p.page
			.locator("#lines li", { hasText: "r->election_elapsed++;" })
			.locator(".times")
			.textContent(),
		"1×",
		"how often the clock was moved on",
	);
	equal(await p.page.evaluate(POOR), [], "poor contrast");
	await p.press("End", "l");
	truth((await p.text("#lines")).includes("是哪些行"), "it is not told in Chinese");
	await p.press("W", "ArrowRight", "m");
	await p.page.locator('#flying-list [data-do="do-lines"]').first().click();
	// it was sent, or has arrived
	await p.page.waitForFunction(() =>
		document.querySelector("#lines p").textContent.startsWith("它"),
	);
	await p.click("#lines header button");
	truth(!(await p.page.isVisible("#lines")), "it can't be closed");
});

// ---- when something breaks

test("a broken promise stops time, and tells how it came to that", async (p) => {
	await p.open("wrong", { elected: false });
	await p.press("1", "e", "2", "e"); // another node becomes the first leader
	await p.click("#play");
	await p.page.waitForSelector("#broken");
	await p.says(/A promise is broken/);
	truth(
		(await p.text("#broken .violation")).includes("node"),
		"nothing is said of what happened",
	);
	await p.page.waitForSelector("#lines li");
	const now = await p.page.inputValue("#time-slider");
	await p.click("#broken .event-log button");
	truth(
		Number(await p.page.inputValue("#time-slider")) < Number(now),
		"a line of the explanation does not lead to its moment",
	);
	equal(await p.page.evaluate(POOR), [], "poor contrast");
});

test("the page says which step is missing", async (p) => {
	await p.open("empty", { running: true, elected: false });
	await p.says(/nobody answers.*Election Step5/);
});

test("an endless loop is named, and the page lives on", async (p) => {
	await p.open("endless", { running: true, elected: false });
	await p.page.waitForSelector("#fault");
	truth((await p.text("#fault")).includes("Election Step5"), await p.text("#fault"));
	await p.press("1", "s");
	truth((await p.done()).includes("crash 1"), "nothing can be done any more");
});

// ---- sharing

test("a run is a link and a file", async (p) => {
	await p.open("right");
	await p.press("1", "s", "3", "p");
	const done = await p.done();
	const eventLog = await p.text("#event-log");
	await p.click("#share");
	const link = await p.text("#link");
	const [download] = await Promise.all([p.page.waitForEvent("download"), p.page.click("#save")]);
	const path = await download.path();
	truth(readFileSync(path, "utf8").includes("crash 1"), "the file does not have it");
	await p.page.goto("about:blank");
	await p.page.goto(link);
	await p.logs(/Node 1 is stopped/);
	equal(await p.text("#event-log"), eventLog, "what has happened, by the link");
	await p.click("#new");
	await p.click("#begin");
	await p.click("#share");
	await p.page.setInputFiles("#file", path);
	await p.logs(/Node 1 is stopped/);
	equal(await p.text("#event-log"), eventLog, "what has happened, by the file");
	await p.press("2", "s");
	equal((await p.done()).slice(0, 2), done.slice(0, 2), "what was done before");
});

test("the whole run opens as a timeline", async (p) => {
	await p.open("right");
	const [timeline] = await Promise.all([
		p.page.context().waitForEvent("page"),
		p.page.click("#as-timeline"),
	]);
	await timeline.waitForSelector("#diagram", { timeout: 120000 });
	truth((await timeline.textContent("main")).includes("leads term 2"), "who led is not told");
});

test("a wrong file is refused in words, and nothing is lost", async (p) => {
	await p.open("right");
	await p.press("1", "s");
	await p.click("#share");
	await p.page.setInputFiles("#file", {
		name: "a.sim",
		mimeType: "text/plain",
		buffer: Buffer.from("set voters 99\n"),
	});
	await p.page.waitForSelector("#toast:not([hidden])");
	truth((await p.text("#toast")).length > 8, "no words");
	truth((await p.text("#event-log")).includes("Node 1 is stopped"), "the run is gone");
	await p.open("right", { hash: "#r=xyz", elected: false });
	truth((await p.text("#toast")).includes("can’t be read"), "the wrong address is not spoken of");
});

// ---- looks

for (const [colorScheme, locale, viewport] of [
	["light", "en-US", PHONE],
	["dark", "zh-CN", { width: 360, height: 640 }],
	["dark", "en-US", { width: 844, height: 390 }],
	["light", "zh-CN", { width: 1440, height: 900 }],
]) {
	test(
		`looks: ${viewport.width} by ${viewport.height}, ${colorScheme}, ${locale}`,
		async (p) => {
			const check = async (where) => {
				truth((await p.overflow()) <= 0, `${where}: ${await p.overflow()} pixels too wide`);
				equal(await p.page.evaluate(POOR), [], `${where}: poor contrast`);
				equal(
					await p.page.evaluate(() =>
						[...document.querySelectorAll("button, select, input:not(.unseen)")]
							.filter(
								(b) =>
									b.checkVisibility() &&
									!b.closest(".event-log") &&
									!b.matches("[type=checkbox]") &&
									(b.offsetHeight < 40 || b.offsetWidth < 40),
							)
							.map((b) => b.id || b.textContent),
					),
					[],
					`${where}: too small for a finger`,
				);
			};
			await p.open("right");
			await check("at first");
			await p.click('[data-place="0"]');
			await check("the menu");
			// a word under the mouse would open a tip, which consumes the next Escape
			await p.page.mouse.move(0, 0);
			await p.press("Escape", "?");
			await check("the help");
			await p.press("Escape", "m");
			await check("the messages");
			await p.press("Escape");
			await p.click("#share");
			await check("sharing");
			await p.press("Escape");
			const language = await p.text("#headline");
			await p.press("l");
			truth((await p.text("#headline")) !== language, "the other language is the same");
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
// node 3 will lead
const CLUSTER =
	"set voters 5\nset spares 2\nset election-tick 6\nset heartbeat-tick 2\nset seed 132\nlive\n";
const hashOf = (run) => `#r=${deflateRawSync(CLUSTER + run).toString("base64url")}`;
const MANY = hashOf(
	[
		...Array.from({ length: 30 }, (_, i) => `${(8 + i * 0.2).toFixed(3)} put 3 a=${i + 1}\n`),
		"25.000 stop\n",
	].join(""),
);

for (const viewport of SMALL) {
	test(
		`thirty entries at five nodes, ${viewport.width} by ${viewport.height}: their values can be read`,
		async (p) => {
			await p.open("right", { hash: MANY, elected: false });
			await p.says(/Node 3 leads/);
			const measure = () =>
				p.page.evaluate(() => {
					const box = (e) => e.getBoundingClientRect();
					const scroll = box(document.querySelector("#log-scroll"));
					const stage = box(document.querySelector("#stage"));
					const entries = [...document.querySelectorAll("[data-log] .entry")];
					const cut = entries.filter(
						(e) =>
							e.scrollWidth > e.clientWidth + 1 ||
							e.scrollHeight > e.clientHeight + 1,
					);
					const seen = [...document.querySelectorAll("[data-log]")].map((row) =>
						[...row.querySelectorAll(".entry")]
							.filter(
								(e) =>
									box(e).left >= scroll.left && box(e).right <= scroll.right + 1,
							)
							.map((e) => e.querySelector("b")?.textContent),
					);
					return {
						cut: cut.map((e) => e.textContent),
						seen,
						low:
							box(document.querySelector("#log-scroll")).bottom -
							box([...document.querySelectorAll("[data-log]")].at(-1)).bottom,
						separate: scroll.left >= stage.right || scroll.top >= stage.bottom,
					};
				});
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
			truth(newest.seen[0].length >= 6, `only ${newest.seen[0].length} entries are in view`);
			await p.page.evaluate(() => (document.querySelector("#log-scroll").scrollLeft = 0));
			await p.settle();
			equal(
				(await measure()).seen.map((row) => row[1]),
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

test(
	"no text on the stage covers another, and the timeline's rows keep apart",
	async (p) => {
		await p.page.addInitScript(recordTexts);
		await p.open("right", {
			running: true,
			elected: false,
			hash: hashOf(
				"8.000 put 3 a=1\n8.050 put 3 a=2\n8.100 put 1 a=3\n9.000 cut 1->2\n9.500 stop\n",
			),
		});
		const { covered, seen, rows } = await p.page.evaluate(async () => {
			const slider = document.getElementById("time-slider");
			const covered = [];
			const seen = new Set();
			for (let time = 6000; time <= 9500; time += 25) {
				slider.value = String(time);
				slider.dispatchEvent(new Event("input", { bubbles: true }));
				await new Promise(requestAnimationFrame);
				const { texts } = document.querySelector("#stage canvas");
				texts.forEach((a, i) => {
					seen.add(a.text);
					for (const b of texts
						.slice(0, i)
						.filter(
							(b) =>
								a.left < b.right &&
								b.left < a.right &&
								a.top < b.bottom &&
								b.top < a.bottom,
						)) {
						covered.push(`${time}: ${a.text} on ${b.text}`);
					}
				});
			}
			return {
				covered,
				seen: [...seen],
				rows: document
					.querySelector("#strip canvas")
					.texts.filter(({ text, top }) => text === "node" && top > 0)
					.map(({ top }) => top),
			};
		});
		equal(covered, [], "texts that cover others");
		equal(
			["client", "vote for me?", "a=1", "got it", "leader"].filter(
				(text) => !seen.includes(text),
			),
			[],
			"texts that were never drawn",
		);
		truth(
			rows.length === 5 && rows.slice(1).every((top, i) => top - rows[i] >= 22.9),
			`the rows are at ${rows}`,
		);
	},
	{ viewport: SMALL[0] },
);

test("an action that is refused in the past leaves the future as it was", async (p) => {
	await p.open("right", {
		running: true,
		elected: false,
		hash: hashOf("8.000 pause 2\n12.000 crash 1\n13.000 stop\n"),
	});
	await p.set("#time-slider", 10000);
	await p.settle();
	await p.press("2", "w");
	equal(await p.text("#toast"), "the node is paused", "the refusal");
	equal(await p.done(), ["pause 2", "crash 1"], "the run");
	equal(await p.text("#clock"), "tick 10.0", "the moment");
});

test("committed and applied, and what the leader knows", async (p) => {
	await p.open("right", {
		hash: `${hashOf("8.000 put 3 a=1\n12.000 crash 5\n12.100 put 3 a=2\n20.000 compact 1\n20.100 cut 3->1\n20.100 cut 3->2\n20.100 cut 3->4\n20.200 put 3 a=3\n20.300 stop\n")}`,
		elected: false,
	});
	const entry = (node, text) =>
		p.page.getAttribute(`[data-log="${node}"] .entry:has(b:text-is("${text}"))`, "class");
	truth(
		/applied/.test(await entry(3, "a=2")) && !/committed/.test(await entry(3, "a=3")),
		"what is committed and applied looks like what is not",
	);
	await p.press("n");
	const known = await p.page.evaluate(() =>
		[1, 4, 5].map((id) =>
			["match", "next"].map((mark) =>
				[...document.querySelectorAll(`[data-log="${id}"] .entry`)].findIndex((e) =>
					e.classList.contains(mark),
				),
			),
		),
	);
	equal(known[0], known[1], "nodes 1 and 4 have the same");
	truth(known[2][0] === known[0][0] - 1, `node 5 lacks one entry: ${JSON.stringify(known)}`);
	truth(
		(await p.page.locator('[data-log="1"] .compacted').count()) > 0,
		"the snapshot is not to be seen",
	);
});

// ---- lectures and other pages

test("Space stops and starts time wherever the focus is", async (p) => {
	await p.open("right", { running: true });
	const stands = async () => /Continue/.test(await p.page.getAttribute("#play", "aria-label"));
	for (const place of [
		"#write",
		"#speed",
		"#time-slider",
		"[data-place='1']",
		"#log-scroll",
		"#new",
	]) {
		const before = await stands();
		await p.page.focus(place);
		await p.press("Space");
		truth((await stands()) !== before, `nothing comes of it at ${place}`);
	}
	truth(!(await stands()), "time stands");
	await p.click("[data-place='1']");
	await p.press("Space");
	truth(!(await stands()) && !(await p.page.isVisible("#menu")), "a menu keeps time standing");
	equal(await p.done(), [], "what was done by it");
});

test("addresses that one can read", async (p) => {
	const nodes = () => p.page.locator("[data-place]").count();
	await p.open("right", { hash: "#nodes=3&lecture", running: true, elected: false });
	equal(await nodes(), 3, "nodes");
	truth(
		!(await p.page.isVisible("#missions-panel")) &&
			!(await p.page.isVisible("#write")) &&
			(await p.page.isVisible("#logs")),
		"a lecture has more than nodes, logs and words",
	);
	await p.press("L");
	truth(
		(await p.page.isVisible("#write")) && !/lecture/.test(p.page.url()),
		"the lecture does not end",
	);
	await p.page.evaluate(() => (location.hash = "#mission=figure-8"));
	await p.page.waitForFunction(() =>
		/Figure 8/.test(document.querySelector("#missions-panel h2").textContent),
	);
	equal(await nodes(), 5, "nodes of the mission");
	await p.page.evaluate(() => (location.hash = "#lecture&bug=3"));
	await p.page.waitForFunction(
		() =>
			/Catch the bug/.test(document.querySelector("#missions-panel .kicker")?.textContent) &&
			document.querySelector(".lecture"),
	);
	await p.page.evaluate(() => (location.hash = "#nodes=200"));
	await p.page.waitForFunction(() =>
		/can’t be read/.test(document.querySelector("#toast").textContent),
	);
});

test("a split vote and a partition at one key each, and back", async (p) => {
	await p.open("right");
	const leader = await p.leader();
	await p.press("S");
	await p.says(/ask for votes at the same time/);
	equal((await p.text("#event-log")).match(/votes for/g).length >= 2, true, "votes");
	// nobody has won, and so they try again
	await p.page.waitForFunction(
		() => !document.querySelector("#headline").textContent.includes("same time"),
	);
	await p.press("z");
	equal(await p.done(), [], "what is left of it");
	await p.press("P");
	equal((await p.done()).length, 12, "directions that are cut");
	await p.says(
		new RegExp(`Two leaders: node ${leader}|Node ${leader} leads, but is in touch with only 2`),
	);
});

test("Figure 8 at one key", async (p) => {
	await p.open("right", { running: true, elected: false });
	await p.press("F");
	for (const part of "abcd") {
		await p.page.waitForFunction(
			(sign) => document.querySelector("#headline").textContent.includes(`(${sign})`),
			part,
		);
		const third = await p.page.locator('[data-log="3"]').textContent();
		equal(/a=1/.test(third), part === "c", `(${part}): whether node 3 has it`);
		await p.press("Space");
	}
});

for (const hash of ["", "#lecture", "#mission=figure-8"]) {
	test(
		`in a frame of 900 by 500 nothing is cut off ${hash}`,
		async (p) => {
			await p.open("right", { hash, running: true });
			await p.press("W", "W", "W");
			const outside = await p.page.evaluate(() =>
				[
					...document.querySelectorAll(
						".top button, #headline, #headline > *, #stage, .cluster-tools button, #logs, [data-log], .controls > *",
					),
				]
					.filter((e) => e.checkVisibility())
					.filter((e) => {
						const { left, top, right, bottom } = e.getBoundingClientRect();
						return (
							left < 0 ||
							top < 0 ||
							right > innerWidth + 1 ||
							bottom > innerHeight + 1
						);
					})
					.map((e) => e.id || e.className || e.textContent),
			);
			equal(outside, [], "what is not wholly there");
		},
		{ viewport: { width: 900, height: 500 } },
	);
}

test("the first picture stands before there is an engine", async (p) => {
	await p.page.addInitScript(() => {
		const { compile } = WebAssembly;
		WebAssembly.compile = async (bytes) => {
			await new Promise((done) => (window.goOn = done));
			return compile(bytes);
		};
	});
	await p.page.goto(pathToFileURL(join(folder, "right.html")).href);
	await p.page.waitForFunction(() => window.goOn);
	equal(await p.page.locator("[data-place]").count(), 5, "nodes");
	truth(/Nobody leads yet/.test(await p.text("#headline")), "nothing is said");
	truth(
		await p.page.evaluate(() =>
			document
				.querySelector("#stage canvas")
				.getContext("2d")
				.getImageData(0, 0, 400, 400)
				.data.some((x) => x),
		),
		"nothing is drawn",
	);
	await p.page.evaluate(() => window.goOn());
	await p.click("#tour-play"); // the tour is offered, as at each first visit
	await p.says(/Node \d leads/);
});

test("a page at rest draws no frames", async (p) => {
	await p.page.addInitScript(() => {
		const ask = requestAnimationFrame;
		window.asked = 0;
		window.requestAnimationFrame = (draw) => {
			// the page's callback takes the time; Playwright's takes nothing
			window.asked += draw.length;
			return ask(draw);
		};
	});
	// Waits until the browser has drawn 30 frames in a row without a request from the page.
	const rests = async () => {
		await p.page.evaluate(() => (window.quiet = 0));
		await p.page.waitForFunction(() => {
			window.quiet = window.asked === window.before ? window.quiet + 1 : 0;
			window.before = window.asked;
			return window.quiet >= 30;
		});
	};
	await p.open("right");
	await rests();
	await p.press("Space");
	for (const node of "12345") await p.press(node, "s");
	await p.says(/All nodes are stopped/);
	await rests();
	await p.press("1", "s");
	await p.says(/asks for votes|Nobody can be elected/);
});

test("a page within another page hands itself on as a file", async (p) => {
	await p.page.goto("about:blank");
	await p.page.evaluate(
		(html) => {
			const frame = document.createElement("iframe");
			frame.width = 1200;
			frame.height = 800;
			frame.src = URL.createObjectURL(new Blob([html], { type: "text/html" }));
			document.body.append(frame);
		},
		readFileSync(join(folder, "right.html"), "utf8"),
	);
	const frame = p.page.frameLocator("iframe");
	await frame.locator(".page:not([inert])").waitFor();
	await frame.locator("[data-place='0']").click();
	await frame.locator('[data-do="do-stop"]').click();
	await frame.locator("#share").click();
	equal(await frame.locator("#link").count(), 0, "links that lead nowhere");
	const [download] = await Promise.all([
		p.page.waitForEvent("download"),
		frame.locator("#save-page").click(),
	]);
	const path = join(folder, "handed-on.html");
	renameSync(await download.path(), path);
	await p.page.goto(pathToFileURL(path).href);
	await p.logs(/Node 1 is stopped/);
	await p.press("Space");
	await p.says(/Node \d leads/);
});

test("a run that is left alone for hours does not take all memory", async (p) => {
	await p.open("right", { hash: hashOf("13600.000 stop\n"), elected: false });
	await p.page.waitForSelector("#toast:not([hidden])");
	truth(/another one begins/.test(await p.text("#toast")), await p.text("#toast"));
	truth(Number(await p.page.inputValue("#time-slider")) < 1000000, "it is the same run");
	await p.click("#undo");
	truth(
		Number(await p.page.inputValue("#time-slider")) > 13000000,
		"the old one does not come back",
	);
});

// ---- missions

test("a mission ticks off its stages, and ends with what one has understood", async (p) => {
	await p.open("right");
	await p.click('[data-mission="new-leader"]');
	await p.click("#tip");
	truth((await p.text(".tip-text")).includes("stop it"), "no hint");
	await p.press("1", "e");
	equal(await p.page.locator(".stages .done").count(), 0, "stages at first");
	await p.press("s");
	await p.page.waitForFunction(() => document.querySelectorAll(".stages .done").length === 2);
	await p.press("1", "s");
	await p.page.waitForSelector(".reached");
	truth(
		(await p.text(".reached")).includes("term"),
		"nothing is said of what one has understood",
	);
	await p.click("#next-mission");
	truth(
		(await p.text("#missions-panel")).includes("A write, from request to answer"),
		"the next mission is another one",
	);
});

test("a bug is caught, and the page shows where it was", async (p) => {
	await p.open("right");
	await p.click('[data-mission="bug-1"]');
	await p.page.waitForSelector("#leave"); // until then, the other raft.c is running
	await p.says(/Node 1 leads/);
	await p.click("#play");
	await p.press("2", "e", "3", "e");
	await p.click("#play");
	await p.page.waitForSelector(".changed");
	truth((await p.text(".changed")).includes("r->vote"), "the line that was changed is missing");
	await p.done();
	await p.page.reload();
	await p.page.waitForSelector(".changed"); // the same run, with the same raft.c
	await p.click("#leave");
	await p.page.waitForSelector('[data-mission="bug-1"].done');
});

test("requests for the lines of a run that is gone show nothing", async (p) => {
	await p.open("right");
	for (const request of [
		["lines:broken", []],
		["lines:message", 1e6],
	]) {
		await p.page.evaluate(([name, detail]) => {
			dispatchEvent(new CustomEvent(name, { detail }));
			// after the timer of lines.js
			return new Promise((resolve) => {
				setTimeout(resolve, 200);
			});
		}, request);
	}
	truth(!(await p.page.isVisible("#lines")), "lines are shown");
});

test("a new cluster of seven nodes elects a leader", async (p) => {
	await p.open("right", { running: true });
	await p.click("#new");
	await p.click('input[value="7"]');
	await p.click("#begin");
	await p.says(/leads term/);
	equal(await p.page.locator("[data-place]").count(), 7, "nodes");
});

await runTests(module, chromiumPath, (page) => new Player(page));
