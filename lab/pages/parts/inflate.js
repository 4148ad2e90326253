// SPDX-License-Identifier: Apache-2.0
// Unpacks data from a link, which may be a decompression bomb.

// format is one of DecompressionStream. Throws a RangeError as soon as the result has more than
// `most` bytes.
export async function inflated(bytes, format, most) {
	const piece = 4096;
	const pieces = Array.from({ length: Math.ceil(bytes.length / piece) }, (_, i) =>
		bytes.subarray(i * piece, (i + 1) * piece),
	);
	// each piece is unpacked whole
	const source = new ReadableStream({
		pull: (out) => (pieces.length ? out.enqueue(pieces.shift()) : out.close()),
	});
	const reader = source.pipeThrough(new DecompressionStream(format)).getReader();
	const parts = [];
	for (let size = 0, part; (part = (await reader.read()).value);) {
		if ((size += part.length) > most) throw new RangeError("the unpacked data is too large");
		parts.push(part);
	}
	return new Blob(parts).arrayBuffer();
}
