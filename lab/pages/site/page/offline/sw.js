// SPDX-License-Identifier: Apache-2.0
// Stores the folder's files, so that the page works offline. It knows the hash of each file, and
// stores only files that match. So it never stores a login page, or half of a folder that is being
// copied. On a first visit, it fetches only what the page asks for. After the page is published
// again, it fetches only the changed files. saves.js stores the students' code.

// {name: SHA-256}, from build.py. An update needs the small files before it begins.
const { small, large } = "@FILES@";
// {name: stamp} of the HTML files, and the text of index.html, from html_pages.py.
const { stamps, indexText } = "@PAGES@";
const FILES = { ...small, ...large };
const HERE = registration.scope;
const NAME = `raftlab ${HERE} `;
const KEPT = `${NAME}files`; // several folders may share an origin
const TYPES = {
	html: "text/html",
	css: "text/css",
	js: "text/javascript",
	json: "application/json",
	txt: "text/plain",
};
const INDEX = "index.html";
const MISSING = "missing.json"; // not a file: the names of the files that are not stored yet
const COMPILER = /^(clang|python)\//; // the page asks for these files only through this worker
const LONGEST_EVENT_MS = 240000; // browsers end a service worker whose event takes five minutes

const plainAddressOf = (name) => (name === INDEX ? HERE : HERE + name);
// This address has the hash in it, so no cache on the way can answer with an older file.
const addressOf = (name) => `${plainAddressOf(name)}?${FILES[name]}`;
const typeOf = (name) => TYPES[name.split(".").pop()];
const responseOf = (name, body) =>
	new Response(body, { headers: { "content-type": typeOf(name) ?? "application/octet-stream" } });

async function stored(name) {
	const cache = await caches.open(KEPT);
	return cache.match(addressOf(name));
}

// If the storage is full, the next request tries again.
async function store(name, body) {
	const cache = await caches.open(KEPT);
	await cache.put(addressOf(name), responseOf(name, body)).catch(() => {});
}

function hasStamp(name, bytes) {
	if (!stamps[name]) return false;
	return new TextDecoder().decode(bytes).includes(stamps[name]);
}

