// SPDX-License-Identifier: Apache-2.0
// Lets page_test.py use a browser: node page_browser.mjs PLAYWRIGHT CHROMIUM
// Each line of the input is a call of Playwright's page, as JSON: ["keyboard.press", "End"]. Each
// line of the output has its result, and all errors that the page has had so far.
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

const [module, executablePath] = process.argv.slice(2);
const errors = [];
const { chromium } = await import(pathToFileURL(module));
const browser = await chromium.launch({
	executablePath,
	args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
});
const page = await browser.newPage({ locale: "en-US", viewport: { width: 1280, height: 720 } });
page.setDefaultTimeout(300000);
page.on("pageerror", (error) => errors.push(error.stack));
page.on("console", (message) => {
	if (message.text().includes("Security Policy")) errors.push(message.text());
});

for await (const line of createInterface({ input: process.stdin })) {
	const [path, ...values] = JSON.parse(line);
	const [method, part] = path.split(".").reverse();
	const target = part ? page[part] : page;
	const returned = await target[method](...values);
	const result = method === "evaluate" ? returned : null;
	console.log(JSON.stringify({ result, errors }));
}
await browser.close();
