// SPDX-License-Identifier: Apache-2.0
// Tests the timeline in a real browser: node timeline_browser.mjs PLAYWRIGHT CHROMIUM FOLDER
// timeline_test.py starts it; harness.mjs describes its output.
import { pathToFileURL } from "node:url";
import { join } from "node:path";

import { equal, test, truth, runTests, POOR, PHONE } from "../browser/harness.mjs";

const [, , module, chromiumPath, folder] = process.argv;

// ---- helpers for a page

class Viewer {
	constructor(page) {
		this.page = page;
	}

	async open(name, hash = "") {
		await this.page.goto("about:blank"); // else only the hash changes, some time later
		const url = pathToFileURL(join(folder, `${name}.html`));
		await this.page.goto(url + hash);
		await this.settle();
	}

	// Waits two frames, so that all changes are drawn.
	settle() {
		return this.page.evaluate(async () => {
			await new Promise(requestAnimationFrame);
			await new Promise(requestAnimationFrame);
			await new Promise((done) => setTimeout(done, 0));
		});
	}

	async setHash(hash) {
		await this.page.evaluate((wanted) => {
			location.hash = wanted;
		}, hash);
		await this.settle();
	}

	async press(...keys) {
		for (const key of keys) await this.page.keyboard.press(key);
		await this.settle();
	}

	// Keys of one character need the focus there.
	async pressInDiagram(...keys) {
		await this.page.locator("#diagram").evaluate((one) => one.focus({ preventScroll: true }));
		await this.press(...keys);
	}

	async click(selector) {
		await this.page.click(selector);
		await this.settle();
	}

	async cursor() {
		return Number(await this.page.textContent("#counter b"));
	}

	text(selector) {
		return this.page.textContent(selector);
	}

	// Returns the run, with events numbered as in the viewer: the start of all nodes is event 0.
	async run() {
		const run = await this.page.evaluate(() =>
			JSON.parse(document.getElementById("run").textContent),
		);
		const starts = run.events.filter((event) => event.k === "start").length - 1;
		const at = (e) => Math.max(0, e - starts);
		run.started = run.events.splice(0, Math.max(0, starts));
		for (const m of run.messages) {
			m.se = at(m.se);
			m.ae = at(m.ae);
		}
		for (const line of [...run.story.en, ...run.story.zh]) line.e = at(line.e);
		if (run.open) run.open.e = at(run.open.e);
		if (run.left) run.left.event = at(run.left.event);
		if (run.failure) run.failure.event = at(run.failure.event);
		return run;
	}

	pixels() {
		return this.page.evaluate(() => document.getElementById("diagram").toDataURL());
	}

	// Waits until the page has written its address, which it does a little after each change.
	addressed() {
		return this.page.waitForFunction(() => !document.documentElement.dataset.address);
	}

	async inAddress(name) {
		await this.addressed();
		const hash = await this.page.evaluate(() => location.hash);
		return new URLSearchParams(hash.slice(1)).get(name);
	}

	async scale() {
		return Number(await this.inAddress("z"));
	}

	// The position at the left edge of the diagram.
	async left() {
		return Number(await this.inAddress("p"));
	}

	// How far the lanes are scrolled, in pixels.
	scrolled() {
		return this.page.evaluate(() => document.querySelector(".frame").scrollTop);
	}

	overflow() {
		return this.page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
	}
}

// ---- the first view

test("a failed run opens where it broke, and says why", async (v) => {
	await v.open("failed");
	const run = await v.run();
	equal(await v.cursor(), run.failure.event, "the cursor");
	equal(await v.text(".card.bad h2"), "Election Safety", "the property");
	truth((await v.text(".card .promise")).includes("at most one leader"), "no promise");
	equal(await v.text(".card .violation"), run.failure.detail, "what happened");
	equal(await v.page.locator(".callout:visible").count(), 1, "boxes where it broke");
	equal(await v.text(".command code"), run.command, "the command");
	truth((await v.text("#read-out")).includes(run.failure.detail), "it is not read out");
	await v.press("Home");
	equal(await v.page.locator(".callout:visible").count(), 0, "boxes elsewhere");
	await v.click("#jump");
	equal(await v.cursor(), run.failure.event, "after the jump");
});

