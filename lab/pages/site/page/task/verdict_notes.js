// SPDX-License-Identifier: Apache-2.0
// Turns the messages of the grader and the compiler into notes on lines of the editor.
import { plainSentence } from "./sentence.js";
import { say } from "../../../parts/words.js";

// A message such as "raft.c:12:5: error: text". The groups are the file, the line and the text.
const PLACED_MESSAGE = /(\w+\.c):(\d+)(?::\d+)?:? *(?:(?:fatal )?error: )?(.*)/g;

// The first place in the student's files that a message names: {file, line, text}, or null.
function placeIn(message, names) {
	for (const [, file, line, text] of message.matchAll(PLACED_MESSAGE)) {
		if (names.includes(file)) return { file, line: Number(line), text };
	}
	return null;
}

// The grader's most exact sentence on a mistake, or "".
function mistakeText({ trace, failure }) {
	if (trace?.note) return trace.note.replace(/^./, (first) => first.toUpperCase());
	return failure?.seen ? say("seen-here", failure) : "";
}

// The note on a failed step, or null. If the grader names no line of the step, the note covers the
// whole step.
function noteOnStep(workspace, step, found) {
	const { says = [], failure, trace } = found;
	const place = workspace.placeOf(step);
	const unlabelled = says.filter(([label]) => !label);
	const output = unlabelled.map(([, text]) => text).join("\n");
	const named = trace?.line
		? { file: place?.file, line: trace.line }
		: placeIn(failure?.place || output, workspace.names);
	const text = mistakeText(found) || named?.text || output;
	if (!place) return named ? { ...named, text } : null;

	const { first, begin, cursor, last } = workspace.linesOf(place);
	const isInside = named?.file === place.file && first <= named.line && named.line <= last;
	if (isInside) return { ...named, text };
	return { file: place.file, line: cursor, above: cursor - begin, text };
}

// The note on the code outside the steps, or null.
function noteOnOutside(workspace, verdict) {
	const message = verdict.outside.join("\n");
	const note = placeIn(message, workspace.names);
	if (!note) return null;

	// In a file with blanks, the grader's words are for a terminal, unless they are about one line.
	const isOfLine = /^\S+:\d+: /m.test(message);
	if (!workspace.lockKey || isOfLine) return note;
	return { ...note, text: say(workspace.damage ?? "outside-differs") };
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
	mistakes.push(noteOnOutside(workspace, verdict));

	const red = mistakes.filter(Boolean).map((note) => {
		const [firstLine] = note.text.split("\n");
		return { ...note, text: plainSentence(firstLine), isWrong: true };
	});
	return firstOfEachLine([...red, ...compilerWarnings(verdict)]);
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
