// SPDX-License-Identifier: Apache-2.0
// The files that a student writes, and the headers to read. Each has its own editor, and one is
// visible. For saving, checking and restoring, the student's files are joined into one text. If
// there are several, each begins with a line that the grader recognises.
import "./editor_words.js";
import { Lock } from "./lock.js";
import { blankIn, functionIn, grafted, indented, insideOf } from "./places.js";
import { redraw } from "../redraw.js";
import { Writing } from "./writing.js";
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

const SECTION = /^#line 1 "raft\/(\w+\.c)"\n/m;
const REMARK_MS = 10000;

// The comment at the top of a file differs between releases.
const belowTop = (text) => text.replace(/^\s*\/\*[^]*?\*\//, "");

export class Workspace {
	// by name: {element, writing}; a header gets its room on first use
	#course;
	#press;
	#given;
	#editors = new Map();
	#visible;
	#shown; // the visible file, and the student's file that was visible last
	#places = new Map(); // by step, until the next edit
	#tabs = el("nav", { class: "file-tabs" });
	#chosen;
	#damage; // the chosen step, and the damage after the last edit
	#markers; // of the blanks, if the course has any
	#remark = el("div", { class: "editor-remark", role: "status" });
	#remarkTimer = 0;
	saved = el("span", { class: "kept" });
	lockKey = null; // the menu's button, if the course has blanks
	element = el(
		"section",
		{ class: "workspace" },
		el("div", { class: "workspace-top" }, this.#tabs, this.saved),
		this.#remark,
	);

	// text is the stored work, if there is any. The callbacks are the same as for Writing.
	constructor(course, text, { changed, press }) {
		this.#course = course;
		this.#press = press;
		this.#given = joined(course.files);
		this.names = Object.keys(course.files);
		[this.#shown] = this.names;
		const texts = { ...course.files, ...(typeof text === "string" ? this.split(text) : {}) };
		this.#markers =
			course.tested || course.steps[0].file ? null : course.steps.map(({ marker }) => marker);
		const lock =
			this.#markers &&
			new Lock(this.#given, this.#markers, {
				chosen: () => this.#chosen?.marker,
				refused: (what) => this.#refused(what),
			});
		this.lockKey =
			lock &&
			el("button", {
				class: "text-button",
				"data-name": "lock",
				onclick: () => this.#toggleLock(),
			});
		for (const name of this.names) {
			this.#open(name, indented(texts[name]), lock, (isTyped) => {
				const { damage } = this;
				const isSame = damage === this.#damage;
				this.#damage = damage;
				this.#places.clear();
				if (this.#remark.querySelector(".until-edit")) this.remark();
				this.#drawLock();
				changed(isTyped && isSame); // or else the task must show the damage
			});
		}
		this.#damage = this.damage;
		this.show(this.#shown);
	}

	#open(name, text, lock, changed) {
		const element = el("div", { class: "editor-pane" });
		const texts = () => this.files.map(([, one]) => one);
		const given = this.#course.files[name] ?? text;
		this.#remark.before(element);
		this.#editors.set(name, {
			element,
			writing: new Writing(element, text, {
				changed,
				press: this.#press,
				given,
				texts,
				lock,
			}),
		});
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
			...Object.entries(this.#course.beside),
		];
	}

	show(name) {
		const isOwn = this.names.includes(name);
		if (!this.#editors.has(name)) this.#open(name, this.#course.beside[name]);
		this.#visible = name;
		this.#shown = isOwn ? name : this.#shown;
		for (const [other, { element }] of this.#editors) element.hidden = other !== name;
		this.speak();
	}

	speak() {
		this.#tabs.ariaLabel = say("files");
		this.#drawLock();
		this.#of(this.#visible).label(
			say(this.#visible === this.#shown ? "editor" : "header", { file: this.#visible }),
		);
		redraw(
			this.#tabs,
			this.files.map(([name]) =>
				el(
					"button",
					{
						"aria-current": name === this.#visible && "true",
						"data-name": name,
						onclick: () => this.show(name),
					},
					name,
					name === this.#visible &&
						name !== this.#shown &&
						el("small", {}, say("read-only")),
				),
			),
		);
		this.#tabs
			.querySelector("[aria-current]")
			.scrollIntoView({ block: "nearest", inline: "nearest" });
	}

	get text() {
		return joined(Object.fromEntries(this.names.map((name) => [name, this.textOf(name)])));
	}

	set text(text) {
		for (const [name, part] of Object.entries(this.split(indented(text)))) {
			if (this.textOf(name) !== part) this.#of(name).text = part;
		}
	}

	get isUntouched() {
		return belowTop(this.text) === belowTop(this.#given);
	}

	// The student's files in a joined text: {name: text}.
	split(text) {
		const parts = text.split(SECTION);
		return parts.length === 1
			? { [this.#shown]: text }
			: Object.fromEntries(
					parts
						.slice(1)
						.flatMap((name, i, all) =>
							i % 2 || !this.names.includes(name) ? [] : [[name, all[i + 1]]],
						),
				);
	}

	// The joined text with a step as it was handed out, or null if the step is lost.
	without(step) {
		const file = step.file ?? this.names[0];
		const text = this.textOf(file);
		const given = this.#course.files[file];
		const [mine, there] = [text, given].map((one) =>
			step.file ? functionIn(one, step.id) : insideOf(one, step.marker),
		);
		return (
			mine &&
			joined({
				...this.split(this.text),
				[file]:
					text.slice(0, mine.from) +
					given.slice(there.from, there.to) +
					text.slice(mine.to),
			})
		);
	}

	// ---- The lock

	// The word for the state of the text outside the blanks, or null if it is as given.
	get damage() {
		const { isIntact = true, canLock } = this.writing.lock ?? {};
		return isIntact ? null : canLock ? "outside-differs" : "markers-damaged";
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
		if (lock) {
			Object.assign(this.lockKey, {
				textContent: say(lock.isLocked ? "unlock" : "lock"),
				disabled: !lock.canLock,
			});
		}
	}

	#refused({ marker, isMoved }) {
		const step = this.#course.steps.find((one) => one.marker === marker);
		if (isMoved) this.remark(say("locked-moved", { marker }));
		else this.remark(say("locked"), say("to-blank"), () => this.enter(step, true));
	}

	// Shows a remark over the lower edge of the editor for a while. Its button is valid until the
	// next edit.
	remark(text, label, action) {
		const key =
			label &&
			el(
				"button",
				{
					class: "text-button quiet until-edit",
					onclick: () => {
						action();
						this.remark();
					},
				},
				label,
			);
		this.#remark.replaceChildren(...[text && el("span", {}, text), key].filter(Boolean));
		clearTimeout(this.#remarkTimer);
		this.#remarkTimer =
			text &&
			setTimeout(
				() => this.#remark.matches(":hover, :focus-within") || this.remark(),
				REMARK_MS,
			);
	}

	// ---- Steps

	// The place of a step (places.js) with its file, or null. The parts of a course with a tester
	// have no place.
	placeOf({ id, marker, file: own }) {
		if (!this.#places.has(id)) {
			const file = own ?? this.names[0];
			const place = own
				? functionIn(this.textOf(file), id)
				: blankIn(this.textOf(file), marker);
			this.#places.set(id, place && { ...place, file });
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

	// Shows the place of a step.
	enter(step, focus) {
		const place = this.placeOf(step);
		this.show(place?.file ?? this.#shown);
		this.writing.enter(place, focus);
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
			const isChosen = step === progress.step;
			const kind = progress.isOld(step) ? "open" : progress.shapeOf(step);
			const here = isChosen &&
				place?.isEmpty && {
					at: place.cursor,
					text: say(place.code ? "write-instead" : "write-here"),
				};
			return place && { ...place, kind: isChosen ? `${kind} chosen` : kind, here };
		};
		const bands = this.#course.steps.map(bandOf).filter(Boolean);
		for (const name of this.names) {
			this.#of(name).band(bands.filter(({ file }) => file === name));
		}
	}

	// Shows notes below their lines. They have the form that Writing takes, and name their file.
	note(notes, isVerdict) {
		for (const name of this.names) {
			this.#of(name).note(
				notes.filter(({ file = this.names[0] }) => file === name),
				isVerdict,
			);
		}
	}
}

export function joined(files) {
	const texts = Object.entries(files);
	return texts.length === 1
		? texts[0][1]
		: texts
				.map(
					([name, text]) =>
						`#line 1 "raft/${name}"\n${text}${text.endsWith("\n") ? "" : "\n"}`,
				)
				.join("");
}
