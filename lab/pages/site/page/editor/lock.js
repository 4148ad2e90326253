// SPDX-License-Identifier: Apache-2.0
// Locks the text outside the blanks of a file. Text that is typed or pasted there goes into a blank
// instead. A file whose given code differs from the handout's stays unlocked, so that the student
// can mend it.
import { EditorState, EditorView, StateEffect, StateField, Transaction } from "./editor.js";
import { blankIn, insidesOf, outsideOf } from "./places.js";
import { withoutMarkers } from "../../../parts/markers.js";

const NEAR = 4; // lines between an edit and the blank that it was probably meant for
// The user events of typing, pasting and deleting, but not of moving, copying or indenting lines.
const BY_HAND = /^(input(\.(type|paste|drop|complete).*)?|delete.*)$/;
const COMPOSING = 229; // the keyCode of a key that an input method handles

// Comments and white space differ between releases, and the grader ignores them.
const codeOf = (text) => text.replace(/\/\*[^]*?\*\/|\/\/.*|\s+/g, "");

// The student's choice. Until then, an intact text is locked.
export const putLock = StateEffect.define();
const refusal = StateEffect.define();

const refusalFor = ({ marker }, { isMoved }) => refusal.of({ marker, isMoved });

// The transaction that replaces a refused edit. It changes nothing.
const refusedEdit = (blank) => ({ effects: refusalFor(blank, { isMoved: false }) });

// The transaction that makes a change, and puts the cursor `behind` characters before its end.
function allowedEdit(change, behind, effects) {
	const { from, insert } = change;
	return {
		changes: change,
		effects,
		selection: { anchor: from + Math.max(0, insert.length - behind) },
		scrollIntoView: true,
		userEvent: insert ? "input.type" : "delete",
	};
}

// The changes of a transaction: [{from, to, text}]
function changesOf(transaction) {
	const changes = [];
	transaction.changes.iterChanges((from, to, _from, _to, text) => {
		changes.push({ from, to, text: text.toString() });
	});
	return changes;
}

// How many of the inserted characters follow the cursor, as the closing bracket does in "(|)".
function lengthBehindCursor(transaction, { from, text }) {
	const behind = from + text.length - transaction.newSelection.main.head;
	return Math.max(0, Math.min(behind, text.length));
}

export class Lock {
	#markers;
	#code;
	#chosen;
	#field;

