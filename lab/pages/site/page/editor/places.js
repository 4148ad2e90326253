// SPDX-License-Identifier: Apache-2.0
// Finds steps and names in the text of a source file. All positions are offsets into that text.
import { withoutCText } from "../../../parts/c_tokens.js";
import { markerPair, markersIn, openingMarker, withoutMarkers } from "../../../parts/markers.js";
import { definitionsIn } from "./functions.js";
import { ownersOf } from "./members.js";

const lineStart = (text, at) => text.lastIndexOf("\n", at - 1) + 1;
const lineEnd = (text, at) => (text.includes("\n", at) ? text.indexOf("\n", at) : text.length);

// Indents the line of each empty blank, so that the cursor stands where the code belongs.
export function indented(text) {
	const closings = markersIn(text).filter(({ ends }) => ends);
	return text.replace(/\*\/\n\n(\t+)/g, (gap, indent, at) => {
		const isBlank = closings.some(({ start }) => start === at + gap.length);
		return isBlank ? `*/\n${indent}\n${indent}` : gap;
	});
}

// The part of a blank that a student writes, without the line breaks next to its comments.
// Returns: {from, to, indent}, or null if one of the comments is lost, damaged or repeated.
export function insideOf(text, marker) {
	const pair = markerPair(text, marker);
	if (!pair) return null;
	const begin = pair.opening.stop;
	const closing = pair.closing.start;

	const body = text.slice(begin, closing);
	const [leading] = /^[ \t]*\n/.exec(body) ?? [""];
	const [trailing, indent] = /\n([ \t]*)$/.exec(body) ?? ["", "\t"];
	const to = closing - trailing.length;
	return { from: Math.min(begin + leading.length, to), to, indent };
}

// The blanks of a text in its order, as [{marker, from, to, indent}], or null if one of them is
// damaged.
export function insidesOf(text, markers) {
	const all = [];
	for (const marker of markers) {
		const inside = insideOf(text, marker);
		if (!inside) return null;
		all.push({ marker, ...inside });
	}
	all.sort((a, b) => a.from - b.from);
	const overlaps = all.some(({ from }, i) => i > 0 && from <= all[i - 1].to);
	return overlaps ? null : all;
}

// The text around these blanks.
export function outsideOf(text, insides) {
	const parts = [];
	let at = 0;
	for (const { from, to } of insides) {
		parts.push(text.slice(at, from));
		at = to;
	}
	parts.push(text.slice(at));
	return parts.join("\0");
}

// The given text, with the code of all undamaged blanks of another text.
export function grafted(given, text, markers) {
	let result = given;
	for (const marker of markers) {
		const source = insideOf(text, marker);
		if (!source) continue;
		const code = withoutMarkers(text.slice(source.from, source.to));
		const target = insideOf(result, marker);
		result = result.slice(0, target.from) + code + result.slice(target.to);
	}
	return result;
}

// The lines from..to belong to the step. The student writes in begin..end, where stub may stand in
// for the code.
function place(text, { from, begin, end, to, stub }) {
	const body = text.slice(begin, Math.max(begin, end));
	const code = body.trim();
	const isEmpty = !code || code === stub;
	const last = begin + body.trimEnd().length;
	const cursor = code ? last : Math.min(lineEnd(text, begin), end);
	return {
		from,
		to,
		begin,
		code,
		isEmpty,
		cursor,
		anchor: isEmpty ? cursor - code.length : cursor,
	};
}

// The place of a blank, or null if its comments are lost.
export function blankIn(text, marker) {
	const opening = openingMarker(text, marker);
	if (!opening) return null;
	const closes = ({ name, ends, start }) => name === marker && ends && start > opening.start;
	const closing = markersIn(text).find(closes);
	if (!closing) return null;
	return place(text, {
		from: lineStart(text, opening.start),
		begin: text[opening.stop] === "\n" ? opening.stop + 1 : opening.stop,
		end: closing.start,
		to: lineEnd(text, closing.stop),
		stub: closing.stub,
	});
}

// A pattern for the head of a function that has a body.
const definition = (name) => new RegExp(`^[a-z][\\w *]*\\b${name}\\([^;{]*\\{`, "m");

// The place of a function, or null if it is lost or its end is not clear.
export function functionIn(text, name) {
	const found = definitionsIn(text).find((one) => one.name === name);
	if (!found || found.close < 0) return null;

	const { from, open, close: end } = found;
	const [given] = /^(?:\s*\/\* Your code here[^]*?\*\/)?(?:[ \t]*\n)?/.exec(
		text.slice(open, end),
	);
	const begin = open + given.length;
	return place(text, {
		from,
		begin,
		end,
		to: end + 1,
		stub: /RAFT_TODO\(.*\);/.exec(text.slice(begin, end))?.[0],
	});
}

// The ways to find a word's definition, the best first: [pattern, files to search]
function searchesFor(word, files) {
	const isStructOrEnum = word.includes(" ");
	if (isStructOrEnum) return [[new RegExp(`^(?:typedef )?${word}\\s*\\{`, "m"), files]];

	const declaration = `^(?:\\w[\\w *]*\\b${word}\\(|#define ${word}\\b|typedef .* ${word};)`;
	const constant = `^\\t(?:X\\()?${word}(?:,| =)`;
	const headers = files.filter(([file]) => file.endsWith(".h"));
	const inPython = files.filter(([file]) => file.endsWith(".py"));
	if (inPython.length) {
		const pattern = `(?<=^[ \\t]*)(?:(?:def|class) ${word}\\b|${word}: )`;
		return [[new RegExp(pattern, "m"), inPython]];
	}
	return [
		[definition(word), files],
		[new RegExp(declaration, "m"), files],
		[new RegExp(constant, "m"), headers],
	];
}

// The declaration of a member, or null if it is not clear which struct is meant.
function memberDefinition(name, files, before) {
	const texts = files.map(([, text]) => text);
	const owners = ownersOf(name, before, texts);
	if (owners.length !== 1) return null;

	const { file, at } = definitionOf(`struct ${owners[0]}`, files);
	const [, text] = files.find(([other]) => other === file);
	const declaration = new RegExp(`^[ \\t]+\\w.*\\b${name}\\b`, "m");
	const offset = withoutCText(text).slice(at).search(declaration);
	return { file, at: at + Math.max(0, offset) };
}

// Finds where a name such as "raft_hup()", "struct raft" or "raft/raft.h" is defined. files is
// [[name, text], ...]. before is the text before the name: "pr->" tells whose member it is.
// Returns: {file, at}, or null.
export function definitionOf(name, files, before = "") {
	if (/\.(?:[ch]|py)$/.test(name)) {
		const file = name.split("/").pop();
		return files.some(([other]) => other === file) ? { file, at: null } : null;
	}
	const word = name.replace("()", "");
	for (const [pattern, some] of searchesFor(word, files)) {
		for (const [file, text] of some) {
			const at = text.search(pattern);
			if (at >= 0) return { file, at };
		}
	}
	return word.includes(" ") ? null : memberDefinition(word, files, before);
}