test("the first difference is marked, with the step that causes it", async (v) => {
	await v.open("astray");
	const { left } = await v.run();
	const card = await v.text(".card.left-path");
	truth(card.includes("node 2 says yes"), "what the code does is missing");
	await v.click("#jump-left");
	equal(await v.cursor(), left.event, "after the jump");
	await v.pressInDiagram("End", "p");
	equal(await v.cursor(), left.event, "after the key");
	await v.click(".left-here .source-link");
	equal(await v.text(".source-place"), "raft/raft.c:17", "the step's place");
	await v.open("failed");
	const marks = v.page.locator(".card.left-path, .left-here");
	equal(await marks.count(), 0, "marks where nothing is known");
});

test("events are counted from 1, after all nodes have started", async (v) => {
	await v.open("good", "#e=0");
	const { events, nodes } = await v.run();
	const count = String(events.length - 1);
	const facts = await v.text(".facts");
	truth(facts.replace(/,/g, "").includes(`${count} events`), "another count above");
	equal((await v.text("#counter span")).split(" / "), ["0", count], "the counter");
	equal(await v.page.locator("tbody small").count(), 0, "nodes that are no members");
	equal(await v.page.locator("tbody tr").count(), nodes.length, "nodes");
});

test("the tick that reaches a timeout is shown as its last tick", async (v) => {
	await v.open("election");
	const { events } = await v.run();
	const last = events.findIndex((e) => e.k === "tick" && e.s?.role === "C");
	await v.open("election", `#e=${last}`);
	const heading = await v.text(".now-box h2");
	truth(/ticks: (\d+) of \1$/.test(heading), heading);
});

test("a good run says so, and what to look at", async (v) => {
	await v.open("good");
	equal(await v.text(".card.good h2"), "✓No property was broken", "the card");
	truth((await v.text(".about p")).startsWith("Watch how"), "nothing to look at");
	const { events, nodes } = await v.run();
	const terms = {};
	const led = [];
	for (const { n, s } of events) {
		terms[n] = s?.term ?? terms[n];
		if (s?.role === "L") led.push(`node ${n} leads term ${terms[n]}`);
	}
	truth(led.length && nodes.length, "nobody led");
	equal(await v.page.locator(".explanation .sentence").allTextContents(), led, "who led");
	equal(await v.page.locator("#jump").count(), 0, "ways to a failure");
});

test("a run can say where its page opens", async (v) => {
	await v.open("forgetful");
	const { open } = await v.run();
	equal([await v.cursor(), await v.text("#axis")], [open.e, "by time"], "where it opens");
	await v.press("x", "End");
	await v.addressed();
	await v.page.reload();
	await v.settle();
	truth((await v.cursor()) > open.e, "the address does not override the run's event");
	equal(await v.text("#axis"), "by event", "the axis after a reload");
});

test("a vote is shown even if the voter forgets it", async (v) => {
	await v.open("forgetful");
	const before = await v.pixels();
	await v.click('[data-key="mark:vote"]');
	truth((await v.pixels()) !== before, "no vote is shown");
});

// ---- keys

test("arrow keys step from event to event", async (v) => {
	await v.open("failed");
	const { events } = await v.run();
	await v.press("Home");
	equal(await v.cursor(), 0, "Home");
	await v.press("ArrowRight", "ArrowRight", "ArrowRight", "ArrowLeft");
	equal(await v.cursor(), 2, "three on, one back");
	await v.press("End");
	equal(await v.cursor(), events.length - 1, "End");
	await v.press("ArrowRight");
	equal(await v.cursor(), events.length - 1, "behind the end");
});

