// SPDX-License-Identifier: Apache-2.0
// Tests the playground's time, failures, sharing and missions. page_test.py starts it:
//
//	node page_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
import { readFileSync } from "node:fs";
import { equal, test, truth, POOR } from "../../browser/harness.mjs";
import { hashOf, runPlayerTests } from "./page_testing.mjs";

// ---- the first view

test("the page shows an election, and describes it", async (player) => {
	await player.open("right", { running: true, elected: false, speed: 0 });
	await player.says(/asks for votes in term 2.*of the 3 votes/);
	await player.says(/leads term 2/);
	await player.logs(/leads term 2.*votes for/);
	const leader = await player.leader();
	await player.page.waitForSelector("#hint:not([hidden])");
	truth((await player.text("#hint")).includes("stop it"), "another hint");
	await player.page.click(`[data-place="${leader - 1}"]`);
	await player.page.click('[data-do="do-stop"]');
	await player.says(new RegExp(`The leader, node ${leader}, is down`));
	await player.says(/leads term \d/);
	truth((await player.leader()) !== leader, "the stopped node leads");
});

// ---- time

test("back in time, another future, and the old one again", async (player) => {
	await player.open("right");
	await player.press("1", "s");
	const before = await player.done();
	const clock = async () => {
		const text = await player.text("#clock");
		return Number(text.match(/[\d.]+/)[0]);
	};
	const now = await clock();
	const strip = await player.page.locator("#strip").boundingBox();
	await player.page.mouse.click(strip.x + 140, strip.y + 60);
	await player.settle();
	truth((await clock()) < now, "it is not earlier");
	truth(await player.page.isVisible("#past"), "it is not said that this is the past");
	await player.press("2", "s");
	equal(await player.done(), ["crash 2"], "the other future");
	await player.press("z");
	equal(await player.done(), before, "the old one");
	await player.press("Z");
	equal(await player.done(), ["crash 2"], "again the other");
});

test("single events, on and back", async (player) => {
	await player.open("right");
	const clock = async () => Number(await player.page.inputValue("#time-slider"));
	const first = await clock();
	await player.press("ArrowRight");
	await player.page.waitForFunction(
		(was) => Number(document.getElementById("time-slider").value) > was,
		first,
	);
	await player.settle();
	const next = await clock();
	await player.press("ArrowLeft");
	await player.page.waitForFunction(
		(was) => Number(document.getElementById("time-slider").value) < was,
		next,
	);
	await player.press("End");
	equal(await clock(), next, "back at the end");
});

test(
	"with little motion time goes from event to event",
	async (player) => {
		await player.open("right", { running: true, elected: false });
		await player.says(/leads term 2/);
	},
	{ reducedMotion: "reduce" },
);

test("an action that is refused in the past leaves the future as it was", async (player) => {
	await player.open("right", {
		running: true,
		elected: false,
		hash: hashOf("8.000 pause 2", "12.000 crash 1", "13.000 stop"),
	});
	await player.set("#time-slider", 10000);
	await player.settle();
	await player.page.evaluate(() => {
		const toast = document.getElementById("toast");
		const note = () => {
			window.wasToastVisible ||= toast.checkVisibility() && toast.offsetWidth > 1;
		};
		new MutationObserver(note).observe(toast, { childList: true }); // it soon goes away
	});
	await player.press("2", "w");
	equal(await player.text("#toast"), "the node is paused", "the refusal");
	truth(await player.page.evaluate(() => window.wasToastVisible), "the toast was not visible");
	equal(await player.done(), ["pause 2", "crash 1"], "the run");
	equal(await player.text("#clock"), "tick 10.0", "the moment");
});

// ---- the lines that ran

test("a moment has its lines, and so has a message", async (player) => {
	await player.open("right");
	await player.press("Home", "ArrowRight");
	await player.page.waitForSelector("#lines:not([hidden])");
	truth(/clock ticks: 1 of/.test(await player.text("#lines")), await player.text("#lines"));
	const line = player.page.locator("#lines li", { hasText: "r->election_elapsed++;" });
	equal(await line.locator(".times").textContent(), "1×", "how often the clock was moved on");
	equal(await player.page.evaluate(POOR), [], "poor contrast");
	await player.press("End", "l");
	truth((await player.text("#lines")).includes("是哪些行"), "it is not told in Chinese");
	await player.press("W", "ArrowRight", "m");
	await player.page.locator('#flying-list [data-do="do-lines"]').first().click();
	await player.shows("#lines p", /^它/); // "It was sent", or "It arrived"
	await player.click("#lines header button");
	truth(!(await player.page.isVisible("#lines")), "it can't be closed");
});

// ---- when something breaks

test("a broken promise stops time, and tells how it came to that", async (player) => {
	await player.open("wrong", { elected: false });
	await player.press("1", "e", "2", "e"); // another node becomes the first leader
	await player.click("#play");
	await player.page.waitForSelector("#broken");
	await player.says(/A promise is broken/);
	truth(
		(await player.text("#broken .violation")).includes("node"),
		"nothing is said of what happened",
	);
	await player.page.waitForSelector("#lines li");
	const now = await player.page.inputValue("#time-slider");
	await player.click("#broken .event-log button");
	truth(
		Number(await player.page.inputValue("#time-slider")) < Number(now),
		"a line of the explanation does not lead to its moment",
	);
	equal(await player.page.evaluate(POOR), [], "poor contrast");
});

