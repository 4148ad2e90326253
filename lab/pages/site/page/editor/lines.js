// SPDX-License-Identifier: Apache-2.0
// Marks lines of raft.c in the editor: the lines that an event of the playground ran, with their
// counts, and the student's lines that no test has run.
import {
	Decoration,
	EditorView,
	gutter,
	GutterMarker,
	RangeSet,
	StateEffect,
	StateField,
	WidgetType,
} from "./editor.js";
import { say } from "../../../parts/words.js";

class Times extends GutterMarker {
	constructor(times, wrong) {
		super();
		this.times = times;
		this.wrong = wrong;
	}

	eq(other) {
		return this.times === other.times && this.wrong === other.wrong;
	}

	toDOM() {
		const label = document.createElement("span");
		const titles = [];
		if (this.wrong) {
			label.textContent = "✗ ";
			titles.push(say("wrong"));
		}
		if (this.times) {
			label.textContent += `${this.times}×`;
			titles.push(say("times", { n: this.times }));
		}
		label.title = titles.join(" ");
		return label;
	}
}

class Word extends WidgetType {
	eq() {
		return true;
	}

	toDOM() {
		const label = document.createElement("span");
		label.className = "cm-word";
		label.textContent = say("unreached");
		return label;
	}
}

const LINES = {
	ran: Decoration.line({ class: "cm-ran" }),
	wrong: Decoration.line({ class: "cm-ran cm-wrong" }),
	unreached: Decoration.line({ class: "cm-unreached" }),
};

// A set of marks that an effect replaces. changed(marks, changes) returns the marks that remain
// after an edit.
function marks(effect, none, changed, of = (value) => value) {
	return StateField.define({
		create: () => none,
		update(value, { docChanged, changes, effects }) {
			const put = effects.find((one) => one.is(effect));
			if (put) return put.value;
			return docChanged ? changed(value, changes) : value;
		},
		provide: (field) => EditorView.decorations.from(field, of),
	});
}

const putRan = StateEffect.define();
const putUnreached = StateEffect.define();
const NOTHING = { lines: Decoration.none, times: RangeSet.empty };
const ran = marks(
	putRan,
	NOTHING,
	() => NOTHING,
	({ lines }) => lines,
);

// After an edit, marks stay only on unchanged lines.
const unreached = marks(putUnreached, Decoration.none, (lines, changes) => {
	const touched = [];
	changes.iterChangedRanges((_from, _to, from, to) => touched.push([from, to]));
	const isUntouched = (at) => !touched.some(([from, to]) => from <= at && at <= to);
	return lines.map(changes).update({ filter: isUntouched });
});

export const lineMarks = [
	gutter({ class: "cm-times", markers: ({ state }) => state.field(ran).times }),
	ran,
	unreached,
	EditorView.baseTheme({
		".cm-times .cm-gutterElement": {
			padding: "0 4px",
			textAlign: "right",
			fontWeight: "bold",
			color: "var(--accent)",
		},
		".cm-ran": {
			backgroundColor: "color-mix(in srgb, var(--accent) 16%, transparent)",
			boxShadow: "inset 3px 0 var(--accent)",
		},
		".cm-wrong": {
			backgroundColor: "color-mix(in srgb, var(--bad) 18%, transparent)",
			boxShadow: "inset 3px 0 var(--bad)",
		},
		".cm-unreached, .cm-unreached span": { color: "var(--soft)", fontStyle: "italic" },
		".cm-word": {
			marginLeft: "2em",
			padding: "0 .5em",
			border: "1px dashed",
			borderRadius: "4px",
			fontFamily: "system-ui, sans-serif",
			fontSize: ".85em",
		},
	}),
];

// Marks the lines that the playground reports (lab/pages/playground/page/code/beside.js). Without a
// report, clears them.
export function markRan(view, { ran: lines = [], wrong = [], show = 0 } = {}) {
	const { doc } = view.state;
	const at = (line) => doc.line(line).from;
	const known = lines.filter(([line]) => line <= doc.lines);

	const backgrounds = [];
	const counts = [];
	for (const [line, times] of known) {
		const isWrong = wrong.includes(line);
		const background = isWrong ? LINES.wrong : LINES.ran;
		backgrounds.push(background.range(at(line)));
		counts.push(new Times(times, isWrong).range(at(line)));
	}

	const effects = [putRan.of({ lines: Decoration.set(backgrounds), times: RangeSet.of(counts) })];
	if (show) effects.push(EditorView.scrollIntoView(at(show), { y: "center" }));
	if (known.length) {
		const text = say("marked", { n: known.length, first: show || known[0][0] });
		effects.push(EditorView.announce.of(text));
	}
	view.dispatch({ effects });
}

// Dims these lines, and adds a label after the first line of each group.
export function markUnreached(view, lines) {
	const { doc } = view.state;
	const found = lines.filter((line) => line <= doc.lines).map((line) => doc.line(line));
	const ranges = [];
	for (const { from, to, number } of found) {
		ranges.push(LINES.unreached.range(from));
		const beginsGroup = !lines.includes(number - 1);
		if (beginsGroup) ranges.push(Decoration.widget({ widget: new Word(), side: 1 }).range(to));
	}
	view.dispatch({ effects: putUnreached.of(Decoration.set(ranges)) });
}

// Handles requests from the playground's frame. writing is an editor; there may be several.
export function hearPlayground(writing) {
	let isMarked = false;
	addEventListener("message", ({ source, origin, data }) => {
		if (origin !== location.origin || !data) return;
		if (data.mark) isMarked = writing.mark(data.mark);
		if (data.mark && isMarked) source?.postMessage({ marked: true }, origin);
		if (data.go && isMarked) writing.show(data.go);
	});
}
