// SPDX-License-Identifier: Apache-2.0
// A helper of site_browser.mjs and hosts_browser.mjs.

// Waits until the service worker has stored all large files. waitForFunction() can't do that: it takes the promise of an
// async function for a success, and does not ask again.
export async function allKept(page, milliseconds) {
	const end = Date.now() + milliseconds, isKept = () => page.evaluate(async () => {
		const { large } = await (await fetch("files.json")).json();
		return (await Promise.all(Object.entries(large).map(([name, hash]) => caches.match(`${name}?${hash}`)))).every(Boolean);
	});
	while (!await isKept()) {
		if (Date.now() > end)
			throw new Error("the service worker has not stored all files");
		await page.waitForTimeout(1000);
	}
}
