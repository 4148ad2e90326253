// SPDX-License-Identifier: Apache-2.0
// Lets page_test.py use a browser: node page_browser.mjs PLAYWRIGHT CHROMIUM
// Each line of the input is a call of Playwright's page, as JSON: ["keyboard.press", "End"]. Each
// line of the output has its result, and all errors that the page has had so far.
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const [, , module, executablePath] = process.argv;
const errors = [];
const { chromium } = await import(pathToFileURL(module));
const browser = await chromium.launch({
	executablePath,
	args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
});
const page = await browser.newPage({ locale: "en-US", viewport: { width: 1280, height: 720 } });
page.setDefaultTimeout(300000);
page.on("pageerror", (error) => errors.push(error.stack));
page.on(
	"console",
	(message) => /Security Policy/.test(message.text()) && errors.push(message.text()),
);

for await (const line of createInterface({ input: process.stdin })) {
	const [path, ...values] = JSON.parse(line);
	const [method, part] = path.split(".").reverse();
	const result = await (part ? page[part] : page)[method](...values);
	console.log(JSON.stringify({ result: method === "evaluate" ? result : null, errors }));
}
await browser.close();
