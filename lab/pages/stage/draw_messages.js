// SPDX-License-Identifier: Apache-2.0
// Draws messages in flight, with labels on the important ones, and messages that don't arrive.
import { ARRIVED, CUT, DOWN, LOST } from "../parts/kinds.js";
import { drawMarker, lossPath } from "../parts/shapes.js";
import { say } from "../parts/words.js";
import { captionDrop, pointOn } from "./ring.js";

const ASIDE = 7; // pixels: messages in both directions pass beside each other
const LABEL_SHARES = [0.5, 0.75, 0.25, 0.9, 0.1]; // fractions of an arrow at which a label may stand
const AT_HOME = 0.16; // fraction of the way in which a label would hide the sender
const MOST_WORDS = 14; // with more messages in flight, none gets a label

// The styles of important and of routine messages. Lengths are in pixels.
const IMPORTANT_MESSAGE_STYLE = { radius: 9.5, tail: 46, width: 3, alpha: 0.45 };
const ROUTINE_MESSAGE_STYLE = { radius: 5.5, tail: 20, width: 1.5, alpha: 0.3 };

// Where a message is: { x, y, line }, or null if one of its ends is not on the stage.
function placeOf(ring, { from, to }, share) {
	const line = ring.line(from, to, ASIDE);
	if (!line) return null;
	const [x, y] = pointOn(line, share);
	return { x, y, line };
}

const covers = (a, b) =>
	a.left < b.left + b.width &&
	b.left < a.left + a.width &&
	a.top < b.top + b.height &&
	b.top < a.top + a.height;

// The two boxes that a label of this size can take. The box on the message's side comes first.
function messageLabelBoxes(stage, { at, r }, width, height) {
	const { x, y, line } = at;
	const boxAt = (wantedLeft, top) => {
		const left = Math.max(2, Math.min(stage.width - width - 2, wantedLeft));
		return { left, top, width, height };
	};

	const isFlat = Math.abs(line.ux) > 0.8;
	if (isFlat) {
		const below = boxAt(x - width / 2, y + r + 3);
		const above = boxAt(x - width / 2, y - r - 3 - height);
		return line.ux < 0 ? [above, below] : [below, above];
	}
	const left = boxAt(x - r - 5 - width, y - height / 2);
	const right = boxAt(x + r + 5, y - height / 2);
	return line.uy > 0 ? [left, right] : [right, left];
}

// Whether a label can lie on its arrow, and leave both ends in sight. r is 0 only for an arrow.
function fitsOnArrow({ r, at: { line } }, width, height) {
	if (r > 0) return false;
	const covered = Math.min(width / Math.abs(line.ux), height / Math.abs(line.uy));
	return Math.hypot(line.x2 - line.x1, line.y2 - line.y1) > 1.25 * covered + 30;
}

// Draws a label beside the link, on the message's side if there is room, else on the other side.
// The label is left out if it would cover a node, another text or an important message.
export function drawWord(pen, stage, label) {
	const { ring, colours, words } = stage;
	const { text, colour } = label;
	const font = {
		fill: colour,
		size: Math.max(12, ring.leastWord, Math.round(ring.r * 0.29)),
		weight: 650,
	};
	const width = pen.widthOf(text, font) + 10;
	const height = font.size + 5;

	const sides = messageLabelBoxes(stage, label, width, height);
	if (fitsOnArrow(label, width, height)) {
		sides.unshift({
			left: label.at.x - width / 2,
			top: label.at.y - height / 2,
			width,
			height,
		});
	}
	for (const share of label.otherShares ?? []) {
		const { line } = label.at;
		const [x, y] = pointOn(line, share);
		sides.push(...messageLabelBoxes(stage, { ...label, at: { x, y, line } }, width, height));
	}
	const taken = [...words, ...ring.boxes()];
	const box = sides.find((side) => !taken.some((other) => covers(side, other)));
	if (!box) return;

	words.push(box);
	pen.box(box.left, box.top, width, height, { fill: colours.panel, alpha: 0.92, corner: 5 });
	pen.text(text, box.left + 5, box.top + height / 2 + 0.5, font);
}

function drawOne(pen, stage, { number, m, share, stillShare = 0.6 }, loud, word) {
	const { ring, colours, still } = stage;
	const at = placeOf(ring, m, still ? stillShare : share);
	const colour = colours.kinds[m.group];
	if (!at) return;

	const style = loud ? IMPORTANT_MESSAGE_STYLE : ROUTINE_MESSAGE_STYLE;
	const scale = ring.r > 30 ? Math.max(1, ring.r / 50) : 0.8;
	const r = style.radius * scale;
	const tail = Math.min(style.tail, Math.hypot(at.x - at.line.x1, at.y - at.line.y1));
	const tailEnd = [at.x - at.line.ux * tail, at.y - at.line.uy * tail];
	const dash = m.copy ? [5, 4] : [];
	pen.line([tailEnd, [at.x, at.y]], {
		stroke: colour,
		width: style.width,
		alpha: style.alpha,
		dash,
	});
	if (stage.chosen?.message === number || stage.pointed?.message === number) {
		pen.circle(at.x, at.y, r + 8, { stroke: colours.accent, width: 3 });
	}
	drawMarker(pen, m, at.x, at.y, r);

	stage.hits.push({ number, x: at.x, y: at.y });
	if (loud) stage.words.push({ left: at.x - r, top: at.y - r, width: 2 * r, height: 2 * r });
	if (word && share > AT_HOME) stage.labels.push({ text: word, at, r, colour });
}

