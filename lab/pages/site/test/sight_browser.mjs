// SPDX-License-Identifier: Apache-2.0
// Finds what a user can't see or read in a window.

export const PROJECTOR = { viewport: { width: 1920, height: 1080 } };
export const WINDOWS = [
	{ viewport: { width: 375, height: 553 }, hasTouch: true }, // a small phone with its bars
	{ viewport: { width: 683, height: 384 } }, // a laptop at 200 %
	{ viewport: { width: 1366, height: 768 } },
	PROJECTOR,
];

// Runs in each page before its scripts. Each canvas remembers the texts of its last picture.
export function recordCanvasTexts() {
	const { prototype } = globalThis.CanvasRenderingContext2D;
	const { clearRect, fillText } = prototype;
	prototype.clearRect = function (...area) {
		this.canvas.texts = [];
		clearRect.apply(this, area);
	};
	prototype.fillText = function (text, ...place) {
		const [, size] = /([\d.]+)px/.exec(this.font);
		this.canvas.texts?.push({ text, size: size * this.getTransform().a });
		fillText.call(this, text, ...place);
	};
}

// Runs in the page. Returns the texts below 11 pixels, in elements and on canvases.
function smallTexts(all) {
	function textsOf(element) {
		if (element.texts) {
			const scale = element.getBoundingClientRect().width / element.width;
			return element.texts.map(({ text, size }) => ({ text, size: size * scale }));
		}
		const own = [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE);
		return [null, "::before", "::after"].map((pseudo) => {
			const { content, fontSize } = getComputedStyle(element, pseudo);
			const [, generated = ""] = /^"(.*)"/.exec(content) ?? [];
			const text = pseudo ? generated : own.map(({ data }) => data).join("");
			return { text, size: parseFloat(fontSize) };
		});
	}

	const visible = all.filter((element) => element.checkVisibility({ visibilityProperty: true }));
	const texts = visible.flatMap(textsOf).filter(({ text }) => /[\p{L}\d]/u.test(text));
	const small = texts.filter(({ size }) => size > 0 && size < 10.95); // a canvas rounds its width
	return small.map(({ text, size }) => `"${text}" has ${size.toFixed(1)} pixels`);
}

// Runs in the page, after its next picture. Returns the selectors that match nothing, or match an
// element that is cut off or covered.
async function outOfSight(selectors) {
	function isWhole(element) {
		const { left, top, right, bottom, width, height } = element.getBoundingClientRect();
		const edges = [
			[left + 2, top + height / 2],
			[right - 2, top + height / 2],
			[left + width / 2, top + 2],
			[left + width / 2, bottom - 2],
		];
		// A timeline's diagram scrolls, and has a margin below its last lane.
		const points = element.matches(".diagram")
			? [[left + width / 2, top + 0.7 * height]]
			: edges;
		return points.every(([x, y]) => {
			// The corner of the tour's text is left free for that button.
			const stack = element.getRootNode().elementsFromPoint(x, y);
			return element.contains(stack.find((found) => !found.closest("#tour-leave")) ?? null);
		});
	}

	await new Promise(requestAnimationFrame);
	await new Promise(requestAnimationFrame); // a change of size is reported with a frame
	const shadows = [...document.querySelectorAll("*")].flatMap(
		({ shadowRoot }) => shadowRoot ?? [],
	);
	return selectors.filter((selector) => {
		const elements = [document, ...shadows].flatMap((root) => [
			...root.querySelectorAll(selector),
		]);
		return !elements.length || !elements.every(isWhole);
	});
}

// The faults of a view. The selectors name its task and its picture.
export async function faultsOf(frame, name, selectors) {
	const hidden = await frame.evaluate(outOfSight, selectors);
	const small = await frame.locator("body *").evaluateAll(smallTexts);
	return [...hidden, ...small.slice(0, 3)].map((fault) => `${name}: ${fault}`);
}

// The same for a view that is slow to reach: it stays open while its window takes each size.
export async function faultsInAllWindows(page, name, selectors) {
	const faults = [];
	for (const { viewport } of WINDOWS) {
		await page.setViewportSize(viewport);
		faults.push(...(await faultsOf(page, `${name} at ${viewport.width}`, selectors)));
	}
	return faults;
}
