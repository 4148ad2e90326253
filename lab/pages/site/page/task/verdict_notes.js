// SPDX-License-Identifier: Apache-2.0
// Turns the cards and the compiler's warnings into notes on lines of the editor.
import { plainText } from "./card.js";
import { say } from "../../../parts/words.js";

const noteText = ({ note, cause }) => plainText(note.length ? note : cause);

// The note on the line that a card names, or null.
function noteOnLine(workspace, card) {
	const isShown = workspace.names.includes(card.place?.file);
	return isShown ? { ...card.place, text: noteText(card) } : null;
}

// The note on a failed step, or null. If the card names no line of the step, the note covers the
// whole step.
function noteOnStep(workspace, step, { card }) {
	if (!card) return null;
	const named = noteOnLine(workspace, card);
	const place = workspace.placeOf(step);
	if (!place) return named;

	const { first, begin, cursor, last } = workspace.linesOf(place);
	const isInside = named?.file === place.file && first <= named.line && named.line <= last;
	if (isInside) return named;
	return { file: place.file, line: cursor, above: cursor - begin, text: plainText(card.cause) };
}

// After one missing brace, the compiler complains about lines that are right. So its messages
// become notes only if all of them are warnings.
function compilerWarnings({ compiler }) {
	if (compiler.some(({ severity }) => severity === "error")) return [];
	return compiler.map(({ file, line, message }) => ({ file, line, text: message }));
}

function firstOfEachLine(notes) {
	const byLine = new Map();
	for (const note of notes) {
		const key = `${note.file}:${note.line}`;
		if (!byLine.has(key)) byLine.set(key, note);
	}
	return [...byLine.values()];
}

// The notes for the editor after a check: [{file, line, above, text, isWrong}]
export function notesOf({ progress, workspace }) {
	const { verdict } = progress;
	const failed = progress.having("failed");
	const mistakes = failed.map((step) => noteOnStep(workspace, step, progress.foundOf(step)));
	mistakes.push(...verdict.outside.map((card) => noteOnLine(workspace, card)));

	const red = mistakes.filter(Boolean).map((note) => ({ ...note, isWrong: true }));
	return firstOfEachLine([...red, ...compilerWarnings(verdict)]);
}

// The same for a file that does not compile.
export function notesOfError({ progress, workspace }) {
	const note = noteOnLine(workspace, progress.error.card);
	return note ? [{ ...note, isWrong: true }] : [];
}

// The grey remark on a text that does not compile yet. If the compiler names a line outside the
// blanks, the remark goes to the chosen blank instead.
export function remarksOn({ workspace, progress }, { file = workspace.names[0], line, message }) {
	if (!line) return [];
	const chosen = workspace.placeOf(progress.step);
	// A student who writes whole functions may add helpers between them.
	const isBlankChosen = chosen && !progress.step.file;
	if (isBlankChosen && !workspace.stepAtLine(file, line)) {
		return [{ line: workspace.linesOf(chosen).cursor, text: say("unfinished-step", { line }) }];
	}
	return [{ file, line, text: message ?? say("unfinished") }];
}
