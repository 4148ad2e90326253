// SPDX-License-Identifier: Apache-2.0
// What happens at a node: ticks of its clock, votes, what it commits, notes; and what
// clients ask.
import { HALF } from "./kinds.js";
import { lastAtMost } from "./sorted.js";
import { crossPath, flagPath } from "./shapes.js";

const UNDER = HALF.L + 8;

// Calls see(item, x, room until the next one in its lane) for those in view.
function eachMark(app, items, x, see) {
	const low = app.axis.nearest(app.view.left) - 1, high = app.axis.nearest(app.view.right) + 1;
	const first = Math.max(0, lastAtMost(items, low, "event")), after = app.run.ids.map(() => Infinity);
	for (let k = lastAtMost(items, high, "event"); k >= first; k--) {
		const item = items[k], at = x(item.event);
		see(item, at, after[item.place] - at);
		after[item.place] = at;
	}
}

function drawTicks(c, app, x) {
	const { run, lanes, axis, view } = app;
	c.beginPath();
	const last = Math.min(axis.nearest(view.right), run.count - 1);
	for (let i = axis.nearest(view.left); i <= last; i++) {
		const half = HALF[run.after[i].role];
		const length = run.quiet[i] ? 4 : 2 * half;
		c.rect(x(i) - 0.5, lanes.y[run.place[i]] + half - length, 1, length);
	}
	c.fillStyle = app.colours.ink;
	c.globalAlpha = 0.28;
	c.fill();
	c.globalAlpha = 1;
}

function pill(c, app, text, x, y, ink, ground) {
	const width = app.widthOf(text) + 20;
	c.fillStyle = ground;
	c.strokeStyle = ink;
	c.lineWidth = 1.3;
	c.beginPath();
	c.roundRect(x - 8, y, width, 15, 4);
	c.fill();
	c.stroke();
	c.beginPath();
	c.moveTo(x - 4, y + 8);
	c.lineTo(x - 1, y + 11);
	c.lineTo(x + 4, y + 4.5);
	c.lineWidth = 1.8;
	c.stroke();
	c.fillStyle = ink;
	c.fillText(text, x + 7, y + 11.5);
}

function drawVotes(c, app, x) {
	const { colours, lanes, run } = app;
	eachMark(app, run.votes, x, (vote, at, room) => {
		const y = lanes.y[vote.place] + UNDER;
		if (room > 22 && !app.crowded) {
			pill(c, app, String(vote.vote), at, y, colours["kind-vote"], colours.panel);
			return;
		}
		c.fillStyle = colours["kind-vote"];
		c.fillRect(at - 1, y, 2, 5);
	});
}

function drawCommits(c, app, x) {
	const { colours, lanes, run } = app;
	const voting = new Set(run.votes.map((v) => v.event));
	c.fillStyle = colours.good;
	eachMark(app, run.commits, x, (commit, at, room) => {
		const y = lanes.y[commit.place] + UNDER + 1, text = String(commit.commit);
		c.beginPath();
		c.moveTo(at, y - 1);
		c.lineTo(at + 4, y + 5);
		c.lineTo(at - 4, y + 5);
		c.closePath();
		c.fill();
		if (room > app.widthOf(text) + 12 && !voting.has(commit.event))
			c.fillText(text, at + 6, y + 8);
	});
}

// A text that was cut to what fits.
function fitText(app, text, room) {
	const short = text.length > 120 ? `${text.slice(0, 120)}…` : text;
	if (app.widthOf(short) <= room)
		return short;
	let n = short.length;
	while (n > 0 && app.widthOf(`${short.slice(0, n)}…`) > room)
		n = Math.floor(n * 0.85);
	return n > 3 ? `${short.slice(0, n)}…` : "";
}

function drawNotes(c, app, x) {
	const { colours, lanes, run } = app;
	eachMark(app, run.notes, x, (note, at, room) => {
		const y = lanes.y[note.place] - HALF.L - 1, text = fitText(app, note.text, Math.min(room - 16, 240));
		if (text && !app.crowded) {
			c.fillStyle = colours.note;
			c.strokeStyle = colours["note-ink"];
			c.lineWidth = 1;
			c.beginPath();
			c.roundRect(at + 4, y - 17, app.widthOf(text) + 10, 16, 3);
			c.fill();
			c.stroke();
			c.fillStyle = colours["note-ink"];
			c.fillText(text, at + 9, y - 5);
			c.beginPath();
			c.moveTo(at, y);
			c.lineTo(at, y - 17);
			c.lineTo(at + 4, y - 17);
			c.lineWidth = 1.6;
			c.stroke();
		} else {
			c.beginPath();
			flagPath(c, at, y);
			c.fillStyle = colours.note;
			c.strokeStyle = colours["note-ink"];
			c.lineWidth = 1.4;
			c.fill();
			c.stroke();
		}
	});
}

function opText(op) {
	if (op.kind === "put")
		return `${op.key}=${op.value}`;
	return op.ret < 0 ? `${op.key}?` : `${op.key}→${op.value || "∅"}`;
}

export function drawClients(c, app) {
	const { run, lanes, colours, view, clients } = app;
	clients.each(view.left, view.right, (i) => {
		const op = run.ops[i], x1 = view.x(clients.begin[i]), x2 = view.x(clients.finish[i]);
		const y = lanes.clientTop + clients.row[i] * lanes.clientRow, height = lanes.clientRow - 3, squeezed = clients.squeezed.has(i);
		if (x2 < -90)
			return;
		const open = op.ret < 0, text = opText(op);
		// One that gets no answer has no end: it is as long as its text, if there is room.
		const wanted = app.crowded ? 4 : app.widthOf(text) + (op.refused ? 24 : 10);
		const width = open ? Math.max(4, Math.min(wanted, view.x(clients.next[i]) - x1 - 4)) : Math.max(3, x2 - x1);
		const colour = colours[op.kind === "put" ? "kind-prop" : "kind-read"];
		c.globalAlpha = app.crowded || squeezed ? 0.5 : 0.22;
		c.fillStyle = colour;
		c.fillRect(x1, squeezed ? y + height : y, width, squeezed ? 2 : height);
		c.globalAlpha = 1;
		if (app.crowded || squeezed)
			return;
		c.strokeStyle = colour;
		c.lineWidth = 1.4;
		c.beginPath();
		c.moveTo(x1 + width, y);
		c.lineTo(x1, y);
		c.lineTo(x1, y + height);
		c.lineTo(x1 + width, y + height);
		if (!open)
			c.lineTo(x1 + width, y);
		c.stroke();
		if (op.refused) {
			c.beginPath();
			crossPath(c, x1 + width - Math.min(width / 2, 9), y + height / 2, 4);
			c.strokeStyle = colours.bad;
			c.lineWidth = 2;
			c.stroke();
		}
		const left = Math.max(x1, 0);
		if (x1 + width - left > app.widthOf(text) + (op.refused ? 20 : 8)) {
			c.fillStyle = colours.ink;
			c.fillText(text, left + 5, y + height - 3.5);
		}
	});
}

export function drawMarks(c, app, x) {
	c.font = app.font;
	c.textAlign = "left";
	if (!app.hidden.has("mark:tick") && app.view.scale * app.axis.end / Math.max(1, app.run.count) > 5)
		drawTicks(c, app, x);
	if (!app.hidden.has("mark:commit") && !app.crowded && app.seen.length < 450)
		drawCommits(c, app, x);
	if (!app.hidden.has("mark:vote"))
		drawVotes(c, app, x);
	if (!app.hidden.has("mark:note"))
		drawNotes(c, app, x);
}
