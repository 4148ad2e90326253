// SPDX-License-Identifier: Apache-2.0
// Tests links with a student's code, for sharing_test.py. It prints a line of JSON for each test:
// {name, wrong}.
//
//	node sharing_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ SOLUTIONS.json [WORDS]
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { deflateSync } from "node:zlib";
import { codeOf, filesWith, packShared, unpackShared } from "../page/sharing/shared_link.js";
import {
	ARGUMENTS,
	browser,
	coursesAt,
	inMenu,
	newContext,
	press,
	put as putText,
	run,
	textOf,
	textsAt,
	until,
	withoutCompiler,
} from "./testing_browser.mjs";

const [address, solutions, ...words] = ARGUMENTS;
const COURSES = await coursesAt(address);
const [FIRST] = Object.keys(COURSES);
const COURSE = await textsAt(address, COURSES[FIRST]);
const TWO_LEADERS = {
	...JSON.parse(readFileSync(solutions)),
	e3:
		"\tr->vote = r->id;\n" +
		"\tr->step = raft_step_candidate;\n" +
		"\traft_reset(r, r->term + 1);\n" +
		"\tr->tick = raft_tick_election;\n" +
		"\tr->state = RAFT_STATE_CANDIDATE;\n",
};
const MARKUP = "</script><img src=x onerror=window.hacked=1>";
// Code for a blank. It adds an endless loop whose steps the page can't count.
const ENDLESS_CONSTRUCTOR =
	"}\n" +
	'__attribute__((no_sanitize("coverage"), constructor)) ' +
	"static void spin(void) { for (;;) {} }\n" +
	"void rest(struct raft *r) {\n";

async function linkTo(code, step = "e3") {
	const packed = await packShared({ course: FIRST, step, code });
	return `${address}#shared=${packed}`;
}

