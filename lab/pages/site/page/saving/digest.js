// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Names a text in a stored record, without a copy of it.

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/**
 * A short number that changes with the text (FNV-1a).
 * @param {string} text
 */
export function digest(text) {
	let hash = FNV_OFFSET;
	for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_PRIME);
	return hash;
}