test("with Shift, arrow keys stop only at important events", async (v) => {
	await v.open("failed");
	const { events } = await v.run();
	const important = (event) => {
		if (event.k === "start") return false;
		if (event.s?.role || event.s?.commit) return true;
		if (event.l?.some(([, , isNote]) => isNote)) return true;
		return ["campaign", "crash", "restart", "compact"].includes(event.k);
	};

	await v.press("Home");
	let last = -1;
	for (let steps = 0; steps < 8; steps++) {
		await v.press("Shift+ArrowRight");
		const now = await v.cursor();
		truth(now > last && important(events[now]), `event ${now} is of no importance`);
		for (let e = Math.max(3, last + 1); e < now; e++) {
			truth(!important(events[e]), `event ${e} was passed over`);
		}
		last = now;
	}
});

test("n goes from fault to fault, f to the failure", async (v) => {
	await v.open("failed5");
	const { events, messages, failure } = await v.run();
	await v.press("Home", "n");
	const first = await v.cursor();
	const e = events[first];
	const isFault = ["crash", "drop", "cut"].includes(e.k) || messages[e.m]?.d === "down";
	truth(isFault, `event ${first} is not a fault`);
	await v.press("n", "n", "N");
	truth((await v.cursor()) > first, "n does not go on");
	await v.press("f");
	equal(await v.cursor(), failure.event, "f");
});

test("arrow keys stop only at the events of a chosen node", async (v) => {
	await v.open("failed");
	const { events } = await v.run();
	await v.press("Home", "ArrowDown", "ArrowDown");
	equal(await v.text("#counter .only"), "node 2 only", "the choice");
	for (let i = 0; i < 5; i++) {
		await v.press("ArrowRight");
		equal(events[await v.cursor()].n, 2, "whose event");
	}
	await v.press("Escape");
	equal(await v.page.locator("#counter .only").count(), 0, "choices after Escape");
	const name = "tbody tr:nth-child(3) .node-name";
	await v.click(name);
	equal(await v.page.getAttribute(name, "aria-pressed"), "true", "the pressed name");
});

test("plus and minus zoom, 0 shows all", async (v) => {
	await v.open("failed");
	const before = await v.scale();
	await v.press("+", "+");
	const nearer = await v.scale();
	truth(nearer > before, "+ does not zoom in");
	await v.press("-", "-", "-");
	truth((await v.scale()) < before, "- does not zoom out");
	await v.press("0");
	const all = await v.scale();
	await v.press("-");
	equal(await v.scale(), all, "further out than all");
});

test("space plays and stops", async (v) => {
	await v.page.clock.install({ time: 0 });
	await v.open("failed");
	await v.press("Home");
	await v.page.clock.pauseAt(3600000); // from now on, only the test advances time
	await v.page.keyboard.press(" ");
	await v.page.clock.runFor(1000);
	truth((await v.cursor()) > 0, "it does not play");
	await v.page.keyboard.press(" ");
	await v.page.clock.runFor(100);
	const stopped = await v.cursor();
	await v.page.clock.runFor(2000);
	equal(await v.cursor(), stopped, "after the stop");
});

test("? shows help, Escape ends it", async (v) => {
	await v.open("failed");
	await v.press("?");
	truth(await v.page.locator("dialog.help").isVisible(), "no help");
	await v.press("ArrowRight");
	await v.press("Escape");
	truth(!(await v.page.locator("dialog.help").isVisible()), "help stays");
});

test("the parts are reached in order by Tab, and the focus is seen", async (v) => {
	await v.open("failed");
	await v.page.focus("#language"); // the page opens with the focus on its diagram
	const order = ["language"];
	for (let i = 0; i < 60; i++) {
		await v.page.keyboard.press("Tab");
		const [id, outline] = await v.page.evaluate(() => {
			const e = document.activeElement;
			return [e.id || e.className || e.tagName, getComputedStyle(e).outlineStyle];
		});
		if (id === "BODY" || id === order[0]) break;
		order.push(id);
		truth(outline !== "none", `the focus can't be seen at ${id}`);
	}

	let previous = -1;
	for (const id of ["language", "jump", "copy-command", "first", "diagram", "slider"]) {
		truth(order.indexOf(id) > previous, `the order is ${order}`);
		previous = order.indexOf(id);
	}
});

// ---- mouse

