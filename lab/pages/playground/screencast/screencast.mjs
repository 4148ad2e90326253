// SPDX-License-Identifier: Apache-2.0
// Takes pictures of the playground:
//
//	node screencast.mjs PLAYWRIGHT CHROMIUM PAGE.html OUT light|dark|preview
//
// light, dark: plays a part of the tour, and writes the frames into the folder OUT, with a line
// "FILE MILLISECONDS" for each. preview: writes to OUT the picture that others show of a link to
// the page. Neither depends on the speed of the machine.
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , module, chromiumPath, path, out, kind] = process.argv;
const { chromium } = await import(pathToFileURL(module));
const PREVIEW_STEP = 18;
const FIRST_STEP = 8;
const LAST_STEP = 13;
const BEGIN_MS = 600000;
const FRAME_MS = 100;
const READING_MS = 2500;
const STYLE = `
	.tour-where, .tour-keys, #tour-leave { display: none !important; }
	.tour { min-height: 116px !important; }
	.word { text-decoration: none !important; }`;

const browser = await chromium.launch({ executablePath: chromiumPath, args: ["--disable-gpu"] });
const isPreview = kind === "preview";
const page = await browser.newPage({
	viewport: isPreview ? { width: 1200, height: 630 } : { width: 1060, height: 620 },
	colorScheme: kind === "dark" ? "dark" : "light",
	locale: "en-US",
	reducedMotion: "reduce",
});

// Opens a step, which reduced motion shows at its end. From then on, only the script advances time.
async function open(step) {
	await page.clock.install({ time: 0 });
	await page.goto(`${pathToFileURL(path).href}#lecture&tour=${step}`);
	await page.waitForSelector(".page:not([inert])");
	await page.addStyleTag({ content: STYLE });
	await page.clock.pauseAt(BEGIN_MS);
	await page.clock.runFor(1000);
}

let count = 0;

async function picture(milliseconds) {
	const name = join(out, `${String(count).padStart(4, "0")}.png`);
	count++;
	await page.screenshot({ path: name });
	console.log(`${name} ${milliseconds}`);
}

async function recordNextStep() {
	const playLabel = () => page.getAttribute("#play", "aria-label");
	const atRest = await playLabel();
	await page.keyboard.press("ArrowRight");
	await page.clock.runFor(2 * FRAME_MS); // the label follows the picture
	do {
		await page.clock.runFor(FRAME_MS);
		await picture(FRAME_MS);
	} while ((await playLabel()) !== atRest);
	await picture(READING_MS);
}

if (isPreview) {
	await open(PREVIEW_STEP);
	await page.screenshot({ path: out });
} else {
	await open(FIRST_STEP);
	await picture(READING_MS);
	await page.emulateMedia({ reducedMotion: "no-preference" });
	for (let step = FIRST_STEP; step < LAST_STEP; step++) await recordNextStep();
}
await browser.close();
