// SPDX-License-Identifier: Apache-2.0
// Unpacks data from a link, which may be a decompression bomb.

// DecompressionStream unpacks each chunk whole, so small chunks limit the memory that it takes.
const INFLATE_CHUNK_BYTES = 4096;

function streamOfChunks(bytes) {
	let at = 0;
	return new ReadableStream({
		pull(controller) {
			if (at >= bytes.length) {
				controller.close();
				return;
			}
			controller.enqueue(bytes.subarray(at, at + INFLATE_CHUNK_BYTES));
			at += INFLATE_CHUNK_BYTES;
		},
	});
}

// format is one of DecompressionStream. Throws a RangeError as soon as the result has more than
// `most` bytes.
export async function inflated(bytes, format, most) {
	const reader = streamOfChunks(bytes).pipeThrough(new DecompressionStream(format)).getReader();
	const parts = [];
	let size = 0;
	while (true) {
		const { done, value: part } = await reader.read();
		if (done) break;
		size += part.length;
		if (size > most) throw new RangeError("the unpacked data is too large");
		parts.push(part);
	}
	return new Blob(parts).arrayBuffer();
}