test("the slider moves the cursor, and says where it is", async (v) => {
	await v.open("failed5");
	const box = await v.page.locator("#slider").boundingBox();
	const { events } = await v.run();
	await v.page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
	await v.settle();
	const middle = await v.cursor();
	truth(middle > events.length * 0.3 && middle < events.length * 0.7, `the middle is ${middle}`);
	truth((await v.page.getAttribute("#slider", "aria-valuetext")).includes("ode"), "no words");
	await v.page.focus("#slider");
	await v.press("ArrowRight");
	equal(await v.cursor(), middle + 1, "a step by key on the slider");
});

test("the diagram of the whole run lines up with the slider", async (v) => {
	await v.open("good", "#a=time");
	await v.press("0");
	const { events, tick } = await v.run();
	const scale = await v.scale();
	const left = await v.left();
	const canvas = await v.page.locator("#diagram").boundingBox();
	const strip = await v.page.locator(".overview canvas").boundingBox();
	for (const e of [20, 70, 140]) {
		await v.page.mouse.click(strip.x + (events[e].t / tick - left) * scale, strip.y + 15);
		await v.settle();
		const clicked = events[await v.cursor()];
		const off = (Math.abs(clicked.t - events[e].t) / tick) * scale;
		truth(off < 4, `at event ${e} it is ${off} pixels off`);
	}
	equal(canvas.x + canvas.width, strip.x + strip.width, "the right edges");
});

test("a line of the explanation goes to its event; j and k from line to line", async (v) => {
	await v.open("failed");
	const { story: explanation } = await v.run();
	await v.click(".chapters li:nth-child(2) button");
	equal(await v.cursor(), explanation.en[1].e, "the second line's event");
	const classes = await v.page.getAttribute(".chapters li:nth-child(2)", "class");
	truth(classes.includes("now"), "the line is not marked");
	await v.pressInDiagram("j");
	equal(await v.cursor(), explanation.en[2].e, "j");
	await v.press("k", "k");
	equal(await v.cursor(), explanation.en[0].e, "k k");
});

test("the line of a long explanation at the cursor is in sight", async (v) => {
	await v.open("forgetful");
	for (const key of ["End", "Home", "End"]) {
		await v.press(key, "k", "j");
		const line = await v.page.locator(".chapters li.now").boundingBox();
		const column = await v.page.locator(".explanation-column").boundingBox();
		const isInside = line.y >= column.y && line.y + line.height <= column.y + column.height;
		truth(isInside, `after ${key} it is not`);
	}
});

test("the legend hides and shows", async (v) => {
	await v.open("failed");
	const before = await v.pixels();
	for (const key of ["kind:beat", "role:L", "delivery:lost", "mark:vote", "mark:client"]) {
		await v.click(`[data-key="${key}"]`);
		equal(await v.page.getAttribute(`[data-key="${key}"]`, "aria-pressed"), "false", key);
		truth((await v.pixels()) !== before, `${key} hides nothing`);
		await v.click(`[data-key="${key}"]`);
		truth((await v.pixels()) === before, `${key} does not come back`);
	}
	await v.click(`[data-key="kind:app"]`);
	await v.click(".reset");
	truth((await v.pixels()) === before, "not all is shown again");
});

test("pointing at a message describes it, a click goes there, dragging pans", async (v) => {
	await v.open("failed");
	const box = await v.page.locator("#diagram").boundingBox();
	let found = "";
	for (let x = 200; x < 640 && !found.startsWith("Msg"); x += 7) {
		await v.page.mouse.move(box.x + x, box.y + box.height * 0.45);
		found = (await v.page.locator(".tip").isVisible()) ? await v.text(".tip") : "";
		if (found.startsWith("Msg")) await v.page.mouse.click(box.x + x, box.y + box.height * 0.45);
	}
	await v.settle();
	truth(/^Msg\w+ \d→\d/.test(found), "there is no message");

	const kind = found.split(" ")[0];
	const { events, messages } = await v.run();
	const at = await v.cursor();
	const receivesIt = messages[events[at].m]?.y === kind;
	const sendsIt = messages.some((m) => m.se === at && m.y === kind);
	truth(receivesIt || sendsIt, `event ${at} is not about ${found}`);

	const before = await v.pixels();
	await v.page.mouse.move(box.x + 500, box.y + 200);
	await v.page.mouse.down();
	await v.page.mouse.move(box.x + 640, box.y + 210, { steps: 5 });
	await v.page.mouse.up();
	await v.settle();
	truth((await v.pixels()) !== before, "nothing moved");
	equal(await v.cursor(), at, "the cursor after a drag");
});

