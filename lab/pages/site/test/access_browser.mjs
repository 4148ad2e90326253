// SPDX-License-Identifier: Apache-2.0
// Tests the page as a user with a keyboard, a screen reader or a large zoom, for access_test.py.
// The numbers are the criteria of WCAG 2.1.
//
//	node access_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ [WORD...]
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { faultsOf } from "./sight_browser.mjs";
import {
	ARGUMENTS,
	browser,
	coursesAt,
	newContext,
	open,
	press,
	put,
	ready,
	run,
	textOf,
	until,
	withoutCompiler,
} from "./testing_browser.mjs";

const [address, ...words] = ARGUMENTS;
const DESCRIBED = await coursesAt(address);
const COURSES = Object.keys(DESCRIBED);
const FIRST = COURSES.find((name) => DESCRIBED[name].first);
const IN_PYTHON = COURSES.find((name) => DESCRIBED[name].binding);
const ZOOMED = { viewport: { width: 320, height: 256 } }; // 1280 by 1024 at 400 %
const PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true };
const CODEMIRROR_ESCAPE_MS = 2000; // for this time, it lets Tab leave

async function explore(hash, options) {
	const context = await newContext(options);
	await withoutCompiler(context);
	return exploreIn(context, hash);
}

async function exploreIn(context, hash) {
	const page = await context.newPage();
	await page.goto(address + hash);
	await page.frameLocator("iframe").locator(".page:not([inert])").waitFor({ state: "attached" });
	return { page, frame: page.frames()[1] };
}

const inCourse = async (hash, options) => open(await newContext(options), address + hash, false);
const languageOf = (frame) => frame.evaluate(() => document.documentElement.lang);
const isInEditor = (page) => page.evaluate(() => document.activeElement.isContentEditable);
const indexesOf = (frame) => frame.locator("#logs .log-index").allTextContents();

// Runs in the page. Whether scrolling brings the element's first and last line into sight.
function canBeRead(element) {
	return ["start", "end"].every((block) => {
		element.scrollIntoView({ block });
		const { left, top, bottom } = element.getBoundingClientRect();
		const y = block === "start" ? top + 5 : bottom - 5;
		return element.contains(document.elementFromPoint(left + 5, y));
	});
}

// Runs in the page. Records the texts and values that change for a screen reader, and which of them
// a live region announces.
function listen() {
	Object.assign(window, { changed: [], announced: [] });
	const record = ({ target }) => {
		if (!target.checkVisibility() || target.closest("[aria-hidden=true]")) return;
		window.changed.push(target.id || target.className);
		const region = target.closest("[aria-live], [role=status], [role=alert], output");
		if (region) window.announced.push(region.textContent);
	};
	new MutationObserver((changes) => changes.forEach(record)).observe(document.body, {
		subtree: true,
		childList: true,
		attributeFilter: ["aria-label", "aria-valuetext", "max"],
	});
}

const hears = (frame, text) =>
	until(() => frame.evaluate((part) => window.announced.join().includes(part), text));
const focusedText = (frame) => frame.evaluate(() => document.activeElement.textContent);

async function ticksOf(frame) {
	const text = await frame.textContent("#clock");
	return Number(/[\d.]+/.exec(text));
}

async function chooseAt(frame, node, action) {
	await frame.click(`[data-place="${node - 1}"]`);
	await frame.click(`#menu [data-do=do-${action}]`);
}

async function checkAndHearCause(page) {
	await page.evaluate(() => window.announced.splice(0));
	await page.keyboard.press("Control+Enter");
	const cause = page.locator(".step-verdict.failed:not(.old) > .cause").first();
	await hears(page, await cause.textContent());
}

