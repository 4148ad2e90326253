// SPDX-License-Identifier: Apache-2.0
// The top of the page: the course, the way through its steps, and the menu File.
import { COURSES } from "./courses.js";
import { askVersions, download, openFile } from "./files.js";
import { redraw } from "./redraw.js";
import { sign } from "./signs.js";
import { el, icon, shape } from "../../parts/dom.js";
import { toggleTheme } from "../../parts/theme.js";
import { inLanguage, languageName, say } from "../../parts/words.js";

const PHONE = matchMedia("(max-width: 900px)"); // there, the header has room only for the steps and the menu
const LOGO = [[12, 4, 3], [20, 10, 2.2], [17, 19.5, 2.2], [7, 19.5, 2.2], [4, 10, 2.2]];

const logo = () => shape("svg", { viewBox: "0 0 24 24", "aria-hidden": "true" },
	shape("path", { d: "M12 4 20 10 17 19.5H7L4 10z", fill: "none", "stroke-width": 1.5 }),
	...LOGO.map(([cx, cy, r]) => shape("circle", { cx, cy, r })));

export class Header {
	#page; #way = el("nav", { class: "way" });
	element = el("header", { class: "top" });
	saved = el("p", { class: "saved" }); // below "Save as a file"

	constructor(page) {
		this.#page = page;
		PHONE.addEventListener("change", () => this.speak());
	}

	// Draws all but the way.
	speak() {
		const page = this.#page, other = languageName() === "en" ? "zh" : "en";
		const menu = el("div", { class: "file-menu", id: "file-menu", popover: true, onclick: ({ target }) => {
			if (target.closest("button") && menu.isConnected)
				menu.hidePopover();
		} });
		const key = (word, onclick, more = {}) => el("button", { class: "press", "data-name": word, onclick, ...more }, say(word));
		const play = page.nodes && key("playground", () => page.play(), { title: say("playground-title") });
		const language = key("language", () => page.speak(other), { lang: other, "aria-label": say("language-label") });
		const course = this.#course(), inMenu = PHONE.matches;
		const colours = inMenu ? key("colours", toggleTheme)
			: el("button", { class: "press", title: say("colours"), "aria-label": say("colours"), onclick: toggleTheme }, icon("theme"));
		redraw(menu, key("download", () => download(page)), this.saved, key("open-file", () => openFile(page)),
			key("versions", () => askVersions(page)), inMenu && [el("hr"), course, play, language, colours]);
		this.#way.ariaLabel = say("steps");
		redraw(this.element, el("span", { class: "logo" }, logo(), el("span", {}, "RaftLab")), !inMenu && course, this.#way, !inMenu && play,
			el("button", { class: "press", popovertarget: menu.id }, say("file"), icon("down")), menu, !inMenu && [language, colours]);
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
