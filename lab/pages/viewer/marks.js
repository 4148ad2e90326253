// SPDX-License-Identifier: Apache-2.0
// Draws the marks at a node (ticks of its clock, votes, commits, notes), and the requests of
// clients.
import { HALF, LOST } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";
import { drawFlag, lossPath } from "../parts/shapes.js";

const UNDER = HALF.L + 8; // pixels from the middle of a lane to the marks below its band
const NOTE_MOST_CHARACTERS = 120;
const TICK_MARKS_LEAST_PX = 5; // per event
const COMMIT_MARKS_MOST_ARROWS = 450;

const write = (pen, text, x, y, fill) => pen.text(text, x, y, { fill, baseline: "alphabetic" });

// Calls see(item, x, room until the next item in its lane) for each visible item.
function eachMark(app, items, x, see) {
	const low = app.axis.nearest(app.view.left) - 1;
	const high = app.axis.nearest(app.view.right) + 1;
	const first = Math.max(0, lastAtMost(items, low, "event"));
	const after = app.run.ids.map(() => Infinity);
	for (let k = lastAtMost(items, high, "event"); k >= first; k--) {
		const item = items[k];
		const at = x(item.event);
		see(item, at, after[item.place] - at);
		after[item.place] = at;
	}
}

function drawTicks(pen, { run, lanes, axis, view }, x) {
	const last = Math.min(axis.nearest(view.right), run.count - 1);
	const trace = (c) => {
		for (let i = axis.nearest(view.left); i <= last; i++) {
			const half = HALF[run.after[i].role];
			const length = run.quiet[i] ? 4 : 2 * half;
			c.rect(x(i) - 0.5, lanes.y[run.place[i]] + half - length, 1, length);
		}
	};
	pen.path(trace, { fill: pen.colours.ink, alpha: 0.28 });
}

export function drawVotes(pen, app, x) {
	const { colours, lanes, run } = app;
	const stroke = colours["kind-vote"];
	eachMark(app, run.votes, x, (vote, at, space) => {
		const y = lanes.y[vote.place] + UNDER;
		const label = run.votesUpTo(vote).join(", ");
		const width = pen.widthOf(label) + 20;
		if (space <= width + 2 || app.crowded) {
			pen.box(at - 1, y, 2, 5, { fill: stroke });
			return;
		}
		pen.box(at - 8, y, width, 15, {
			fill: colours.panel,
			stroke,
			width: 1.3,
			corner: 4,
		});
		const checkMark = [
			[at - 4, y + 8],
			[at - 1, y + 11],
			[at + 4, y + 4.5],
		];
		pen.line(checkMark, { stroke, width: 1.8 });
		write(pen, label, at + 7, y + 11.5, stroke);
	});
}

function drawCommits(pen, app, x) {
	const { colours, lanes, run } = app;
	const voting = new Set(run.votes.map((v) => v.event));
	eachMark(app, run.commits, x, ({ place, event, commit }, at, space) => {
		const y = lanes.y[place] + UNDER + 1;
		const triangle = [
			[at, y - 1],
			[at + 4, y + 5],
			[at - 4, y + 5],
		];
		pen.line(triangle, { fill: colours.good });
		if (space > pen.widthOf(commit) + 12 && !voting.has(event)) {
			write(pen, commit, at + 6, y + 8, colours.good);
		}
	});
}

// Shortens a text to fit the room.
function fitText(pen, text, space) {
	const cutAt = (length) => `${text.slice(0, length)}…`;
	const short = text.length > NOTE_MOST_CHARACTERS ? cutAt(NOTE_MOST_CHARACTERS) : text;
	if (pen.widthOf(short) <= space) return short;

	let length = short.length;
	do {
		length = Math.floor(length * 0.85);
	} while (length > 0 && pen.widthOf(cutAt(length)) > space);
	return length > 3 ? cutAt(length) : "";
}

