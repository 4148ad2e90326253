// SPDX-License-Identifier: Apache-2.0
// The keyboard. Keys of one character need the focus on the diagram.
import { toggleTheme } from "../parts/theme.js";
import { missesPicture, watchKeys } from "../parts/widgets.js";

const KEY_ZOOM = 1.5;

// Whether the focused element needs a key itself. Some parts scroll by arrow keys, and buttons
// take space and Enter.
function takesKey({ target, key }) {
	if (target.closest?.("dialog[open], textarea, [contenteditable]")) return true;
	if (target.closest?.("[data-own-keys]")) {
		return key.startsWith("Arrow") || key === "Home" || key === "End" || key === " ";
	}
	return (key === " " || key === "Enter") && Boolean(target.closest?.("button, a, summary"));
}

export function listenToKeys(app, target) {
	const zoomIn = () => app.zoom(KEY_ZOOM);
	const zoomOut = () => app.zoom(1 / KEY_ZOOM);
	const jumpTo = (mark) => {
		if (mark) app.go(mark.event, { near: true });
	};

	const actions = {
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
		f: () => jumpTo(app.run.failure),
		p: () => jumpTo(app.run.left),
		x: () => app.switchAxis(),
		s: () => app.openSource(),
		t: toggleTheme,
		l: () => app.switchLanguage(),
		"?": () => app.help.toggle(),
		Escape: () => app.escape(),
	};
	watchKeys(actions, (event) => missesPicture(event) || takesKey(event), target);
}
