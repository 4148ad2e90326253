// SPDX-License-Identifier: Apache-2.0
// Locks the text outside the blanks of a file. Text that is typed or pasted there goes into a blank
// instead. A file whose given code differs from the handout's stays unlocked, so that the student
// can mend it.
import { EditorState, EditorView, StateEffect, StateField, Transaction } from "./editor.js";
import { blankIn, insidesOf, MARKER, outsideOf } from "./places.js";

const NEAR = 4; // lines between an edit and the blank that it was probably meant for
// not a command that moves, copies or indents lines
const BY_HAND = /^(input(\.(type|paste|drop|complete).*)?|delete.*)$/;
const COMPOSING = 229; // the keyCode of a key that an input method handles

// Comments and white space differ between releases, and the grader ignores them.
const codeOf = (text) => text.replace(/\/\*[^]*?\*\/|\/\/.*|\s+/g, "");

// The student's choice. Until then, an intact text is locked.
export const putLock = StateEffect.define();
const refusal = StateEffect.define();

export class Lock {
	#markers;
	#code;
	#chosen;
	#field;

	// given is the handout's text. chosen() returns the marker of the chosen step. refused({marker,
	// isMoved}) is called after an attempt outside the blanks; isMoved means that its text went
	// into that blank.
	constructor(given, markers, { chosen, refused }) {
		this.#markers = markers;
		this.#chosen = chosen;
		this.#code = codeOf(outsideOf(given, insidesOf(given, markers)));
		this.#field = StateField.define({
			create: ({ doc }) => ({ ...this.#read(doc), choice: null }),
			update: (value, { docChanged, newDoc, effects }) => {
				const now = docChanged ? this.#read(newDoc) : value;
				const put = effects.find((one) => one.is(putLock));
				// by undo, or by another file
				const isNewDamage = value.choice && !now.isIntact && now.outside !== value.outside;
				return { ...now, choice: put ? put.value : isNewDamage ? null : value.choice };
			},
		});
		this.extension = [
			this.#field,
			EditorState.transactionFilter.of((transaction) => this.#filter(transaction)),
			EditorView.domEventObservers({
				keydown: ({ keyCode }, view) =>
					keyCode === COMPOSING && this.#beforeComposing(view),
			}),
			EditorView.updateListener.of(({ transactions }) => {
				for (const { value } of transactions
					.flatMap(({ effects }) => effects)
					.filter((one) => one.is(refusal))) {
					refused(value);
				}
			}),
		];
	}

	#read(doc) {
		const text = doc.toString();
		const insides = insidesOf(text, this.#markers);
		const outside = insides && outsideOf(text, insides);
		return { insides, outside, isIntact: Boolean(insides) && codeOf(outside) === this.#code };
	}

	// {isLocked, isIntact, canLock}. A text is intact if it has all markers, and the given code
	// around them.
	of(state) {
		const { insides, isIntact, choice } = state.field(this.#field);
		return {
			isLocked: Boolean(insides) && (choice ?? isIntact),
			isIntact,
			canLock: Boolean(insides),
		};
	}

	// Undo and redo pass no filter. They only restore texts that the editor has had.
	#filter(transaction) {
		const { startState: state, docChanged, newDoc } = transaction;
		if (!docChanged || !this.of(state).isLocked) return transaction;
		const { insides, outside } = state.field(this.#field);
		const next = this.#read(newDoc);
		const changes = [];
		transaction.changes.iterChanges((from, to, _from, _to, text) =>
			changes.push({ from, to, text: text.toString() }),
		);
		const [{ from, to, text }] = changes;
		const isWhole = from === 0 && to === state.doc.length;
		if (
			next.outside === outside ||
			(isWhole &&
				(next.insides ||
					!["input", "delete"].some((kind) => transaction.isUserEvent(kind))))
		) {
			return transaction;
		} // a whole file replaces the text as one that is opened
		const touched = insides.filter((blank) => from <= blank.to && blank.from <= to);
		const insert = text.replace(MARKER, "");
		const { blank, isNear } = this.#blankFor(state, from, to);
		const refuse = (isMoved) => refusal.of({ marker: blank.marker, isMoved });
		// as in "(|)"
		const behind =
			insert === text
				? Math.max(
						0,
						Math.min(
							from + text.length - transaction.newSelection.main.head,
							text.length,
						),
					)
				: 0;
		const edit = (change, effects) => ({
			changes: change,
			effects,
			selection: {
				anchor: change.from + change.insert.length - Math.min(behind, change.insert.length),
			},
			scrollIntoView: true,
			userEvent: change.insert ? "input.type" : "delete",
		});
		if (changes.length > 1 || !BY_HAND.test(transaction.annotation(Transaction.userEvent))) {
			return { effects: refuse(false) };
		}
		if (touched.length === 1) {
			// such as a selection of whole lines: only its part in the blank changes
			const change = { from: Math.max(from, blank.from), to: Math.min(to, blank.to), insert };
			const isBeyond =
				/\S/.test(state.sliceDoc(from, change.from) + state.sliceDoc(change.to, to)) ||
				insert !== text;
			return change.from === change.to && !insert
				? { effects: refuse(false) }
				: edit(change, isBeyond ? refuse(false) : []);
		}
		if (insert.trim() || (insert && isNear)) {
			return edit(
				this.#appended(state, blank, insert.trim() ? insert.replace(/^\s+|\n$/g, "") : ""),
				refuse(true),
			);
		}
		return { effects: refuse(false) };
	}

	// The blank that an edit was probably meant for: one next to it, or else the chosen one.
	#blankFor(state, from, to) {
		const { insides } = state.field(this.#field);
		const text = state.doc.toString();
		const line = (at) => state.doc.lineAt(at).number;
		const distance = ({ marker }) => {
			const place = blankIn(text, marker);
			return Math.max(0, line(place.from) - line(to), line(from) - line(place.to));
		};
		const near = insides
			.filter((one) => distance(one) <= NEAR)
			.sort((a, b) => distance(a) - distance(b));
		const touched = insides.filter((one) => from <= one.to && one.from <= to);
		const chosen = insides.find(({ marker }) => marker === this.#chosen());
		return {
			blank:
				(touched.length === 1 ? touched[0] : touched.length === 0 && near[0]) ||
				chosen ||
				insides[0],
			isNear: near.length > 0,
		};
	}

	// The change that puts a text on a line of its own at the end of a blank. It replaces the
	// blank's stub.
	#appended(state, { marker, to, indent }, text) {
		const { isEmpty, anchor, cursor } = blankIn(state.doc.toString(), marker);
		const last = state.doc.lineAt(to);
		if (isEmpty && anchor < cursor) return { from: anchor, to: cursor, insert: text };
		return last.text.trim()
			? { from: to, to, insert: `\n${indent}${text}` }
			: { from: last.from, to, insert: indent + text };
	}

	// An input method can't follow text that moves, so the cursor moves first.
	#beforeComposing(view) {
		const { state } = view;
		const { from, to } = state.selection.main;
		if (
			view.composing ||
			!this.of(state).isLocked ||
			state.field(this.#field).insides.some((one) => one.from <= from && to <= one.to)
		) {
			return;
		}
		const { blank } = this.#blankFor(state, from, to);
		const changes = this.#appended(state, blank, "");
		view.dispatch({
			changes,
			selection: { anchor: changes.from + changes.insert.length },
			scrollIntoView: true,
			userEvent: "input.type",
			effects: refusal.of({ marker: blank.marker, isMoved: true }),
		});
	}
}