function drawNotes(pen, app, x) {
	const { note: fill, "note-ink": stroke } = app.colours;
	eachMark(app, app.run.notes, x, (note, at, space) => {
		const y = app.lanes.y[note.place] - HALF.L - 1;
		const text = app.crowded ? "" : fitText(pen, note.text, Math.min(space - 16, 240));
		if (!text) {
			drawFlag(pen, at, y, 1.4);
			return;
		}
		pen.box(at + 4, y - 17, pen.widthOf(text) + 10, 16, { fill, stroke, corner: 3 });
		write(pen, text, at + 9, y - 5, stroke);
		const pole = [
			[at, y],
			[at, y - 17],
			[at + 4, y - 17],
		];
		pen.line(pole, { stroke, width: 1.6 });
	});
}

function opText(op) {
	if (op.kind === "put") return `${op.key}=${op.value}`;
	if (op.ret < 0) return `${op.key}?`;
	const value = op.value || "∅";
	return `${op.key}→${value}`;
}

// A request without an answer has no end. Its box is as wide as its text, if there is room.
function opBoxWidth(pen, { run, view, clients, crowded }, i) {
	const op = run.ops[i];
	const left = view.x(clients.begin[i]);
	if (op.ret >= 0) return Math.max(3, view.x(clients.finish[i]) - left);
	if (crowded) return 4;

	const padding = op.refused ? 24 : 10;
	const room = view.x(clients.next[i]) - left - 4;
	return Math.max(4, Math.min(pen.widthOf(opText(op)) + padding, room));
}

function drawOpBox(pen, app, i) {
	const { run, lanes, colours, view, clients } = app;
	const op = run.ops[i];
	const left = view.x(clients.begin[i]);
	const top = lanes.clientTop + clients.row[i] * lanes.clientRow;
	const width = opBoxWidth(pen, app, i);
	const height = lanes.clientRow - 3;
	const right = left + width;
	const bottom = top + height;
	const colour = colours[op.kind === "put" ? "kind-prop" : "kind-read"];

	if (clients.squeezed.has(i)) {
		pen.box(left, bottom, width, 2, { fill: colour, alpha: 0.5 });
		return;
	}
	if (app.crowded) {
		pen.box(left, top, width, height, { fill: colour, alpha: 0.5 });
		return;
	}

	// Without an answer, the outline stays open on the right.
	const outline = [
		[right, top],
		[left, top],
		[left, bottom],
		[right, bottom],
	];
	if (op.ret >= 0) outline.push([right, top]);
	pen.box(left, top, width, height, { fill: colour, alpha: 0.22 });
	pen.line(outline, { stroke: colour, width: 1.4 });

	if (op.refused) {
		const cross = (c) => lossPath(c, LOST, right - Math.min(width / 2, 9), top + height / 2, 4);
		pen.path(cross, { stroke: colours.bad, width: 2 });
	}

	const text = opText(op);
	const visibleLeft = Math.max(left, 0);
	const padding = op.refused ? 20 : 8;
	if (right - visibleLeft > pen.widthOf(text) + padding) {
		write(pen, text, visibleLeft + 5, bottom - 3.5, colours.ink);
	}
}

export function drawClients(pen, app) {
	const { view, clients } = app;
	clients.each(view.left, view.right, (i) => {
		const isOutOfSight = view.x(clients.finish[i]) < -90;
		if (!isOutOfSight) drawOpBox(pen, app, i);
	});
}

export function drawMarks(pen, app, x) {
	const shows = (mark) => !app.hidden.has(`mark:${mark}`);
	const pixelsPerEvent = (app.view.scale * app.axis.end) / Math.max(1, app.run.count);
	const hasFewArrows = !app.crowded && app.seen.length < COMMIT_MARKS_MOST_ARROWS;

	if (shows("tick") && pixelsPerEvent > TICK_MARKS_LEAST_PX) drawTicks(pen, app, x);
	if (shows("commit") && hasFewArrows) drawCommits(pen, app, x);
	if (shows("vote")) drawVotes(pen, app, x);
	if (shows("note")) drawNotes(pen, app, x);
}
