// SPDX-License-Identifier: Apache-2.0
// Loads files that are stored compressed, because static servers seldom compress. Their names end
// in ".packed": some servers send a ".gz" with a Content-Encoding, and then browsers unpack it
// themselves.

const TYPES = { wasm: "application/wasm", js: "text/javascript", json: "application/json" };

// Not pipeTo(): Chromium can crash the tab if a thread ends while one of its pipes runs.
async function copy(reader, writer, progress) {
	for (let part = await reader.read(); !part.done; part = await reader.read()) {
		progress(part.value.length);
		await writer.write(part.value);
	}
	await writer.close();
}

// Returns the unpacked file as a Response. progress(bytes) reports how much of the packed file has
// arrived. failed() is called if the download breaks off.
export async function unpacked(url, progress = () => {}, ask = fetch, failed = () => {}) {
	const response = await ask(`${url}.packed`);
	if (!response.ok) throw new Error(`${url}: ${response.status}`);
	const gunzip = new DecompressionStream("gzip");
	const writer = gunzip.writable.getWriter();
	copy(response.body.getReader(), writer, progress).catch((error) => {
		failed();
		return writer.abort(error);
	});
	const extension = String(url).split(".").pop();
	const type = TYPES[extension] ?? "application/octet-stream";
	return new Response(gunzip.readable, {
		headers: { "content-type": type },
	});
}