test("the events may be spaced by time", async (v) => {
	await v.open("failed");
	const before = await v.pixels();
	await v.press("x");
	truth((await v.pixels()) !== before, "nothing changes");
	equal(await v.inAddress("a"), "time", "the axis in the address");
	await v.press("x");
	equal(await v.cursor(), (await v.run()).failure.event, "the cursor");
});

// ---- texts

test("the nodes are shown as they were", async (v) => {
	await v.open("failed");
	const { events, started } = await v.run();
	const row = (n) => v.page.locator(`tbody tr:nth-child(${n})`);
	for (const e of [0, 10, 60, events.length - 1]) {
		await v.open("failed", `#e=${e}`);
		const want = {};
		for (const event of [...started, ...events.slice(0, e + 1)]) {
			if (event.n === 2) Object.assign(want, event.s);
		}

		const facts = await row(2).locator(".fact").allTextContents();
		equal(
			facts,
			[want.term, want.vote || "–", want.lead || "–", want.commit, want.applied].map(String),
			`node 2 after event ${e}`,
		);
		equal(
			await row(2).locator(".entry.committed").count(),
			Math.max(0, want.commit - want.first + 1),
			"committed cells",
		);
		equal(await row(2).locator(".entry small").count(), want.last - want.first + 1, "cells");
	}
	equal(await row(1).locator(".role-name").textContent(), "leader", "a leader");
	equal(await row(2).locator(".role-name").textContent(), "leader", "another leader");
});

test("the source opens at the line that logged, or at the event's handler", async (v) => {
	await v.open("failed");
	const { events, source } = await v.run();
	const isVoteLine = ([, text]) => text.includes("cast MsgVote");
	const vote = events.findLastIndex((event) => event.l?.some(isVoteLine));
	const [line] = events[vote].l.find(isVoteLine);
	await v.open("failed", `#e=${vote}`);
	truth((await v.text(".log-lines")).includes("cast MsgVote"), "raft's words are missing");
	equal(await v.page.locator(".log-lines .note").count(), 1, "notes");

	const link = v.page.locator(".log-lines .source-link").last(); // the note's link
	await link.click();
	await v.settle();
	truth(await v.page.locator(".drawer").isVisible(), "no source");
	equal(await v.text(".source-place"), `raft/raft.c:${line}`, "the place");
	equal(await v.text(".line.at .text"), source.text.split("\n")[line - 1], "the line");
	await v.press("Escape");
	truth(!(await v.page.locator(".drawer").isVisible()), "the source stays");
	const focused = await v.page.evaluate(() => document.activeElement.className);
	equal(focused, "source-link", "where the focus is");

	await v.page.locator(".handler .source-link").click();
	truth((await v.text(".line.at .text")).includes("step_vote("), "another function");
	await v.press("Escape");
	await v.pressInDiagram("s");
	truth(await v.page.locator(".drawer").isVisible(), "s does not open it");
});

test("the command is copied", async (v) => {
	await v.open("failed");
	await v.click("#copy-command");
	equal(await v.text(".toast"), "Copied", "what is said");
});

test("the address leads to a moment", async (v) => {
	await v.open("failed", "#e=25");
	equal(await v.cursor(), 25, "the cursor");
	await v.press("ArrowRight");
	await v.addressed();
	await v.page.reload();
	await v.settle();
	equal(await v.cursor(), 26, "after the page was loaded again");
	await v.setHash("#e=3");
	equal(await v.cursor(), 3, "after the address was changed");
	await v.open("failed", "#e=-5&z=1e300&p=x&a=no");
	await v.open("failed", "#e=99999999&z=0&p=-1e300");
	truth((await v.cursor()) >= 0, "a strange address");
});

