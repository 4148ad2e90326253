// SPDX-License-Identifier: Apache-2.0
// Draws into the editor: a band along each step, the place to write, and notes in a row below their
// line.
import { Decoration, EditorView, StateEffect, StateField, WidgetType } from "./editor.js";
import { el } from "../../../parts/dom.js";
import { markersIn } from "../../../parts/markers.js";

const MISTAKE = Decoration.line({ class: "cm-mistake" });
const depthOf = (line) => line.text.match(/\t| {4}/gy)?.length ?? 0;

// Yields the lines from one position to another.
function* linesBetween(doc, from, to) {
	const last = doc.lineAt(to).number;
	for (let number = doc.lineAt(from).number; number <= last; number++) yield doc.line(number);
}

class Here extends WidgetType {
	constructor(text) {
		super();
		this.text = text;
	}

	eq(other) {
		return this.text === other.text;
	}

	ignoreEvent() {
		return false; // a click puts the cursor there
	}

	toDOM() {
		return el("span", { class: "cm-here", "aria-hidden": "true" }, this.text);
	}
}

// bands is [{from, to, kind, here}]. here is {at, text}, the words at the place to write.
export const putBands = StateEffect.define();

function drawBands(doc, bands) {
	const ranges = [];
	for (const { from, to, kind, here } of bands) {
		const band = Decoration.line({ class: `cm-step ${kind}` });
		for (const line of linesBetween(doc, from, to)) ranges.push(band.range(line.from));
		if (here) {
			const label = Decoration.widget({ widget: new Here(here.text), side: 1 });
			ranges.push(label.range(here.at));
		}
	}
	return Decoration.set(ranges, true);
}

const bands = StateField.define({
	create: () => Decoration.none,
	update(value, { changes, effects, newDoc }) {
		const put = effects.find((one) => one.is(putBands));
		return put ? drawBands(newDoc, put.value) : value.map(changes);
	},
	provide: (field) => EditorView.decorations.from(field),
});

// The value is [{at, above, text, kind}]; kind is "wrong" or "remark". A red note also marks
// `above` lines before its own. putNotes replaces all notes, putRemarks only the remarks.
export const putNotes = StateEffect.define();
export const putRemarks = StateEffect.define();

// An edit removes the note of its line, and turns the other red notes grey.
function edited(all, { changes, startState }) {
	const remaining = [];
	for (const { at, text, kind } of all) {
		const { from, to } = startState.doc.lineAt(at);
		if (changes.touchesRange(from, to)) continue;
		remaining.push({ at: changes.mapPos(at), text, kind: kind === "wrong" ? "old" : kind });
	}
	return remaining;
}

// Replaces the remarks, unless there are red notes: a fresh verdict is more exact.
function withRemarks(all, remarks) {
	if (all.some(({ kind }) => kind === "wrong")) return all;
	return [...all.filter(({ kind }) => kind !== "remark"), ...remarks];
}

function drawNotes(doc, all) {
	const ranges = [];
	for (const { at, above = 0, text, kind } of all) {
		const line = doc.lineAt(at);
		const attributes = { "data-note": text };
		ranges.push(Decoration.line({ class: `cm-note ${kind}`, attributes }).range(line.from));
		if (kind !== "wrong") continue;
		for (let number = line.number - above; number <= line.number; number++) {
			ranges.push(MISTAKE.range(doc.line(number).from));
		}
	}
	return Decoration.set(ranges, true);
}

// workspace.css draws a note from an attribute of its line. With a block widget, typing at the end
// of the line would delete the line break.
const notes = StateField.define({
	create: () => [],
	update(value, transaction) {
		let all = transaction.docChanged ? edited(value, transaction) : value;
		for (const effect of transaction.effects) {
			if (effect.is(putNotes)) all = effect.value;
			else if (effect.is(putRemarks)) all = withRemarks(all, effect.value);
		}
		return all;
	},
	provide(field) {
		const draw = (state) => drawNotes(state.doc, state.field(field));
		return EditorView.decorations.compute([field], draw);
	},
});

// The line of the first red note between two positions, or undefined.
export function mistakeIn(state, from, to) {
	const isMistake = ({ at, kind }) => kind === "wrong" && from <= at && at <= to;
	const note = state.field(notes).find(isMistake);
	return note ? state.doc.lineAt(note.at) : undefined;
}

// A long line wraps at its own indentation.
const hanging = EditorView.decorations.of(({ viewport, state: { doc } }) => {
	const found = [];
	for (const line of linesBetween(doc, viewport.from, viewport.to)) {
		const style = `--tabs: ${depthOf(line) + 1}`;
		found.push(Decoration.line({ attributes: { style } }).range(line.from));
	}
	return Decoration.set(found);
});

class Space extends WidgetType {
	eq() {
		return true;
	}

	toDOM() {
		return el("span", { class: "cm-space" }, " ");
	}
}

const COMMENT = /\/\*[^]*?\*\//g;
const BREAK = /\n\t* \* /g;
const SPACE = Decoration.replace({ widget: new Space() });
const TABLE_GAP = /\S {2}|\*\t/;
const ITEM_OR_LABEL = /^(?:[-\s]|\d+\. |[A-Z]\w+:)/;
const SHORT_LINE = 55; // characters; such a line was broken on purpose

function isTask(comment) {
	if (comment.startsWith("/* Your code here")) return true;
	return markersIn(comment).some(({ start, ends }) => start === 0 && !ends);
}

// The line breaks of a comment that are only due to its width. Those next to a table, a list or a
// label such as "Returns:" stay.
function breaksIn(comment) {
	const isProse = (gap) => {
		const above = comment.slice(0, gap.index).split("\n").at(-1);
		const [below] = comment.slice(gap.index + gap[0].length).split("\n");
		const isTable = TABLE_GAP.test(above) || TABLE_GAP.test(below);
		return above.length > SHORT_LINE && !isTable && !ITEM_OR_LABEL.test(below);
	};
	return [...comment.matchAll(BREAK)].filter((gap) => isTask(comment) || isProse(gap));
}

// Draws the comments of the given text as paragraphs that fit each width. The file keeps its line
// breaks.
export function paragraphs(given) {
	const known = new Map(given.match(COMMENT)?.map((comment) => [comment, breaksIn(comment)]));
	const gapsOf = (comment) => {
		if (known.has(comment)) return known.get(comment);
		return isTask(comment) ? breaksIn(comment) : [];
	};
	const join = (doc) => {
		const ranges = [];
		for (const comment of doc.toString().matchAll(COMMENT)) {
			for (const gap of gapsOf(comment[0])) {
				const from = comment.index + gap.index;
				ranges.push(SPACE.range(from, from + gap[0].length));
			}
		}
		return Decoration.set(ranges);
	};

	return StateField.define({
		create: ({ doc }) => join(doc),
		update: (value, { docChanged, newDoc }) => (docChanged ? join(newDoc) : value),
		provide: (field) => [
			EditorView.decorations.from(field),
			EditorView.atomicRanges.of(({ state }) => state.field(field)),
		],
	});
}

// Keeps the cursor above the editor's lower edge, where workspace.js shows remarks.
const ABOVE_REMARK = EditorView.scrollMargins.of(() => ({ bottom: 56 }));

export const stepMarks = [bands, notes, hanging, ABOVE_REMARK, EditorView.lineWrapping];
