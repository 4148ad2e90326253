// SPDX-License-Identifier: Apache-2.0
// Lets browser_testing.py use a browser: node page_browser.mjs PLAYWRIGHT CHROMIUM
// Each line of the input is a call of Playwright's page, as JSON: ["keyboard.press", "End"]. Each
// line of the output has its result, and all errors that the page has had so far. The call
// ["faults", SELECTORS] returns what a user can't see or read in small and large windows.
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { faultsInAllWindows, recordCanvasTexts } from "../../lab/pages/site/test/sight_browser.mjs";

const [module, executablePath] = process.argv.slice(2);
const errors = [];
const { chromium } = await import(pathToFileURL(module));
const browser = await chromium.launch({
	executablePath,
	args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
});
const page = await browser.newPage({ locale: "en-US", viewport: { width: 1280, height: 720 } });
page.setDefaultTimeout(300000);
await page.addInitScript(recordCanvasTexts);
page.on("pageerror", (error) => errors.push(error.stack));
page.on("console", (message) => {
	if (message.text().includes("Security Policy")) errors.push(message.text());
});

async function perform(path, ...values) {
	if (path === "faults") return faultsInAllWindows(page, "the page", ...values);

	const [method, part] = path.split(".").reverse();
	const target = part ? page[part] : page;
	const returned = await target[method](...values);
	return method === "evaluate" ? returned : null;
}

for await (const line of createInterface({ input: process.stdin })) {
	const result = await perform(...JSON.parse(line));
	console.log(JSON.stringify({ result, errors }));
}
await browser.close();
