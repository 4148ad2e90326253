// SPDX-License-Identifier: Apache-2.0
// The top of the page: the course, the way through its steps, and the menu File.
import { COURSES } from "./courses.js";
import { askVersions, download, openFile } from "./files.js";
import { openQuestions } from "./nodes_ask.js";
import { redraw } from "./redraw.js";
import { sign } from "./signs.js";
import { el, icon, iconButton, keep, kept } from "../../parts/dom.js";
import { themeIsDark, toggleTheme } from "../../parts/theme.js";
import { brand, textButton } from "../../parts/widgets.js";
import { inLanguage, languageName, say } from "../../parts/words.js";

const PHONE = matchMedia("(max-width: 900px)"); // there, the header has room only for the steps and the menu
const TALL_LANE_PX = matchMedia("(min-width: 1200px)"); // a narrower window has the quiz in the menu
const COLOURS = "raftlab colours"; // the storage key of the student's choice, because another course reloads the page

const theme = () => (themeIsDark() ? "dark" : "light");

function switchColours() {
	toggleTheme();
	keep(COLOURS, theme());
}

export class Header {
	#page; #way = el("nav", { class: "way" });
	element = el("header", { class: "top" });
	saved = el("p", { class: "saved" }); // below "Save as a file"

	constructor(page) {
		this.#page = page;
		if ((kept(COLOURS) ?? theme()) !== theme())
			toggleTheme();
		for (const width of [PHONE, TALL_LANE_PX])
			width.addEventListener("change", () => this.speak());
	}

	// Draws all but the way.
	speak() {
		const page = this.#page, other = languageName() === "en" ? "zh" : "en";
		const menu = el("div", { class: "file-menu", id: "file-menu", popover: true, onclick: ({ target }) => {
			if (target.closest("button") && menu.isConnected)
				menu.hidePopover();
		} });
		const key = (word, onclick, more = {}) => textButton(word, onclick, { "data-name": word, ...more });
		const ask = page.nodes && key("to-questions", () => openQuestions(page), { title: say("on-questions-text") });
		const play = page.nodes && key("playground", () => page.play(), { title: say("playground-title") });
		const language = key("language", () => page.speak(other), { lang: other, "aria-label": say("language-label") });
		const course = this.#course(), inMenu = PHONE.matches;
		const colours = inMenu ? key("colours", switchColours) : iconButton("theme", say("colours"), switchColours);
		redraw(menu, key("download", () => download(page)), this.saved, key("open-file", () => openFile(page)),
			key("versions", () => askVersions(page)), (inMenu || (ask && !TALL_LANE_PX.matches)) && el("hr"),
			!TALL_LANE_PX.matches && ask, inMenu && [course, play, language, colours]);
		this.#way.ariaLabel = say("steps");
		redraw(this.element, el("span", { class: "brand" }, brand()), !inMenu && course, this.#way, TALL_LANE_PX.matches && ask, !inMenu && play,
			el("button", { class: "text-button", popovertarget: menu.id }, say("file"), icon("down")), menu, !inMenu && [language, colours]);
	}

	#course() {
		const choice = el("select", { "aria-label": say("course"), onchange: () => {
			location.hash = `course=${choice.value}`;
		} }, ...Object.entries(COURSES).map(([value, { name }]) => el("option", { value }, inLanguage(name))));
		choice.value = this.#page.name;
		return choice.length > 1 && el("span", { class: "course" }, choice, icon("down"));
	}

	// Draws the way. A course with few steps shows each step; the others show their parts.
	draw() {
		const { parts, steps } = this.#page.course, of = (part) => steps.filter((step) => step.part === part.id);
		this.#way.classList.toggle("of-parts", Boolean(parts[0].label));
		redraw(this.#way, parts.map((part) => (part.label ? this.#part(part, of(part))
			: el("div", {}, el("span", { class: "group" }, inLanguage(part.name)), of(part).map((step, i) => this.#step(step, i + 1))))));
		this.#way.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "nearest" });
	}

	#key({ id, name, isCurrent, step }, ...children) {
		return el("button", {
			title: name, "aria-label": name, "aria-current": isCurrent && this.#page.view !== "finish" && "step", "data-name": id,
			onclick: () => this.#page.choose(step.id),
		}, ...children);
	}

	#step(step, number) {
		const { progress } = this.#page, title = inLanguage(step.title), isOld = progress.isOld(step) && progress.shapeOf(step) !== "open";
		const name = `${title}: ${say(isOld ? "edited-since" : progress.statusOf(step))}`;
		return this.#key({ id: step.id, name, isCurrent: step === progress.step, step },
			sign(progress.shapeOf(step), { isOld, number }), el("span", { class: "name" }, title));
	}

	#part(part, steps) {
		const { progress } = this.#page, [wrong] = progress.having("failed", steps), [open] = progress.having("open", steps);
		const step = wrong ?? open ?? steps[0], kind = progress.shapeOf(step), title = inLanguage(part.name);
		const name = `${part.label} ${title}: ${say(progress.statusOf(step))}`;
		return this.#key({ id: part.id, name, isCurrent: steps.includes(progress.step), step },
			kind !== "open" && sign(kind, { isOld: steps.some((one) => progress.isOld(one)) }), el("b", {}, part.label),
			el("span", { class: "name" }, title),
			steps.length > 1 && el("small", {}, `${progress.having("passed", steps).length}/${steps.length}`));
	}
}
