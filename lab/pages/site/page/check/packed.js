// SPDX-License-Identifier: Apache-2.0
// Loads files that are stored compressed, because static servers seldom compress. Their names end
// in ".packed": some servers send a ".gz" with a Content-Encoding, and then browsers unpack it
// themselves.

const TYPES = { wasm: "application/wasm", js: "text/javascript", json: "application/json" };

// Returns the unpacked file as a Response. progress(bytes) reports how much of the packed file has
// arrived. failed() is called if the download breaks off.
export async function unpacked(url, progress = () => {}, ask = fetch, failed = () => {}) {
	const response = await ask(`${url}.packed`);
	if (!response.ok) throw new Error(`${url}: ${response.status}`);
	const counter = new TransformStream({
		transform(part, controller) {
			progress(part.length);
			controller.enqueue(part);
		},
	});
	response.body.pipeTo(counter.writable).catch(failed);
	const extension = String(url).split(".").pop();
	const type = TYPES[extension] ?? "application/octet-stream";
	return new Response(counter.readable.pipeThrough(new DecompressionStream("gzip")), {
		headers: { "content-type": type },
	});
}