test("everything is translated into Chinese", async (v) => {
	await v.open("failed");
	await v.click("#language");
	equal(await v.page.getAttribute("html", "lang"), "zh-CN", "the language");
	truth(/至多选出一个/.test(await v.text(".card .promise")), "the promise");
	const { story } = await v.run();
	equal(await v.text(".card .violation"), story.zh.at(-1).t, "what happened");
	equal(await v.text(".chapters li .sentence"), story.zh[0].t, "the explanation");

	const cells = await v.page
		.locator("h2, h3, th, .card dt, .legend-item, .legend-name, .now h2")
		.allTextContents();
	const untranslated = /Msg\w+|RAFT_NOTE|raft|follower|candidate|leader|learner/gi;
	const english = cells.filter((text) => /[a-z]{4,}/i.test(text.replace(untranslated, "")));
	equal(english, [], "what is still English");
	equal(await v.page.evaluate(() => document.activeElement.id), "language", "where the focus is");
	await v.pressInDiagram("l");
	equal(await v.page.getAttribute("html", "lang"), "en", "back");
});

test(
	"a Chinese browser gets Chinese at once",
	async (v) => {
		await v.open("good");
		equal(await v.page.title(), (await v.run()).title.zh, "the title");
	},
	{ locale: "zh-CN" },
);

// ---- looks

for (const colorScheme of ["light", "dark"]) {
	test(
		`texts are readable in ${colorScheme}`,
		async (v) => {
			await v.open("failed5");
			equal(await v.page.getAttribute("html", "data-theme"), colorScheme, "the theme");
			equal(await v.page.evaluate(POOR), [], "poor contrast");
			const ground = () =>
				v.page.evaluate(() => getComputedStyle(document.body).backgroundColor);
			const before = await ground();
			await v.click("#theme");
			truth((await ground()) !== before, "the other theme looks the same");
			equal(await v.page.evaluate(POOR), [], "poor contrast after the change");
			await v.pressInDiagram("?");
			equal(await v.page.evaluate(POOR), [], "poor contrast in the help");
		},
		{ colorScheme },
	);
}

for (const name of ["failed", "failed5", "good", "nine", "one", "empty", "hostile"]) {
	test(
		`on a phone: ${name}`,
		async (v) => {
			await v.open(name);
			const overflow = await v.overflow();
			truth(overflow <= 0, `it is ${overflow} pixels too wide`);
			const small = await v.page.evaluate(() =>
				[...document.querySelectorAll(".bar button, .tools button, .legend button, .jump")]
					.filter((button) => button.checkVisibility())
					.filter((button) => button.offsetHeight < 40 || button.offsetWidth < 40)
					.map((button) => button.id || button.textContent),
			);
			equal(small, [], "what is too small for a finger");
		},
		{ viewport: PHONE, touch: true },
	);
}

test("the wheel zooms where all is in sight, and scrolls elsewhere", async (v) => {
	await v.open("failed");
	const zooms = async () => {
		const before = await v.pixels();
		const box = await v.page.locator("#diagram").boundingBox();
		await v.page.mouse.move(box.x + 400, box.y + 100);
		await v.page.mouse.wheel(0, -200);
		await v.page.mouse.wheel(0, 150);
		await v.settle();
		return (await v.pixels()) !== before;
	};
	truth(await zooms(), "it does not zoom on a high screen");
	await v.page.setViewportSize({ width: 1366, height: 640 });
	await v.settle();
	truth(!(await zooms()), "it zooms on a low screen");
	await v.page.waitForFunction(() => scrollY > 0);
	await v.page.keyboard.down("Control");
	truth(await zooms(), "it does not zoom with Ctrl");
	await v.page.keyboard.up("Control");
});

test(
	"the cursor's lane is in sight, also if not all are",
	async (v) => {
		await v.open("nine");
		const { events, nodes } = await v.run();
		const last = events.findLastIndex((e) => e.n === nodes.at(-1));
		await v.open("nine", `#e=${last}`);
		truth((await v.scrolled()) > 0, "it is not");
	},
	{ viewport: { width: 1366, height: 768 } },
);