const TESTS = {
	"4.1.3: an idle cluster is silent, and its slider works by keyboard": async () => {
		const { frame } = await explore("#mission=new-leader");
		await until(async () => (await ticksOf(frame)) > 11);
		await frame.locator("#spoken", { hasText: "Node 1 leads" }).waitFor();
		await frame.evaluate(listen);
		const since = await ticksOf(frame);
		await until(async () => (await ticksOf(frame)) > since + 2);
		deepEqual(await frame.evaluate(() => window.changed), []);

		await frame.press("#time-slider", "ArrowLeft");
		await frame.getByRole("button", { name: "Continue (space)" }).waitFor();
		ok((await ticksOf(frame)) >= since + 2, "the slider has jumped to an old value");
	},
	"4.1.3: a mission speaks its hints, stages and dead ends": async () => {
		const { frame } = await explore("#mission=new-member");
		await frame.evaluate(listen);
		for (const hint of [/^A learner/, /^Choose node 4/]) {
			await frame.press("#tip", "Enter");
			match(await focusedText(frame), hint);
		}
		await chooseAt(frame, 4, "add");
		await hears(frame, "got its vote too soon");
		await frame.click("#undo.is-next");
		await frame.click("#mission-play.is-next");
		await chooseAt(frame, 4, "learn");
		await hears(frame, "Stage 1 of 3");
		await frame.getByRole("button", { name: /^Node 4: learner/ }).waitFor();
	},
	"a link to a dead end names a button that works": async () => {
		const first = await explore("#mission=new-member");
		await chooseAt(first.frame, 4, "add");
		await first.frame.waitForSelector("#undo.is-next");
		await first.frame.waitForSelector("html:not([data-address])");
		const { frame } = await explore(new URL(first.page.url()).hash);
		const headline = await frame.textContent("#headline.of-mission");
		equal(await frame.locator(".is-next:disabled").count(), 0);
		const [, button] = /Press “(.*)”/.exec(headline);
		await press(frame, button);
		await frame.waitForSelector("#headline:not(.of-mission)");
	},
	"a hint stays when the mission starts again": async () => {
		const { frame } = await explore("#bug=6", PHONE);
		await chooseAt(frame, 1, "stop");
		await frame.waitForSelector(".moves");
		await frame.tap("#tip");
		await frame.tap("#again");
		await frame.waitForSelector(".moves", { state: "detached" });
		equal(await frame.locator(".tip-text").count(), 1);
	},
	"4.1.3: a step of the tour is read once, from its title": async () => {
		const { page, frame } = await explore("#tour=5");
		await frame.evaluate(listen);
		await frame.press("#tour-next", "Enter");
		await page.waitForURL(/tour=6/);
		ok((await focusedText(frame)).startsWith(await frame.textContent("#tour h2")));
		await page.keyboard.press("Space");
		await page.waitForURL(/tour=7/);
		deepEqual(await frame.evaluate(() => window.announced), []);
	},
	"4.1.3: a failed check speaks its cause each time": async () => {
		const page = await open(await newContext(), `${address}#course=${FIRST}`);
		await page.evaluate(listen);
		await ready(page);
		await press(page, "Show in the editor");
		// The first line is wrong, and the second does not compile.
		for (const typed of ["r->election_elapsed = 1;", "unknown++;"]) {
			await page.keyboard.insertText(typed);
			await checkAndHearCause(page);
			await checkAndHearCause(page);
		}
	},
	"a phone shows a mission's picture with its hints, its buttons and its lesson": async () => {
		const { frame } = await explore("#mission=first-write", PHONE);
		const shows = async (...selectors) =>
			deepEqual(await faultsOf(frame, "", ["#stage", "#headline h2", ...selectors]), []);
		await shows("#mission-task", "#tip", "#write");
		await frame.tap("#tip");
		await frame.tap("#write");
		for (const stage of [1, 2]) {
			await frame.waitForSelector(`.stages .done:nth-child(${stage})`, { state: "attached" });
			await frame.waitForSelector("#mission-play.is-next");
			await shows(".tip-text", "#mission-play", "[data-log] .log-node");
			await frame.tap("#mission-play");
		}
		await frame.waitForSelector(".well-done");
		await shows(".well-done", "#next-mission");
		await frame.tap("#next-mission");
		await frame.waitForSelector("#write", { state: "hidden" }); // this mission refuses writes
	},
	"saved: two tabs keep each other's missions": async () => {
		const first = await explore("#bug=1");
		await press(first.frame, "Stop time (space)");
		const second = await exploreIn(first.page.context(), "#bug=2");
		for (const button of ["#play", "#write", "#write"]) await second.frame.click(button);
		await second.frame.waitForSelector(".well-done");
		for (const node of [2, 3]) await chooseAt(first.frame, node, "campaign");
		await first.frame.click("#play");
		await first.frame.waitForSelector(".well-done");
		const { frame } = await exploreIn(first.page.context(), "#missions");
		equal(await frame.locator(".mission.done").count(), 2);
	},
	"saved: an edit just before a reload or a close": async () => {
		const context = await newContext();
		const openCourse = () => open(context, `${address}#course=figure2`, false);
		const page = await openCourse();
		await put(page, "int reloaded;\n");
		await page.reload();
		await page.waitForSelector(".cm-content");
		equal(await textOf(page), "int reloaded;\n");

		await put(page, "int closed;\n");
		await Promise.all([page.waitForEvent("close"), page.close({ runBeforeUnload: true })]);
		equal(await textOf(await openCourse()), "int closed;\n");
	},
	"2.1.4: a letter acts only in the picture, and space presses a button": async () => {
		for (const [hash, button, picture] of [
			["#missions", "[data-mission]", "#stage"],
			["#ask", ".quiz-options button", ".quiz .stage"],
		]) {
			const { page, frame } = await explore(hash);
			await frame.locator(button).first().focus();
			await page.keyboard.press("l");
			equal(await languageOf(frame), "en", hash);
			await frame.locator(picture).focus();
			await page.keyboard.press("l");
			match(await languageOf(frame), /^zh/, hash);
			await page.keyboard.press("l");
			equal(await languageOf(frame), "en", `the picture keeps the focus at ${hash}`);
		}

		const { page, frame } = await explore("#missions");
		await frame.focus("[data-mission=first-write]");
		await page.keyboard.press("Space");
		await page.waitForURL(/mission=first-write/);
		ok(await frame.evaluate(() => document.activeElement.matches(".missions")), "the focus");
	},
	"2.2.2: a button stops the first picture": async () => {
		const { page, frame } = await explore("", { reducedMotion: "no-preference" });
		await press(frame, "Stop time (space)");
		await frame.getByRole("button", { name: "Continue (space)" }).waitFor();
		await until(async () => {
			const before = await page.screenshot();
			await page.waitForTimeout(1000);
			return before.equals(await page.screenshot());
		});
		ok(await frame.isVisible("#tour-take"), "the invitation stays");
	},
	"2.1.2: each editor names the way out, and Tab may come late": async () => {
		for (const hash of [
			...COURSES.map((name) => `#course=${name}`),
			`#course=${FIRST}&step=e3`,
		]) {
			const page = await inCourse(hash);
			await page.focus(".cm-content");
			await page.getByText("press Esc, then Tab").waitFor();
			await page.keyboard.press("Escape");
			if (hash.includes("step")) await page.waitForTimeout(CODEMIRROR_ESCAPE_MS + 500);
			await page.keyboard.press("Tab");
			equal(await isInEditor(page), false, hash);

			await page.focus(".cm-content");
			await page.keyboard.press("Tab");
			equal(await isInEditor(page), true, `Tab indents again at ${hash}`);
			await page.context().close();
		}
	},
	"1.4.10: at 400 %, each view can be read without scrolling sideways": async () => {
		const views = [];
		for (const name of COURSES) {
			const page = await inCourse(`#course=${name}`);
			await page.setViewportSize(ZOOMED.viewport);
			views.push([page, ".side h1"], [page, ".side .task"]);
		}
		for (const [hash, text] of [
			["#welcome", ".tour-text p"],
			["#tour=12", ".tour-text p"],
			["#mission=figure-8", ".missions h2"],
			["#lecture", "#log-scroll"],
		]) {
			const { page, frame } = await explore(hash, ZOOMED);
			views.push([frame, text], [page, "iframe"]);
		}

		for (const [view, text] of views) {
			const what = `${text} at ${view.url()}`;
			ok(await view.locator(text).evaluate(canBeRead), what);
			ok(await view.evaluate(() => document.documentElement.scrollWidth <= innerWidth), what);
		}
	},
	"1.1.1: the picture is also there as text": async () => {
		for (const [step, text] of [
			[12, /Nodes that voted for node 1: 1, 2\..*Message from node 4 to node 1: “✗ no”/],
			[16, /Cut links: between \d and \d.*The client waits for the answer to a=2\./],
		]) {
			const { frame } = await explore(`#tour=${step}`);
			await frame.locator(".stage-words", { hasText: text }).waitFor({ state: "attached" });
			await frame
				.getByRole("cell", { name: /index 1.*committed.*a=1/ })
				.first()
				.waitFor();
		}
	},
	"1.4.1: a failed node's committed entry looks committed": async () => {
		const { frame } = await explore("#tour=12");
		await frame.waitForSelector("#logs .role-down");
		const colours = await frame
			.locator("#logs .log-row .entry.committed")
			.evaluateAll((cells) => cells.map((cell) => getComputedStyle(cell).backgroundColor));
		deepEqual(colours, [colours[0], colours[0], colours[0]]);
	},
	"a mission numbers its log as the tour does, and has details on request": async () => {
		const { page, frame } = await explore("#mission=first-write");
		const extras = () => frame.locator(":is(#strip, #event-log):visible").count();
		await frame.getByRole("button", { name: /^Node 1: leader/ }).waitFor();
		await frame.click("#write");
		await frame
			.getByRole("cell", { name: /^index 1, .*a=1/ })
			.first()
			.waitFor();
		equal(await extras(), 0);

		await frame.click("#details");
		await frame
			.getByRole("cell", { name: /^index 3, .*a=1/ })
			.first()
			.waitFor();
		deepEqual(await indexesOf(frame), ["1", "2", "3"]);
		equal(await extras(), 2);
		await page.reload();
		await page.frameLocator("iframe").locator("#strip").waitFor();
	},
	"the tour's end has three exits": async () => {
		const { frame } = await explore("#tour=20");
		const buttons = frame.locator(".tour-text button, .tour-keys button");
		await buttons.first().waitFor();
		const names = await buttons.allTextContents();
		deepEqual(names, [
			"New to C? Fix eight short rules first",
			"Back",
			"First mission",
			"Now write it",
		]);
	},
	"two lines from an input method stay two lines": async () => {
		const page = await inCourse(`#course=${FIRST}&step=e2`);
		await press(page, "Show in the editor");
		const before = await textOf(page);
		const lines = "int a = 0;\nint b = 1;";
		await page.keyboard.insertText(lines);
		await until(async () => (await textOf(page)) !== before);
		equal((await textOf(page)).replace(lines, ""), before);
	},
	"a blocked download is named, and can be tried again": async () => {
		for (const [blocked, reply] of [
			["python_stdlib", (route) => route.abort()],
			["tree.zip", (route) => route.fulfill({ status: 403 })],
			["pyodide.js", (route) => route.abort()],
		]) {
			const context = await newContext();
			await context.route(new RegExp(blocked), reply);
			const page = await open(context, `${address}#course=${IN_PYTHON}`);
			await page.waitForSelector(".notice:not(:empty)");
			match(await page.textContent(".notice"), new RegExp(`did not arrive .*${blocked}`));
			await context.unrouteAll();
			await press(page, "Try again");
			await ready(page);
			await context.close();
		}
	},
};

async function andClose(body) {
	await body();
	for (const context of browser.contexts()) await context.close();
}

await run(TESTS, andClose, words);
await browser.close();
