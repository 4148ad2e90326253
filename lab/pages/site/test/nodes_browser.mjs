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
const page = await (await site.newContext({ viewport: { width: 1440, height: 900 } })).newPage();
const errors = [];
page.on("pageerror", (error) => errors.push(error.message));

const nodes = page.locator(".nodes");
const key = (name) => nodes.getByRole("button", { name, exact: true });
const headline = async () =>
	`${await page.textContent(".nodes-headline h2")} | ${await page.textContent(".nodes-headline p")}`;
const tone = () => page.getAttribute(".nodes-headline", "data-tone");
const states = () =>
	page.locator(".nodes-ring button").evaluateAll((all) => all.map((node) => node.ariaLabel));
const count = async (pattern) => (await states()).filter((state) => pattern.test(state)).length;

// Waits until the page has drawn so many frames.
const frames = (wanted) =>
	page.evaluate(async (all) => {
		for (let i = 0; i < all; i++) await new Promise(requestAnimationFrame);
	}, wanted);

// Does something, and waits until the stage shows a new run of the editor's text.
async function run(action) {
	await page.evaluate(() => (window.ran = null));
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
		const {
			doc,
			selection: {
				main: { head },
			},
		} = window.editor().state;
		return {
			step: [...doc.sliceString(0, head).matchAll(/RaftLab (\w+ Step\d( end)?)/g)].at(-1)[1],
			line: doc.lineAt(head).text.trim(),
		};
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

// The solution up to a step: the headline says what is missing, and leads to the next step.
const upTo =
	(id, title, next, more = async () => {}) =>
	async () => {
		await write(id);
		match(await headline(), new RegExp(`^${title}.* \\| ${next} is still empty\\.$`));
		equal(await tone(), "none");
		equal((await follow(".nodes-headline")).step, next);
		await more();
	};

const wrong =
	(name, title, step, more = async () => {}) =>
	async () => {
		await write(name);
		match(await headline(), new RegExp(`^${title}.* \\| .*Look at ${step}\\.$`));
		equal(await tone(), "bad");
		const place = await follow(".nodes-headline");
		equal(place.step, step);
		await more(place);
	};

const TESTS = {
	"the nodes sleep at first": async () => {
		match(await headline(), /^Your five nodes are asleep/);
		equal(await count(/asleep/), 5);
	},
	"e1: the timers run": upTo("e1", "Node \\d’s timer has expired", "Election Step2", async () =>
		equal(await count(/follower/), 5),
	),
	"e2: a node wants an election": upTo("e2", "Node \\d wants an election", "Election Step3"),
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
	"e3: nobody becomes a candidate yet": upTo(
		"e3",
		"Node \\d wants an election",
		"Election Step4",
		async () => equal(await page.locator(".is-stale").count(), 0),
	),
	"e4: a candidate asks": upTo(
		"e4",
		"Node \\d asks for votes, and nobody answers",
		"Election Step5",
		async () => equal(await count(/candidate/), 1),
	),
	"e5: the others vote": upTo("e5", "Node \\d has the votes", "Election Step6", async () =>
		equal(await key("Stop the leader").count(), 0),
	),
	"e6: a leader is elected, with a borrowed step": async () => {
		await write("e6");
		match(
			await headline(),
			/^Node \d leads, but.* \| The leader borrows Replication Step1 until you write it\.$/,
		);
		deepEqual([await tone(), await count(/leader/)], ["none", 1]);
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
	"r1: a write enters the log": upTo(
		"r1",
		"Node \\d has new entries, but does not send",
		"Replication Step2",
	),
	"r2: the write travels": upTo(
		"r2",
		"Node \\d sends entries, but nobody accepts",
		"Replication Step3",
	),
	"r3: the write is acknowledged": upTo(
		"r3",
		"More than half have an entry",
		"Replication Step4",
		async () => equal(await count(/holds/), 0),
	),
	"r4: all nodes hold the write": async () => {
		await write("r4");
		equal(await count(/holds a=2/), 5);
		await key("Write").click();
		await until(async () => /a=3/.test(await page.textContent(".nodes-below")));
		await stepUntil(async () => (await count(/holds a=3/)) === 5);
	},
	"a stage that stands draws nothing, and one that plays does": async () => {
		await page.evaluate(() => {
			const context = document.querySelector(".nodes-ring canvas").getContext("2d");
			const clear = context.clearRect.bind(context);
			window.drawn = 0;
			context.clearRect = (...area) => clear(...area, window.drawn++);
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
		await until(async () => seen.add(await picture()).size > 3);
		equal(await count(/holds a=2/), 5);
	},
	"wrong: timers that stand": wrong(
		"e1-timeout-advanced",
		"The timers don’t run",
		"Election Step1",
	),
	"wrong: two leaders": wrong(
		"e3-vote-before-reset",
		"Two leaders in term",
		"Election Step3",
		async () => {
			equal(await count(/leader/), 2);
			match(await headline(), /Node \d counted its own vote, and gave it to node \d, too\./);
			const lines = await page.locator(".nodes-explanation span").allTextContents();
			match(
				lines.join(". "),
				/Node (\d) votes for node (\d) in term 2\. Node \2 votes for node \1 in term 2\. Node \d becomes the leader/,
			);
			deepEqual(
				lines.filter((line) => line.includes("Msg")),
				[],
			);
		},
	),
	"wrong: a null pointer": wrong(
		"e5-null",
		".* follows a null pointer",
		"Election Step5",
		({ line }) => equal(line, "raft_send(r, NULL);"),
	),
	"wrong: an endless loop that prints": wrong(
		"e6-prints-for-ever",
		"An endless loop",
		"Election Step6",
	),
	"wrong: a write that nobody commits": wrong(
		"r4-no-try",
		"More than half have an entry",
		"Replication Step4",
	),
	"ten of ten, and no old mistake beside it": async () => {
		await write("e3-vote-before-reset");
		await page.evaluate(() => {
			const main = document.querySelector("main");
			new MutationObserver(
				() =>
					main.dataset.view === "finish" &&
					requestAnimationFrame(
						() =>
							(window.first ??=
								document.querySelector(".nodes-headline").dataset.tone),
					),
			).observe(main, { attributes: true });
		});
		match(
			await page.evaluate(
				(insert) =>
					new Promise((resolve) => {
						// the headline stands only until the text has compiled
						const stage = document.querySelector(".nodes");
						const view = window.editor();
						new MutationObserver(
							() =>
								stage.matches(".is-stale") &&
								resolve(stage.querySelector(".nodes-headline h2").textContent),
						).observe(stage, { attributes: true });
						view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } });
					}),
				TEXTS.r4,
			),
			/^Your code is on its way/,
		);
		await page.click(".main-key");
		await until(async () => /You built that/.test(await headline()));
		match(await page.evaluate(() => window.first), /none|passed/);
		match(await headline(), /^a=1 is committed\. You built that\./);
	},
};

await page.addInitScript(() => {
	// the page would compile each text a second time, for a check that seldom follows here
	const { postMessage } = Worker.prototype;
	Worker.prototype.postMessage = function (message) {
		if (message.written === undefined) postMessage.call(this, message);
	};
});
await page.goto(`${address}#start`);
await page.waitForSelector(".nodes-ring button[aria-label]");
await site.inEditor(page, (view) => {
	window.editor = () => view;
	addEventListener("nodes:run", ({ detail }) => (window.ran = detail));
});
await site.run(
	TESTS,
	async (body, name) => {
		await body().finally(
			() =>
				process.env.PICTURES &&
				page.screenshot({
					path: `${process.env.PICTURES}/${name.replace(/\W+/g, "-")}.png`,
				}),
		);
		deepEqual(errors.splice(0), []);
	},
	words,
);
await site.browser.close();
