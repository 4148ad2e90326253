// SPDX-License-Identifier: Apache-2.0
// Shared code of the tests in a real browser. It prints a line for each test: "ok NAME" or "FAILED
// NAME<tab>why". If TESTS is set in the environment, only tests whose names match it run.
import { pathToFileURL } from "node:url";

const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };

const tests = [];

// options: the browser's viewport, colorScheme, locale, touch and reducedMotion.
export function test(name, body, options = {}) {
	tests.push({ name, body, options });
}

export function equal(got, want, what) {
	if (JSON.stringify(got) !== JSON.stringify(want)) {
		throw new Error(`${what}: wanted ${JSON.stringify(want)}, got ${JSON.stringify(got)}`);
	}
}

export function truth(value, what) {
	if (!value) throw new Error(what);
}

// Finds texts whose contrast with their background is below WCAG AA.
export const POOR = () => {
	const parse = (colour) => colour.match(/[\d.]+/g).map(Number);
	const light = ([r, g, b]) =>
		[r, g, b]
			.map((x) => x / 255)
			.map((x) => (x <= 0.03928 ? x / 12.92 : ((x + 0.055) / 1.055) ** 2.4))
			.reduce((sum, x, i) => sum + x * [0.2126, 0.7152, 0.0722][i], 0);
	const ground = (e) => {
		for (let at = e; at; at = at.parentElement) {
			const colour = parse(getComputedStyle(at).backgroundColor);
			if (colour.length === 3 || colour[3] === 1) return colour;
		}
		return [255, 255, 255];
	};
	const poor = [];
	for (const e of document.querySelectorAll("body *")) {
		const text = [...e.childNodes]
			.filter((n) => n.nodeType === 3)
			.map((n) => n.data.trim())
			.join("");
		if (
			!text ||
			!e.checkVisibility() ||
			e.closest("script, style, .cell.unstable, .unseen") ||
			!e.offsetWidth
		) {
			continue;
		}
		const [a, b] = [light(parse(getComputedStyle(e).color)), light(ground(e))].sort(
			(x, y) => y - x,
		);
		if ((a + 0.05) / (b + 0.05) < 4.5) {
			poor.push(
				`${e.className || e.tagName} "${text.slice(0, 20)}" ${((a + 0.05) / (b + 0.05)).toFixed(2)}`,
			);
		}
	}
	return poor;
};

// ---- the run of the tests

// V8's inlining of WebAssembly pays only in long runs. Without it, a page's compiler starts sooner.
const FLAGS = [
	"--no-sandbox",
	"--disable-gpu",
	"--disable-quic",
	`--js-flags=${process.env.V8_FLAGS ?? "--no-wasm-inlining"}`,
];

// Starts Chromium. module is the path of Playwright's module.
export async function launch(module, executablePath) {
	const { chromium } = await import(pathToFileURL(module));
	return chromium.launch({ executablePath, args: FLAGS });
}

// Lets a page draw some 15 frames a second. At 60, drawing without a graphics card would take a
// whole core.
const FEW_FRAMES = () => {
	const ask = requestAnimationFrame;
	const waiting = [];
	window.requestAnimationFrame = (draw) =>
		waiting.push(draw) > 1 ||
		setTimeout(() => waiting.splice(0).forEach((one) => ask(one)), 50);
};

async function perform(browser, driver, { name, body, options }) {
	const begin = Date.now();
	const wrong = [];
	const context = await browser.newContext({
		viewport: options.viewport ?? DESKTOP,
		colorScheme: options.colorScheme ?? "light",
		locale: options.locale ?? "en-US",
		hasTouch: Boolean(options.touch),
		reducedMotion: options.reducedMotion ?? "no-preference",
	});
	await context.addInitScript(FEW_FRAMES);
	const page = await context.newPage();
	page.setDefaultTimeout(120000); // a busy machine may take long to open a page
	page.on("console", (message) => wrong.push(`the console says: ${message.text()}`));
	page.on("pageerror", (error) => wrong.push(`an error: ${error.message}`));
	page.on("request", (request) => {
		if (!/^(file|blob):/.test(request.url()) || request.resourceType() !== "document") {
			wrong.push(`it asks for ${request.url()}`);
		}
	});
	try {
		await body(driver(page));
		equal(wrong, [], "what went wrong besides");
		console.log(`ok ${name} (${((Date.now() - begin) / 1000).toFixed(1)} s)`);
	} catch (error) {
		console.log(`FAILED ${name}\t${error.message}`);
	}
	await context.close();
}

// Runs two tests at a time. driver(page) makes the argument of each test's body.
export async function runTests(module, chromiumPath, driver) {
	const browser = await launch(module, chromiumPath);
	const only = new RegExp(process.env.TESTS ?? "");
	const wanted = tests.filter((t) => only.test(t.name));
	await Promise.all(
		[1, 2].map(async () => {
			while (wanted.length) await perform(browser, driver, wanted.shift());
		}),
	);
	await browser.close();
}
