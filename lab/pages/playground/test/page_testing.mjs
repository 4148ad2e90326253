// SPDX-License-Identifier: Apache-2.0
// Drives the playground for the tests in a browser. No test depends on the speed of the machine:
// each waits for the result that it expects.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { runTests, truth } from "../../browser/harness.mjs";

const [, , module, chromiumPath] = process.argv;
export const folder = process.argv[4]; // has the pages that page_test.py has built

// Node 3 will lead this cluster.
const CLUSTER = [
	"set voters 5",
	"set spares 2",
	"set election-tick 6",
	"set heartbeat-tick 2",
	"set seed 132",
	"live",
];

// The address of a run of that cluster with these actions.
export function hashOf(...actions) {
	const text = [...CLUSTER, ...actions, ""].join("\n");
	const packed = deflateRawSync(text).toString("base64url");
	return `#r=${packed}`;
}

// Runs in the page. A lecture hides this button.
function showDetails() {
	document.querySelector("#details[aria-expanded=false]")?.click();
}

class Player {
	constructor(page) {
		this.page = page;
	}

	// Opens a page, paused unless `running` is set. With `elected`, waits for the first leader.
	// With `details`, the page shows the strip, the events and the whole logs.
	async open(
		name,
		{ running = false, elected = true, speed = 3, hash = "", details = true } = {},
	) {
		await this.page.goto("about:blank");
		// Pretend that the tour has been offered already.
		await this.page.addInitScript(() => {
			if (location.protocol === "file:") localStorage.setItem("raftlab-playground-tour", "1");
		});
		await this.page.goto(`${pathToFileURL(join(folder, `${name}.html`))}${hash}`);
		await this.page.waitForSelector(".page:not([inert])");
		if (details) await this.page.evaluate(showDetails);
		await this.set("#speed", speed);
		if (elected) await this.says(/^Node \d leads|^节点 \d 是任期/);
		if (running) return;
		// A link to a run opens paused, so a click would start it.
		if (!(await this.isPaused())) await this.click("#play");
		truth(await this.isPaused(), "time still runs");
		await this.focusPicture();
	}

	async isPaused() {
		await this.settle();
		return /^Continue|^继续/.test(await this.page.getAttribute("#play", "aria-label"));
	}

	// Keys of one character act only there.
	focusPicture() {
		return this.page
			.locator("#stage")
			.evaluate((stage) => stage.focus({ preventScroll: true }));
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

	// Presses keys after a button outside the picture has had the focus.
	async pressInPicture(...keys) {
		await this.focusPicture();
		await this.press(...keys);
	}

	// Waits until the text of an element matches the pattern.
	shows(selector, pattern) {
		const matches = ([css, source]) =>
			new RegExp(source).test(document.querySelector(css).textContent);
		return this.page.waitForFunction(matches, [selector, pattern.source]);
	}

	says(pattern) {
		return this.shows("#headline", pattern);
	}

	logs(pattern) {
		return this.shows("#event-log", pattern);
	}

	text(selector) {
		return this.page.textContent(selector);
	}

	// The player's actions, as the address records them: ["crash 2", ...].
	async done() {
		await this.page.waitForFunction(() => !document.documentElement.dataset.address);
		const hash = await this.page.evaluate(() => location.hash);
		const packed = new URLSearchParams(hash.slice(1)).get("r");
		if (!packed) return [];
		const text = inflateRawSync(Buffer.from(packed, "base64url")).toString();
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
		const leaders = this.page.locator('[aria-label*="leader"], [aria-label*="领导者"]');
		const label = await leaders.first().getAttribute("aria-label");
		return Number(label.match(/\d/)[0]);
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

// Runs the tests that have been defined. Each gets a Player.
export function runPlayerTests() {
	return runTests(module, chromiumPath, (page) => new Player(page));
}
