// SPDX-License-Identifier: Apache-2.0
// Shared code of the tests in a real browser. It prints the lines that testing.py reads.
// If TESTS is set in the environment, only tests whose names match it run.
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

// Runs in the page. Finds texts whose contrast with their background is below WCAG AA.
export const POOR = () => {
	const LEAST_CONTRAST = 4.5;
	const parse = (colour) => colour.match(/[\d.]+/g).map(Number);

	function linear(byte) {
		const share = byte / 255;
		return share <= 0.03928 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
	}

	function luminance([red, green, blue]) {
		return 0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue);
	}

	function backgroundOf(element) {
		for (let at = element; at; at = at.parentElement) {
			const [red, green, blue, alpha = 1] = parse(getComputedStyle(at).backgroundColor);
			if (alpha === 1) return [red, green, blue];
		}
		return [255, 255, 255];
	}

	function contrastOf(element) {
		const text = luminance(parse(getComputedStyle(element).color));
		const background = luminance(backgroundOf(element));
		return (Math.max(text, background) + 0.05) / (Math.min(text, background) + 0.05);
	}

	const poor = [];
	for (const element of document.querySelectorAll("body *")) {
		const text = [...element.childNodes]
			.filter((node) => node.nodeType === Node.TEXT_NODE)
			.map((node) => node.data.trim())
			.join("");
		if (!text || !element.checkVisibility() || !element.offsetWidth) continue;
		if (element.closest("script, style, .cell.unstable, .unseen")) continue;

		const contrast = contrastOf(element);
		if (contrast < LEAST_CONTRAST) {
			const name = element.className || element.tagName;
			poor.push(`${name} "${text.slice(0, 20)}" ${contrast.toFixed(2)}`);
		}
	}
	return poor;
};

// ---- the run of the tests

// V8's inlining of WebAssembly pays only in long runs. Without it, a page's compiler starts sooner.
const V8_FLAGS = process.env.V8_FLAGS ?? "--no-wasm-inlining";
const FLAGS = ["--no-sandbox", "--disable-gpu", "--disable-quic", `--js-flags=${V8_FLAGS}`];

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
	const askForAll = () => {
		for (const draw of waiting.splice(0)) ask(draw);
	};

	let timer;
	window.requestAnimationFrame = (draw) => {
		if (!waiting.length) timer = setTimeout(askForAll, 50);
		waiting.push(draw);
		return timer; // callers expect a handle that is not 0
	};
};

async function perform(browser, driver, { name, body, options }) {
	console.log(JSON.stringify({ running: name }));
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
		const isLocal = /^(file|blob):/.test(request.url());
		if (!isLocal || request.resourceType() !== "document") {
			wrong.push(`it asks for ${request.url()}`);
		}
	});

	try {
		await body(driver(page));
		equal(wrong, [], "what went wrong besides");
		console.log(JSON.stringify({ name, wrong: "" }));
	} catch (error) {
		console.log(JSON.stringify({ name, wrong: String(error) }));
	}
	await context.close();
}

// Runs two tests at a time. driver(page) makes the argument of each test's body.
export async function runTests(module, chromiumPath, driver) {
	const browser = await launch(module, chromiumPath);
	const only = new RegExp(process.env.TESTS ?? "");
	const wanted = tests.filter(({ name }) => only.test(name));
	const work = async () => {
		while (wanted.length) await perform(browser, driver, wanted.shift());
	};
	await Promise.all([work(), work()]);
	await browser.close();
}
