// SPDX-License-Identifier: Apache-2.0
// The keyboard.
import { toggleTheme } from "../parts/theme.js";
import { watchKeys } from "../parts/widgets.js";

// Some parts scroll by arrow keys and have text to select; buttons take space and Enter.
function takesKey({ target, key }) {
	if (target.closest?.("dialog[open], textarea, [contenteditable]")) return true;
	if (target.closest?.("[data-own-keys]")) {
		return key.startsWith("Arrow") || key === "Home" || key === "End" || key === " ";
	}
	return (key === " " || key === "Enter") && Boolean(target.closest?.("button, a, summary"));
}

export function listenToKeys(app) {
	const zoomIn = () => app.zoom(1.5);
	const zoomOut = () => app.zoom(1 / 1.5);
	watchKeys(
		{
			ArrowLeft: ({ shiftKey }) => app.step(-1, shiftKey),
			ArrowRight: ({ shiftKey }) => app.step(1, shiftKey),
			ArrowUp: () => app.chooseNext(-1),
			ArrowDown: () => app.chooseNext(1),
			Home: () => app.go(0),
			End: () => app.go(app.run.count - 1),
			"+": zoomIn,
			"=": zoomIn,
			"-": zoomOut,
			_: zoomOut,
			0: () => app.fit(),
			" ": () => app.play(),
			n: () => app.stepFault(1),
			N: () => app.stepFault(-1),
			j: () => app.stepExplanation(1),
			k: () => app.stepExplanation(-1),
			f: () => app.run.failure && app.go(app.run.failure.event, { near: true }),
			p: () => app.run.left && app.go(app.run.left.event, { near: true }),
			x: () => app.switchAxis(),
			s: () => app.openSource(),
			t: toggleTheme,
			l: () => app.switchLanguage(),
			"?": () => app.help.toggle(),
			Escape: () => app.escape(),
		},
		takesKey,
	);
}
