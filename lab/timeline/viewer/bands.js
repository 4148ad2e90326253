// SPDX-License-Identifier: Apache-2.0
// The lanes: each node's role as a band, with its term as text; what is shaded behind them.
import { HALF } from "./kinds.js";
import { lastAtMost } from "./sorted.js";
import { hatch } from "./shapes.js";
import { say } from "./words.js";

const RANK = { "-": 0, F: 1, P: 2, C: 3, L: 4 };

// Which lanes are cut off from the largest group of nodes that can talk both ways.
function groupsOf(run, links) {
	const n = run.ids.length, cut = new Set(links.map(([a, b]) => a * 16 + b));
	const group = new Array(n).fill(-1);
	let groups = 0;
	for (let start = 0; start < n; start++) {
		if (group[start] >= 0)
			continue;
		const open = [start];
		group[start] = groups;
		while (open.length) {
			const a = open.pop();
			for (let b = 0; b < n; b++)
				if (group[b] < 0 && !cut.has(a * 16 + b) && !cut.has(b * 16 + a)) {
					group[b] = groups;
					open.push(b);
				}
		}
		groups++;
	}
	const members = Array.from({ length: groups }, (_, g) => run.ids.filter((_, i) => group[i] === g));
	const largest = members.reduce((best, m, g) => (m.length > members[best].length ? g : best), 0);
	const across = links.length, full = members.reduce((sum, m) => sum + m.length * (n - m.length), 0);
	return { group, members, largest, clean: groups > 1 && across === full };
}

function cutText(run, links) {
	const { members, clean } = groupsOf(run, links);
	if (clean)
		return members.map((m) => m.join(" ")).join("  |  ");
	const cut = new Set(links.map(([a, b]) => `${a} ${b}`)), isBoth = ([a, b]) => cut.has(`${b} ${a}`);
	return links.filter((link) => !isBoth(link) || link[0] < link[1]).map((link) => link.map((place) => run.ids[place]).join(isBoth(link) ? "–" : "→")).join("  ");
}

function drawCuts(c, app, x) {
	const { run, lanes, colours } = app, right = app.view.width;
	for (const cut of run.cuts) {
		const from = Math.max(-1, x(cut.from)), to = Math.min(right + 1, x(cut.to));
		if (to < 0 || from > right)
			continue;
		c.fillStyle = colours["cut-ground"];
		c.fillRect(from, lanes.cutTop, to - from, lanes.bottom - lanes.cutTop);
		const { group, largest } = cut.groups ??= groupsOf(run, cut.links);
		group.forEach((g, i) => {
			if (g !== largest && to - from > 3)
				hatch(c, from, lanes.y[i] - lanes.lane / 2 + 3, to - from, lanes.lane - 6, 9, colours["cut-ground"]);
		});
		c.fillStyle = colours.cut;
		c.fillRect(from, lanes.cutTop + lanes.cutHeight - 4, to - from, 2);
		c.fillRect(from, lanes.cutTop + 3, 1.5, lanes.cutHeight - 5);
		if (to - from > 40) {
			c.save();
			c.beginPath();
			c.rect(from, lanes.cutTop, to - from, lanes.cutHeight);
			c.clip();
			c.font = `11px ${colours.sans}`;
			c.textAlign = "left";
			c.fillText(`${say("cut")}:  ${cut.text ??= cutText(run, cut.links)}`, Math.max(0, from) + 7, lanes.cutTop + 12);
			c.restore();
		}
	}
}

// What lies behind the messages.
export function drawGround(c, app, x) {
	const { run, lanes, colours, chosen } = app;
	if (chosen >= 0) {
		c.fillStyle = colours.sunken;
		c.fillRect(0, lanes.y[chosen] - lanes.lane / 2, app.view.width, lanes.lane);
	}
	drawCuts(c, app, x);
	run.ids.forEach((_, i) => {
		c.fillStyle = colours.rule;
		c.fillRect(0, Math.round(lanes.y[i]), app.view.width, 1);
		eachBand(app, i, x, (band, from, to) => {
			if (band.role === "-" && to - from > 2) {
				c.fillStyle = colours.shade;
				c.fillRect(from, lanes.y[i] - lanes.lane / 2 + 2, to - from, lanes.lane - 4);
			}
		});
	});
}