for (const [width, height] of [
	[1280, 720],
	[767, 619], // the frame in the lab's page, at the first size
]) {
	test(
		`all lanes of a failed run are in sight at ${width} by ${height}, even below a long title`,
		async (v) => {
			await v.open("failed5");
			await v.page.evaluate(() =>
				document.querySelector("h1").append(" and a long message".repeat(12)),
			);
			await v.settle();
			const { y, height: all } = await v.page.locator("#diagram").boundingBox();
			truth(y + all <= height, `the lanes end at ${y + all}`);
			equal(await v.scrolled(), 0, "pixels scrolled");
			equal(await v.page.locator(".callout:visible").count(), 1, "boxes where it broke");
		},
		{ viewport: { width, height } },
	);
}

test(
	"the picture fills the height of a low screen",
	async (v) => {
		await v.open("failed");
		const stage = await v.page.locator(".stage").boundingBox();
		const bottom = stage.y + stage.height;
		truth(bottom <= 640 && stage.height > 450, `it goes from ${stage.y} to ${bottom}`);
	},
	{ viewport: { width: 1366, height: 640 } },
);

for (const [width, height] of [
	[390, 844],
	[360, 640],
	[844, 390],
]) {
	test(
		`a phone of ${width} by ${height} shows why, and where`,
		async (v) => {
			await v.open("failed");
			const selector = width > height ? ".callout" : ".card.bad";
			const reason = await v.page.locator(selector).boundingBox();
			truth(reason.y + reason.height <= height, "what broke is not in sight");

			const barHeight = await v.page.$eval(".bar", (bar) => bar.offsetHeight);
			truth(barHeight < 80, "the buttons take too much room");

			const diagram = await v.page.locator("#diagram").boundingBox();
			truth(diagram.y + 100 < height, `the picture begins at ${diagram.y}`);
		},
		{ viewport: { width, height }, touch: true },
	);
}

test(
	"the cursor stays in view when the phone is turned",
	async (v) => {
		await v.open("failed5", "#a=time");
		const run = await v.run();
		const at = run.events[run.failure.event].t / run.tick;
		for (const [width, height] of [
			[844, 390],
			[390, 844],
			[320, 640],
		]) {
			await v.page.setViewportSize({ width, height });
			await v.settle();
			const scale = await v.scale();
			const left = await v.left();
			const x = (at - left) * scale;
			equal(await v.cursor(), run.failure.event, "the cursor");
			truth(x > 10 && x < width - 60, `at a width of ${width} it stands at ${x}`);
		}
	},
	{ viewport: PHONE, touch: true },
);

test(
	"fingers pan and pinch",
	async (v) => {
		await v.open("failed5");
		const { page } = v;
		const box = await page.locator("#diagram").boundingBox();
		const session = await page.context().newCDPSession(page);
		const y = box.y + 120;
		const touch = (type, ...xs) =>
			session.send("Input.dispatchTouchEvent", {
				type,
				touchPoints: xs.map((x, id) => ({ x, y, id })),
			});

		const scale = await v.scale();
		const before = await v.pixels();
		await touch("touchStart", 200);
		for (let x = 200; x < 300; x += 10) await touch("touchMove", x);
		await touch("touchEnd");
		await v.settle();
		truth((await v.pixels()) !== before, "a finger does not pan");
		equal(await v.scale(), scale, "the scale");

		await touch("touchStart", 150, 220);
		for (let d = 0; d < 70; d += 7) await touch("touchMove", 150 - d, 220 + d);
		await touch("touchEnd");
		truth((await v.scale()) > scale * 1.3, "two fingers don't zoom");

		const at = await v.cursor();
		await page.touchscreen.tap(120, y);
		await v.settle();
		truth((await v.cursor()) !== at, "a tap does not go there");
	},
	{ viewport: PHONE, touch: true },
);

