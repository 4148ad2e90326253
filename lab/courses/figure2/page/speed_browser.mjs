// SPDX-License-Identifier: Apache-2.0
// Prints the table of speed.py. Terminal and page take turns, so other work slows both alike.
//
//	node speed_browser.mjs PLAYWRIGHT CHROMIUM FOLDER PROGRAM
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { Host } from "../../../pages/site/test/static_host.mjs";
import * as site from "../../../pages/site/test/testing_browser.mjs";

const [folder, program] = site.ARGUMENTS;
const SOLUTION = site.inTree("lab/courses/figure2/figure2.py");
const ROUNDS = Number(process.env.ROUNDS ?? 3);
const PAUSE_MS = 1500; // the page compiles an edited text meanwhile

const median = (numbers) => [...numbers].sort((a, b) => a - b)[numbers.length >> 1];

async function inTerminal(part) {
	const began = performance.now();
	await promisify(execFile)(program, [part, "--quick"]);
	return (performance.now() - began) / 1000;
}

// The processor seconds so far: [of the testers that have ended, of the browser].
async function processorSeconds() {
	const [user, kernel] = readFileSync("/proc/self/stat", "utf8").split(" ").slice(15).map(Number);
	const { processInfo } = await system.send("SystemInfo.getProcessInfo");
	return [(user + kernel) / 100, processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0)];
}

// Runs in the page. Resolves to the seconds from Check to the green card.
function timeOfCheck() {
	const began = performance.now();
	document.querySelector(".main-key").click();
	return new Promise((resolve) => {
		const timer = setInterval(() => {
			if (!document.querySelector(".step-verdict.passed:not(.old)")) return;
			clearInterval(timer);
			resolve((performance.now() - began) / 1000);
		}, 20);
	});
}

const system = await site.browser.newBrowserCDPSession();
const host = new Host(folder, "");
await host.open();
const page = await site.open(await site.newContext(), `${host.address}#course=figure2.py`);
await site.ready(page);

console.log("| part | terminal, seconds | page, seconds | ratio | ratio of processor times |");
console.log("|---|---|---|---|---|");
for (const part of ["3A", "3B", "3C", "3D"]) {
	const terminal = [];
	const browser = [];
	const processor = [];
	await page.click(`.way [data-name="${part.toLowerCase()}"]`);
	for (let round = 0; round < ROUNDS; round++) {
		await site.put(page, `${SOLUTION}# ${part} ${round}\n`); // this also stops the last check
		await page.waitForTimeout(PAUSE_MS);
		const [testersBefore] = await processorSeconds();
		terminal.push(await inTerminal(part));
		const [testers, browserBefore] = await processorSeconds();
		browser.push(await page.evaluate(timeOfCheck));
		const [, browserAfter] = await processorSeconds();
		processor.push((browserAfter - browserBefore) / (testers - testersBefore));
	}
	const ratios = browser.map((seconds, i) => seconds / terminal[i]);
	const medians = [terminal, browser, ratios, processor].map((all) => median(all).toFixed(1));
	console.log(`| ${part} | ${medians.join(" | ")} |`);
}
await site.browser.close();
host.close();
