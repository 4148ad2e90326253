// SPDX-License-Identifier: Apache-2.0
// Follows a student who writes figure2.py in the page, for page_test.py.
//
//	node page_browser.mjs PLAYWRIGHT CHROMIUM FOLDER POLICY [WORDS of a name]
import { deepEqual, doesNotMatch, equal, match, ok } from "node:assert/strict";
import { createServer } from "node:http";
import { packShared } from "../../../pages/site/page/sharing/shared_link.js";
import { Host } from "../../../pages/site/test/static_host.mjs";
import * as site from "../../../pages/site/test/testing_browser.mjs";

const [folder, policy, ...words] = site.ARGUMENTS;
const COURSE = "figure2.py";
const SOLUTION = site.inTree("lab/courses/figure2/figure2.py");
const TICK = "    def tick(self) -> None:\n";
const LINE = SOLUTION.split(TICK)[0].split("\n").length + 1; // the first one of inTick()
const MOST_BYTES = 11e6;
const FOR_C = /^(clang|courses)\/|\.o\.packed|\.png/;
const CARD = ".step-verdict:not(.old)";
const RESULT = `${CARD}:is(.passed, .failed)`;

const inTick = (code) => SOLUTION.replace(TICK, `${TICK}${code.replace(/^/gm, "        ")}\n`);
const open = (context, host) => site.open(context, `${host.address}#course=${COURSE}`);
const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

// Checks a text, and returns the text of the card.
async function check(page, text, card = RESULT) {
	if (text) await site.put(page, text);
	await page.click(".main-key");
	return page.locator(`${card}, .notice pre`).innerText();
}

// Waits until the service worker has all files, except these and those for C.
function stored(page, except) {
	return site.until(async () => {
		const missing = await page.evaluate(async () => (await fetch("missing.json")).json());
		return missing.every((name) => FOR_C.test(name) || except.test(name));
	});
}

// The page's threads that run tests.
const runners = (page) => page.workers().filter((one) => one.url().startsWith("blob:"));

// Ways from Python to the network and to the browser's storage.
function escapes(address) {
	const modules = "import sys; m = sys.modules";
	const script = `fetch('${address}'); indexedDB.open('escaped')`;
	const inScope = `js.fetch("${address}"); js.indexedDB.open("escaped")`;
	return [
		`${modules}; js = m["pyodide_js"]._api.config.jsglobals; ${inScope}`,
		`${modules}; js = m["importlib"].import_module("js"); ${inScope}`,
		`${modules}; m["_pyodide_core"].to_js([]).constructor.constructor("${script}")()`,
	];
}

