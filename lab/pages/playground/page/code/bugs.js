// SPDX-License-Identifier: Apache-2.0
// Catch the bug: modules of a raft.c with a mistake in it, as lab/pages/playground/bugs.py packs
// them.
import { unpacked } from "../../../stage/engine.js";

const PATCH_HEADER_BYTES = 12; // each step of a patch begins with three 32-bit numbers

const packed = JSON.parse(document.getElementById("bugs").textContent);

// A handout may have been made without bugs.
export const hasBugs = packed.bugs.length > 0;

export const isBug = (name) => packed.bugs.some((bug) => bug.name === name);
const bugOf = (name) => packed.bugs.find((bug) => bug.name === name);

// Builds a module from the common base and a patch (lab/pages/playground/patch.py).
function patched(base, patch) {
	const numbers = new DataView(patch.buffer);
	const parts = [];
	let at = 0;
	while (at < patch.length) {
		const size = numbers.getUint32(at, true);
		const start = numbers.getUint32(at + 4, true);
		const fresh = numbers.getUint32(at + 8, true);
		at += PATCH_HEADER_BYTES;
		parts.push(base.subarray(start, start + size), patch.subarray(at, at + fresh));
		at += fresh;
	}
	return new Blob(parts).arrayBuffer();
}

// The finished raft.c, without a mistake.
export function finishedModule() {
	return unpacked(packed.base);
}

export async function bugModule(name) {
	return patched(await finishedModule(), await unpacked(bugOf(name).module));
}

// The solution of a bug: { done, read, changed: [{ function, was: [...], is: [...] }, ...] }.
export async function bugAnswer(name) {
	const bytes = await unpacked(bugOf(name).answer);
	return JSON.parse(new TextDecoder().decode(bytes));
}
