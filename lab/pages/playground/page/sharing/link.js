// SPDX-License-Identifier: Apache-2.0
// A run as a link and as a file.
import { inflated } from "../../../parts/inflate.js";
import { outerSite } from "./address.js";

const MOST_RUN_BYTES = 1000000; // a link can unpack to a thousand times its size

// Packs the run's text for #r= in the address.
export async function packText(text) {
	const deflated = new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"));
	const bytes = new Uint8Array(await new Response(deflated).arrayBuffer());
	const base64 = btoa(String.fromCharCode(...bytes));
	return base64.replace(/\+/g, "-").replace(/\//g, "_").replace(/=+$/, "");
}

// Throws if packed is not a packed text.
export async function unpackText(packed) {
	const base64 = packed.replace(/-/g, "+").replace(/_/g, "/");
	const deflated = Uint8Array.from(atob(base64), (c) => c.charCodeAt(0));
	const bytes = await inflated(deflated, "deflate-raw", MOST_RUN_BYTES);
	return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
}

const ownAddress = () => new URL(outerSite?.url ?? location.href.split("#")[0]);

// Tells who can follow a link to this page: "all", "here" (only this computer), or "nobody"
// (another page has generated and embedded this one).
export function linkReaches() {
	const { protocol, hostname } = ownAddress();
	if (protocol === "file:") return "here";
	if (!/^https?:$/.test(protocol)) return "nobody";
	const isLoopback = /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname);
	return isLoopback ? "here" : "all";
}

export async function linkTo(text) {
	return `${ownAddress()}#r=${await packText(text)}`;
}

// Returns a copy of this page with a run in it. The file shows the run without any address.
export async function pageWith(text) {
	const page = document.documentElement.cloneNode(true);
	for (const made of page.querySelectorAll(".page, #quiz, #reload, #compiler")) made.remove();
	for (const name of page.getAttributeNames()) {
		if (name !== "lang") page.removeAttribute(name);
	}
	page.querySelector("#run").textContent = await packText(text);
	return `<!DOCTYPE html>\n${page.outerHTML}\n`;
}

// The run that came with the page, packed, or "".
export function runInPage() {
	return document.getElementById("run").textContent;
}

// Calls open(text) with a file that is dropped on the page.
export function watchDrops(open) {
	addEventListener("dragover", (event) => event.preventDefault());
	addEventListener("drop", async (event) => {
		event.preventDefault();
		const [file] = event.dataTransfer.files;
		if (file) open(await file.text());
	});
}