function eachBand(app, place, x, see) {
	const bands = app.run.bands[place], right = app.view.width;
	let k = Math.max(0, lastAtMost(bands, app.axis.nearest(app.view.left) - 1, "from"));
	for (; k < bands.length; k++) {
		const from = x(bands[k].from), to = x(bands[k].to);
		if (from > right)
			break;
		if (to >= 0)
			see(bands[k], Math.max(from, -20), Math.min(to, right + 20), from);
	}
}

function bandRect(c, app, band, from, to, y) {
	const { colours } = app, half = HALF[band.role], width = Math.max(1, to - from);
	switch (band.role) {
	case "-":
		hatch(c, from, y - half, width, 2 * half, 6, colours.hatch);
		c.setLineDash([3, 3]);
		c.strokeStyle = colours["role-down"];
		c.lineWidth = 1;
		c.strokeRect(from + 0.5, y - half + 0.5, width - 1, 2 * half - 1);
		c.setLineDash([]);
		break;
	case "P":
		c.fillStyle = colours.panel;
		c.fillRect(from, y - half, width, 2 * half);
		c.strokeStyle = colours["role-P"];
		c.lineWidth = 2;
		c.strokeRect(from + 1, y - half + 1, Math.max(0, width - 2), 2 * half - 2);
		break;
	default:
		c.fillStyle = colours[`role-${band.role}`];
		c.fillRect(from, y - half, Math.max(width, 1), 2 * half);
	}
}

function bandText(c, app, band, from, to, y) {
	const room = to - Math.max(from, 0) - 10;
	const long = `${say(`role-${band.role}`)} · ${say("term")} ${band.term}`;
	for (const text of [long, `${say("term")} ${band.term}`, `${say("T")}${band.term}`, `${band.term}`]) {
		if (app.widthOf(text) > room)
			continue;
		c.fillStyle = band.role === "-" ? app.colours.soft : app.colours[`role-${band.role}-ink`];
		const at = Math.max(from, 0) + 5;
		if (band.role === "-") {
			c.fillStyle = app.colours.panel;
			c.fillRect(at - 2, y - 6, app.widthOf(text) + 4, 12);
			c.fillStyle = app.colours.soft;
		}
		c.fillText(text, at, y + 0.5);
		return;
	}
}

export function drawBands(c, app, x) {
	const { run, lanes } = app;
	run.ids.forEach((_, i) => {
		let column = -Infinity, best = null;
		eachBand(app, i, x, (band, from, to) => {
			if (app.hidden.has(`role:${band.role}`))
				return;
			// Of those that share a pixel, the highest in rank is seen.
			if (to - from < 1) {
				if (Math.floor(from) === column && RANK[band.role] <= RANK[best])
					return;
				column = Math.floor(from);
				best = band.role;
			}
			bandRect(c, app, band, from, to - (to - from > 6 ? 1 : 0), lanes.y[i]);
		});
	});
}

// Drawn behind all that stands in the bands, so that nothing strikes them out.
export function drawTerms(c, app, x) {
	const { run, lanes, cursor } = app, at = x(cursor);
	c.font = app.font;
	c.textAlign = "left";
	c.textBaseline = "middle";
	run.ids.forEach((_, i) => eachBand(app, i, x, (band, from, to) => {
		if (to - from <= 14 || app.hidden.has(`role:${band.role}`))
			return;
		// A band that begins at the cursor has its text beside the cursor's ring.
		const hidden = i === run.place[cursor] && Math.abs(at - Math.max(from, 0)) < 14;
		bandText(c, app, band, hidden ? at + (run.failure?.event === cursor ? 14 : 6) : from, to, lanes.y[i]);
	}));
	c.textBaseline = "alphabetic";
}
