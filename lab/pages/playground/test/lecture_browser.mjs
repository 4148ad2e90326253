// SPDX-License-Identifier: Apache-2.0
// Tests the playground in lectures and inside other pages. page_test.py starts it:
//
//	node lecture_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { equal, test, truth } from "../../browser/harness.mjs";
import { folder, hashOf, runPlayerTests } from "./page_testing.mjs";

test("Space stops and starts time in the picture, and presses a button elsewhere", async (player) => {
	await player.open("right", { running: true });
	for (const expected of [true, false]) {
		await player.pressInPicture("Space");
		equal(await player.isPaused(), expected, "whether time stands");
	}
	for (const place of ["#speed", "#log-scroll", "#write"]) {
		await player.page.focus(place);
		await player.press("Space");
		truth(!(await player.isPaused()), `time stops at ${place}`);
	}
	equal((await player.done()).length, 1, "the writes");

	await player.page.focus("[data-place='1']");
	await player.press("Space");
	truth(await player.page.isVisible("#menu"), "the node has no menu");
});

test("addresses that one can read", async (player) => {
	const nodes = () => player.page.locator("[data-place]").count();
	await player.open("right", { hash: "#nodes=3&lecture", running: true, elected: false });
	equal(await nodes(), 3, "nodes");
	truth(!(await player.page.isVisible("#missions-panel")), "a lecture shows the missions");
	truth(!(await player.page.isVisible("#write")), "a lecture shows the toolbar");
	truth(await player.page.isVisible("#logs"), "a lecture hides the logs");
	await player.press("L");
	truth(await player.page.isVisible("#write"), "the lecture does not end");
	truth(!/lecture/.test(player.page.url()), "the address still names the lecture");

	await player.page.evaluate(() => {
		location.hash = "#mission=figure-8";
	});
	await player.shows("#missions-panel h2", /Figure 8/);
	await player.settle();
	equal(await nodes(), 5, "nodes of the mission");
	await player.page.evaluate(() => {
		location.hash = "#lecture&bug=3";
	});
	await player.page.waitForFunction(
		() =>
			/Catch the bug/.test(document.querySelector("#missions-panel .kicker")?.textContent) &&
			document.querySelector(".lecture"),
	);
	await player.page.evaluate(() => {
		location.hash = "#nodes=200";
	});
	await player.shows("#toast", /can’t be read/);
});

test("a split vote and a partition at one key each, and back", async (player) => {
	await player.open("right");
	const leader = await player.leader();
	await player.press("S");
	await player.says(/ask for votes at the same time/);
	equal((await player.text("#event-log")).match(/votes for/g).length >= 2, true, "votes");
	// nobody has won, and so they try again
	await player.page.waitForFunction(
		() => !document.querySelector("#headline").textContent.includes("same time"),
	);
	await player.press("z");
	equal(await player.done(), [], "what is left of it");
	await player.press("P");
	equal((await player.done()).length, 12, "directions that are cut");
	await player.says(
		new RegExp(`Two leaders: node ${leader}|Node ${leader} leads, but is in touch with only 2`),
	);
});

test("Figure 8 at one key", async (player) => {
	await player.open("right", { running: true, elected: false });
	await player.press("F");
	for (const part of "abcd") {
		await player.page.waitForFunction(
			(sign) => document.querySelector("#headline").textContent.includes(`(${sign})`),
			part,
		);
		const third = await player.page.locator('[data-log="3"]').textContent();
		equal(/a=1/.test(third), part === "c", `(${part}): whether node 3 has it`);
		await player.press("Space");
	}
});

// Plays Figure 8 from one of its stages to a later one.
async function playTo(player, stages) {
	for (const stage of stages) {
		if (stage !== "a") await player.press("Space");
		await player.says(new RegExp(`\\(${stage}\\)`));
	}
}

const FIGURE_8 = { hash: "#lecture&show=figure-8", running: true, elected: false, details: false };

test("a word that appears below a resting mouse does not hold Figure 8", async (player) => {
	const { page } = player;
	await player.open("right", FIGURE_8);
	await playTo(player, "ab");
	const { x, y, width, height } = await page.locator("#headline .word").first().boundingBox();
	await player.open("right", FIGURE_8);
	await playTo(player, "a");
	await page.mouse.move(x + width / 2, y + height / 2);
	await playTo(player, "bc");

	// Space also ends the reading of a word that the lecturer has pointed at.
	await page.locator("#headline .word").first().hover();
	await page.waitForSelector("#word-tip");
	await playTo(player, "d");
});

test(
	"a caption of Figure 8 belongs to one moment",
	async (player) => {
		const stage = async () => /\(([a-d])\)/.exec(await player.text("#headline"))?.[1] ?? "";
		await player.open("right", FIGURE_8);
		await playTo(player, "ab");
		await player.press("ArrowLeft");
		equal(await stage(), "", "after a step back");
		await player.press("End");
		equal(await stage(), "b", "at its moment again");

		// Single steps reach the next stage, too.
		await player.press("ArrowRight");
		equal(await stage(), "", "after a step forward");
		for (let steps = 0; steps < 300 && !(await stage()); steps++) {
			await player.press("ArrowRight");
		}
		equal(await stage(), "c", "the next stage");
	},
	{ reducedMotion: "reduce" },
);

test("a lecture's link shows the same logs and caption", async (player) => {
	const picture = () => player.page.locator("#headline, [data-log]").allTextContents();
	await player.open("right", FIGURE_8);
	await playTo(player, "abc");
	const seen = await picture();
	await player.click("#lecture-share");
	const { hash } = new URL(await player.text("#link"));
	await player.press("Escape");
	await playTo(player, "d");

	await player.open("right", { hash, elected: false, details: false });
	equal(await picture(), seen, "the student's picture");
});

