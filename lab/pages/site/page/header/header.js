// SPDX-License-Identifier: Apache-2.0
// The header of a course: the choice of the course, the row of its steps, and the menu File.
import { COURSES } from "../courses.js";
import { editKeys } from "../saving/files.js";
import { download, openFile } from "../saving/hand_in.js";
import { askVersions } from "../saving/versions.js";
import { redraw } from "../redraw.js";
import { openShare } from "../sharing/sharing.js";
import { labelled, sign } from "../task/signs.js";
import {
	coloursButton,
	home,
	languageButton,
	menuOf,
	NARROW,
	placeLinks,
	WIDE,
} from "./site_header.js";
import { el, icon } from "../../../parts/dom.js";
import { textButton, versionLabel } from "../../../parts/widgets.js";
import { inLanguage, say } from "../../../parts/words.js";

export class Header {
	#page;
	#way = el("nav", { class: "way" });
	element = el("header", { class: "top" });
	saved = el("p", { class: "saved" }); // below "Save to hand in"

	constructor(page) {
		this.#page = page;
		for (const width of [NARROW, WIDE]) width.addEventListener("change", () => this.speak());
	}

	// Draws everything except the row of steps.
	speak() {
		const page = this.#page;
		const course = this.#course();
		const inMenu = NARROW.matches;
		const key = (word, onclick, more = {}) =>
			textButton(word, onclick, { "data-name": word, ...more });
		const share = key("share", () => openShare(page));
		const canPlay = page.nodes && !page.shared;
		const title = say("playground-title");
		const play = canPlay ? key("playground", () => page.play(), { title }) : null;
		const settings = [languageButton(page.site), coloursButton()];

		const file = menuOf(
			"file",
			inMenu && course && [course, el("hr")],
			inMenu && share,
			key("download", () => download(page), { "aria-keyshortcuts": "Control+S" }),
			this.saved,
			!page.shared && key("open-file", () => openFile(page)),
			!page.shared && key("versions", () => askVersions(page)),
			editKeys(page),
			!WIDE.matches && [el("hr"), ...placeLinks()],
			inMenu && [el("hr"), play, ...settings],
			el("hr"),
			versionLabel(),
		);

		this.#drawLanguages();
		this.#way.ariaLabel = say("steps");
		redraw(
			this.element,
			home(),
			!inMenu && course,
			this.#way,
			WIDE.matches && menuOf("explore", placeLinks()),
			!inMenu && play,
			!inMenu && share,
			file,
			!inMenu && settings,
		);
	}

	// Links to the same course in each programming language, above the editor.
	#drawLanguages() {
		const { name: current, workspace, shared } = this.#page;
		const names = Object.keys(COURSES).filter((one) => COURSES[one].of === COURSES[current].of);
		if (names.length < 2 || shared) return;

		const links = names.map((name) => {
			const props = { href: `#course=${name}`, "aria-current": name === current && "true" };
			return el("a", props, COURSES[name].language);
		});
		workspace.languages.ariaLabel = say("code-language");
		redraw(workspace.languages, links);
	}

	// The list to choose a course from, or null if the site has only one.
	#course() {
		const courses = Object.entries(COURSES);
		if (courses.length < 2) return null;

		const options = courses.map(([value, { name, of }]) =>
			el("option", { value }, `${of} · ${inLanguage(name)}`),
		);
		const onchange = () => {
			location.hash = `course=${choice.value}`;
		};
		const choice = el("select", { "aria-label": say("course"), onchange }, options);
		choice.value = this.#page.name;
		// The header has room only for the title. The closed list lies invisibly above it.
		const name = inLanguage(COURSES[choice.value].name);
		const text = NARROW.matches ? say("course-in-menu", { name }) : name;
		const title = el("span", { "aria-hidden": "true" }, text);
		return el("span", { class: "course" }, title, choice, icon("down"));
	}

	// Draws the row of steps. A course with few steps shows each step; the others show their parts.
	draw() {
		const { parts, steps } = this.#page.course;
		const items = parts.map((part) => {
			const own = steps.filter((step) => step.part === part.id);
			return part.label ? this.#part(part, own) : this.#group(part, own);
		});
		this.#way.classList.toggle("of-parts", Boolean(parts[0].label));
		redraw(this.#way, items);

		const current = this.#way.querySelector("[aria-current]");
		current?.scrollIntoView({ block: "nearest", inline: "nearest" });
	}

	#group(part, steps) {
		const name = el("span", { class: "group" }, inLanguage(part.name));
		const buttons = steps.map((step, i) => this.#step(step, i + 1));
		return el("div", {}, name, buttons);
	}

	#key({ id, name, isCurrent, step }, ...children) {
		const isShown = isCurrent && this.#page.view !== "finish";
		const props = {
			title: name,
			"aria-label": name,
			"aria-current": isShown && "step",
			"data-name": id,
			onclick: () => this.#page.choose(step.id),
		};
		return el("button", props, ...children);
	}

	#step(step, number) {
		const { progress } = this.#page;
		const title = labelled(step, inLanguage(step.title));
		const isOld = progress.isOld(step) && progress.shapeOf(step) !== "open";
		let status = say(progress.statusOf(step));
		if (isOld) status = progress.error ? say("last-check", status) : say("edited-since");
		const name = `${number} ${title}: ${status}`;
		return this.#key(
			{ id: step.id, name, isCurrent: step === progress.step, step },
			sign(progress.shapeOf(step), { isOld, number }),
			" ",
			el("span", { class: "name" }, title),
		);
	}

	#part(part, steps) {
		const { progress } = this.#page;
		const [wrong] = progress.having("failed", steps);
		const [open] = progress.having("open", steps);
		const step = wrong ?? open ?? steps[0];
		const kind = progress.shapeOf(step);
		const isOptional = steps.every((one) => one.isOptional);
		const title = labelled({ isOptional }, inLanguage(part.name));
		const isOld = steps.some((one) => progress.isOld(one));
		const passed = progress.having("passed", steps);
		const count = steps.length > 1 ? ` ${passed.length}/${steps.length}` : "";
		const name = `${part.label} ${title}${count}: ${say(progress.statusOf(step))}`;
		return this.#key(
			{ id: part.id, name, isCurrent: steps.includes(progress.step), step },
			kind !== "open" && sign(kind, { isOld }),
			el("b", {}, part.label),
			" ",
			el("span", { class: "name" }, title),
			count && el("small", {}, count),
		);
	}
}
