// SPDX-License-Identifier: Apache-2.0
// Starts the service worker (sw.js), which stores the site for offline use.

// On the first visit, the service worker does not control the page yet. The compiler's files should pass through the
// service worker, so that it stores them. updated() is called when a newer version of the page has arrived.
export async function withServiceWorker(updated) {
	const workers = navigator.serviceWorker;
	if (!workers)
		return;
	const before = workers.controller, controlled = new Promise((resolve) => {
		workers.addEventListener("controllerchange", () => {
			resolve();
			if (before)
				updated();
		}, { once: true });
	});
	try {
		await workers.register("sw.js");
		const late = new Promise((resolve) => setTimeout(resolve, 4000));
		if (!workers.controller)
			await Promise.race([controlled, late]);
	} catch { /* a private window, or no https: continue without it */ }
}

// Stores all files of the folder, so that every course works offline. Files that bypassed the service worker, or were
// not needed yet, are fetched when the page is idle.
export async function keepAll() {
	const workers = navigator.serviceWorker;
	if (!workers)
		return;
	if (!workers.controller) // on a slow machine, the compiler can be ready first
		await new Promise((resolve) => workers.addEventListener("controllerchange", resolve, { once: true }));
	const { large } = await (await fetch("files.json")).json();
	for (const [name, hash] of Object.entries(large))
		if (!await caches.match(`${name}?${hash}`))
			await (await fetch(name)).body.pipeTo(new WritableStream());
}
