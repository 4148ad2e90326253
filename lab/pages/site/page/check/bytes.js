// SPDX-License-Identifier: Apache-2.0
// Concatenates arrays of bytes.
export function concatenated(parts) {
	const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
	let at = 0;
	for (const part of parts) {
		all.set(part, at);
		at += part.length;
	}
	return all;
}