	// given is the handout's text. chosen() returns the marker of the chosen step.
	// refused({marker, isMoved}) is called after an attempt outside the blanks; isMoved means that
	// its text went into that blank.
	constructor(given, markers, { chosen, refused }) {
		this.#markers = markers;
		this.#chosen = chosen;
		this.#code = codeOf(outsideOf(given, insidesOf(given, markers)));
		this.#field = StateField.define({
			create: ({ doc }) => ({ ...this.#read(doc), choice: null }),
			update: (value, { docChanged, newDoc, effects }) => {
				const now = docChanged ? this.#read(newDoc) : value;
				const put = effects.find((one) => one.is(putLock));
				if (put) return { ...now, choice: put.value };
				// An undo or another file can damage a locked text. The student must be able to
				// mend it.
				const isNewDamage = value.choice && !now.isIntact && now.outside !== value.outside;
				return { ...now, choice: isNewDamage ? null : value.choice };
			},
		});
		this.extension = [
			this.#field,
			EditorState.transactionFilter.of((transaction) => this.#filter(transaction)),
			EditorView.domEventObservers({
				keydown: ({ keyCode }, view) => {
					if (keyCode === COMPOSING) this.#beforeComposing(view);
				},
			}),
			EditorView.updateListener.of(({ transactions }) => {
				for (const effect of transactions.flatMap(({ effects }) => effects)) {
					if (effect.is(refusal)) refused(effect.value);
				}
			}),
		];
	}

	#read(doc) {
		const text = doc.toString();
		const insides = insidesOf(text, this.#markers);
		if (!insides) return { insides, outside: null, isIntact: false };
		const outside = outsideOf(text, insides);
		return { insides, outside, isIntact: codeOf(outside) === this.#code };
	}

	// {isLocked, isIntact, canLock}. A text is intact if it has all markers, and the given code
	// around them.
	of(state) {
		const { insides, isIntact, choice } = state.field(this.#field);
		const canLock = Boolean(insides);
		return { isLocked: canLock && (choice ?? isIntact), isIntact, canLock };
	}

	// Undo and redo pass no filter. They only restore texts that the editor has had.
	#filter(transaction) {
		const { startState: state, docChanged } = transaction;
		if (!docChanged || !this.of(state).isLocked) return transaction;
		const [change, ...others] = changesOf(transaction);
		if (this.#isAllowed(transaction, change)) return transaction;

		const blank = this.#blankFor(state, change.from, change.to);
		const isByHand = BY_HAND.test(transaction.annotation(Transaction.userEvent));
		if (others.length || !isByHand) return refusedEdit(blank);
		return this.#redirected(transaction, change, blank);
	}

	// Whether an edit stays within the blanks, or replaces the text as an opened file does.
	#isAllowed(transaction, { from, to }) {
		const { startState: state, newDoc } = transaction;
		const next = this.#read(newDoc);
		if (next.outside === state.field(this.#field).outside) return true;

		const isWhole = from === 0 && to === state.doc.length;
		const hasAllBlanks = Boolean(next.insides);
		const isTyped = transaction.isUserEvent("input") || transaction.isUserEvent("delete");
		return isWhole && (hasAllBlanks || !isTyped);
	}

	// The transaction that makes as much of a change as possible within a blank.
	#redirected(transaction, change, blank) {
		const state = transaction.startState;
		const { from, to, text } = change;
		const insert = withoutMarkers(text);
		const hadMarkers = insert !== text;
		const behind = hadMarkers ? 0 : lengthBehindCursor(transaction, change);

		// If a selection reaches beyond one blank, only its part in that blank changes.
		if (this.#touchedBlanks(state, from, to).length === 1) {
			const inside = { from: Math.max(from, blank.from), to: Math.min(to, blank.to), insert };
			if (inside.from === inside.to && !insert) return refusedEdit(blank);
			const spared = state.sliceDoc(from, inside.from) + state.sliceDoc(inside.to, to);
			const isPartial = hadMarkers || /\S/.test(spared);
			const effects = isPartial ? refusalFor(blank, { isMoved: false }) : [];
			return allowedEdit(inside, behind, effects);
		}

		// Code moves into the blank. White space near a blank opens a new line there.
		const code = insert.replace(/^\s+|\n$/g, "");
		const opensLine = insert && this.#nearestBlank(state, from, to);
		if (!code && !opensLine) return refusedEdit(blank);
		const moved = this.#appended(state, blank, code);
		return allowedEdit(moved, behind, refusalFor(blank, { isMoved: true }));
	}

	#touchedBlanks(state, from, to) {
		const { insides } = state.field(this.#field);
		return insides.filter((blank) => from <= blank.to && blank.from <= to);
	}

	// Returns undefined if no blank is near.
	#nearestBlank(state, from, to) {
		const { insides } = state.field(this.#field);
		const text = state.doc.toString();
		const line = (at) => state.doc.lineAt(at).number;
		const distance = ({ marker }) => {
			const place = blankIn(text, marker);
			return Math.max(0, line(place.from) - line(to), line(from) - line(place.to));
		};
		const near = insides.filter((blank) => distance(blank) <= NEAR);
		near.sort((a, b) => distance(a) - distance(b));
		return near[0];
	}

	// The blank that an edit was probably meant for: one next to it, or else the chosen one.
	#blankFor(state, from, to) {
		const touched = this.#touchedBlanks(state, from, to);
		if (touched.length === 1) return touched[0];
		const nearest = this.#nearestBlank(state, from, to);
		if (nearest && !touched.length) return nearest;

		const { insides } = state.field(this.#field);
		return insides.find(({ marker }) => marker === this.#chosen()) ?? insides[0];
	}

	// The change that puts a text on a line of its own at the end of a blank. It replaces the
	// blank's stub.
	#appended(state, { marker, to, indent }, text) {
		const { isEmpty, anchor, cursor } = blankIn(state.doc.toString(), marker);
		const last = state.doc.lineAt(to);
		if (isEmpty && anchor < cursor) return { from: anchor, to: cursor, insert: text };
		if (last.text.trim()) return { from: to, to, insert: `\n${indent}${text}` };
		return { from: last.from, to, insert: indent + text };
	}

	// An input method can't follow text that moves, so the cursor moves first.
	#beforeComposing(view) {
		const { state } = view;
		const { from, to } = state.selection.main;
		if (view.composing || !this.of(state).isLocked) return;
		const { insides } = state.field(this.#field);
		if (insides.some((blank) => blank.from <= from && to <= blank.to)) return;

		const blank = this.#blankFor(state, from, to);
		const changes = this.#appended(state, blank, "");
		view.dispatch({
			changes,
			selection: { anchor: changes.from + changes.insert.length },
			scrollIntoView: true,
			userEvent: "input.type",
			effects: refusalFor(blank, { isMoved: true }),
		});
	}
}
