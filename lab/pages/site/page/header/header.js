// SPDX-License-Identifier: Apache-2.0
// The header of a course: the course, the way through its steps, and the menu File.
import { COURSES } from "../courses.js";
import { askVersions, download, editKeys, openFile } from "../saving/files.js";
import { redraw } from "../redraw.js";
import { openShare } from "../sharing/sharing.js";
import { sign } from "../task/signs.js";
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
	saved = el("p", { class: "saved" }); // below "Save as a file"

	constructor(page) {
		this.#page = page;
		for (const width of [NARROW, WIDE]) width.addEventListener("change", () => this.speak());
	}

	// Draws all but the way.
	speak() {
		const page = this.#page;
		const course = this.#course();
		const inMenu = NARROW.matches;
		const key = (word, onclick, more = {}) =>
			textButton(word, onclick, { "data-name": word, ...more });
		const share = key("share", () => openShare(page));
		const play =
			page.nodes &&
			!page.shared &&
			key("playground", () => page.play(), { title: say("playground-title") });
		const settings = [languageButton(page.site), coloursButton()];
		const file = menuOf(
			"file",
			inMenu && share,
			key("download", () => download(page)),
			this.saved,
			key("open-file", () => openFile(page)),
			key("versions", () => askVersions(page)),
			editKeys(page),
			!WIDE.matches && [el("hr"), ...placeLinks()],
			inMenu && [el("hr"), course, play, ...settings],
			el("hr"),
			versionLabel(),
		);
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

	#course() {
		const choice = el(
			"select",
			{
				"aria-label": say("course"),
				onchange: () => {
					location.hash = `course=${choice.value}`;
				},
			},
			...Object.entries(COURSES).map(([value, { name }]) =>
				el("option", { value }, inLanguage(name)),
			),
		);
		choice.value = this.#page.name;
		return choice.length > 1 && el("span", { class: "course" }, choice, icon("down"));
	}

	// Draws the way. A course with few steps shows each step; the others show their parts.
	draw() {
		const { parts, steps } = this.#page.course;
		const of = (part) => steps.filter((step) => step.part === part.id);
		this.#way.classList.toggle("of-parts", Boolean(parts[0].label));
		redraw(
			this.#way,
			parts.map((part) =>
				part.label
					? this.#part(part, of(part))
					: el(
							"div",
							{},
							el("span", { class: "group" }, inLanguage(part.name)),
							of(part).map((step, i) => this.#step(step, i + 1)),
						),
			),
		);
		this.#way
			.querySelector("[aria-current]")
			?.scrollIntoView({ block: "nearest", inline: "nearest" });
	}

	#key({ id, name, isCurrent, step }, ...children) {
		return el(
			"button",
			{
				title: name,
				"aria-label": name,
				"aria-current": isCurrent && this.#page.view !== "finish" && "step",
				"data-name": id,
				onclick: () => this.#page.choose(step.id),
			},
			...children,
		);
	}

	#step(step, number) {
		const { progress } = this.#page;
		const title = inLanguage(step.title);
		const isOld = progress.isOld(step) && progress.shapeOf(step) !== "open";
		const name = `${title}: ${say(isOld ? "edited-since" : progress.statusOf(step))}`;
		return this.#key(
			{ id: step.id, name, isCurrent: step === progress.step, step },
			sign(progress.shapeOf(step), { isOld, number }),
			el("span", { class: "name" }, title),
		);
	}

	#part(part, steps) {
		const { progress } = this.#page;
		const [wrong] = progress.having("failed", steps);
		const [open] = progress.having("open", steps);
		const step = wrong ?? open ?? steps[0];
		const kind = progress.shapeOf(step);
		const title = inLanguage(part.name);
		const name = `${part.label} ${title}: ${say(progress.statusOf(step))}`;
		return this.#key(
			{ id: part.id, name, isCurrent: steps.includes(progress.step), step },
			kind !== "open" && sign(kind, { isOld: steps.some((one) => progress.isOld(one)) }),
			el("b", {}, part.label),
			el("span", { class: "name" }, title),
			steps.length > 1 &&
				el("small", {}, `${progress.having("passed", steps).length}/${steps.length}`),
		);
	}
}