async function shot(page, name) {
	if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/${name}.png` });
}

// The reason why a link is refused, or "".
async function refusal(text) {
	try {
		await unpackShared(text);
		return "";
	} catch (error) {
		return error.message;
	}
}

// A link with any content.
function forged(json) {
	const digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
	const hex = deflateSync(json).toString("hex");
	let text = "";
	for (let n = BigInt(`0x${hex}`); n > 0n; n /= 62n) {
		text = digits[n % 62n] + text;
	}
	return `1${text}`;
}

let reader = null; // the open page; its compiler serves the next test, too

// Opens the site in a new browser profile, and closes the last one.
async function open(link, hasCompiler = true) {
	await reader?.context().close();
	const context = await newContext();
	reader = await context.newPage();
	if (!hasCompiler) await withoutCompiler(context);
	await reader.addInitScript(() => {
		addEventListener("nodes:run", ({ detail }) => {
			window.ran = detail;
		});
	});
	await reader.goto(link);
	return reader;
}

// Waits until the nodes have run the editor's text.
function hasRun(page) {
	return until(async () => {
		const ran = await page.evaluate(() => window.ran);
		if (!ran) return false;
		return ran === (await textOf(page));
	});
}

// Replaces the editor's whole text by the given file with this code in it.
const put = (page, code) => putText(page, Object.values(filesWith(COURSE, code))[0]);

async function type(page, text) {
	await page.getByRole("button", { name: "Show in the editor" }).click();
	await page.keyboard.insertText(text);
}

// All that the browser has stored of the reader's work.
const storage = (page) =>
	page.evaluate(async () => {
		const done = (request) =>
			new Promise((resolve) => {
				request.onsuccess = () => resolve(request.result);
			});
		const found = [Object.entries(localStorage).sort()];
		for (const { name } of await indexedDB.databases()) {
			const base = await done(indexedDB.open(name));
			for (const table of base.objectStoreNames) {
				found.push(await done(base.transaction(table).objectStore(table).getAll()));
			}
		}
		return JSON.stringify(found);
	});

// The link of the dialog Share, and what it contains.
async function share(page) {
	await press(page, "Share");
	const link = await page.getByRole("textbox", { name: "Link" }).inputValue();
	await shot(page, "dialog");
	await page.keyboard.press("Escape");
	const content = await unpackShared(link.split("=")[1]);
	return { link, ...content };
}

const TESTS = {
	"format: each course's code comes back, and the link has only letters and digits": async () => {
		for (const name of Object.keys(COURSES)) {
			const course = await textsAt(address, COURSES[name]);
			const { id } = course.steps[0];
			const mark = '中文("\\");';
			const [file] = Object.keys(course.files);
			const body = course.steps[0].file ? `void ${id}(void)\n{\n${mark}\n}` : `${mark}\n\t`;
			const code = course.tested ? course.files[file] + mark : { [id]: body };
			const files = filesWith(course, code);
			const shared = {
				course: name,
				step: id,
				code: codeOf(course, files).code,
				run: { text: "1.5 stop\n", time: 7 },
			};
			const packed = await packShared(shared);
			assert.match(packed, /^1[0-9A-Za-z]+$/);

			const quotedInMail = `${packed.slice(0, 20)}\r\n> ${packed.slice(20)}).`;
			assert.deepEqual(await unpackShared(quotedInMail), { ...shared, code });

			const withHelper = { ...files, [file]: `int helper;\n${files[file]}` };
			assert.equal(codeOf(course, withHelper).isAll, Boolean(course.tested));
		}
	},
	"format: a link of format 1 keeps its meaning": async () => {
		assert.deepEqual(await unpackShared("1PBlKUnC3N2Wt8dYSFDyXhb7ZbhYkA36lSCNNfjT"), {
			course: "c",
			step: "e1",
			code: { e1: "x;\n" },
			run: null,
		});
	},
	"format: damaged, cut and huge links are refused": async () => {
		const packed = await packShared({ course: FIRST, step: "e1", code: TWO_LEADERS });
		for (let at = 1; at < packed.length; at += 17) {
			const cut = packed.slice(0, at);
			const otherDigit = packed[at] === "a" ? "b" : "a";
			const changed = cut + otherDigit + packed.slice(at + 1);
			assert.equal(await refusal(cut), "shared-damaged");
			assert.equal(await refusal(changed), "shared-damaged");
		}
		for (const json of [
			"null",
			"{}",
			'["c","e1"]',
			'["c","e1",{"e1":5}]',
			'["c","e1",{},5,5]',
			'["c","e1",{},"99999999 stop",5]',
			'["c","e1",{},"",-1]',
		]) {
			assert.equal(await refusal(forged(json)), "shared-damaged", json);
		}
		assert.equal(await refusal(""), "shared-damaged");
		assert.equal(await refusal(`2${packed}`), "shared-newer");
		assert.equal(await refusal(forged(" ".repeat(1e7))), "shared-too-large");
		assert.equal(await refusal("1".repeat(1e6)), "shared-too-large");

		const noise = randomBytes(9000).toString("hex");
		await assert.rejects(packShared({ code: noise }), /share-too-long/);
		assert.throws(() => filesWith(COURSE, { e99: "" }), /shared-other-steps/);
	},
	"page: a cut link gets a message, and a way to the reader's work": async () => {
		const link = await linkTo(TWO_LEADERS);
		const page = await open(link.slice(0, -9), false);
		await page.getByText("The link is damaged or cut off").waitFor();
		await shot(page, "cut");
		await page.getByRole("link", { name: "Back to my work" }).click();
		await page.waitForSelector(".cm-content");
	},
	"page: shared code changes the reader's work only when it is copied": async () => {
		const page = await open(`${address}#course=${FIRST}`, false);
		await type(page, "int mine;");
		await page.locator(".kept", { hasText: "Saved" }).waitFor();
		const own = await textOf(page);
		const before = await storage(page);

		// Open the link in a new tab, and in the tab of the reader's work.
		const other = await page.context().newPage();
		for (const tab of [other, page]) {
			await tab.goto(await linkTo({ e3: `/* ${MARKUP} */\n` }));
			await tab.getByText("Somebody’s shared code.").waitFor();
			await type(tab, "int edited;");
			await tab.keyboard.press("Control+Enter");
			await tab.waitForTimeout(1500); // an autosave would have happened by now
			assert.equal(await storage(tab), before);
			assert.match(tab.url(), /#shared=/);
		}
		const shared = await textOf(page);
		assert.ok(shared.includes(MARKUP));
		assert.ok(!shared.includes("int mine;"));

		await page.getByRole("link", { name: "Back to my work" }).click();
		await page.locator(".shared-bar").waitFor({ state: "detached" });
		assert.equal(await textOf(page), own);
		await page.close();

		await press(other, "Copy into my work");
		await other.getByText("The shared code is now your work.").waitFor();
		await other.reload();
		await other.waitForSelector(".cm-content");
		assert.equal(await textOf(other), shared);
		const stored = await storage(other);
		assert.ok(stored.includes(JSON.stringify(own)), "the old text is a version");
	},
	"page: the menu File knows that the code is shared": async () => {
		const page = await open(await linkTo({ e3: "int theirs;\n" }), false);
		await page.getByText("Somebody’s shared code.").waitFor();
		const [file] = await Promise.all([
			page.waitForEvent("download"),
			page.keyboard.press("Control+s"),
		]);
		assert.equal(file.suggestedFilename(), "shared-raft.c");
		await page.getByText("This is not your work.").waitFor();

		await press(page, "File");
		await shot(page, "menu");
		const entries = await page.locator(".file-menu button:visible").allTextContents();
		assert.deepEqual(entries, [
			"Save the shared code",
			"Reset this step",
			"Unlock the given text",
		]);
		await page.locator(".file-menu [data-name=reset-step]").click();
		await page.getByText("This changes only the shared code.").waitFor();
		assert.doesNotMatch(
			await page.textContent("body"),
			/hand it in|to hand in|Earlier versions/,
		);
	},
	"page: Begin anew offers to undo, and ends the message on copied code": async () => {
		const page = await open(`${address}#course=${FIRST}`, false);
		await type(page, "int mine;");
		await page.goto(await linkTo({ e3: "int theirs;\n" }));
		await press(page, "Copy into my work");
		await page.getByText("The shared code is now your work.").waitFor();
		await inMenu(page, "Earlier versions");
		await press(page, "Begin anew");
		await page.getByText("Your old code is in the menu File").waitFor();
		assert.equal(await page.getByText("The shared code is now your work.").count(), 0);
		await press(page, "Undo");
		assert.match(await textOf(page), /int theirs;/);
	},
	"compiler: another browser shows the same code, step, run and moment": async () => {
		const page = await open(`${address}#course=${FIRST}&step=e3`);
		const seen = async (tab) => [
			await textOf(tab),
			await tab.locator(".side h1").textContent(),
			await tab.locator(".nodes-headline h2").textContent(),
		];
		await page.waitForSelector(".cm-content");
		await put(page, TWO_LEADERS);
		await page.locator(".nodes-headline", { hasText: "Two leaders" }).waitFor();
		const sent = await share(page);
		const picture = await seen(page);
		await page.locator("header").getByRole("button", { name: "Play", exact: true }).click();
		await page.frameLocator("iframe").locator(".page:not([inert])").waitFor();
		await page.locator(".frame-tools").getByRole("button", { name: "Share" }).click();
		const played = await page.frameLocator("iframe").locator("#link").textContent();
		await shot(page, "playground");

		await open(sent.link);
		await hasRun(reader);
		await reader.locator(".nodes-headline", { hasText: "Two leaders" }).waitFor();
		assert.deepEqual(await seen(reader), picture);
		const sentAgain = await share(reader);
		assert.equal(sentAgain.link, sent.link);

		const before = await storage(reader);
		await reader.keyboard.press("Control+Enter");
		await reader.locator(".state", { hasText: "of 10 steps passed" }).waitFor();
		assert.equal(await storage(reader), before);
		await shot(reader, "reader");

		await reader.evaluate(() => {
			window.ran = null;
		});
		await reader.goto(played);
		await hasRun(reader);
		const wanted = await unpackShared(played.split("=")[1]);
		const got = await share(reader);
		const head = (one) => one.run.text.replace(/[\d.]+ stop\n$/, "");
		assert.deepEqual(got.code, sent.code);
		assert.equal(got.run.time, wanted.run.time);
		assert.equal(head(got), head(wanted));
	},
	"compiler: hostile code gets no solution, makes no markup, and does not freeze the page":
		async () => {
			const page = reader ?? (await open("about:blank"));
			await page.goto(await linkTo({ e1: '#include "lab/reference.sealed"\n' }, "e1"));
			await page.locator(".cm-line", { hasText: "reference.sealed" }).waitFor();
			const check = async (wanted) => {
				await page.getByRole("button", { name: /^Check/ }).click();
				await page.locator(".side", { hasText: wanted }).waitFor();
			};
			await check("reference.sealed");
			const html = await page.content();
			assert.ok(!html.includes("H4sI"), "the page shows the beginning of the sealed text");

			await put(page, { e1: `printf("${MARKUP}\\n");\n` });
			await check(MARKUP);
			assert.equal(await page.evaluate(() => window.hacked), undefined);
			assert.equal(await page.locator("img[src], iframe").count(), 0);

			await hasRun(page);
			await page.evaluate(() => {
				const { postMessage } = Worker.prototype;
				Worker.prototype.postMessage = function (message) {
					if (message.module) window.isAsked = true; // by nodes.js
					postMessage.call(this, message);
				};
			});
			await put(page, { e1: ENDLESS_CONSTRUCTOR });
			const threads = () =>
				page.workers().filter((worker) => worker.url().endsWith("nodes_worker.js"));
			await until(() => page.evaluate(() => window.isAsked));
			await until(() => threads().length > 0);
			const before = threads();
			await page.getByRole("link", { name: "Back to my work" }).click();
			await until(() => before.some((worker) => !threads().includes(worker)));
		},
};

await run(TESTS, undefined, words);
await browser.close();