export function drawFlying(pen, stage, flying) {
	const { scene } = stage;
	const important = flying.filter(({ m }) => scene.matters(m));
	const hasLabels = !stage.isSmall && important.length <= MOST_WORDS;
	for (const one of flying) {
		const loud = scene.matters(one.m);
		const word = loud && hasLabels ? scene.wordOf(one.m) : "";
		drawOne(pen, stage, one, loud, word);
	}
}

// Draws an arrow along a line of the ring.
export function drawStageArrow(pen, { r }, { x1, y1, x2, y2, ux, uy }, colour) {
	const width = Math.max(2, r * 0.06);
	const style = { stroke: colour, width, round: true };
	const tip = [x2, y2];
	const barb = (aside) => [
		x2 - width * (4 * ux + aside * uy),
		y2 - width * (4 * uy - aside * ux),
	];
	pen.line([[x1, y1], tip], style);
	pen.line([barb(2.4), tip, barb(-2.4)], style);
}

// Draws the way of the vote that a node should not have sent.
export function drawSecondVote(pen, stage, vote) {
	const at = vote && placeOf(stage.ring, vote.m, 0.5);
	const colour = stage.colours.bad;
	if (!at) return;
	drawStageArrow(pen, stage.ring, at.line, colour);
	if (!stage.isSmall) stage.labels.push({ text: say("says-again"), at, r: 9, colour });
}

function colourAtRest(colours, { answer, group, x }) {
	if (!answer) return colours.kinds[group];
	return x.reject ? colours.bad : colours.good;
}

// Draws each message as an arrow. A message that met a cut, or was lost, ends there with a cross.
// An arrow with isTwoWay leaves room for one in the other direction. With clearsCaption, an
// arrow from below ends before the word under its node. With needsWord, a label that has no room
// moves along its arrow.
export function drawArrowsAtRest(pen, stage, messages) {
	const { ring, colours, scene } = stage;
	for (const m of messages) {
		const line = ring.line(m.from, m.to, m.isTwoWay ? ASIDE : 0);
		const colour = colourAtRest(colours, m);
		if (m.delivery !== ARRIVED) {
			const size = Math.max(4, ring.r * 0.13);
			const share = m.delivery === CUT ? stage.scarOf(m.from, m.to) : reached(stage, m);
			const [x, y] = pointOn(line, share);
			const end = [x - 2.5 * size * line.ux, y - 2.5 * size * line.uy];
			pen.line([pointOn(line, 0), end], { stroke: colour, width: 2, alpha: 0.6 });
			pen.path((c) => lossPath(c, LOST, ...end, size), { stroke: colours.bad, width: 3 });
			stage.words.push({
				left: end[0] - size,
				top: end[1] - size,
				width: 2 * size,
				height: 2 * size,
			});
			if (m.needsWord) {
				const label = { text: scene.wordOf(m), at: { x, y, line }, r: 2 * size, colour };
				stage.labels.push({ ...label, otherShares: LABEL_SHARES });
			}
			continue;
		}

		// An arrow from above ends before the leader's crown.
		const meetsCrown = scene.nodes[m.to].view.role === "L" && line.uy > 0.8;
		if (meetsCrown) {
			line.x2 -= 0.6 * ring.r * line.ux;
			line.y2 -= 0.6 * ring.r * line.uy;
		}
		const meetsCaption = m.clearsCaption && line.y1 - line.y2 > 3 * captionDrop(ring.r);
		if (meetsCaption && line.uy < -0.8) {
			line.x2 -= captionDrop(ring.r) * line.ux;
			line.y2 += captionDrop(ring.r);
		}
		drawStageArrow(pen, ring, line, colour);
		// The arrows meet at one node, so their other ends have more room for labels.
		const [x, y] = pointOn(line, m.answer ? 0.4 : 0.6);
		const r = m.isTwoWay ? 1 : 0;
		const otherShares = m.needsWord ? LABEL_SHARES : [];
		stage.labels.push({ text: scene.wordOf(m), at: { x, y, line }, r, colour, otherShares });
	}
}

const MEETS = 0.45; // fraction of its visible time that a message takes to reach a cut

// How far a lost message travelled.
function reached(stage, m) {
	if (m.delivery === CUT) return stage.scarOf(m.from, m.to) - 0.04;
	if (m.delivery === DOWN) return 0.97;
	const wholeFlight = Math.max(1, (m.due || m.arrived) - m.sent);
	const share = (m.arrived - m.sent) / wholeFlight;
	return Math.min(0.95, Math.max(0.05, share));
}

export function drawLost(pen, stage, lost) {
	for (const { m, age } of lost) {
		const flies = m.delivery === CUT && age < MEETS;
		const progress = flies ? age / MEETS : 1;
		const at = placeOf(stage.ring, m, reached(stage, m) * progress);
		if (!at) continue;

		const alpha = m.delivery === CUT ? (1 - age) / (1 - MEETS) : 1 - age;
		const r = m.delivery === CUT ? 7 : 8;
		if (flies) {
			drawMarker(pen, m, at.x, at.y, stage.scene.matters(m) ? 8 : 5);
		} else {
			pen.path((c) => lossPath(c, m.delivery, at.x, at.y, r, at.line.ux, at.line.uy), {
				stroke: stage.colours.bad,
				width: 3,
				alpha,
			});
		}
	}
}
