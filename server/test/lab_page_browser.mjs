// SPDX-License-Identifier: Apache-2.0
// node lab_page_browser.mjs PLAYWRIGHT CHROMIUM URL: opens the page /lab there, and prints its
// sentence whenever that is another, and what goes wrong in it. It ends with its input.
import { pathToFileURL } from "node:url";

const [, , module, executablePath, url] = process.argv;
const { chromium } = await import(pathToFileURL(module));
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox"] });
const page = await (await browser.newContext({ locale: "en-GB" })).newPage();
page.on("pageerror", (error) => console.log(`error: ${error.stack}`));
page.on(
	"console",
	(message) => /Security Policy/.test(message.text()) && console.log(`error: ${message.text()}`),
);
process.stdin.on("end", () => browser.close().then(() => process.exit())).resume();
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
