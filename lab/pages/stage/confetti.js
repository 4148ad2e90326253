// SPDX-License-Identifier: Apache-2.0
// Draws confetti in the shapes of messages when a mission is complete.
import { GROUPS } from "../parts/kinds.js";
import { shapePath } from "../parts/shapes.js";

const PIECES = 90;
const FALL = 2600; // milliseconds

// A pseudo-random number from 0 to 1 for a piece. It is the same in each frame.
const chance = (piece, k) => Math.abs(Math.sin(piece * 127.1 + k * 311.7) * 43758.5453) % 1;

// Returns: whether confetti is still falling.
export function drawConfetti(pen, width, height, age) {
	if (age > FALL) return false;
	for (let i = 0; i < PIECES; i++) {
		const group = i % (GROUPS.length - 1);
		const begins = chance(i, 1) * 0.35;
		const share = (age / FALL - begins) / (1 - begins);
		if (share < 0) continue;
		const x = chance(i, 2) * width + Math.sin(share * 7 + i) * 22;
		const y = -20 + (height + 40) * share ** 1.4;
		const style = { fill: pen.colours.kinds[group], alpha: Math.min(1, 3 * (1 - share)) };
		pen.path((c) => shapePath(c, GROUPS[group].shape, x, y, 5 + 4 * chance(i, 3)), style);
	}
	return true;
}
