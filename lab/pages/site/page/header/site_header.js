// SPDX-License-Identifier: Apache-2.0
// The parts of the header that all views have: the logo, the links to the other views, the language
// and the colours.
import { projectLink } from "./project.js";
import { el, icon, iconButton } from "../../../parts/dom.js";
import { keepColours, siteLinks } from "../../../parts/site_links.js";
import { toggleTheme } from "../../../parts/theme.js";
import { brand, textButton } from "../../../parts/widgets.js";
import { languageName, say } from "../../../parts/words.js";

// A narrower header has no room for the links to the other views.
export const WIDE = matchMedia("(min-width: 1200px)");
// A narrow header has most of its buttons in a menu.
export const NARROW = matchMedia("(max-width: 1023px)");

export function switchColours() {
	toggleTheme();
	keepColours();
}

export const home = () =>
	el("a", { class: "brand", href: "#welcome", "aria-label": "RaftLab" }, brand());

export const placeLinks = () => [...siteLinks(), projectLink()].filter(Boolean);

export function languageButton(site) {
	const other = languageName() === "en" ? "zh" : "en";
	return textButton("language", () => site.speak(other), {
		"data-name": "language",
		lang: other,
		"aria-label": say("language-label"),
	});
}

export function coloursButton() {
	return NARROW.matches
		? textButton("colours", switchColours)
		: iconButton("theme", say("colours"), switchColours);
}

// Returns a button, and the menu that it opens.
export function menuOf(word, ...items) {
	const id = `${word}-menu`;
	const menu = el("div", { class: `file-menu ${word}`, id, popover: true }, ...items.flat());
	menu.addEventListener("click", ({ target }) => {
		if (target.closest("button, a") && menu.isConnected) menu.hidePopover();
	});

	const props = { class: "text-button", popovertarget: id, "data-name": word };
	const button = el("button", props, say(word), icon("down"));
	button.addEventListener("click", () => {
		// The menu opens below the button.
		const { left } = button.getBoundingClientRect();
		menu.style.setProperty("--at", `${left}px`);
	});
	return [button, menu];
}