const TESTS = {
	"Pyodide has the inner names of sandbox.js": async (context, host) => {
		const page = await context.newPage();
		await site.serveSources(page);
		await page.goto(`${host.address}files.json`);
		const start = () =>
			page.evaluate(async (course) => {
				const { Lab } = await import("./sources/site/page/check/lab.js");
				return new Promise((resolve) => {
					const hear = ({ ready, broken }) => (ready || broken) && resolve(broken ?? "");
					new Lab(course, hear).begin();
				});
			}, COURSE);
		await context.route("**/worker.js", (route) => route.continue()); // no cache
		equal(await start(), "");

		const script = host.read("worker.js").toString();
		for (const [old, changed, message] of [
			[/VERSION = ".*"/, 'VERSION = "1.0"', /is [\d.]+\. Adapt sandbox.js, which is for 1.0/],
			['"sbrk"', '"gone"', /does not export gone\. Adapt sandbox.js/],
			[/fd_seek:/g, "gone:", /does not import gone\. Adapt sandbox.js/],
		]) {
			host.changed["worker.js"] = script.replace(old, changed);
			match(await start(), message);
		}
	},
	"offline: a first visit is light, and needs no clang": async (context, host) => {
		host.pause = 10;
		const page = await open(context, host);
		await shows(page, ".state", /Python is loading/);
		await site.ready(page);
		await stored(page, /^(playground|rules)\.html|LICENSES/);
		console.log(`${host.bytes} bytes`);
		ok(host.bytes <= MOST_BYTES);
		match(await check(page, "", CARD), /figure2.py has no get_state\(\) yet/);
		await stored(page, FOR_C);
		doesNotMatch(host.asked.join(), /clang/);

		const wrong = SOLUTION.replace("self.voted_for in (None, args.candidate_id)", "True");
		await site.put(page, wrong);
		await site.saved(page);
		host.close();
		await page.reload();
		match(await check(page), /RequestVote 2/);
		await page.click("[data-name=language]");
		await shows(page, CARD, /服务器/);
		await page.click("[data-name=timeline]");
		await page.locator(".run-timeline .scroller").waitFor();
	},
	"the hints follow the failure, level by level": async (context, host) => {
		const page = await open(context, host);
		await site.ready(page);
		const wrong = SOLUTION.replace("self.voted_for in (None, args.candidate_id)", "True");
		match(await check(page, wrong), /RequestVote 2/);
		await page.click("summary[data-name=hints]");
		match(await page.innerText(".hint"), /the condition for a vote in request_vote\(\)/);
		for (const level of [/Is your vote of this term still free/, /Grant the vote if/]) {
			doesNotMatch(await page.textContent(".side"), level);
			await page.click("[data-name=more-hints]");
			match(await page.locator(".hint").last().innerText(), level);
		}
		await page.click("summary[data-name=symptoms]");
		await shows(page, ".side li", /a term has two leaders/);

		// Another failure begins with its own first hint.
		await site.put(page, inTick("1 / 0"));
		await page.click(".main-key");
		await shows(page, ".hint", /traceback/);
		equal(await page.locator(".hint").count(), 1);
	},
	"each language has its own work, and its own editor": async (context, host) => {
		const page = await site.open(context, `${host.address}#course=figure2`, false);
		await site.put(page, "int mine;");
		await page.getByRole("link", { name: "Python", exact: true }).click();
		await shows(page, ".file-tabs", COURSE);
		for (const part of ["3d", "3c", "3b", "3a"]) {
			await page.click(`.way [data-name="${part}"]`);
			doesNotMatch(
				await page.textContent(".side"),
				/raft_|persister_|figure2\.[ch]|\bC\b|`make/,
			);
		}

		await page.click(".cm-content");
		await page.keyboard.press("Control+End");
		await page.keyboard.type("    def append_entries(self, args):\n");
		for (const [typed, offered] of [
			["args.", "leader_commit"],
			["entries[0].", "command"],
			["term, self.", "apply_ch"],
			["persister.", "save"],
			["read().", "voted_for"],
		]) {
			await page.keyboard.type(typed);
			await shows(page, ".cm-completionLabel", offered);
		}
		match(await site.download(page, COURSE), /args\):\n {8}args\.entries/);

		await site.openFile(page, "int main(void) {}\n", "other.c");
		await shows(page, ".notice", /is not a file of this course \(figure2.py\)/);
		await site.openFile(page, `\ufeff${SOLUTION.replaceAll("\n", "\r\n")}`, COURSE);
		await site.until(async () => (await site.textOf(page)) === SOLUTION);
		await site.saved(page);
		await site.inNewTab(page, async (tab) => {
			equal(await site.textOf(tab), SOLUTION);
			await site.choose(tab, "figure2");
			equal(await site.textOf(tab), "int mine;");
		});

		// A file in the other language opens in its own editor, and replaces no work in Python.
		const inC = '#include "figure2.h"\n';
		await site.openFile(page, inC, "figure2.c");
		await site.until(async () => (await site.textOf(page)) === inC);
		await page.getByRole("link", { name: "Python", exact: true }).click();
		await site.until(async () => (await site.textOf(page)) === SOLUTION);

		await site.press(page, "Share");
		const shared = await site.open(context, await page.inputValue(".share input"), false);
		equal(await site.download(shared, `shared-${COURSE}`, "Save the shared code"), SOLUTION);
	},
	"a file with threads is sent to the terminal": async (context, host) => {
		const page = await site.open(context, `${host.address}#course=figure2`);
		const text = site.inTree("lab/courses/figure2/threads/empty.c");
		await site.openFile(page, text, "figure2.c");
		await site.until(async () => (await site.textOf(page)) === text);
		await page.click(".main-key");
		await shows(page, CARD, /only in a terminal.*start figure2 --threads/s);
	},
	"each mistake is named at its line, and loses no work": async (context, host) => {
		const page = await open(context, host);
		const deep = "import sys; sys.setrecursionlimit(10**8)";
		for (const [code, pattern] of [
			["x = = 1", /Invalid syntax/],
			["self.nothing", /AttributeError/],
			["raise ValueError('<b>`a`</b>')", /<b>`a`<\/b>/],
			["import threading", /need no threads/],
			["breakpoint()", /this page has none/],
			["while self.me:\n  self.last_index()", /does not return/],
			["while self.me:\n  self.start_election()", /does not return/],
			["while self.me:\n  print(self.me)\n  self.persist()", /does not return/],
			["while self.me: sorted([1.5] * 10**6)", /does not return/],
			["import itertools; -1 in itertools.count()", /does not return/],
			["self.tick()", /call itself without end/],
			[`${deep}; f = lambda n: [*map(f, [n])]; f(1)`, /call itself without end/],
			["x = [bytes(2 * 10**8) for _ in range(99)]", /run out of memory/],
			['x = f"{"a"}"', /Passed/],
		]) {
			const began = Date.now();
			match(await check(page, inTick(code)), pattern);
			console.log(`${Date.now() - began} ms: ${JSON.stringify(code)}`);
			const place = page.locator(".side").getByText(`${LINE}`, { exact: true });
			await place.click();
			equal((await page.textContent(".cm-mistake")).trim(), code.split("\n")[0]);
			await site.saved(page);
		}
		match(await page.innerText(".outside"), /Python 3.10/);
		match(
			await check(page, inTick(`x = 1${"+1".repeat(50000)}`)),
			/too long|recursion|overflow/i,
		);
	},
	"Stop ends a full check, and only a full check ends the course": async (context, host) => {
		if (!process.env.WHOLE) {
			const argv = 'command.split(" ")';
			const short = `[...${argv}, "--quick", "--seeds", "1"]`;
			host.changed["worker.js"] = host.read("worker.js").toString().replace(argv, short);
		}
		const page = await open(context, host);
		await site.put(page, SOLUTION);
		await site.press(page, "Full check");
		await shows(page, ".next-bar", /Full check of part 3B: \d+ of \d+ tests/);
		await site.press(page, "Stop");
		await page.locator(".next-bar:not(.busy)").waitFor();

		// Nothing but the end of its thread stops this line.
		await site.put(page, inTick("x = [0] * 10**6; [x] * 10**6 == [x[:]] * 10**6"));
		await page.click(".main-key");
		await site.until(async () => {
			const answers = runners(page).map((one) => one.evaluate(() => 0).catch(() => {}));
			const timeout = page.waitForTimeout(3000).then(() => "busy");
			return (await Promise.race([Promise.all(answers), timeout])) === "busy";
		});
		const busy = runners(page);
		await site.press(page, "Stop");
		await site.until(() => busy.some((one) => !runners(page).includes(one)));

		await check(page, `${SOLUTION}\n`);
		await shows(page, ".state", /^(\d+) of \1 tests passed in a quick check/);
		equal(await page.locator(".ways-on").count(), 0);
		await site.press(page, "Full check");
		await page.locator(".ways-on").waitFor({ timeout: 1800000 });
	},
	"code from a link reaches neither the network nor the storage": async (context, host) => {
		let requests = 0;
		const server = createServer((_request, response) => response.end(`${requests++}`));
		await new Promise((resolve) => server.unref().listen(0, "127.0.0.1", resolve));
		const { port } = server.address();
		const ways = escapes(`http://127.0.0.1:${port}/`);
		const socket = `import sys; sys.modules["_socket"].socket().connect(("127.0.0.1", ${port}))`;
		host.policy = ""; // the page must not depend on its host

		const page = await context.newPage();
		const databases = () => page.evaluate(() => indexedDB.databases());
		for (const way of [...ways, socket]) {
			const code = `${way}\n${SOLUTION}`;
			const link = await packShared({ course: COURSE, step: "3a", code, run: null });
			await page.goto("about:blank");
			await page.goto(`${host.address}#shared=${link}`);
			match(await check(page), /__init__\(\) of server 1 (has crashed|calls \w+\(\), which)/);
		}
		deepEqual([requests, await databases()], [0, []]);

		// In Pyodide itself, each of the ways leads out.
		const grader = page.workers().findLast((one) => one.url().endsWith("/worker.js"));
		await grader.evaluate(async (all) => {
			const { loadPyodide } = await import("./python/pyodide.js");
			const pyodide = await loadPyodide({ indexURL: new URL("python/", location.href).href });
			for (const way of all) pyodide.runPython(way);
		}, ways);
		await site.until(async () => requests === ways.length && (await databases()).length === 1);
	},
};

async function withNewHost(body, name) {
	const serviceWorkers = name.startsWith("offline") ? "allow" : "block";
	const context = await site.newContext({ serviceWorkers });
	const host = new Host(folder, policy);
	await host.open();
	try {
		await body(context, host);
	} finally {
		const path = `${process.env.PICTURES}/${name.replace(/\W+/g, "-")}.png`;
		if (process.env.PICTURES) await context.pages()[0]?.screenshot({ path });
		await context.close();
		host.close();
	}
}

await site.run(TESTS, withNewHost, words);
await site.browser.close();
