// SPDX-License-Identifier: Apache-2.0
// The site's first picture and its addresses, for addresses_test.py. The server is below a path,
// sends the manual's policy, compresses nothing, and never answers a request for the compiler.
//
//	node addresses_browser.mjs PLAYWRIGHT CHROMIUM SITE POLICY [WORDS]
import { deepStrictEqual as equal, ok } from "node:assert";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import {
	ARGUMENTS,
	browser,
	contentType,
	inTree,
	newContext,
	run,
	until,
} from "./testing_browser.mjs";

const [site, policy, ...words] = ARGUMENTS;
const OUTER_PAGE = '<iframe src="lab/#tour=3" width="1000" height="700"></iframe>';
const MOST_BYTES = 1.5e6;
const MOST_REQUESTS = 25; // until a course starts its compiler
let requested = [];
let sent = 0;
let wantsCompiler = false;
let held = null; // a course's files are sent when this promise has resolved

const readSiteFile = (name) => readFile(`${site}/${name}`).catch(() => "");

const server = createServer(async ({ url }, answer) => {
	const name = url.replace(/^\/lab\/|\?.*/g, "") || "index.html";
	requested.push(name);
	if (/^(clang|python)\//.test(name)) {
		wantsCompiler = true;
		return;
	}

	if (name.startsWith("courses/")) await held;
	const bytes = url === "/outer.html" ? OUTER_PAGE : await readSiteFile(name);
	sent += bytes.length;
	answer.writeHead(bytes ? 200 : 404, {
		"content-type": contentType(name),
		"content-security-policy": policy,
	});
	answer.end(bytes);
});
await new Promise((done) => server.listen(0, "127.0.0.1", done));
const address = `http://127.0.0.1:${server.address().port}/lab/`;

const inner = (page) => page.frameLocator("main iframe");
const runs = (page) => inner(page).locator(".page:not([inert])").waitFor();
const at = (page, hash) =>
	page.waitForFunction((wanted) => new RegExp(`^${wanted}$`).test(location.hash), hash);
const go = (page, hash) => page.evaluate((wanted) => location.assign(wanted), hash);
const link = (page, name) => page.getByRole("link", { name, exact: true }).click();
const picture = (page, number) =>
	inner(page).locator(`#tour [aria-label^="Step ${number} of"]`).waitFor();

async function back(page, hash) {
	await page.evaluate(() => history.back());
	await at(page, hash);
}

