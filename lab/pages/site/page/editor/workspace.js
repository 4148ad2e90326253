// SPDX-License-Identifier: Apache-2.0
// The files that a student writes, and the headers to read. Each has its own editor, and one is
// visible. For saving, checking and restoring, the student's files are joined into one text. If
// there are several, each begins with a line that the grader recognises.
import "./editor_words.js";
import { Lock } from "./lock.js";
import { blankIn, functionIn, grafted, indented, insideOf } from "./places.js";
import { redraw } from "../redraw.js";
import { difference } from "../saving/difference.js";
import { Writing } from "./writing.js";
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

const SECTION = /^#line 1 "raft\/(\w+\.c)"\n/m;
const REMARK_MS = 10000;

// A saved file may have another comment at its top.
const belowTop = (text) => text.replace(/^\s*(?:\/\*[^]*?\*\/|"""[^]*?""")/, "");

export class Workspace {
	#course;
	#press;
	#replacing;
	#given;
	#editors = new Map(); // by name: {element, writing}; a header gets its editor on first use
	#visible; // the name of the visible file
	#shown; // the name of the student's file that was visible last
	#places = new Map(); // by step, until the next edit
	#tabs = el("nav", { class: "file-tabs" });
	#chosen; // the chosen step
	#damage; // the damage after the last edit
	#markers = null; // of the blanks, if the course has any
	#remark = el("div", { class: "editor-remark", role: "status" });
	#remarkTimer = 0;
	#keyHelp = el("p", { class: "key-help", id: "key-help" });
	saved = el("span", { class: "kept" });
	languages = el("nav", { class: "code-languages" }); // header.js fills it
	lockKey = null; // the menu's button, if the course has blanks
	element = el(
		"section",
		{ class: "workspace" },
		el("div", { class: "workspace-top" }, this.#tabs, this.saved, this.languages),
		this.#remark,
		this.#keyHelp,
	);

	// text is the stored work, if there is any. replacing(old) is called before the text is replaced.
	// The other callbacks are the same as for Writing.
	constructor(course, text, { changed, replacing, press }) {
		this.#course = course;
		this.#press = press;
		this.#replacing = replacing;
		this.#given = joined(course.files);
		this.names = Object.keys(course.files);
		[this.#shown] = this.names;

		const hasBlanks = !course.tested && !course.steps[0].file;
		const lock = hasBlanks ? this.#makeLock() : null;
		const stored = typeof text === "string" ? this.split(text) : {};
		const edited = (isTyped) => this.#edited(isTyped, changed);
		for (const name of this.names) {
			this.#open(name, indented(stored[name] ?? course.files[name]), lock, edited);
		}
		this.#damage = this.damage;
		this.show(this.#shown);
	}

	#edited(isTyped, changed) {
		const isSameDamage = this.damage === this.#damage;
		this.#damage = this.damage;
		this.#places.clear();
		if (this.#remark.querySelector(".until-edit")) this.remark();
		this.#drawLock();
		// Typing redraws only a part of the page, but the task must show new damage.
		changed(isTyped && isSameDamage);
	}

	#open(name, text, lock, changed) {
		const element = el("div", { class: "editor-pane" });
		const texts = () => this.files.map(([, one]) => one);
		const given = this.#course.files[name] ?? text;
		this.#remark.before(element);
		const replace = (change) => this.#replaceBy(change);
		const options = { name, changed, replace, press: this.#press, given, texts, lock };
		this.#editors.set(name, { element, writing: new Writing(element, text, options) });
	}

	#of(name) {
		return this.#editors.get(name).writing;
	}

	get shown() {
		return this.#shown;
	}

	get writing() {
		return this.#of(this.#shown);
	}

	textOf(name) {
		return this.#of(name).text;
	}

	// All files as [name, text], the student's first.
	get files() {
		return [
			...this.names.map((name) => [name, this.textOf(name)]),
			...Object.entries(this.#givenFiles),
		];
	}

	get #givenFiles() {
		return { ...this.#course.beside, ...this.#course.further };
	}

	// A further header gets its tab when a link has led to it.
	#hasTab(name) {
		return this.#editors.has(name) || Object.hasOwn(this.#course.beside, name);
	}

	show(name) {
		const isOwn = this.names.includes(name);
		if (!this.#editors.has(name)) this.#open(name, this.#givenFiles[name]);
		this.#visible = name;
		if (isOwn) this.#shown = name;
		for (const [other, { element }] of this.#editors) element.hidden = other !== name;
		this.speak();
	}

	speak() {
		this.#tabs.ariaLabel = say("files");
		this.#keyHelp.textContent = say("editor-keys");
		this.#drawLock();
		const word = this.#visible === this.#shown ? "editor" : "header";
		this.#of(this.#visible).label(say(word, { file: this.#visible }));

		const names = this.files.map(([name]) => name).filter((name) => this.#hasTab(name));
		const tabs = names.map((name) => this.#tab(name));
		redraw(this.#tabs, tabs);
		const current = this.#tabs.querySelector("[aria-current]");
		current.scrollIntoView({ block: "nearest", inline: "nearest" });
	}

	#tab(name) {
		const isVisible = name === this.#visible;
		const props = {
			"aria-current": isVisible && "true",
			"data-name": name,
			onclick: () => this.show(name),
		};
		const tab = el("button", props, name);
		if (isVisible && name !== this.#shown) tab.append(el("small", {}, say("read-only")));
		return tab;
	}

	get text() {
		return joined(Object.fromEntries(this.names.map((name) => [name, this.textOf(name)])));
	}

	// Each replacement of the student's text passes here, so the old text is always kept: a paste,
	// a file, a link, a reset, a version, or the text of another tab.
	#replaceBy(change) {
		this.#replacing(this.text);
		change();
	}

	replace(text) {
		this.#replaceBy(() => {
			for (const [name, part] of Object.entries(this.split(indented(text)))) {
				if (this.textOf(name) !== part) this.#of(name).text = part;
			}
		});
	}

	get isUntouched() {
		return belowTop(this.text) === belowTop(this.#given);
	}

	// The student's files in a joined text: {name: text}.
	split(text) {
		const parts = text.split(SECTION);
		if (parts.length === 1) return { [this.#shown]: text };

		// After the first part, names and texts alternate.
		const files = {};
		for (let i = 1; i < parts.length; i += 2) {
			const name = parts[i];
			if (this.names.includes(name)) files[name] = parts[i + 1];
		}
		return files;
	}

	// The joined text with a step as it was handed out, or null if the step is lost.
	without(step) {
		const file = step.file ?? this.names[0];
		const text = this.textOf(file);
		const given = this.#course.files[file];
		const find = (one) => (step.file ? functionIn(one, step.id) : insideOf(one, step.marker));
		const written = find(text);
		if (!written) return null;

		const { from, to } = find(given);
		const reset = text.slice(0, written.from) + given.slice(from, to) + text.slice(written.to);
		return joined({ ...this.split(this.text), [file]: reset });
	}

	// ---- The lock

	#makeLock() {
		this.#markers = this.#course.steps.map(({ marker }) => marker);
		this.lockKey = el("button", {
			class: "text-button",
			"data-name": "lock",
			onclick: () => this.#toggleLock(),
		});
		return new Lock(this.#given, this.#markers, {
			chosen: () => this.#chosen?.marker,
			refused: (what) => this.#refused(what),
		});
	}

	// The word for the state of the text outside the blanks, or null if it is as given.
	get damage() {
		const { lock } = this.writing;
		if (!lock || lock.isIntact) return null;
		return lock.canLock ? "outside-differs" : "markers-damaged";
	}

	// The given text with the student's blanks.
	get mended() {
		return grafted(this.#given, this.text, this.#markers);
	}

	#toggleLock() {
		this.writing.chooseLock(!this.writing.lock.isLocked);
		this.remark();
		this.#drawLock();
	}

	#drawLock() {
		const { lock } = this.writing;
		if (!lock) return;
		this.lockKey.textContent = say(lock.isLocked ? "unlock" : "lock");
		this.lockKey.disabled = !lock.canLock;
	}

	#refused({ marker, isMoved }) {
		const step = this.#course.steps.find((one) => one.marker === marker);
		if (isMoved) this.remark(say("locked-moved", { marker }));
		else this.remark(say("locked"), say("to-blank"), () => this.enter(step, true));
	}

	// Shows a remark over the lower edge of the editor for a while. Its button is valid until the
	// next edit. Without arguments, removes the remark.
	remark(text, label, action) {
		clearInterval(this.#remarkTimer);
		this.#remark.replaceChildren();
		if (!text) return;

		this.#remark.append(el("span", {}, text));
		if (label) {
			const onclick = () => {
				action();
				this.remark();
			};
			const button = el("button", { class: "text-button quiet until-edit", onclick }, label);
			this.#remark.append(button);
		}
		this.#remarkTimer = setInterval(() => {
			if (!this.#remark.matches(":hover, :focus-within")) this.remark();
		}, REMARK_MS);
	}

	// Shows a remark that the next edit makes untrue.
	remarkUntilEdit(text) {
		this.remark(text);
		this.#remark.firstChild.classList.add("until-edit");
	}

	// ---- Steps

	// The place of a step (places.js) with its file, or null. The parts of a course with a tester
	// have no place.
	placeOf({ id, marker, file: own }) {
		if (!this.#places.has(id)) {
			const file = own ?? this.names[0];
			const text = this.textOf(file);
			const place = own ? functionIn(text, id) : blankIn(text, marker);
			this.#places.set(id, place ? { ...place, file } : null);
		}
		return this.#places.get(id);
	}

	// A place as line numbers.
	linesOf({ file, from, begin, cursor, to }) {
		const line = (at) => this.#of(file).lineAt(at);
		return {
			first: line(from),
			begin: line(Math.min(begin, cursor)),
			cursor: line(cursor),
			last: line(to),
		};
	}

	get stepAtCursor() {
		const { cursor } = this.writing;
		return this.#course.steps.find((step) => {
			const place = this.placeOf(step);
			return place?.file === this.#shown && place.from <= cursor && cursor <= place.to;
		});
	}

	stepAtLine(file, line) {
		return this.#course.steps.find((step) => {
			const place = this.placeOf(step);
			if (place?.file !== file) return false;
			const { first, last } = this.linesOf(place);
			return first <= line && line <= last;
		});
	}

	// Shows the place of a step.
	enter(step, focus) {
		const place = this.placeOf(step);
		this.show(place?.file ?? this.#shown);
		this.writing.enter(place, focus);
		// A rule's comment is its task.
		if (place && this.#course.showsHarm) this.writing.showCommentBefore(place.from);
	}

	// The place that a line of an earlier joined text has now. A line that was changed leads to the
	// beginning of the change.
	moved(earlier, { file = this.names[0], line }) {
		const old = this.split(earlier)[file];
		if (old === undefined) return { file, line }; // a given file

		let shift = 0;
		for (const { line: first, removed, added } of difference(old, this.textOf(file))) {
			if (line < first) break;
			if (line < first + removed.length) return { file, line: first + shift };
			shift += added.length - removed.length;
		}
		return { file, line: line + shift };
	}

	// Shows a file, at a position or a line if one is given.
	go({ file = this.#shown, at = null, line }) {
		this.show(file);
		if (line) this.#of(file).show(line);
		else if (at !== null) this.#of(file).select({ cursor: at });
	}

	// Draws a band along each step, in the colour of its verdict. The chosen step stands out.
	band(progress) {
		this.#chosen = progress.step;
		const bandOf = (step) => {
			const place = this.placeOf(step);
			if (!place) return null;
			const kind = progress.isOld(step) ? "open" : progress.shapeOf(step);
			if (step !== progress.step) return { ...place, kind };

			const text = say(place.code ? "write-instead" : "write-here");
			const here = place.isEmpty ? { at: place.cursor, text } : null;
			return { ...place, kind: `${kind} chosen`, here };
		};
		const bands = this.#course.steps.map(bandOf).filter(Boolean);
		for (const name of this.names) {
			this.#of(name).band(bands.filter(({ file }) => file === name));
		}
	}

	// Shows notes below their lines. They have the form that Writing takes, and name their file.
	note(notes, isVerdict) {
		for (const name of this.names) {
			const ofFile = notes.filter(({ file = this.names[0] }) => file === name);
			this.#of(name).note(ofFile, isVerdict);
		}
	}
}

export const isJoined = (text) => SECTION.test(text);

// Joins {name: text} into one text. Workspace.split() reverses this.
export function joined(files) {
	const texts = Object.values(files);
	if (texts.length === 1) return texts[0];

	let whole = "";
	for (const [name, text] of Object.entries(files)) {
		whole += `#line 1 "raft/${name}"\n${text}`;
		if (!text.endsWith("\n")) whole += "\n";
	}
	return whole;
}
