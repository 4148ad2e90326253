// SPDX-License-Identifier: Apache-2.0
// The parts of the header that all views have: the logo, the links to the other views, the language
// and the colours.
import { projectLink } from "./project.js";
import { el, icon, iconButton } from "../../../parts/dom.js";
import { keepColours, siteLinks } from "../../../parts/site_links.js";
import { toggleTheme } from "../../../parts/theme.js";
import { brand, textButton } from "../../../parts/widgets.js";
import { languageName, say } from "../../../parts/words.js";

// a narrower header has no room for the links to the other views
export const WIDE = matchMedia("(min-width: 1200px)");
// there, the header has most of its buttons in a menu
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
	const menu = el(
		"div",
		{
			class: `file-menu ${word}`,
			id: `${word}-menu`,
			popover: true,
			onclick: ({ target }) => {
				if (target.closest("button, a") && menu.isConnected) menu.hidePopover();
			},
		},
		...items.flat(),
	);
	const button = el(
		"button",
		{
			class: "text-button",
			popovertarget: menu.id,
			"data-name": word,
			onclick: () => {
				// the menu opens below it
				menu.style.setProperty("--at", `${button.getBoundingClientRect().left}px`);
			},
		},
		say(word),
		icon("down"),
	);
	return [button, menu];
}
