// SPDX-License-Identifier: Apache-2.0
// The files that a student writes. Each has its own editor, and one is visible. For saving, checking and restoring,
// they are joined into one text. If there are several, each begins with a line that the grader recognises.
import { el } from "../../parts/dom.js";
import { Writing } from "./writing.js";

const SECTION = /^#line 1 "raft\/(\w+\.c)"\n/m;

export class Desk {
	#rooms = new Map(); #shown; #tabs = el("nav", { class: "tabs" });

	// files is {name: text}. The callbacks are the same as for Writing.
	constructor(parent, files, { changed, check }) {
		parent.append(this.#tabs);
		for (const [name, text] of Object.entries(files)) {
			const element = el("div", { class: "room" });
			parent.append(element);
			this.#rooms.set(name, { element, writing: new Writing(element, text, { changed: () => changed(this.text), check }) });
		}
		this.show([...this.#rooms.keys()][0]);
	}

	get names() {
		return [...this.#rooms.keys()];
	}

	get shown() {
		return this.#shown;
	}

	get writing() {
		return this.#rooms.get(this.#shown).writing;
	}

	show(name) {
		this.#shown = name;
		for (const [other, { element }] of this.#rooms)
			element.hidden = other !== name;
		this.#tabs.hidden = this.#rooms.size < 2;
		this.#tabs.replaceChildren(...this.names.map((other) => el("button", {
			...(other === name ? { "aria-current": "true" } : {}), onclick: () => this.show(other),
		}, other)));
	}

	get text() {
		const texts = [...this.#rooms].map(([name, { writing }]) => [name, writing.text]);
		return texts.length === 1 ? texts[0][1] : joined(Object.fromEntries(texts));
	}

	set text(text) {
		for (const [name, part] of Object.entries(this.#split(text)))
			if (this.#rooms.has(name) && this.#rooms.get(name).writing.text !== part)
				this.#rooms.get(name).writing.text = part;
	}

	// Replaces the text of one file.
	put(name, text) {
		this.show(name);
		this.writing.text = text;
	}

	#split(text) {
		const parts = text.split(SECTION);
		return parts.length === 1 ? { [this.#shown]: text }
			: Object.fromEntries(parts.slice(1).flatMap((name, i, all) => (i % 2 ? [] : [[name, all[i + 1]]])));
	}

	label(say) {
		for (const [file, { writing }] of this.#rooms)
			writing.label(say(file));
	}

	// Shows the compiler's messages. They have the form that Writing takes, and name the file if there are several.
	complain(found) {
		for (const [name, { writing }] of this.#rooms)
			writing.complain(found.filter(({ file }) => !file || file === name));
	}

	// The location of a step: {file, line}. line is 0 if it is unknown.
	placeOf({ id, marker, file }) {
		if (!file)
			return { file: this.#shown, line: this.writing.lineOf(marker) };
		const before = this.#rooms.get(file).writing.text.split(head(id));
		return { file, line: before.length > 1 ? before[0].split("\n").length : 0 };
	}

	go({ file, line }, focus = true) {
		if (file !== this.#shown)
			this.show(file);
		this.writing.show(line, focus);
	}
}

// A pattern for the start of the function with that name.
const head = (name) => new RegExp(`^[a-z][\\w *]*\\b${name}\\(`, "m");

export function joined(files) {
	const texts = Object.entries(files);
	return texts.length === 1 ? texts[0][1]
		: texts.map(([name, text]) => `#line 1 "raft/${name}"\n${text}${text.endsWith("\n") ? "" : "\n"}`).join("");
}