// A link to a mission's solution, up to a time.
function linkToWin(mission, end) {
	const start = inTree(`lab/runs/missions/${mission}.sim`).replace(/^#.*\n/gm, "");
	const moves = inTree(`lab/runs/missions/test/${mission}.sim`).replace(
		/\S+ stop/,
		`${end} stop`,
	);
	const text = `# mission ${mission}\n${start}${moves}`;
	return `#r=${deflateRawSync(text).toString("base64url")}`;
}

// Each kind of address, and what the playground shows for it. A course has no playground.
const USUAL = ".page:not(.welcome, .touring, .lecture)";
const KINDS = {
	"#welcome": ".page.welcome #tour-take",
	"#play": `${USUAL} [data-mission=figure-8]`,
	"#mission=figure-8": `${USUAL} .missions[aria-label="Figure 8"]`,
	"#bug=1": `${USUAL} .kicker:has-text("bug")`,
	[linkToWin("new-leader", "45.000")]: `${USUAL} .well-done`,
	"#tour=3": '.page.touring [aria-label^="Step 3 of"]',
	"#ask=votes": ".quiz[open] .quiz-options",
	"#nodes=2": `${USUAL} .stage:has([data-place="1"]):not(:has([data-place="2"]))`,
	"#lecture&show=partition": ".page.lecture:not(.welcome, .touring) .headline",
	"#step=e3": null,
};

async function shows(page, hash) {
	if (!KINDS[hash]) {
		await page.locator("[data-name=e3][aria-current]").waitFor();
		return;
	}
	await runs(page);
	await inner(page).locator(KINDS[hash]).waitFor();
	if (!hash.startsWith("#ask")) {
		await inner(page).locator(".quiz[open]").waitFor({ state: "hidden" });
	}
}

let entered = "#welcome";

async function enter(page, hash) {
	if (hash === entered) return;
	const step = `from ${entered} to ${hash}`;
	entered = hash;
	await go(page, hash);
	await shows(page, hash).catch((error) => ok(false, `${step}: ${error.message}`));
}

// Each test begins with the address in its name, in a browser that has not seen the site.
const TESTS = {
	"a first visit shows a cluster that runs, and is small": async (page) => {
		await inner(page)
			.locator(".headline", { hasText: /leads|leader/ })
			.waitFor();
		await page.evaluate(() => navigator.serviceWorker.ready);
		await inner(page).locator("#tour-take").click();
		await at(page, "#tour=1");
		await inner(page).locator("#tour-next").click();
		await at(page, "#tour=2");
		equal(await page.locator("#new:visible, #share:visible").count(), 0);
		await back(page, "");
		await inner(page).locator("#tour-to-code").waitFor();
		equal(await page.locator(".version:visible").count(), 0);
		ok(sent < MOST_BYTES && !wantsCompiler, `${sent} bytes`);
	},
	"#welcome opens on a leader with writes, which go on after a click stops it": async (page) => {
		await runs(page);
		const frame = inner(page);
		await frame.getByText("Click node 1 to stop it").waitFor();
		await frame.getByRole("button", { name: "node 1, leader" }).click();
		await frame.locator(".headline", { hasText: "the writes go on" }).waitFor();
		await frame.locator('[data-log="2"] .committed:not(.term-2)').first().waitFor();
	},
	"#tour=17 leads on to the code, and a student returns to it": async (page) => {
		await picture(page, 17);
		await runs(page);
		ok(sent < MOST_BYTES && !wantsCompiler, `${sent} bytes`);
		for (const number of [18, 19, 20]) {
			await page.keyboard.press("ArrowRight");
			await at(page, `#tour=${number}`);
		}
		await until(() => wantsCompiler);
		await inner(page).getByRole("button", { name: "New to C?" }).click();
		await at(page, "#course=\\w+&step=may_vote");
		await back(page, "#tour=20");
		await inner(page).getByRole("button", { name: "Now write it" }).click();
		await at(page, "#course=\\w+&step=e1");
		await page.getByRole("link", { name: "See Raft in two minutes" }).waitFor();
		await back(page, "#tour=20");
		await picture(page, 20);
		await page.goto(address);
		await at(page, "#course=\\w+&step=e1");
	},
	"#tour=15 on a phone loads no course until the visitor asks": async (page) => {
		const asked = [];
		page.on("request", (request) => asked.push(request.url()));
		await runs(page);
		for (const number of [16, 17, 18, 19, 20]) {
			await inner(page).locator("#tour-next").tap();
			await picture(page, number);
		}
		ok(!asked.some((url) => url.includes("/courses/")), "a course loads");
		await inner(page).getByRole("button", { name: "Now write it" }).tap();
		await until(() => wantsCompiler);
	},
	"#start needs few requests": async (page) => {
		await page.waitForSelector(".cm-content");
		await until(() => requested.includes("worker.js"));
		ok(requested.indexOf("worker.js") < MOST_REQUESTS, requested.join(" "));
	},
	"#welcome on a phone says that a course loads": async (page) => {
		await runs(page);
		const sign = page.getByText("Loading …", { exact: true });
		await sign.waitFor({ state: "hidden" });
		held = sign.waitFor();
		await inner(page).locator("#tour-to-code").tap();
		await held;
		await page.waitForSelector(".side .heading");
		await sign.waitFor({ state: "hidden" });
	},
	"#step=e3 and Back keep the work, without a reload": async (page) => {
		await at(page, "#course=\\w+&step=e3");
		await page.keyboard.press("Tab");
		equal(await page.evaluate(() => document.activeElement.textContent), "Skip to the code");
		await page.keyboard.press("Enter");
		await page.keyboard.type("mine");
		await page.evaluate(() => {
			window.isSame = true;
		});

		await page.click("[data-name=e5]");
		await page.getByLabel("Course", { exact: true }).selectOption({ index: 1 });
		await at(page, "#course=\\w+&step=(?!e5).*");
		await page.getByRole("button", { name: "Explore" }).click();
		await link(page, "Quiz");
		await at(page, "#ask=.+");
		await back(page, "#course=.*");
		await back(page, ".*step=e5");
		await back(page, ".*step=e3");
		await page.locator(".cm-line", { hasText: "mine" }).waitFor();
		await page.locator("[data-name=e3][aria-current]").waitFor();
		ok(await page.evaluate(() => window.isSame), "the page was loaded again");
	},
	"#ask=votes has one header, one language and one theme": async (page) => {
		await at(page, "#ask=(?!votes$).+");
		await runs(page);
		const first = new URL(page.url()).hash;
		const root = inner(page).locator("html");
		equal(await page.locator(".brand").count(), 1);
		equal(await inner(page).locator(".brand, .top:visible").count(), 0);
		equal(await page.inputValue("#quiz-topic"), "votes");

		await page.keyboard.press("n");
		await at(page, `(?!${first}$).*`);
		await back(page, first);
		const question = first.slice("#ask=".length);
		await inner(page).locator(`[data-question="${question}"]`).waitFor();

		await inner(page).locator(".quiz .stage").press("t");
		await page.locator("html[data-theme=dark]").waitFor();
		await page.click("[data-name=language]");
		await page.click("header > .icon-button");
		equal(await root.getAttribute("lang"), "zh-CN");
		equal(await root.getAttribute("data-theme"), "light");
	},
	"#play leads to missions, whose runs can be shared": async (page) => {
		await inner(page).locator("[data-mission=figure-8]").click();
		await at(page, "#mission=figure-8");
		await page.click("#share");
		const shared = await inner(page).locator("#link").textContent();
		ok(shared.startsWith(`${address}#r=`), shared);
		await back(page, "#play");
		await inner(page).locator("[data-mission=figure-8]").waitFor();
		await page.goto(shared);
		await inner(page).locator("#again").waitFor();
		ok(!wantsCompiler, "the compiler loads");
	},
	"#lecture&show=figure-8 keeps its address, and has no header": async (page) => {
		await runs(page);
		for (let i = 0; i < 3; i++) await page.keyboard.press("]");
		await inner(page).locator(".headline", { hasText: "(a)" }).waitFor();
		equal(await inner(page).locator("html").getAttribute("data-address"), null);
		equal(new URL(page.url()).hash, "#lecture&show=figure-8");
		equal(await page.isVisible(".top"), false);

		await page.keyboard.press("L");
		await page.locator(".top").waitFor();
	},
	"#<b>nowhere</b> and other unknown addresses get a message": async (page) => {
		await page.getByText("has no page #%3Cb%3Enowhere").waitFor();
		for (const hash of ["#mission=none", "#show=none", "#nodes=2.5"]) {
			await go(page, hash);
			const hasText = "This address can’t be read";
			const toast = inner(page).locator("#toast:not(.unseen)", { hasText });
			await toast.waitFor();
			await toast.waitFor({ state: "hidden" });
		}
		for (const hash of ["#course=none", "#step=none", "#course=__proto__"]) {
			await go(page, hash);
			await page.getByText(`has no page ${hash}`).waitFor();
		}
	},
	"#welcome and each other kind of address lead to each other, in one tab": async (page) => {
		const kinds = Object.keys(KINDS);
		await shows(page, "#welcome");
		for (const [i, one] of kinds.entries()) {
			for (const other of kinds.slice(i + 1)) {
				for (const hash of [one, other, one]) await enter(page, hash);
			}
		}
	},
	"#mission=new-leader is ticked when it is won here, and not by a link": async (page) => {
		const ticks = inner(page).locator(".mission.done");
		async function tickCount() {
			await inner(page).locator("#leave").click();
			await inner(page).locator("[data-mission=figure-8]").waitFor();
			return ticks.count();
		}
		await runs(page);
		await go(page, linkToWin("new-leader", "45.000"));
		await inner(page).locator(".well-done").waitFor();
		await page.click("[data-name=language]");
		equal(await tickCount(), 0);

		await go(page, linkToWin("new-leader", "40.000"));
		await inner(page).locator(".stages .done").nth(1).waitFor();
		await inner(page).locator("#play").click();
		await inner(page).locator(".well-done").waitFor();
		equal(await tickCount(), 1);
	},
	"#play shares a run up to the moment in view": async (page) => {
		await runs(page);
		await go(page, linkToWin("new-leader", "45.000"));
		await inner(page).locator(".well-done").waitFor();
		await inner(page).locator("#time-slider").press("Home");
		await inner(page).locator("#past").waitFor();
		await page.click("#share");
		await inner(page).getByText("ends at the moment in view").waitFor();
		const [, packed] = (await inner(page).locator("#link").textContent()).split("#r=");
		const text = inflateRawSync(Buffer.from(packed, "base64url")).toString();
		ok(text.endsWith("\n0.000 stop\n") && !text.includes("crash"), text);
	},
	"#ask=votes keeps its topic and its score in a reload": async (page) => {
		await runs(page);
		await inner(page).locator(".quiz-options button").first().click();
		await page.keyboard.press("ArrowRight");
		const score = await page.locator(".quiz-score:not(:empty)").textContent();
		await page.reload();
		await runs(page);
		equal(await page.inputValue("#quiz-topic"), "votes");
		equal(await page.textContent(".quiz-score"), score);
	},
	"the site works in a frame": async (page) => {
		await page.goto(new URL("/outer.html", address).href);
		const framed = page.frameLocator("iframe");
		const entries = await page.evaluate(() => history.length);
		await inner(framed).locator("#tour-next").click();
		await picture(framed, 4);
		equal(await page.evaluate(() => history.length), entries);
		await inner(framed).locator("#tour-leave").click();
		await framed.locator("#share").waitFor();
	},
};

async function inNewProfile(body, name) {
	const reducedMotion = name.includes("first visit") ? "no-preference" : "reduce";
	const hasTouch = name.includes("on a phone");
	const context = await newContext({ serviceWorkers: "allow", reducedMotion, hasTouch });
	const page = await context.newPage();
	const errors = [];
	page.on("pageerror", ({ message }) => errors.push(message));
	requested = [];
	sent = 0;
	wantsCompiler = false;

	const hash = name.startsWith("#") ? name.split(" ")[0] : "";
	await page.goto(address + hash);
	await body(page).finally(() => context.close());
	equal(errors, []);
}

await run(TESTS, inNewProfile, words);
await browser.close();
server.closeAllConnections();
server.close();
