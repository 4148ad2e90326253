// SPDX-License-Identifier: Apache-2.0
// The student's five nodes in a browser, for nodes_test.py. It prints a line of JSON for each test:
// {name, wrong}.
//
//	node nodes_browser.mjs PLAYWRIGHT CHROMIUM TEXTS.json http://127.0.0.1:PORT/ [WORDS]
//
// The page has reduced motion. So the stage stands still at the moment that matters, and no test
// depends on time.
import { deepEqual, equal, match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as site from "./testing_browser.mjs";

const [listed, address, ...words] = site.ARGUMENTS;
const TEXTS = JSON.parse(readFileSync(listed, "utf8"));
const { until } = site;
const context = await site.newContext({ viewport: { width: 1440, height: 900 } });
const page = await context.newPage();
const errors = [];
page.on("pageerror", (error) => errors.push(error.message));

const nodes = page.locator(".nodes");
const key = (name) => nodes.getByRole("button", { name, exact: true });
const tone = () => page.getAttribute(".nodes-headline", "data-tone");
const states = () =>
	page.locator(".nodes-ring button").evaluateAll((all) => all.map((node) => node.ariaLabel));
const count = async (pattern) => (await states()).filter((state) => pattern.test(state)).length;

async function headline() {
	const title = await page.textContent(".nodes-headline h2");
	const reason = await page.textContent(".nodes-headline p");
	return `${title} | ${reason}`;
}

// Waits until the page has drawn so many frames.
const frames = (wanted) =>
	page.evaluate(async (all) => {
		for (let i = 0; i < all; i++) await new Promise(requestAnimationFrame);
	}, wanted);

// Does something, and waits until the stage shows a new run of the editor's text.
async function run(action) {
	await page.evaluate(() => {
		window.ran = null;
	});
	await action();
	await until(() => page.evaluate(() => window.ran === window.editor().state.doc.toString()));
	await frames(2);
}

const put = (name, more = "") => site.put(page, TEXTS[name] + more);
const write = (name) => run(() => put(name));
const check = () => run(() => page.click(".main-key"));

// Follows the link in a part of the stage. Returns: the step that the cursor is in, and its line.
async function follow(part) {
	await page.click(`${part} .nodes-link`);
	return page.evaluate(() => {
		const { doc, selection } = window.editor().state;
		const { head } = selection.main;
		const markers = [...doc.sliceString(0, head).matchAll(/RaftLab (\w+ Step\d( end)?)/g)];
		return { step: markers.at(-1)[1], line: doc.lineAt(head).text.trim() };
	});
}

// Steps through the run until a condition holds. Fails at the end of the run.
async function stepUntil(is) {
	for (let i = 0; i < 200 && !(await is()); i++) {
		await key("One event on").dispatchEvent("click");
		await frames(2);
	}
	equal(await is(), true, `the run ends with "${await headline()}"`);
}

// Writes the solution up to a step. The headline must say what is missing, and lead to the next
// step.
async function solveUpTo(id, title, next) {
	await write(id);
	match(await headline(), new RegExp(`^${title}.* \\| ${next} is still empty\\.$`));
	equal(await tone(), "none");
	const place = await follow(".nodes-headline");
	equal(place.step, next);
}

// Writes a wrong answer. The headline must lead to its step. Returns the line that it leads to.
async function tryWrong(name, title, step) {
	await write(name);
	match(await headline(), new RegExp(`^${title}.* \\| .*Look at ${step}\\.$`));
	equal(await tone(), "bad");
	const place = await follow(".nodes-headline");
	equal(place.step, step);
	return place.line;
}

// Runs in the page. Sets window.first to the headline's tone in the first frame after all steps
// have passed.
function recordToneAtFinish() {
	const main = document.querySelector("main");
	const record = () => {
		window.first ??= document.querySelector(".nodes-headline").dataset.tone;
	};
	const observer = new MutationObserver(() => {
		if (main.dataset.view === "finish") requestAnimationFrame(record);
	});
	observer.observe(main, { attributes: true });
}

// Runs in the page. Replaces the editor's text, and returns the title that is shown until the text
// has compiled.
function titleWhileCompiling(insert) {
	const stage = document.querySelector(".nodes");
	const view = window.editor();
	return new Promise((resolve) => {
		const observer = new MutationObserver(() => {
			if (!stage.matches(".is-stale")) return;
			resolve(stage.querySelector(".nodes-headline h2").textContent);
		});
		observer.observe(stage, { attributes: true });
		view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } });
	});
}

