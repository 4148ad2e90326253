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
	"on-term",
	...GROUPS.map((g) => `kind-${g.id}`),
	...Array.from({ length: TERM_COLOURS }, (_, i) => `term-${i}-full`),
];

const dark = matchMedia("(prefers-color-scheme: dark)");
export const stillness = matchMedia("(prefers-reduced-motion: reduce)");

let chosen = outerRoot?.dataset.theme ?? null; // null: the system's choice
let onPaper = false;
const watchers = [];

export function themeIsDark() {
	if (onPaper) return false;
	if (chosen === null) return dark.matches;
	return chosen === "dark";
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
	const setPrinting = (isPrinting) => {
		onPaper = isPrinting;
		putTheme();
		redraw();
	};
	addEventListener("beforeprint", () => setPrinting(true));
	addEventListener("afterprint", () => setPrinting(false));
}

dark.addEventListener("change", putTheme);
putTheme();

// theme.css has a light and a dark colour for each name. Returns the current one.
function colourInTheme(value) {
	const pair = /^light-dark\((?<light>.+?),\s*(?<dark>.+)\)$/.exec(value)?.groups;
	if (!pair) return value;
	return themeIsDark() ? pair.dark : pair.light;
}

// Reads the colours for drawing.
export function readColours() {
	const style = getComputedStyle(document.documentElement);
	const colours = {};
	for (const name of NAMES) {
		colours[name] = colourInTheme(style.getPropertyValue(`--${name}`).trim());
	}
	colours.kinds = GROUPS.map((g) => colours[`kind-${g.id}`]);
	colours.terms = Array.from({ length: TERM_COLOURS }, (_, i) => colours[`term-${i}-full`]);
	colours.sans = style.getPropertyValue("--sans").trim();
	return colours;
}
