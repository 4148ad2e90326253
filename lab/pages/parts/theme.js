// SPDX-License-Identifier: Apache-2.0
// Chooses the dark or light theme, and reads the colours of theme.css for drawing.
import { outerRoot } from "./dom.js";
import { GROUPS, TERM_COLOURS } from "./kinds.js";

const NAMES = [
	"ground",
	"panel",
	"sunken",
	"ink",
	"soft",
	"faint",
	"rule",
	"grid",
	"accent",
	"on-accent",
	"bad",
	"good",
	"shade",
	"hatch",
	"cut",
	"cut-ground",
	"note",
	"note-ink",
	"role-F",
	"role-F-ink",
	"role-P",
	"role-P-ink",
	"role-C",
	"role-C-ink",
	"role-L",
	"role-L-ink",
	"role-down",
	"term-ink",
	...GROUPS.map((g) => `kind-${g.id}`),
	...Array.from({ length: TERM_COLOURS }, (_, i) => `term-${i}`),
];

const dark = matchMedia("(prefers-color-scheme: dark)");
export const stillness = matchMedia("(prefers-reduced-motion: reduce)");

let chosen = outerRoot?.dataset.theme ?? null; // null: the system's choice
let onPaper = false;
const watchers = [];

export function themeIsDark() {
	return !onPaper && (chosen ?? (dark.matches ? "dark" : "light")) === "dark";
}

function putTheme() {
	document.documentElement.dataset.theme = themeIsDark() ? "dark" : "light";
	watchers.forEach((changed) => changed());
}

export function toggleTheme() {
	chosen = themeIsDark() ? "light" : "dark";
	putTheme();
}

// Calls changed() whenever the page's colours change.
export function watchTheme(changed) {
	watchers.push(changed);
}

// Printing uses the light theme. Calls redraw() before and after a page is printed.
export function watchPrinting(redraw) {
	for (const [name, begins] of [
		["beforeprint", true],
		["afterprint", false],
	]) {
		addEventListener(name, () => {
			onPaper = begins;
			putTheme();
			redraw();
		});
	}
}

dark.addEventListener("change", putTheme);
putTheme();

// Reads the colours for drawing. theme.css has a light and a dark colour for each name; this picks
// the current one.
export function readColours() {
	const style = getComputedStyle(document.documentElement);
	const isDark = themeIsDark();
	const pick = (value) => /^light-dark\((.+?),\s*(.+)\)$/.exec(value)?.[isDark ? 2 : 1] ?? value;
	const colours = Object.fromEntries(
		NAMES.map((name) => [name, pick(style.getPropertyValue(`--${name}`).trim())]),
	);
	colours.kinds = GROUPS.map((g) => colours[`kind-${g.id}`]);
	colours.terms = Array.from({ length: TERM_COLOURS }, (_, i) => colours[`term-${i}`]);
	colours.sans = style.getPropertyValue("--sans").trim();
	return colours;
}
