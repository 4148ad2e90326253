// SPDX-License-Identifier: Apache-2.0
// The editor of one file.
import {
	acceptCompletion,
	basicSetup,
	Compartment,
	cpp,
	Decoration,
	EditorState,
	EditorView,
	HighlightStyle,
	indentUnit,
	indentWithTab,
	isolateHistory,
	keymap,
	MatchDecorator,
	python,
	syntaxHighlighting,
	tags,
	Transaction,
	ViewPlugin,
} from "./editor.js";
import { completeAttributes } from "./attributes.js";
import { hearPlayground, lineMarks, markRan, markUnreached } from "./lines.js";
import { putLock } from "./lock.js";
import { completeMembers } from "./members.js";
import { mistakeIn, paragraphs, putBands, putNotes, putRemarks, stepMarks } from "./notes.js";

const COLOURS = HighlightStyle.define([
	{ tag: tags.comment, color: "var(--comment)" },
	{
		tag: [tags.keyword, tags.processingInstruction, tags.controlKeyword],
		color: "var(--keyword)",
	},
	{
		tag: [tags.string, tags.character, tags.number, tags.bool, tags.null],
		color: "var(--literal)",
	},
	{ tag: [tags.typeName, tags.standard(tags.typeName)], color: "var(--type)" },
]);

// How far below the editor's top select() puts the cursor: in pixels, and as shares of its height.
const USUAL_MARGIN_PX = 200;
const USUAL_MARGIN_SHARE = 0.4;
const LARGEST_MARGIN_SHARE = 0.7;

const MANY_LINES = 10;

// CodeMirror lets Tab leave the editor for only two seconds after Esc. Any other key ends this.
const TAB_LEAVES_MS = 3600000;
const patientEscape = EditorView.domEventObservers({
	keyup({ key }, view) {
		if (key === "Escape") view.setTabFocusMode(TAB_LEAVES_MS);
	},
	focus(_event, view) {
		view.setTabFocusMode(false);
	},
});

// An input method or a dictation program may insert several lines at once. The browser then
// rearranges the lines around them, and CodeMirror reads those as a part of the input.
const severalLines = EditorView.domEventHandlers({
	beforeinput({ inputType, data }, view) {
		const isSeveral = inputType === "insertText" && data?.includes("\n");
		if (!isSeveral || view.state.readOnly) return false;
		const effects = { userEvent: "input.paste", scrollIntoView: true };
		view.dispatch(view.state.replaceSelection(data), effects);
		return true;
	},
});

// A browser would wrap a long line between the two characters of "->".
const arrows = new MatchDecorator({
	regexp: /->/g,
	decoration: Decoration.mark({ class: "arrow" }),
});
const wholeArrows = ViewPlugin.define(
	(view) => ({
		marks: arrows.createDeco(view),
		update(change) {
			this.marks = arrows.updateDeco(change, this.marks);
		},
	}),
	{ decorations: (plugin) => plugin.marks },
);

const isTyped = (edit) => edit.isUserEvent("input") || edit.isUserEvent("delete");

// Whether the student removes the whole text at once, or many lines of it.
function isReplacement(edit) {
	if (!edit.annotation(Transaction.userEvent)) return false;
	const { doc } = edit.startState;
	let removedLines = 0;
	let removedCharacters = 0;
	edit.changes.iterChangedRanges((from, to) => {
		removedLines += doc.lineAt(to).number - doc.lineAt(from).number;
		removedCharacters += to - from;
	});
	return removedLines >= MANY_LINES || (doc.length > 0 && removedCharacters === doc.length);
}

function editorKeys(press, isWritable) {
	const run = () => {
		press();
		return true; // the key is handled
	};
	const keys = [{ key: "Mod-Enter", run }];
	if (isWritable) keys.push({ key: "Tab", run: acceptCompletion }, indentWithTab);
	return keymap.of(keys);
}

// The syntax, the indentation and the completion for a file of this name.
function languageOf(name, texts) {
	const completion = (source) => {
		const data = [{ autocomplete: source }];
		return EditorState.languageData.of(() => data);
	};
	if (name.endsWith(".py")) {
		return [python(), indentUnit.of("    "), completion(completeAttributes(texts))];
	}
	return [cpp(), indentUnit.of("\t"), completion(completeMembers(texts))];
}

export class Writing {
	#view;
	#lock;
	#label = new Compartment();
	#text = null; // the document as a string, until the next edit

	// changed(isTyped) is called after each edit. Without it, the file is read-only. Ctrl+Enter
	// calls press(). given is the file as it was handed out. texts() returns all files, for
	// completion. lock is a Lock, if the file has one. replace(change) must make a change that
	// removes much text.
	constructor(parent, text, { name, changed, replace, press, given, texts, lock }) {
		this.#lock = lock;
		const listener = EditorView.updateListener.of(({ docChanged, transactions }) => {
			if (!docChanged) return;
			this.#text = null;
			changed(transactions.some(isTyped));
		});

		const extensions = [
			editorKeys(press, Boolean(changed)),
			patientEscape,
			severalLines,
			wholeArrows,
			lineMarks,
			stepMarks,
			paragraphs(given),
			basicSetup,
			languageOf(name, texts),
			syntaxHighlighting(COLOURS),
			EditorState.readOnly.of(!changed),
			this.#label.of([]),
			listener,
			lock?.extension ?? [], // the last filter runs first
		];
		const state = EditorState.create({ doc: text, extensions });
		const dispatchTransactions = (edits, view) => {
			if (edits.some(isReplacement)) replace(() => view.update(edits));
			else view.update(edits);
		};
		this.#view = new EditorView({ parent, state, dispatchTransactions });
		if (changed) hearPlayground(this);
	}