async function hashOf(bytes) {
	const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
	return Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

// Stores the bytes if they are the published file, and returns whether they are. Hosts add lines to
// HTML, or minify it. So a page only needs the stamp that stands at its end.
async function storeIfRight(name, bytes) {
	const hash = await hashOf(bytes);
	const isRight = hash === FILES[name] || hasStamp(name, bytes);
	if (isRight) await store(name, bytes);
	return isRight;
}

// Stores the file as the page has loaded it without this worker, from the browser's cache. cache is
// a cache mode of fetch(). WebKit may ask the server instead. Returns: whether the file was there,
// and right.
async function storeCopy(name, cache = "only-if-cached") {
	let bytes;
	try {
		const response = await fetch(plainAddressOf(name), { cache, mode: "same-origin" });
		if (!response.ok) return false;
		bytes = await response.arrayBuffer();
	} catch {
		return false;
	}
	return storeIfRight(name, bytes);
}

// Passes a file on while it arrives, and stores it if the hash is right. A text may have a wrong
// hash, because the teacher may have edited it. The stream of any other file then ends in an error.
function storingStream(name) {
	const parts = [];
	return new TransformStream({
		transform(part, out) {
			parts.push(part);
			out.enqueue(part);
		},
		async flush() {
			const bytes = await new Blob(parts).arrayBuffer();
			const isRight = await storeIfRight(name, bytes);
			const isText = Boolean(typeOf(name));
			if (!isRight && !isText) {
				throw new TypeError(`${name} is not the file that was published`);
			}
		},
	});
}

// Gets a file from the storage, or else from the browser's cache, or else from the host.
async function fetched(name) {
	let found = await stored(name);
	if (!found && !COMPILER.test(name)) {
		const isCopied = await storeCopy(name);
		if (isCopied) found = await stored(name);
	}
	if (found) return found;

	const response = await fetch(addressOf(name), { cache: "no-cache" });
	if (!response.ok) return response;
	return responseOf(name, response.body.pipeThrough(storingStream(name)));
}

const arriving = new Map(); // by name: {response, ended} of each file that is being fetched

// All requests for a file share one download. It goes on if they are cancelled, because a reload
// will ask for the file again.
async function storedOrFetched(name, event) {
	const found = await stored(name);
	if (found) return found;
	if (!arriving.has(name)) {
		const response = fetched(name);
		const ended = response.then((begun) => begun.clone().body?.pipeTo(new WritableStream()));
		arriving.set(name, {
			response,
			ended: ended.catch(() => {}).then(() => arriving.delete(name)),
		});
	}
	const { response, ended } = arriving.get(name);
	const timeout = new Promise((resolve) => setTimeout(resolve, LONGEST_EVENT_MS));
	event.waitUntil(Promise.race([ended, timeout]));
	return (await response).clone();
}

async function install(name, isUpdate, event) {
	if (await stored(name)) return;
	if (name === INDEX) {
		// Both attempts may fail, because this worker has its own copy.
		const isCopied = await storeCopy(name);
		if (!isCopied && isUpdate) await storeCopy(name, "no-cache");
		return;
	}
	const response = await storedOrFetched(name, event);
	const hash = await hashOf(await response.arrayBuffer());
	if (hash !== FILES[name]) {
		throw new TypeError(`${name} is not the file that was published`);
	}
}

// If an update fails, the older worker stays, and offline.js reports that. A first visit checks
// only one script, which the page has loaded: if the host changes all scripts, no update could
// succeed, so the page works without this worker.
addEventListener("install", (event) => {
	const isUpdate = Boolean(registration.active);
	const names = isUpdate ? Object.keys(small) : [INDEX, "offline.js"];
	const installed = Promise.all(names.map((name) => install(name, isUpdate, event)));
	event.waitUntil(installed.then(() => skipWaiting()));
});

// Deletes the files of older versions, and takes control of the open pages.
async function activate() {
	for (const name of await caches.keys()) {
		if (name.startsWith(NAME) && name !== KEPT) await caches.delete(name);
	}
	const cache = await caches.open(KEPT);
	const wanted = new Set(Object.keys(FILES).map(addressOf));
	for (const { url } of await cache.keys()) {
		if (!wanted.has(url)) await cache.delete(url);
	}
	await clients.claim();
}

addEventListener("activate", (event) => event.waitUntil(activate()));

// After a forced reload, the page has no service worker, and asks for this one.
addEventListener("message", (event) => event.waitUntil(clients.claim()));

// index.html opens at once: as the host has served it last, or else as it was built. The host's
// changes show at the next visit.
async function index(event) {
	const found = await stored(INDEX);
	event.waitUntil(storeCopy(INDEX, "no-cache"));
	return found ?? responseOf(INDEX, indexText);
}

async function missing() {
	const cache = await caches.open(KEPT);
	const requests = await cache.keys();
	const addresses = new Set(requests.map(({ url }) => url));
	const isMissing = (name) => name !== INDEX && !addresses.has(addressOf(name));
	return responseOf(MISSING, JSON.stringify(Object.keys(FILES).filter(isMissing)));
}

addEventListener("fetch", (event) => {
	const { method, url } = event.request;
	const [, path, query] = /^([^?#]*)([^#]*)/.exec(url.slice(HERE.length));
	const name = path || INDEX;
	if (method !== "GET" || !url.startsWith(HERE)) return;
	if (query === "?login") return; // updates.js leads to the host's login page

	if (name === MISSING) {
		event.respondWith(missing());
	} else if (Object.hasOwn(FILES, name)) {
		event.respondWith(name === INDEX ? index(event) : storedOrFetched(name, event));
	}
});