test("in a lecture, the key I asks the follow-up, and then answers it", async (player) => {
	await player.open("right", { hash: "#lecture&ask=votes", running: true, elected: false });
	for (let tries = 0; tries < 30; tries++) {
		await player.press("a");
		if (await player.page.isVisible("#quiz[data-phase=plays]")) await player.press("Enter");
		if (await player.page.isVisible("#ask-more")) break;
		await player.press("n");
	}
	await player.press("i", "I");
	equal(await player.page.getAttribute("#quiz", "data-more"), "answered", "the follow-up");
});

test("a mission's hints stay open after a reload", async (player) => {
	await player.open("right", { hash: "#mission=standstill", elected: false });
	await player.click("#tip");
	await player.page.reload();
	await player.page.waitForSelector(".page:not([inert]) #tip");
	equal(await player.page.locator(".tip-text").count(), 1, "hints");
});

// Runs in the page. Returns the main parts that are not wholly inside the window.
function partsOutside() {
	const selectors = [
		".top button",
		"#headline",
		"#headline > *",
		"#stage",
		".cluster-tools button",
		"#logs",
		"[data-log]",
		".controls > *",
	];
	const isOutside = (part) => {
		const { left, top, right, bottom } = part.getBoundingClientRect();
		return left < 0 || top < 0 || right > innerWidth + 1 || bottom > innerHeight + 1;
	};
	return [...document.querySelectorAll(selectors.join())]
		.filter((part) => part.checkVisibility() && isOutside(part))
		.map((part) => part.id || part.className || part.textContent);
}

for (const hash of ["", "#lecture", "#mission=figure-8"]) {
	test(
		`in a frame of 900 by 500 nothing is cut off ${hash}`,
		async (player) => {
			await player.open("right", { hash, running: true });
			await player.press("W", "W", "W");
			equal(await player.page.evaluate(partsOutside), [], "parts that are cut off");
		},
		{ viewport: { width: 900, height: 500 } },
	);
}

test("the first picture appears before the engine has loaded", async (player) => {
	await player.page.addInitScript(() => {
		const { compile } = WebAssembly;
		WebAssembly.compile = async (bytes) => {
			await new Promise((done) => {
				window.goOn = done;
			});
			return compile(bytes);
		};
	});
	await player.page.goto(pathToFileURL(join(folder, "right.html")).href);
	await player.page.waitForFunction(() => window.goOn);
	equal(await player.page.locator("[data-place]").count(), 5, "nodes");
	truth(/Nobody leads yet/.test(await player.text("#headline")), "nothing is said");
	const isDrawn = await player.page.evaluate(() => {
		const context = document.querySelector("#stage canvas").getContext("2d");
		return context.getImageData(0, 0, 400, 400).data.some((byte) => byte !== 0);
	});
	truth(isDrawn, "nothing is drawn");

	await player.page.evaluate(() => window.goOn());
	await player.click("#tour-play"); // the tour is offered, as at each first visit
	await player.says(/Node \d leads/);
});

test("a page at rest draws no frames", async (player) => {
	await player.page.addInitScript(() => {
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
		await player.page.evaluate(() => {
			window.quiet = 0;
		});
		await player.page.waitForFunction(() => {
			window.quiet = window.asked === window.before ? window.quiet + 1 : 0;
			window.before = window.asked;
			return window.quiet >= 30;
		});
	};
	await player.open("right");
	await rests();
	await player.press("Space");
	for (const node of "12345") await player.press(node, "s");
	await player.says(/All nodes are stopped/);
	await rests();
	await player.press("1", "s");
	await player.says(/asks for votes|Nobody can be elected/);
});

test("a page within another page hands itself on as a file", async (player) => {
	await player.page.goto("about:blank");
	await player.page.evaluate(
		(html) => {
			const frame = document.createElement("iframe");
			frame.width = 1200;
			frame.height = 800;
			frame.src = URL.createObjectURL(new Blob([html], { type: "text/html" }));
			document.body.append(frame);
		},
		readFileSync(join(folder, "right.html"), "utf8"),
	);
	const frame = player.page.frameLocator("iframe");
	await frame.locator(".page:not([inert])").waitFor();
	await frame.locator("[data-place='0']").click();
	await frame.locator('[data-do="do-stop"]').click();
	await frame.locator("#share").click();
	equal(await frame.locator("#link").count(), 0, "links that lead nowhere");
	const [download] = await Promise.all([
		player.page.waitForEvent("download"),
		frame.locator("#save-page").click(),
	]);
	const path = join(folder, "handed-on.html");
	renameSync(await download.path(), path);
	await player.page.goto(pathToFileURL(path).href);
	await player.logs(/Node 1 is stopped/);
	await player.press("Space");
	await player.says(/Node \d leads/);
});

test("a run that is left alone for hours does not take all memory", async (player) => {
	await player.open("right", { hash: hashOf("13600.000 stop"), elected: false });
	await player.click("#play");
	await player.shows("#toast", /another one begins/); // the text outlasts the toast
	await player.settle();
	await player.page.focus("#time-slider"); // while time runs, only this updates it
	truth(Number(await player.page.inputValue("#time-slider")) < 1000000, "it is the same run");
	await player.click("#undo");
	truth(
		Number(await player.page.inputValue("#time-slider")) > 13000000,
		"the old one does not come back",
	);
});

await runPlayerTests();
