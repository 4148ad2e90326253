// SPDX-License-Identifier: Apache-2.0
// Draws the marks at a node (ticks of its clock, votes, commits, notes), and the requests of
// clients.
import { HALF, LOST } from "../parts/kinds.js";
import { lastAtMost } from "../parts/sorted.js";
import { drawFlag, lossPath } from "../parts/shapes.js";

const UNDER = HALF.L + 8;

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
	pen.path(
		(c) => {
			for (let i = axis.nearest(view.left); i <= last; i++) {
				const half = HALF[run.after[i].role];
				const length = run.quiet[i] ? 4 : 2 * half;
				c.rect(x(i) - 0.5, lanes.y[run.place[i]] + half - length, 1, length);
			}
		},
		{ fill: pen.colours.ink, alpha: 0.28 },
	);
}

export function drawVotes(pen, app, x) {
	const { colours, lanes, run } = app;
	const stroke = colours["kind-vote"];
	eachMark(app, run.votes, x, ({ place, vote }, at, space) => {
		const y = lanes.y[place] + UNDER;
		if (space <= 22 || app.crowded) {
			pen.box(at - 1, y, 2, 5, { fill: stroke });
			return;
		}
		pen.box(at - 8, y, pen.widthOf(vote) + 20, 15, {
			fill: colours.panel,
			stroke,
			width: 1.3,
			corner: 4,
		});
		pen.line(
			[
				[at - 4, y + 8],
				[at - 1, y + 11],
				[at + 4, y + 4.5],
			],
			{ stroke, width: 1.8 },
		);
		write(pen, vote, at + 7, y + 11.5, stroke);
	});
}

function drawCommits(pen, app, x) {
	const { colours, lanes, run } = app;
	const voting = new Set(run.votes.map((v) => v.event));
	eachMark(app, run.commits, x, ({ place, event, commit }, at, space) => {
		const y = lanes.y[place] + UNDER + 1;
		pen.line(
			[
				[at, y - 1],
				[at + 4, y + 5],
				[at - 4, y + 5],
			],
			{ fill: colours.good },
		);
		if (space > pen.widthOf(commit) + 12 && !voting.has(event)) {
			write(pen, commit, at + 6, y + 8, colours.good);
		}
	});
}

// Shortens a text to fit the room.
function fitText(pen, text, space) {
	const short = text.length > 120 ? `${text.slice(0, 120)}…` : text;
	if (pen.widthOf(short) <= space) return short;
	let n = short.length;
	while (n > 0 && pen.widthOf(`${short.slice(0, n)}…`) > space) n = Math.floor(n * 0.85);
	return n > 3 ? `${short.slice(0, n)}…` : "";
}

function drawNotes(pen, app, x) {
	const { note: fill, "note-ink": stroke } = app.colours;
	eachMark(app, app.run.notes, x, (note, at, space) => {
		const y = app.lanes.y[note.place] - HALF.L - 1;
		const text = !app.crowded && fitText(pen, note.text, Math.min(space - 16, 240));
		if (!text) {
			drawFlag(pen, at, y, 1.4);
			return;
		}
		pen.box(at + 4, y - 17, pen.widthOf(text) + 10, 16, { fill, stroke, corner: 3 });
		write(pen, text, at + 9, y - 5, stroke);
		pen.line(
			[
				[at, y],
				[at, y - 17],
				[at + 4, y - 17],
			],
			{ stroke, width: 1.6 },
		);
	});
}

function opText(op) {
	if (op.kind === "put") return `${op.key}=${op.value}`;
	return op.ret < 0 ? `${op.key}?` : `${op.key}→${op.value || "∅"}`;
}

export function drawClients(pen, app) {
	const { run, lanes, colours, view, clients } = app;
	clients.each(view.left, view.right, (i) => {
		const op = run.ops[i];
		const x1 = view.x(clients.begin[i]);
		const x2 = view.x(clients.finish[i]);
		const y = lanes.clientTop + clients.row[i] * lanes.clientRow;
		const height = lanes.clientRow - 3;
		const squeezed = clients.squeezed.has(i);
		if (x2 < -90) return;
		const open = op.ret < 0;
		const text = opText(op);
		// A request without an answer has no end. It is as long as its text, if there is room.
		const wanted = app.crowded ? 4 : pen.widthOf(text) + (op.refused ? 24 : 10);
		const width = open
			? Math.max(4, Math.min(wanted, view.x(clients.next[i]) - x1 - 4))
			: Math.max(3, x2 - x1);
		const colour = colours[op.kind === "put" ? "kind-prop" : "kind-read"];
		const isPlain = app.crowded || squeezed;
		pen.box(x1, squeezed ? y + height : y, width, squeezed ? 2 : height, {
			fill: colour,
			alpha: isPlain ? 0.5 : 0.22,
		});
		if (isPlain) return;
		const left = Math.max(x1, 0);
		const right = x1 + width;
		const corners = [
			[right, y],
			[x1, y],
			[x1, y + height],
			[right, y + height],
		];
		pen.line(open ? corners : [...corners, corners[0]], { stroke: colour, width: 1.4 });
		if (op.refused) {
			pen.path((c) => lossPath(c, LOST, right - Math.min(width / 2, 9), y + height / 2, 4), {
				stroke: colours.bad,
				width: 2,
			});
		}
		if (right - left > pen.widthOf(text) + (op.refused ? 20 : 8)) {
			write(pen, text, left + 5, y + height - 3.5, colours.ink);
		}
	});
}

export function drawMarks(pen, app, x) {
	if (
		!app.hidden.has("mark:tick") &&
		(app.view.scale * app.axis.end) / Math.max(1, app.run.count) > 5
	) {
		drawTicks(pen, app, x);
	}
	if (!app.hidden.has("mark:commit") && !app.crowded && app.seen.length < 450) {
		drawCommits(pen, app, x);
	}
	if (!app.hidden.has("mark:vote")) drawVotes(pen, app, x);
	if (!app.hidden.has("mark:note")) drawNotes(pen, app, x);
}
