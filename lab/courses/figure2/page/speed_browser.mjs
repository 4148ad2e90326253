// SPDX-License-Identifier: Apache-2.0
// Prints the table of speed.py. Terminal and page take turns, so other work slows both alike.
//
//	node speed_browser.mjs PLAYWRIGHT CHROMIUM FOLDER PROGRAM
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { Host } from "../../../pages/site/test/static_host.mjs";
import * as site from "../../../pages/site/test/testing_browser.mjs";

const [folder, program] = site.ARGUMENTS;
const SOLUTION = site.inTree("lab/courses/figure2/figure2.py");
const ROUNDS = 5;
const PAUSE_MS = 1500; // the page compiles an edited text meanwhile

const median = (numbers) => [...numbers].sort((a, b) => a - b)[numbers.length >> 1];

async function inTerminal(part) {
	const began = performance.now();
	await promisify(execFile)(program, [part, "--quick"]);
	return (performance.now() - began) / 1000;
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

const host = new Host(folder, "");
await host.open();
const page = await site.open(await site.newContext(), `${host.address}#course=figure2.py`);
await site.ready(page);

console.log("| part | terminal, seconds | page, seconds | ratio | ratio of each round |");
console.log("|---|---|---|---|---|");
for (const part of ["3A", "3B", "3C", "3D"]) {
	const terminal = [];
	const browser = [];
	await page.click(`.way [data-name="${part.toLowerCase()}"]`);
	for (let round = 0; round < ROUNDS; round++) {
		await site.put(page, `${SOLUTION}# ${part} ${round}\n`); // this also stops the last check
		await page.waitForTimeout(PAUSE_MS);
		terminal.push(await inTerminal(part));
		browser.push(await page.evaluate(timeOfCheck));
	}
	const ratios = browser.map((seconds, i) => seconds / terminal[i]);
	const medians = [terminal, browser, ratios].map((all) => median(all).toFixed(1));
	const each = ratios.map((ratio) => ratio.toFixed(1)).join(" ");
	console.log(`| ${part} | ${medians.join(" | ")} | ${each} |`);
}
await site.browser.close();
host.close();
