// SPDX-License-Identifier: Apache-2.0
// Parts that several pages show: buttons, the toast, the keys and their list.
import { copyText, el, iconButton } from "./dom.js";
import { themeIsDark, toggleTheme, watchTheme } from "./theme.js";
import { inLanguage, languageName, say } from "./words.js";

// A button that shows the text of `word`.
export function textButton(word, onclick, props = {}) {
	return el("button", { type: "button", class: "text-button", onclick, ...props }, say(word));
}

export const closeButton = (onclick, label = say("close")) => iconButton("close", label, onclick);

// Copies text() to the clipboard, and says in a toast whether that worked.
export function copyButton(text, toast, props) {
	return iconButton("copy", say("copy"), async () => toast.tell(say(await copyText(text()) ? "copied" : "not-copied")), props);
}

function nameThemeButton(button = document.getElementById("theme")) {
	const label = say(themeIsDark() ? "to-light" : "to-dark");
	return button && Object.assign(button, { ariaLabel: label, title: `${label} (t)` });
}
watchTheme(nameThemeButton);

// The buttons at the top right of a page: language, colours, and the help if there is one.
export function pageTools(switchLanguage, openHelp) {
	const lang = languageName() === "zh" ? "en" : "zh-CN", help = { id: "help", "aria-label": say("help"), title: `${say("help")} (?)` };
	return [
		textButton("language", switchLanguage, { id: "language", lang, "aria-label": say("language-label") }),
		nameThemeButton(iconButton("theme", "", toggleTheme, { id: "theme" })),
		openHelp && el("button", { type: "button", class: "icon-button", onclick: openHelp, ...help }, "?"),
	];
}

// A short message that goes away by itself.
export class Toast {
	constructor(milliseconds) {
		this.milliseconds = milliseconds;
		this.element = el("p", { class: "toast", id: "toast", role: "status", "aria-live": "polite", hidden: true });
	}

	tell(text) {
		Object.assign(this.element, { textContent: text, hidden: false });
		clearTimeout(this.later);
		this.later = setTimeout(() => (this.element.hidden = true), this.milliseconds);
	}
}

// rows are [keys, English, Chinese]. Two spaces separate one key from the next.
export function keyList(rows) {
	return el("dl", { class: "key-list" }, ...rows.map(([keys, ...texts]) =>
		el("div", {}, el("dt", {}, ...keys.split(/\s{2,}/).map((key) => el("kbd", {}, key))), el("dd", {}, inLanguage(texts)))));
}

export const hasModifier = (event) => event.ctrlKey || event.metaKey || event.altKey;

// Calls actions[key](event) when a key is pressed, unless isTaken(event) says that the element in focus needs it.
export function watchKeys(actions, isTaken) {
	document.addEventListener("keydown", (event) => {
		if (hasModifier(event) || event.defaultPrevented || isTaken(event) || !Object.hasOwn(actions, event.key))
			return;
		event.preventDefault();
		actions[event.key](event);
	});
}
