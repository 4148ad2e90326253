// SPDX-License-Identifier: Apache-2.0
// node lab_page_browser.mjs PLAYWRIGHT CHROMIUM URL: opens the page /lab, and prints its headline
// after each change, and all errors of the page. It exits at the end of its standard input.
import { pathToFileURL } from "node:url";

const [module, executablePath, url] = process.argv.slice(2);
const { chromium } = await import(pathToFileURL(module));
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox"] });
const context = await browser.newContext({ locale: "en-GB" });
const page = await context.newPage();

page.on("pageerror", (error) => console.log(`error: ${error.stack}`));
page.on("console", (message) => {
	const text = message.text();
	if (text.includes("Security Policy")) console.log(`error: ${text}`);
});

process.stdin.on("end", async () => {
	await browser.close();
	process.exit();
});
process.stdin.resume();

await page.exposeFunction("printLine", (text) => console.log(text));
await page.goto(url);
await page.evaluate(() => {
	const sentence = document.querySelector("h2");
	const report = () => window.printLine(sentence.textContent);
	new MutationObserver(report).observe(sentence, {
		childList: true,
		characterData: true,
		subtree: true,
	});
	report();
});
