// SPDX-License-Identifier: Apache-2.0
// Parts that several pages show: the header, buttons, the toast, the keys and their list.
import { copyText, el, icon, iconButton, shape } from "./dom.js";
import { themeIsDark, toggleTheme, watchTheme } from "./theme.js";
import { inLanguage, languageName, say } from "./words.js";

// A button that shows the text of `word`.
export function textButton(word, onclick, props = {}) {
	return el("button", { type: "button", class: "text-button", onclick, ...props }, say(word));
}

export const closeButton = (onclick, label = say("close")) => iconButton("close", label, onclick);

// Copies text() to the clipboard, and says in a toast whether that worked.
export function copyButton(text, toast, props) {
	const copy = async () => {
		const isCopied = await copyText(text());
		toast.show(say(isCopied ? "copied" : "not-copied"));
	};
	return iconButton("copy", say("copy"), copy, props);
}

function nameThemeButton(button = document.getElementById("theme")) {
	if (!button) return;
	const label = say(themeIsDark() ? "to-light" : "to-dark");
	button.ariaLabel = label;
	button.title = `${label} (t)`;
}
watchTheme(nameThemeButton);

// The buttons at the top right of a page: language, colours, and the help if there is one.
export function pageTools(switchLanguage, openHelp) {
	const lang = languageName() === "zh" ? "en" : "zh-CN";
	const language = textButton("language", switchLanguage, {
		id: "language",
		lang,
		"aria-label": say("language-label"),
	});

	const theme = iconButton("theme", "", toggleTheme, { id: "theme" });
	nameThemeButton(theme);

	const helpProps = {
		type: "button",
		class: "icon-button",
		onclick: openHelp,
		id: "help",
		"aria-label": say("help"),
		title: `${say("help")} (?)`,
	};
	const help = openHelp && el("button", helpProps, "?");
	return [language, theme, help];
}

// RaftLab's sign and name, for an element of the class "brand".
export function brand() {
	const nodes = [
		[12, 4, 3],
		[20, 10, 2.2],
		[17, 19.5, 2.2],
		[7, 19.5, 2.2],
		[4, 10, 2.2],
	];
	const sign = shape(
		"svg",
		{ viewBox: "0 0 24 24", "aria-hidden": "true" },
		shape("polygon", {
			fill: "none",
			"stroke-width": 1.5,
			points: nodes.map(([x, y]) => `${x},${y}`).join(" "),
		}),
		...nodes.map(([cx, cy, r]) => shape("circle", { cx, cy, r })),
	);
	return [sign, el("b", { title: versionText() }, "RaftLab")];
}

// The program that writes or serves the page adds this tag. A page inside the site has none.
const versionText = () => document.querySelector("meta[name=generator]")?.content;
export const versionLabel = (text = versionText()) => el("small", { class: "version" }, text);

// The header of a page: the brand, the page's name, and then the other parts.
export function pageHeader(word, ...parts) {
	const version = versionText() && versionLabel(versionText().replace("RaftLab ", ""));
	return el(
		"header",
		{ class: "top" },
		el("h1", { class: "brand" }, brand(), " ", say(word)),
		version,
		...parts,
	);
}

// The three buttons that control time. step(way) moves back (-1) or forward (1), and toggle() stops
// or starts time.
export function timeButtons(step, toggle) {
	return el(
		"div",
		{ class: "time-buttons" },
		iconButton("back", say("step-back"), () => step(-1), { id: "back" }),
		iconButton("pause", say("pause"), toggle, { id: "play" }),
		iconButton("next", say("step-on"), () => step(1), { id: "next" }),
	);
}

// Makes the button that stops and starts time show what a press will do.
export function showPlaying(button, isPlaying) {
	const name = isPlaying ? "pause" : "play";
	const label = say(name);
	if (button.ariaLabel === label) return;
	button.ariaLabel = label;
	button.title = label;
	button.replaceChildren(icon(name));
}

// A short message that goes away by itself. Its element stays, because screen readers miss the
// text of a live region that has only just appeared.
export class Toast {
	constructor(milliseconds) {
		this.milliseconds = milliseconds;
		this.element = el("p", {
			class: "toast unseen",
			id: "toast",
			role: "status",
			"aria-live": "polite",
		});
	}

	show(text) {
		this.element.textContent = text;
		this.element.classList.remove("unseen");
		clearTimeout(this.later);
		this.later = setTimeout(() => this.element.classList.add("unseen"), this.milliseconds);
	}
}

// rows are [keys, English, Chinese]. Two spaces separate one key from the next.
export function keyList(rows) {
	const items = rows.map(([keys, ...texts]) => {
		const caps = keys.split(/\s{2,}/).map((key) => el("kbd", {}, key));
		return el("div", {}, el("dt", {}, caps), el("dd", {}, inLanguage(texts)));
	});
	return el("dl", { class: "key-list" }, items);
}

export const hasModifier = (event) => event.ctrlKey || event.metaKey || event.altKey;

// Whether a key of one character was pressed outside the picture, which has the attribute
// data-shortcuts. Such a key must do nothing: it may be a dictated word (WCAG 2.1.4).
export const missesPicture = ({ key, target }) =>
	key?.length === 1 && !target.closest?.("[data-shortcuts]");

// Calls actions[key](event) when a key is pressed, unless isTaken(event) says that the element in
// focus needs it.
export function watchKeys(actions, isTaken, target = document) {
	target.addEventListener("keydown", (event) => {
		if (hasModifier(event) || event.defaultPrevented || isTaken(event)) return;
		if (!Object.hasOwn(actions, event.key)) return;
		event.preventDefault();
		actions[event.key](event);
	});
}