test(
	"a dark page is printed light",
	async (v) => {
		await v.open("failed");
		const dark = await v.pixels();
		await v.page.evaluate(() => dispatchEvent(new Event("beforeprint")));
		equal(await v.page.getAttribute("html", "data-theme"), "light", "on paper");
		truth((await v.pixels()) !== dark, "the picture stays dark");
		await v.page.evaluate(() => dispatchEvent(new Event("afterprint")));
		await v.settle();
		truth((await v.pixels()) === dark, "the picture stays light");
	},
	{ colorScheme: "dark" },
);

// ---- strange runs

test("texts of a run stay texts", async (v) => {
	await v.open("hostile");
	const run = await v.run();
	equal(await v.text("h1"), run.title.en, "the title");
	for (const e of [4, 5, 6, 7]) {
		await v.setHash(`#e=${e}`);
	}
	await v.press("s", "Escape", "End", "?", "Escape", "l");
	equal(
		await v.page.evaluate(() => [
			window.hacked,
			document.querySelectorAll("img, iframe, a").length,
			document.scripts.length,
		]),
		[null, 0, 2],
		"what it did",
	);
});

for (const [name, reason] of [
	["nothing", "no run"],
	["cut-off", "JSON"],
	["other", "format is 2"],
	["nobody", "event 0"],
]) {
	test(`a page with a damaged run says so: ${name}`, async (v) => {
		await v.open(name);
		truth((await v.text("main.complaint")).includes(reason), await v.text("body"));
	});
}

test("nothing happened, and nothing breaks", async (v) => {
	await v.open("empty");
	await v.press(
		"ArrowRight",
		"Shift+ArrowLeft",
		"End",
		"n",
		"j",
		"f",
		"x",
		"+",
		"ArrowDown",
		" ",
		" ",
		"s",
		"t",
	);
	truth((await v.text(".now")).includes("Nothing happened"), "it does not say so");
});

for (const name of ["nine", "one"]) {
	test(`all keys, with ${name}`, async (v) => {
		await v.open(name);
		await v.press(
			"End",
			"ArrowUp",
			"ArrowLeft",
			"Home",
			"n",
			"x",
			"0",
			"ArrowRight",
			"Shift+ArrowRight",
			"j",
			"-",
			"t",
			"Escape",
		);
		equal(await v.page.locator("tbody tr").count(), name === "nine" ? 9 : 1, "nodes");
	});
}

// Runs in the page. Counts the shapes that are drawn, which are the same on any machine.
function countShapes() {
	window.drawn = 0;
	for (const name of ["moveTo", "rect", "fillRect", "fillText"]) {
		const draw = CanvasRenderingContext2D.prototype[name];
		CanvasRenderingContext2D.prototype[name] = function (...args) {
			window.drawn++;
			return draw.apply(this, args);
		};
	}
}

// Runs in the page. Drags the diagram to the left and back, and returns the shapes per frame.
async function shapesWhileDragging() {
	const frames = 8;
	const canvas = document.getElementById("diagram");
	const box = canvas.getBoundingClientRect();
	canvas.setPointerCapture = () => {};
	const fire = (type, x) => {
		const pointer = { pointerId: 1, clientX: x, clientY: box.top + 150, isPrimary: true };
		canvas.dispatchEvent(new PointerEvent(type, pointer));
	};

	window.drawn = 0;
	let x = box.left + 600;
	fire("pointerdown", x);
	for (let i = 0; i < frames; i++) {
		x += i < frames / 2 ? -45 : 45;
		fire("pointermove", x);
		await new Promise(requestAnimationFrame);
	}
	fire("pointerup", x);
	return Math.round(window.drawn / frames);
}

test("50,000 events", async (v) => {
	await v.page.addInitScript(countShapes);
	await v.open("big");
	const shapes = [];
	for (const scale of [0.02, 0.3, 1.5, 20]) {
		await v.setHash(`#e=20000&z=${scale}&p=18000`);
		shapes.push(await v.page.evaluate(shapesWhileDragging));
	}
	truth(
		shapes.every((count) => count > 0 && count < 5000),
		`a frame draws too much or nothing: ${shapes.join(", ")} shapes`,
	);
	await v.press("End", "ArrowLeft", "Shift+ArrowLeft", "n", "0");
});

await runTests(module, chromiumPath, (page) => new Viewer(page));
