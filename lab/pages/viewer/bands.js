// SPDX-License-Identifier: Apache-2.0
// The lanes: each node's role as a band, with its term as text, and the shading behind the bands.
import { lastAtMost } from "../parts/sorted.js";
import { drawBand, roleColours } from "../parts/shapes.js";
import { say } from "../parts/words.js";
import { halfIn } from "./lanes.js";

const RANK = { "-": 0, F: 1, P: 2, C: 3, L: 4 };

// Returns a function isCut(from, to) for these cut links.
function cutLookup(links) {
	const keys = new Set(links.map(([from, to]) => `${from} ${to}`));
	return (from, to) => keys.has(`${from} ${to}`);
}

// Divides the nodes into groups that are connected in both directions. Returns each node's group,
// each group's members, the largest group, and whether exactly the links between groups are cut.
function groupsOf(run, links) {
	const n = run.ids.length;
	const isCut = cutLookup(links);
	const group = new Array(n).fill(-1);
	let groups = 0;
	for (let start = 0; start < n; start++) {
		if (group[start] >= 0) continue;
		const open = [start];
		group[start] = groups;
		while (open.length) {
			const a = open.pop();
			for (let b = 0; b < n; b++) {
				if (group[b] < 0 && !isCut(a, b) && !isCut(b, a)) {
					group[b] = groups;
					open.push(b);
				}
			}
		}
		groups++;
	}

	const members = Array.from({ length: groups }, (_, g) =>
		run.ids.filter((_, i) => group[i] === g),
	);
	const sizes = members.map((ids) => ids.length);
	const largest = sizes.indexOf(Math.max(...sizes));
	const linksBetween = sizes.reduce((sum, size) => sum + size * (n - size), 0);
	return { group, members, largest, isPartition: groups > 1 && links.length === linksBetween };
}

// Names the groups of a partition, or else the cut links.
function cutText(run, links) {
	const { members, isPartition } = groupsOf(run, links);
	const namesOf = (ids) => ids.map((id) => run.nameOf(id)).join(" ");
	if (isPartition) return members.map(namesOf).join("  |  ");

	const isCut = cutLookup(links);
	const texts = [];
	for (const [from, to] of links) {
		if (!isCut(to, from)) texts.push(`${run.nameAt(from)}→${run.nameAt(to)}`);
		else if (from < to) texts.push(`${run.nameAt(from)}–${run.nameAt(to)}`);
	}
	return texts.join("  ");
}

// Hatches the lanes that are cut off from the largest group.
function hatchCutLanes(pen, { run, lanes, colours }, cut, from, width) {
	cut.groups ??= groupsOf(run, cut.links);
	for (const [place, group] of cut.groups.group.entries()) {
		if (group === cut.groups.largest) continue;
		const top = lanes.y[place] - lanes.lane / 2 + 3;
		pen.hatch(from, top, width, lanes.lane - 6, 9, colours["cut-ground"]);
	}
}

function drawCutCaption(pen, { run, lanes, colours }, cut, from, width) {
	cut.text ??= cutText(run, cut.links);
	const text = `${say("cut")}:  ${cut.text}`;
	const style = { fill: colours.cut, baseline: "alphabetic" };
	pen.inside(
		(c) => c.rect(from, lanes.cutTop, width, lanes.cutHeight),
		() => pen.text(text, Math.max(0, from) + 7, lanes.cutTop + 12, style),
	);
}

function drawCuts(pen, app, x) {
	const { run, lanes, colours } = app;
	const right = app.view.width;
	const { cutTop: top, cutHeight: height } = lanes;
	for (const cut of run.cuts) {
		const from = Math.max(-1, x(cut.from));
		const to = Math.min(right + 1, x(cut.to));
		if (to < 0 || from > right) continue;

		const width = to - from;
		pen.box(from, top, width, lanes.bottom - top, { fill: colours["cut-ground"] });
		if (width > 3) hatchCutLanes(pen, app, cut, from, width);
		pen.box(from, top + height - 4, width, 2, { fill: colours.cut });
		pen.box(from, top + 3, 1.5, height - 5, { fill: colours.cut });
		if (width > 40) drawCutCaption(pen, app, cut, from, width);
	}
}

// Draws the background of the messages.
export function drawGround(pen, app, x) {
	const { lanes, colours, chosen } = app;
	if (chosen >= 0) {
		pen.box(0, lanes.y[chosen] - lanes.lane / 2, app.view.width, lanes.lane, {
			fill: colours.sunken,
		});
	}
	drawCuts(pen, app, x);
	lanes.y.forEach((y, i) => {
		pen.box(0, Math.round(y), app.view.width, 1, { fill: colours.rule });
		eachBand(app, i, x, (band, from, to) => {
			if (band.role === "-" && to - from > 2) {
				pen.box(from, y - lanes.lane / 2 + 2, to - from, lanes.lane - 4, {
					fill: colours.shade,
				});
			}
		});
	});
}

// Calls see(band, left edge, right edge) for each visible band of a node.
function eachBand(app, place, x, see) {
	const bands = app.run.bands[place];
	const right = app.view.width;
	const leftEvent = app.axis.nearest(app.view.left) - 1;
	const first = Math.max(0, lastAtMost(bands, leftEvent, "from"));
	for (let k = first; k < bands.length; k++) {
		const from = x(bands[k].from);
		const to = x(bands[k].to);
		if (from > right) break;
		if (to >= 0) see(bands[k], Math.max(from, -20), Math.min(to, right + 20));
	}
}

// Writes the longest label that fits the band.
function bandText(pen, { role, term }, from, to, y) {
	const at = Math.max(from, 0) + 5;
	const texts = [
		`${say(`role-${role}`)} · ${say("term")} ${term}`,
		`${say("term")} ${term}`,
		`${say("T")}${term}`,
		`${term}`,
	];
	const text = texts.find((one) => pen.widthOf(one) <= to - at - 5);
	if (!text) return;
	if (role === "-") {
		pen.box(at - 2, y - 6, pen.widthOf(text) + 4, 12, { fill: pen.colours.panel });
	}
	pen.text(text, at, y + 0.5, { fill: roleColours(pen.colours, role).ink });
}

export function drawBands(pen, app, x) {
	const { run, lanes } = app;
	run.ids.forEach((_, i) => {
		let column = -Infinity;
		let best = null;
		eachBand(app, i, x, (band, from, to) => {
			if (app.hidden.has(`role:${band.role}`)) return;
			// If several bands share a pixel, the one with the highest rank is drawn.
			if (to - from < 1) {
				if (Math.floor(from) === column && RANK[band.role] <= RANK[best]) return;
				column = Math.floor(from);
				best = band.role;
			}
			const gap = to - from > 6 ? 1 : 0;
			const width = Math.max(1, to - from - gap);
			drawBand(pen, band.role, from, lanes.y[i], width, halfIn(lanes, band.role));
		});
	});
}

// The terms are drawn after everything else in the bands, so that nothing crosses them out.
export function drawTerms(pen, app, x) {
	const { run, lanes, cursor } = app;
	const at = x(cursor);
	const ringRadius = run.failure?.event === cursor ? 14 : 6;
	for (const i of run.ids.keys()) {
		eachBand(app, i, x, (band, from, to) => {
			if (to - from <= 14 || app.hidden.has(`role:${band.role}`)) return;
			// A band that begins at the cursor has its text beside the cursor's ring.
			const isAtCursor = i === run.place[cursor] && Math.abs(at - Math.max(from, 0)) < 14;
			bandText(pen, band, isAtCursor ? at + ringRadius : from, to, lanes.y[i]);
		});
	}
}