test("the page says which step is missing", async (player) => {
	await player.open("empty", { running: true, elected: false });
	await player.says(/nobody answers.*Election Step5/);
});

test("an endless loop is named, and the page lives on", async (player) => {
	await player.open("endless", { running: true, elected: false });
	await player.page.waitForSelector("#fault");
	truth((await player.text("#fault")).includes("Election Step5"), await player.text("#fault"));
	await player.press("1", "s");
	truth((await player.done()).includes("crash 1"), "nothing can be done any more");
});

// ---- sharing

test("a run is a link and a file", async (player) => {
	await player.open("right");
	await player.press("1", "s", "3", "p");
	const done = await player.done();
	const eventLog = await player.text("#event-log");
	await player.click("#share");
	const link = await player.text("#link");
	const [download] = await Promise.all([
		player.page.waitForEvent("download"),
		player.page.click("#save"),
	]);
	const path = await download.path();
	truth(readFileSync(path, "utf8").includes("crash 1"), "the file does not have it");
	await player.page.goto("about:blank");
	await player.page.goto(link);
	await player.logs(/Node 1 is stopped/);
	equal(await player.text("#event-log"), eventLog, "what has happened, by the link");
	await player.click("#new");
	await player.click("#begin");
	await player.click("#share");
	await player.page.setInputFiles("#file", path);
	await player.logs(/Node 1 is stopped/);
	equal(await player.text("#event-log"), eventLog, "what has happened, by the file");
	await player.pressInPicture("2", "s");
	equal((await player.done()).slice(0, 2), done.slice(0, 2), "what was done before");
});

test("the whole run opens as a timeline", async (player) => {
	await player.open("right");
	const [timeline] = await Promise.all([
		player.page.context().waitForEvent("page"),
		player.page.click("#as-timeline"),
	]);
	await timeline.waitForSelector("#diagram", { timeout: 120000 });
	truth((await timeline.textContent("main")).includes("leads term 2"), "who led is not told");
});

test("a wrong file is refused in words, and nothing is lost", async (player) => {
	await player.open("right");
	await player.press("1", "s");
	await player.click("#share");
	await player.page.setInputFiles("#file", {
		name: "a.sim",
		mimeType: "text/plain",
		buffer: Buffer.from("set voters 99\n"),
	});
	await player.shows("#toast", /.{9}/);
	truth((await player.text("#event-log")).includes("Node 1 is stopped"), "the run is gone");
	await player.open("right", { hash: "#r=xyz", elected: false });
	truth(
		(await player.text("#toast")).includes("can’t be read"),
		"the wrong address is not spoken of",
	);
});

// ---- missions

test("a mission ticks off its stages, and ends with what one has understood", async (player) => {
	await player.open("right");
	await player.click('[data-mission="new-leader"]');
	await player.click("#tip");
	truth((await player.text(".tip-text")).includes("stop it"), "no hint");
	await player.pressInPicture("1", "e");
	equal(await player.page.locator(".stages .done").count(), 0, "stages at first");
	await player.press("s");
	await player.page.waitForFunction(
		() => document.querySelectorAll(".stages .done").length === 2,
	);
	await player.press("1", "s");
	await player.page.waitForSelector(".reached");
	truth(
		(await player.text(".reached")).includes("term"),
		"nothing is said of what one has understood",
	);
	await player.click("#next-mission");
	truth(
		(await player.text("#missions-panel")).includes("A write, from request to answer"),
		"the next mission is another one",
	);
});

test("a bug is caught, and the page shows where it was", async (player) => {
	await player.open("right");
	await player.click('[data-mission="bug-1"]');
	await player.page.waitForSelector("#leave"); // until then, the other raft.c is running
	await player.says(/Node 1 leads/);
	await player.click("#play");
	await player.pressInPicture("2", "e", "3", "e");
	await player.click("#play");
	await player.page.waitForSelector(".changed");
	truth(
		(await player.text(".changed")).includes("r->vote"),
		"the line that was changed is missing",
	);
	await player.done();
	await player.page.reload();
	await player.page.waitForSelector(".changed"); // the same run, with the same raft.c
	await player.click("#leave");
	await player.page.waitForSelector('[data-mission="bug-1"].done');
});

test("requests for the lines of a run that is gone show nothing", async (player) => {
	await player.open("right");
	for (const request of [
		["lines:broken", []],
		["lines:message", 1e6],
	]) {
		await player.page.evaluate(([name, detail]) => {
			dispatchEvent(new CustomEvent(name, { detail }));
			// after the timer of lines.js
			return new Promise((resolve) => {
				setTimeout(resolve, 200);
			});
		}, request);
	}
	truth(!(await player.page.isVisible("#lines")), "lines are shown");
});

test("a new cluster of seven nodes elects a leader", async (player) => {
	await player.open("right", { running: true });
	await player.click("#new");
	await player.click('input[value="7"]');
	await player.click("#begin");
	await player.says(/leads term/);
	equal(await player.page.locator("[data-place]").count(), 7, "nodes");
});

await runPlayerTests();
