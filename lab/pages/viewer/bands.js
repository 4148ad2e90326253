// SPDX-License-Identifier: Apache-2.0
// The lanes: each node's role as a band, with its term as text, and the shading behind the bands.
import { lastAtMost } from "../parts/sorted.js";
import { drawBand, roleColours } from "../parts/shapes.js";
import { say } from "../parts/words.js";
import { halfIn } from "./lanes.js";

const RANK = { "-": 0, F: 1, P: 2, C: 3, L: 4 };

// Finds the lanes that are cut off from the largest group of nodes that can talk both ways.
function groupsOf(run, links) {
	const n = run.ids.length;
	const cut = new Set(links.map(([a, b]) => a * 16 + b));
	const group = new Array(n).fill(-1);
	let groups = 0;
	for (let start = 0; start < n; start++) {
		if (group[start] >= 0) continue;
		const open = [start];
		group[start] = groups;
		while (open.length) {
			const a = open.pop();
			for (let b = 0; b < n; b++) {
				if (group[b] < 0 && !cut.has(a * 16 + b) && !cut.has(b * 16 + a)) {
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
	const largest = members.reduce((best, m, g) => (m.length > members[best].length ? g : best), 0);
	const across = links.length;
	const full = members.reduce((sum, m) => sum + m.length * (n - m.length), 0);
	return { group, members, largest, clean: groups > 1 && across === full };
}

function cutText(run, links) {
	const { members, clean } = groupsOf(run, links);
	if (clean) return members.map((m) => m.join(" ")).join("  |  ");
	const cut = new Set(links.map(([a, b]) => `${a} ${b}`));
	const isBoth = ([a, b]) => cut.has(`${b} ${a}`);
	return links
		.filter((link) => !isBoth(link) || link[0] < link[1])
		.map((link) => link.map((place) => run.ids[place]).join(isBoth(link) ? "–" : "→"))
		.join("  ");
}

function drawCuts(pen, app, x) {
	const { run, lanes, colours } = app;
	const right = app.view.width;
	const { cutTop: top, cutHeight: height } = lanes;
	const fill = colours.cut;
	for (const cut of run.cuts) {
		const from = Math.max(-1, x(cut.from));
		const to = Math.min(right + 1, x(cut.to));
		const width = to - from;
		if (to < 0 || from > right) continue;
		pen.box(from, top, width, lanes.bottom - top, { fill: colours["cut-ground"] });
		const { group, largest } = (cut.groups ??= groupsOf(run, cut.links));
		group.forEach((g, i) => {
			if (g !== largest && width > 3) {
				pen.hatch(
					from,
					lanes.y[i] - lanes.lane / 2 + 3,
					width,
					lanes.lane - 6,
					9,
					colours["cut-ground"],
				);
			}
		});
		pen.box(from, top + height - 4, width, 2, { fill });
		pen.box(from, top + 3, 1.5, height - 5, { fill });
		const text = width > 40 && `${say("cut")}:  ${(cut.text ??= cutText(run, cut.links))}`;
		if (text) {
			pen.inside(
				(c) => c.rect(from, top, width, height),
				() =>
					pen.text(text, Math.max(0, from) + 7, top + 12, {
						fill,
						baseline: "alphabetic",
					}),
			);
		}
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

function eachBand(app, place, x, see) {
	const bands = app.run.bands[place];
	const right = app.view.width;
	let k = Math.max(0, lastAtMost(bands, app.axis.nearest(app.view.left) - 1, "from"));
	for (; k < bands.length; k++) {
		const from = x(bands[k].from);
		const to = x(bands[k].to);
		if (from > right) break;
		if (to >= 0) see(bands[k], Math.max(from, -20), Math.min(to, right + 20));
	}
}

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
			drawBand(
				pen,
				band.role,
				from,
				lanes.y[i],
				Math.max(1, to - from - (to - from > 6 ? 1 : 0)),
				halfIn(lanes, band.role),
			);
		});
	});
}

// The terms are drawn after everything else in the bands, so that nothing crosses them out.
export function drawTerms(pen, app, x) {
	const { run, lanes, cursor } = app;
	const at = x(cursor);
	run.ids.forEach((_, i) =>
		eachBand(app, i, x, (band, from, to) => {
			if (to - from <= 14 || app.hidden.has(`role:${band.role}`)) return;
			// A band that begins at the cursor has its text beside the cursor's ring.
			const hidden = i === run.place[cursor] && Math.abs(at - Math.max(from, 0)) < 14;
			bandText(
				pen,
				band,
				hidden ? at + (run.failure?.event === cursor ? 14 : 6) : from,
				to,
				lanes.y[i],
			);
		}),
	);
}
