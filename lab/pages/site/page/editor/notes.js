// SPDX-License-Identifier: Apache-2.0
// Draws into the editor: a band along each step, the place to write, and notes in a row below their
// line.
import { Decoration, EditorView, StateEffect, StateField, WidgetType } from "./editor.js";
import { el } from "../../../parts/dom.js";

const MISTAKE = Decoration.line({ class: "cm-mistake" });
const depthOf = (line) => /^\t*/.exec(line.text)[0].length;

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
	return Decoration.set(
		bands.flatMap(({ from, to, kind, here }) => {
			const first = doc.lineAt(from).number;
			const band = Decoration.line({ class: `cm-step ${kind}` });
			return [
				...Array.from({ length: doc.lineAt(to).number - first + 1 }, (_, i) =>
					band.range(doc.line(first + i).from),
				),
				...(here
					? [Decoration.widget({ widget: new Here(here.text), side: 1 }).range(here.at)]
					: []),
			];
		}),
		true,
	);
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
	return all.flatMap(({ at, text, kind }) => {
		const { from, to } = startState.doc.lineAt(at);
		return changes.touchesRange(from, to)
			? []
			: [{ at: changes.mapPos(at), text, kind: kind === "wrong" ? "old" : kind }];
	});
}

// workspace.css draws a note from an attribute of its line. With a block widget, typing at the end
// of the line would delete the line break.
const notes = StateField.define({
	create: () => [],
	update(value, transaction) {
		let all = transaction.docChanged ? edited(value, transaction) : value;
		for (const effect of transaction.effects) {
			if (effect.is(putNotes)) {
				all = effect.value;
			} else if (effect.is(putRemarks) && !all.some(({ kind }) => kind === "wrong"))
			// a fresh verdict knows better
			{
				all = [...all.filter(({ kind }) => kind !== "remark"), ...effect.value];
			}
		}
		return all;
	},
	provide: (field) =>
		EditorView.decorations.compute([field], (state) =>
			Decoration.set(
				state.field(field).flatMap(({ at, above = 0, text, kind }) => {
					const line = state.doc.lineAt(at);
					const marked = kind === "wrong" ? above + 1 : 0;
					return [
						Decoration.line({
							class: `cm-note ${kind}`,
							attributes: { "data-note": text },
						}).range(line.from),
						...Array.from({ length: marked }, (_, i) =>
							MISTAKE.range(state.doc.line(line.number - i).from),
						),
					];
				}),
				true,
			),
		),
});

// The line of the first red note between two positions, or undefined.
export function mistakeIn(state, from, to) {
	const note = state
		.field(notes)
		.find(({ at, kind }) => kind === "wrong" && at >= from && at <= to);
	return note && state.doc.lineAt(note.at);
}

// A long line wraps at its own indentation.
const hanging = EditorView.decorations.of(({ viewport, state: { doc } }) => {
	const found = [];
	for (let n = doc.lineAt(viewport.from).number; n <= doc.lineAt(viewport.to).number; n++) {
		const line = doc.line(n);
		found.push(
			Decoration.line({ attributes: { style: `--tabs: ${depthOf(line) + 1}` } }).range(
				line.from,
			),
		);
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
const TASK = /^\/\* (?:RaftLab \w+ Step\d+:|Your code here)/;
const BREAK = /\n\t* \* /g;
const SPACE = Decoration.replace({ widget: new Space() });

// The line breaks of a comment that are only due to its width. Those next to a table, a list or a
// label such as "Returns:" stay.
function breaksIn(comment) {
	const isProse = ({ index, 0: gap }) => {
		const above = comment.slice(0, index).split("\n").at(-1);
		const [below] = comment.slice(index + gap.length).split("\n");
		return (
			above.length > 55 &&
			!/\S {2}|\*\t/.test(`${above}\n${below}`) &&
			!/^(?:[-\s]|\d+\. |[A-Z]\w+:)/.test(below)
		);
	};
	return [...comment.matchAll(BREAK)].filter((gap) => TASK.test(comment) || isProse(gap));
}

// Draws the comments of the given text as paragraphs that fit each width. The file keeps its line
// breaks.
export function paragraphs(given) {
	const known = new Map(given.match(COMMENT)?.map((comment) => [comment, breaksIn(comment)]));
	const join = (doc) =>
		Decoration.set(
			[...doc.toString().matchAll(COMMENT)].flatMap(({ 0: comment, index }) =>
				(known.get(comment) ?? (TASK.test(comment) ? breaksIn(comment) : [])).map((gap) =>
					SPACE.range(index + gap.index, index + gap.index + gap[0].length),
				),
			),
		);
	return StateField.define({
		create: ({ doc }) => join(doc),
		update: (value, { docChanged, newDoc }) => (docChanged ? join(newDoc) : value),
		provide: (field) => [
			EditorView.decorations.from(field),
			EditorView.atomicRanges.of(({ state }) => state.field(field)),
		],
	});
}

// workspace.js shows remarks there
const ABOVE_REMARK = EditorView.scrollMargins.of(() => ({ bottom: 56 }));

export const stepMarks = [bands, notes, hanging, ABOVE_REMARK, EditorView.lineWrapping];
