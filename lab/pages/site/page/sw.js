// SPDX-License-Identifier: Apache-2.0
// Stores the folder's files, so that the page works offline. It knows the hash of each file, and stores only files that
// match. So it never stores a login page, or half of a folder that is being copied. After the page is published again,
// it fetches only the changed files. saves.js stores the students' code.
const { small, large } = "@FILES@"; // {name: SHA-256} from build.py; small is fetched at once, large on demand
const FILES = { ...small, ...large }, HERE = registration.scope;
const NAME = `raftlab ${HERE} `, KEPT = `${NAME}files`; // several folders may share an origin
const TYPES = { html: "text/html", css: "text/css", js: "text/javascript", json: "application/json", txt: "text/plain" };

// The address has the hash in it, so no cache on the way can answer with an older file.
const addressOf = (name) => `${HERE}${name === "index.html" ? "" : name}?${FILES[name]}`;

function nameOf({ method, url }) {
	const name = url.startsWith(HERE) ? url.slice(HERE.length).replace(/[?#].*/, "") || "index.html" : "";
	return method === "GET" && Object.hasOwn(FILES, name) ? name : null;
}

async function hashOf(bytes) {
	const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
	return Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

// fetched streams a file while it arrives. It stores the file if the hash is right, else the stream ends in an error.
async function fetched(name) {
	const response = await fetch(addressOf(name), { cache: "no-cache" }), parts = [];
	if (!response.ok)
		return response;
	const headers = { "content-type": TYPES[name.split(".").pop()] ?? "application/octet-stream" };
	return new Response(response.body.pipeThrough(new TransformStream({
		transform(part, out) {
			parts.push(part);
			out.enqueue(part);
		},
		async flush() {
			const bytes = await new Blob(parts).arrayBuffer();
			if (await hashOf(bytes) !== FILES[name])
				throw new TypeError(`${name} is not the file that was published`);
			const store = await caches.open(KEPT);
			await store.put(addressOf(name), new Response(bytes, { headers })).catch(() => {}); // if full, retry next time
		},
	})), { headers });
}

async function keptOrFetched(name) {
	return await (await caches.open(KEPT)).match(addressOf(name)) ?? fetched(name);
}

addEventListener("install", (event) => event.waitUntil((async () => {
	await Promise.all(Object.keys(small).map(async (name) => {
		const response = await keptOrFetched(name);
		if (!response.ok)
			throw new TypeError(`${name}: ${response.status}`);
		await response.arrayBuffer();
	}));
	await skipWaiting();
})()));

addEventListener("activate", (event) => event.waitUntil((async () => {
	for (const name of await caches.keys())
		if (name.startsWith(NAME) && name !== KEPT)
			await caches.delete(name);
	const store = await caches.open(KEPT), wanted = new Set(Object.keys(FILES).map(addressOf));
	for (const { url } of await store.keys())
		if (!wanted.has(url))
			await store.delete(url);
	await clients.claim();
})()));

addEventListener("fetch", (event) => {
	const name = nameOf(event.request);
	if (name)
		event.respondWith(keptOrFetched(name));
});