const TESTS = {
	"the nodes sleep at first": async () => {
		match(await headline(), /^Your five nodes are asleep/);
		equal(await count(/asleep/), 5);
	},
	"e1: the timers run": async () => {
		await solveUpTo("e1", "Node \\d’s timer has expired", "Election Step2");
		equal(await count(/follower/), 5);
	},
	"e2: a node wants an election": async () => {
		await solveUpTo("e2", "Node \\d wants an election", "Election Step3");
	},
	"a text that does not compile keeps the run": async () => {
		const before = await states();
		await put("e2-missing-semicolon");
		await page.waitForSelector(".nodes.is-stale .nodes-note");
		match(await page.textContent(".nodes-note"), /^Line \d+ doesn’t compile yet\./);
		match(
			await headline(),
			/^Your new code does not run yet \| The pale picture shows your earlier code\.$/,
		);
		deepEqual(await states(), before);
		equal((await follow(".nodes-note")).step, "Election Step2");
	},
	"e3: nobody becomes a candidate yet": async () => {
		await solveUpTo("e3", "Node \\d wants an election", "Election Step4");
		equal(await page.locator(".is-stale").count(), 0);
	},
	"e4: a candidate asks": async () => {
		await solveUpTo("e4", "Node \\d asks for votes, and nobody answers", "Election Step5");
		equal(await count(/candidate/), 1);
	},
	"e5: the others vote": async () => {
		await solveUpTo("e5", "Node \\d has the votes", "Election Step6");
		equal(await key("Stop the leader").count(), 0);
	},
	"e6: a leader is elected, with a borrowed step": async () => {
		await write("e6");
		match(
			await headline(),
			/^Node \d leads, but.* \| The leader borrows Replication Step1 until you write it\.$/,
		);
		equal(await tone(), "none");
		equal(await count(/leader/), 1);
		equal((await follow(".nodes-headline")).step, "Replication Step1");
	},
	"e6: a passed step is played, and the leader can be stopped": async () => {
		await check();
		match(await headline(), /^Node \d leads\. You built that\./);
		equal(await page.locator(".nodes-can .is-done").count(), 4);
		await key("Stop the leader").click();
		await until(async () => (await count(/stopped/)) === 1);
		equal(await count(/leader/), 0);
		await stepUntil(async () => (await count(/leader/)) === 1);
	},
	"e6: no action is lost to another action, or to an edit that changes nothing": async () => {
		await run(async () => {
			await put("e6", "\n");
			await page
				.locator('.nodes-ring [aria-label*="follower"]')
				.evaluateAll((all) => all.slice(0, 2).forEach((node) => node.click()));
		});
		await until(async () => (await count(/stopped/)) === 3);
	},
	"e6: at the next visit, the nodes can do what has passed": async () => {
		await site.saved(page);
		await site.inNewTab(page, (tab) =>
			until(async () => (await tab.locator(".nodes-can .is-done").count()) === 4),
		);
	},
	"r1: a write enters the log": async () => {
		await solveUpTo("r1", "Node \\d has new entries, but does not send", "Replication Step2");
	},
	"r2: the write travels": async () => {
		await solveUpTo("r2", "Node \\d sends entries, but nobody accepts", "Replication Step3");
	},
	"r3: the write is acknowledged": async () => {
		await solveUpTo("r3", "More than half have the leader’s new entry", "Replication Step4");
		equal(await count(/holds/), 0);
	},
	"r4: all nodes hold the write": async () => {
		await write("r4");
		equal(await count(/holds a=2/), 5);
		await key("Write").click();
		await until(async () => /a=3/.test(await page.textContent(".nodes-below")));
		await stepUntil(async () => (await count(/holds a=3/)) === 5);
	},
	"the stage draws only while it plays": async () => {
		await page.evaluate(() => {
			const context = document.querySelector(".nodes-ring canvas").getContext("2d");
			const clear = context.clearRect.bind(context);
			window.drawn = 0;
			context.clearRect = (...area) => {
				window.drawn++;
				clear(...area);
			};
		});
		await frames(20);
		equal(await page.evaluate(() => window.drawn), 0);
		await page.emulateMedia({ reducedMotion: "no-preference" });
		await key("Play the run").click();
		await page.waitForFunction(() => window.drawn > 10);
		await page.emulateMedia({ reducedMotion: "reduce" });
	},
	"the nodes go on when their playback ends": async () => {
		await write("r3");
		await write("r4"); // it stands at the end of its playback
		const picture = () =>
			page.locator(".nodes-ring canvas").evaluate((canvas) => canvas.toDataURL());
		const seen = new Set();
		await key("Play the run").click();
		await until(async () => {
			seen.add(await picture());
			return seen.size > 3;
		});
		equal(await count(/holds a=2/), 5);
	},
	"wrong: timers that don't run": async () => {
		await tryWrong("e1-timeout-advanced", "The timers don’t run", "Election Step1");
	},
	"wrong: two leaders": async () => {
		await tryWrong("e3-vote-before-reset", "Two leaders in term", "Election Step3");
		equal(await count(/leader/), 2);
		match(await headline(), /Node \d counted its own vote, and gave it to node \d, too\./);
		const lines = await page.locator(".nodes-explanation span").allTextContents();
		const votes =
			/Node (\d) votes for node (\d) in term 2\. Node \2 votes for node \1 in term 2\./;
		match(lines.join(". "), new RegExp(`${votes.source} Node \\d becomes the leader`));
		const technical = lines.filter((line) => line.includes("Msg"));
		deepEqual(technical, []);
	},
	"wrong: a null pointer": async () => {
		const line = await tryWrong("e5-null", ".* follows a null pointer", "Election Step5");
		equal(line, "raft_send(r, NULL);");
	},
	"wrong: an endless loop that prints": async () => {
		await tryWrong("e6-prints-for-ever", "An endless loop", "Election Step6");
	},
	"wrong: a write that nobody commits": async () => {
		await tryWrong(
			"r4-no-try",
			"More than half have the leader’s new entry",
			"Replication Step4",
		);
	},
	"ten of ten, and no old mistake beside it": async () => {
		await write("e3-vote-before-reset");
		await page.evaluate(recordToneAtFinish);
		match(await page.evaluate(titleWhileCompiling, TEXTS.r4), /^Your code is on its way/);

		await page.click(".main-key");
		await until(async () => /You built that/.test(await headline()));
		match(await page.evaluate(() => window.first), /none|passed/);
		match(await headline(), /^a=1 is committed\. You built that\./);
	},
};

async function runOne(body, name) {
	try {
		await body();
	} finally {
		if (process.env.PICTURES) {
			const file = name.replace(/\W+/g, "-");
			await page.screenshot({ path: `${process.env.PICTURES}/${file}.png` });
		}
	}
	const newErrors = errors.splice(0);
	deepEqual(newErrors, []);
}

await page.addInitScript(() => {
	// The page would compile each text a second time, for a check that seldom follows here.
	const { postMessage } = Worker.prototype;
	Worker.prototype.postMessage = function (message) {
		if (message.written === undefined) postMessage.call(this, message);
	};
});
await page.goto(`${address}#start`);
await page.waitForSelector(".nodes-ring button[aria-label]");
await site.inEditor(page, (view) => {
	window.editor = () => view;
	addEventListener("nodes:run", ({ detail }) => {
		window.ran = detail;
	});
});
await site.run(TESTS, runOne, words);
await site.browser.close();
