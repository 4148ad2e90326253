// SPDX-License-Identifier: Apache-2.0
// A run as a link and as a file.
import { inflated } from "../../parts/inflate.js";
import { outerSite } from "./address.js";

const MOST_RUN_BYTES = 1000000; // a link can unpack to a thousand times its size

// Packs the run's text for #r= in the address.
export async function packText(text) {
	const bytes = new Uint8Array(
		await new Response(
			new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw")),
		).arrayBuffer(),
	);
	return btoa(String.fromCharCode(...bytes))
		.replace(/\+/g, "-")
		.replace(/\//g, "_")
		.replace(/=+$/, "");
}

// Throws if packed is not a packed text.
export async function unpackText(packed) {
	const bytes = Uint8Array.from(atob(packed.replace(/-/g, "+").replace(/_/g, "/")), (c) =>
		c.charCodeAt(0),
	);
	return new TextDecoder("utf-8", { fatal: true }).decode(
		await inflated(bytes, "deflate-raw", MOST_RUN_BYTES),
	);
}

const ownAddress = () => new URL(outerSite?.url ?? location.href.split("#")[0]);

// Tells who can follow a link to this page: "all", "here" (only this computer), or "nobody"
// (another page has generated and embedded this one).
export function linkReaches() {
	const { protocol, hostname } = ownAddress();
	if (!/^https?:$/.test(protocol)) return protocol === "file:" ? "here" : "nobody";
	return /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname) ? "here" : "all";
}

export async function linkTo(text) {
	return `${ownAddress()}#r=${await packText(text)}`;
}

// Returns a copy of this page with a run in it. The file shows the run without any address.
export async function pageWith(text) {
	const page = document.documentElement.cloneNode(true);
	for (const made of page.querySelectorAll(".page, #quiz, #reload, #compiler")) made.remove();
	for (const { name } of [...page.attributes].filter((attribute) => attribute.name !== "lang")) {
		page.removeAttribute(name);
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
