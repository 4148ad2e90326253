// SPDX-License-Identifier: Apache-2.0
// Draws the client in the middle of the nodes, with its requests and their answers.
import { groupOf } from "../parts/kinds.js";
import { drawMarker } from "../parts/shapes.js";
import { drawWord } from "./draw_messages.js";

const BOX_WIDTH = 54, BOX_HEIGHT = 30;
const CROWN = 36; // pixels above a node that requests keep clear of

function drawCall(pen, stage, { place, label, share, isAnswer }) {
	const { ring, colours } = stage, spot = ring.spots.get(place), { x, y } = ring.middle;
	if (!spot)
		return;
	const far = Math.hypot(spot.x - x, spot.y - y) || 1, ux = (spot.x - x) / far, uy = (spot.y - y) / far;
	const begin = BOX_HEIGHT / 2 + 14 * Math.abs(ux), end = far - ring.r - CROWN, along = begin + (end - begin) * (isAnswer ? 1 - share : share), at = [x + ux * along, y + uy * along];
	const start = isAnswer ? end : begin;
	pen.line([[x + ux * start, y + uy * start], at], { stroke: colours["kind-prop"], width: 3, alpha: 0.45 });
	drawMarker(pen, { group: groupOf("MsgProp"), answer: isAnswer }, ...at, 8);
	drawWord(pen, stage, label, { x: at[0], y: at[1], line: { ux, uy } }, 8, colours.accent);
}

// calls are the requests and answers in flight. state is the state of the last request.
export function drawClient(pen, stage, { name, calls, state }) {
	const { ring, colours } = stage, { x, y } = ring.middle, words = { fill: colours.ink, align: "center" };
	calls.forEach((call) => drawCall(pen, stage, call));
	pen.box(x - BOX_WIDTH / 2, y - BOX_HEIGHT / 2, BOX_WIDTH, BOX_HEIGHT, { fill: colours.panel, stroke: colours.faint, width: 1.5, corner: 7 });
	pen.text(name, x, y - (state ? 5 : -0.5), { ...words, size: 12, weight: 500 });
	if (state)
		pen.text(state, x, y + 7, { ...words, size: 10.5, weight: 650 });
}
