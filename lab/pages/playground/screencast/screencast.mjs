// SPDX-License-Identifier: Apache-2.0
// Takes pictures of the playground:
//
//	node screencast.mjs PLAYWRIGHT CHROMIUM PAGE.html OUT light|dark|preview
//
// light, dark: plays as a newcomer would, and writes the frames into the folder OUT, with a line
// "FILE MILLISECONDS" for each. preview: writes to OUT the picture that others show of a link to
// the page. Both look the same on any machine.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { deflateRawSync } from "node:zlib";

const [, , module, chromiumPath, path, out, kind] = process.argv;
const { chromium } = await import(pathToFileURL(module));
const WIDTH = 820;
const HEIGHT = 500;
const CLUSTER =
	"set voters 5\nset spares 2\nset election-tick 6\nset heartbeat-tick 2\nset seed 132\nlive\n";
const PREVIEW = `8.000 put 3 a=1
9.000 put 3 a=2
10.000 crash 4
11.000 put 3 a=3
12.000 put 3 a=4
12.150 stop
`;
const START = "4.500 stop\n"; // skips most of the wait for the first election
const BEGIN = 60000;
const FRAME = 100; // milliseconds
const STYLE = `
	.in-lecture { display: none !important; }
	#hand { position: fixed; z-index: 99; top: 0; left: 0; width: 26px; pointer-events: none; }`;

const browser = await chromium.launch({ executablePath: chromiumPath });
const viewport =
	kind === "preview" ? { width: 1200, height: 630 } : { width: WIDTH, height: HEIGHT };
const page = await browser.newPage({
	viewport,
	colorScheme: kind === "dark" ? "dark" : "light",
	locale: "en-US",
});

async function open(actions) {
	const run = deflateRawSync(CLUSTER + actions).toString("base64url");
	await page.goto(`${pathToFileURL(path).href}#lecture&r=${run}`);
	await page.waitForSelector(".page:not([inert])");
}

if (kind === "preview") {
	await open(PREVIEW);
	await page.waitForFunction(() => document.querySelectorAll("[data-log] .committed").length > 5);
	await page.screenshot({ path: out });
	await browser.close();
	process.exit();
}

await page.addInitScript(() =>
	localStorage.setItem(
		"raftlab-playground-hints",
		'["stop","write","start","knife","heal","past","message","missions"]',
	),
);
await page.clock.install({ time: 0 });
await open(START);
await page.clock.pauseAt(BEGIN); // from now on, only the script advances time

// A screenshot has no mouse pointer, so the page gets a drawn one.
await page.evaluate((css) => {
	const sheet = new CSSStyleSheet(); // the page's policy allows no other style
	sheet.replaceSync(css);
	document.adoptedStyleSheets = [sheet];
	const space = "http://www.w3.org/2000/svg";
	const hand = document.createElementNS(space, "svg");
	const arrow = document.createElementNS(space, "path");
	hand.id = "hand";
	hand.setAttribute("viewBox", "0 0 24 30");
	arrow.setAttribute("d", "M2 2v21l5.5-5 3.6 8.4 4-1.7-3.6-8.2H19z");
	arrow.setAttribute("fill", "#111");
	arrow.setAttribute("stroke", "#fff");
	arrow.setAttribute("stroke-width", "2");
	arrow.setAttribute("stroke-linejoin", "round");
	hand.append(arrow);
	document.body.append(hand);
}, STYLE);

await page.keyboard.press(" "); // a run opens paused

let count = 0;
let hand = { x: WIDTH - 70, y: HEIGHT + 30 };

async function picture(milliseconds = FRAME) {
	const number = String(count).padStart(4, "0");
	const name = join(out, `${number}.png`);
	count++;
	await page.evaluate(({ x, y }) => {
		document.getElementById("hand").style.transform = `translate(${x}px, ${y}px)`;
	}, hand);
	await page.screenshot({ path: name, clip: { x: 0, y: 0, width: WIDTH, height: HEIGHT } });
	console.log(`${name} ${milliseconds}`);
}

async function nextFrame(milliseconds = FRAME) {
	await page.clock.runFor(FRAME);
	await picture(milliseconds);
}

// Records until the headline matches the pattern, and a while longer.
async function until(pattern, longer = 0) {
	do {
		await nextFrame();
	} while (!pattern.test(await page.textContent("#headline")));
	for (let passed = 0; passed < longer; passed += FRAME) await nextFrame();
}

// Sets the speed to a power of two.
function setSpeed(power) {
	return page.evaluate((value) => {
		const speed = document.getElementById("speed");
		speed.value = String(value);
		speed.dispatchEvent(new Event("input"));
	}, power);
}

async function moveTo(x, y, frames = 8) {
	const from = hand;
	for (let i = 1; i <= frames; i++) {
		const share = 1 - (1 - i / frames) ** 2;
		hand = { x: from.x + (x - from.x) * share, y: from.y + (y - from.y) * share };
		await nextFrame();
	}
}

async function click(selector, hold) {
	const box = await page.locator(selector).boundingBox();
	await moveTo(box.x + box.width / 2, box.y + box.height / 2 + 4);
	await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
	await nextFrame(hold);
}

await setSpeed(1);
await until(/asks for votes/);
await until(/leads term/);
await setSpeed(0);
await until(/leads term/, 1700);
const leader = await page.getAttribute('[aria-label*="leader"]', "data-place");
await click(`[data-place="${leader}"]`, 700);
await click('[data-do="do-stop"]', FRAME);
await moveTo(WIDTH - 60, HEIGHT + 30, 6);
await setSpeed(2);
await until(/asks for votes/);
await setSpeed(0);
await until(/leads term/, 1800);
await picture(1500);
await browser.close();
