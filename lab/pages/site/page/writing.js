// SPDX-License-Identifier: Apache-2.0
// The editor of raft.c.
import { basicSetup, Compartment, cpp, EditorState, EditorView, HighlightStyle, indentUnit, indentWithTab, keymap,
	lintGutter, setDiagnostics, syntaxHighlighting, tags } from "./editor.js";
import { hearPlayground, lineMarks, markRan, markUnreached } from "./lines.js";

const COLOURS = HighlightStyle.define([
	{ tag: tags.comment, color: "var(--good)" },
	{ tag: [tags.keyword, tags.processingInstruction, tags.controlKeyword], color: "var(--kind-snap)" },
	{ tag: [tags.string, tags.character, tags.number, tags.bool, tags.null], color: "var(--bad)" },
	{ tag: [tags.typeName, tags.standard(tags.typeName)], color: "var(--accent)" },
]);

export class Writing {
	#view; #label = new Compartment();

	// changed(text) is called after each edit by the user. Ctrl+Enter calls check().
	constructor(parent, text, { changed, check }) {
		const keys = keymap.of([{ key: "Mod-Enter", run: () => (check(), true) }, indentWithTab]);
		this.#view = new EditorView({
			parent,
			state: EditorState.create({
				doc: text,
				extensions: [keys, lineMarks, basicSetup, cpp(), indentUnit.of("\t"), EditorState.tabSize.of(8), lintGutter(),
					syntaxHighlighting(COLOURS), this.#label.of([]),
					EditorView.updateListener.of((update) => update.docChanged && changed(this.text))],
			}),
		});
		hearPlayground(this);
	}

	get text() {
		return this.#view.state.doc.toString();
	}

	set text(text) {
		this.#view.dispatch({ changes: { from: 0, to: this.#view.state.doc.length, insert: text } });
	}

	// Sets the editor's name for screen readers.
	label(text) {
		this.#view.dispatch({ effects: this.#label.reconfigure(EditorView.contentAttributes.of({ "aria-label": text })) });
	}

	// Scrolls a line to the upper part of the window, and moves the cursor to it. Lines count from 1.
	show(number, focus = true) {
		const line = this.#view.state.doc.line(Math.max(1, Math.min(number, this.#view.state.doc.lines)));
		const effects = EditorView.scrollIntoView(line.from, { y: "start", yMargin: 90 });
		this.#view.dispatch({ selection: { anchor: line.to }, effects });
		if (focus)
			this.#view.focus();
	}

	// The number of the line in which a step's blank begins; 0 if its comment is lost.
	lineOf(marker) {
		const lines = this.text.split("\n"), at = lines.findIndex((line) => line.includes(`RaftLab ${marker}:`));
		const end = lines.findIndex((line, i) => i >= at && line.includes("*/"));
		return at < 0 ? 0 : Math.min(end + 2, lines.length);
	}

	// Marks the lines that have run (lines.js), if the editor still has the text that ran. Returns: whether it has.
	mark({ text, ...what }) {
		const isSame = text === this.text;
		markRan(this.#view, isSame ? what : {});
		return isSame;
	}

	// Dims the lines that no test has run, if the editor still has the text that was checked.
	pale({ text, lines }) {
		markUnreached(this.#view, text === this.text ? lines : []);
	}

	// Shows the compiler's messages: [{line, column, severity, message}]
	complain(found) {
		const { doc } = this.#view.state, known = found.filter(({ line }) => line <= doc.lines);
		this.#view.dispatch(setDiagnostics(this.#view.state, known.map(({ line, column, severity, message }) => {
			const { from, to } = doc.line(line), at = Math.min(from + column - 1, to);
			const word = /^\w*/.exec(doc.sliceString(at, to))[0].length;
			return { from: at, to: Math.min(at + Math.max(1, word), to), severity, message };
		})));
	}
}