	get text() {
		this.#text ??= this.#view.state.doc.toString();
		return this.#text;
	}

	// Replaces only the part that differs, so that the notes on other steps stay. One undo takes it
	// back.
	set text(text) {
		const old = this.text;
		const most = Math.min(old.length, text.length);
		let from = 0;
		let tail = 0;
		while (from < most && old[from] === text[from]) from++;
		while (from + tail < most && old.at(-1 - tail) === text.at(-1 - tail)) tail++;
		this.#view.dispatch({
			changes: { from, to: old.length - tail, insert: text.slice(from, text.length - tail) },
			filter: false,
			annotations: isolateHistory.of("full"),
		});
	}

	// The state of the lock (lock.js), or undefined.
	get lock() {
		return this.#lock?.of(this.#view.state);
	}

	chooseLock(isLocked) {
		this.#view.dispatch({ effects: putLock.of(isLocked) });
	}

	get cursor() {
		return this.#view.state.selection.main.head;
	}

	// Sets the editor's name for screen readers.
	label(text) {
		const attributes = EditorView.contentAttributes.of({
			"aria-label": text,
			"aria-describedby": "key-help",
			tabindex: "0",
		});
		this.#view.dispatch({ effects: this.#label.reconfigure(attributes) });
	}

	// Lines count from 1.
	lineAt(at) {
		return this.#view.state.doc.lineAt(at).number;
	}

	#line(number) {
		const { doc } = this.#view.state;
		return doc.line(Math.max(1, Math.min(number, doc.lines)));
	}

	focus() {
		this.#view.focus();
	}

	// Selects anchor..cursor, and scrolls it into the upper half of the editor. It may stand lower
	// to keep `from` in sight.
	select({ cursor, anchor = cursor, from = cursor }, focus = true) {
		const height = this.#view.scrollDOM.clientHeight;
		const linesAbove = this.lineAt(cursor) - this.lineAt(from) + 1;
		const needed = linesAbove * this.#view.defaultLineHeight;
		const usual = Math.min(USUAL_MARGIN_PX, USUAL_MARGIN_SHARE * height);
		const yMargin = Math.max(usual, Math.min(needed, LARGEST_MARGIN_SHARE * height));
		this.#view.dispatch({
			selection: { anchor, head: cursor },
			effects: EditorView.scrollIntoView(cursor, { y: "start", yMargin }),
		});
		if (focus) this.focus();
	}

	// Moves the cursor to the end of a line.
	show(number, focus = true) {
		this.select({ cursor: this.#line(number).to }, focus);
	}

	// Moves the cursor to the marked line of a step's place (places.js), or else to where the
	// student continues to write.
	enter(place, focus) {
		const line = mistakeIn(this.#view.state, place?.from ?? 0, place?.to ?? Infinity);
		if (line) this.select({ cursor: line.to, from: place?.from }, focus);
		else if (place) this.select(place, focus);
		else if (focus) this.focus();
	}

	// If a comment ends just before a position, shows as much of it as fits above the cursor.
	showCommentBefore(position) {
		const view = this.#view;
		const before = this.text.slice(0, position).trimEnd();
		if (!before.endsWith("*/")) return;

		const start = Math.max(0, before.lastIndexOf("/*"));
		view.dispatch({ effects: EditorView.scrollIntoView(start, { y: "start" }) });
		// The editor knows the height of wrapped lines only after it has drawn them.
		requestAnimationFrame(() => {
			const line = view.state.doc.lineAt(view.state.selection.main.head);
			view.dispatch({ effects: EditorView.scrollIntoView(line.to) });
		});
	}

	// Marks the lines that have run (lines.js), if the editor still has the text that ran.
	// Returns: whether it has that text.
	mark({ text, ...what }) {
		const isSame = text === this.text;
		markRan(this.#view, isSame ? what : {});
		return isSame;
	}

	// Dims the lines that no test has run, if the editor still has the text that was checked.
	pale({ text, lines }) {
		markUnreached(this.#view, text === this.text ? lines : []);
	}

	// Draws the bands along the steps (notes.js).
	band(bands) {
		this.#view.dispatch({ effects: putBands.of(bands) });
	}

	// Shows [{line, above, text, isWrong}] below their lines (notes.js). With isVerdict, they
	// replace the red notes, too.
	note(notes, isVerdict) {
		const placed = notes.map(({ line, above, text, isWrong }) => ({
			at: this.#line(line).from,
			above,
			text,
			kind: isWrong ? "wrong" : "remark",
		}));
		const effect = isVerdict ? putNotes : putRemarks;
		this.#view.dispatch({ effects: effect.of(placed) });
	}
}
