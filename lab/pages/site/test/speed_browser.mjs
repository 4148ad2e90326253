// SPDX-License-Identifier: Apache-2.0
// Prints what a new visitor waits for, as a table, for speed.py: node speed_browser.mjs PLAYWRIGHT
// CHROMIUM SITE
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import {
	ARGUMENTS,
	browser,
	choose,
	coursesAt,
	inTree,
	newContext,
	put,
	ready,
	until,
} from "./testing_browser.mjs";

const TYPES = { html: "text/html", js: "text/javascript", css: "text/css" };
const IDLE = 0.1; // processor seconds in a second
let sent = 0;
const server = createServer(async ({ url }, answer) => {
	const name = url.replace(/^\/|\?.*/g, "") || "index.html";
	const bytes = await readFile(`${ARGUMENTS[0]}/${name}`).catch(() => "");
	sent += bytes.length;
	answer
		.writeHead(bytes ? 200 : 404, {
			"content-type": TYPES[name.split(".").pop()] ?? "application/octet-stream",
			"cache-control": "max-age=600",
		})
		.end(bytes);
});
await new Promise((done) => server.listen(0, "127.0.0.1", done));
const address = `http://127.0.0.1:${server.address().port}/`;
const COURSES = await coursesAt(address);
const [FIRST, ...OTHERS] = Object.keys(COURSES);
const page = await (await newContext({ serviceWorkers: "allow" })).newPage();
const system = await browser.newBrowserCDPSession();
const processor = async () =>
	(await system.send("SystemInfo.getProcessInfo")).processInfo.reduce(
		(sum, { cpuTime }) => sum + cpuTime,
		0,
	);
const shows = (selector) =>
	until(() => page.evaluate((wanted) => Boolean(document.querySelector(wanted)), selector));

// Waits until the page has done what it does in advance, as it has while a student reads.
const idle = () =>
	until(async () => {
		const before = await processor();
		await page.waitForTimeout(3000);
		return (await processor()) - before < 3 * IDLE;
	});

async function row(name, action) {
	const before = [sent, await processor(), performance.now()];
	await action();
	const [bytes, seconds, milliseconds] = [sent, await processor(), performance.now()].map(
		(value, i) => value - before[i],
	);
	console.log(
		`| ${name} | ${[bytes / 1e6, milliseconds / 1000, seconds].map((value) => value.toFixed(1)).join(" | ")} |`,
	);
}

async function check(text) {
	await put(page, text);
	await page.click(".main-key");
	await shows(".step-verdict:not(.old)");
}

console.log("| you wait for | MB fetched | seconds | processor seconds |\n|---|---|---|---|");
await row("a running cluster, at the first visit", async () => {
	await page.goto(address);
	await page.frameLocator("main iframe").locator(".page:not([inert])").waitFor();
});
await row(`the compiler, in \`${FIRST}\``, () =>
	page.goto(`${address}#start`).then(() => ready(page)),
);
await idle();
await row("the red card, after a wrong edit and *Check*", () =>
	check(inTree("raft/raft.c").replace("r->election_elapsed++;", "r->election_elapsed += 2;")),
);
for (const course of OTHERS) {
	await idle();
	await row(`the compiler, after a change to \`${course}\``, () =>
		choose(page, course).then(() => ready(page)),
	);
	await idle();
	const text = inTree(
		COURSES[course].python.includes("tested")
			? `lab/courses/${course}/${course}.c`
			: "raft/raft.c",
	);
	await row("the first result there, after pasting the solution and *Check*", () => check(text));
	await put(page, `${text}\n`); // stops the check
}
await browser.close();
server.close();
