// SPDX-License-Identifier: Apache-2.0
// Finds steps and names in the text of a C file. All positions are offsets into that text.

const lineStart = (text, at) => text.lastIndexOf("\n", at - 1) + 1;
const lineEnd = (text, at) => (text.includes("\n", at) ? text.indexOf("\n", at) : text.length);

// Indents the line of each empty blank, so that the cursor stands where the code belongs.
export const indented = (text) =>
	text.replace(/(\*\/\n)(\n(\t+)\/\* RaftLab \w+ Step\d+ end)/g, "$1$3$2");

// The comments that begin and end a blank.
export const MARKER = /\/\* RaftLab \w+ Step\d+(?::| end)[^]*?\*\//g;

// The part of a blank that a student writes, without the line breaks next to its comments: {from,
// to, indent}. It is null if one of the comments is lost, damaged or repeated.
export function insideOf(text, marker) {
	const around = (ending) => text.split(new RegExp(`/\\*[\\s*]*RaftLab ${marker}${ending}`));
	const [before, ...rest] = around(":");
	const [ahead, ...behind] = around(" end");
	const after = text.indexOf("*/", before.length) + 2;
	if (rest.length !== 1 || behind.length !== 1 || after < 2 || after > ahead.length) return null;
	const body = text.slice(after, ahead.length);
	const [gap, indent] = /\n([ \t]*)$/.exec(body) ?? ["", "\t"];
	const to = ahead.length - gap.length;
	return { from: Math.min(after + (/^[ \t]*\n/.exec(body)?.[0].length ?? 0), to), to, indent };
}

// The blanks of a text in its order, as [{marker, from, to, indent}], or null if one of them is
// damaged.
export function insidesOf(text, markers) {
	const all = markers
		.map((marker) => ({ marker, ...insideOf(text, marker) }))
		.sort((a, b) => a.from - b.from);
	return all.every(({ from }, i) => from > (all[i - 1]?.to ?? 0)) ? all : null;
}

// The text around these blanks.
export const outsideOf = (text, insides) =>
	[...insides, {}].map(({ from }, i) => text.slice(insides[i - 1]?.to, from)).join("\0");

// The given text, with the code of all undamaged blanks of another text.
export function grafted(given, text, markers) {
	return markers.reduce((result, marker) => {
		const there = insideOf(result, marker);
		const mine = insideOf(text, marker);
		return mine
			? result.slice(0, there.from) +
					text.slice(mine.from, mine.to).replace(MARKER, "") +
					result.slice(there.to)
			: result;
	}, given);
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
	const first = text.indexOf(`RaftLab ${marker}:`);
	const last = text.indexOf(`RaftLab ${marker} end`, first);
	if (first < 0 || last < 0) return null;
	const to = lineEnd(text, last);
	const after = text.indexOf("*/", first) + 2;
	const begin = after + (text[after] === "\n");
	return place(text, {
		from: lineStart(text, first),
		begin,
		end: text.lastIndexOf("/*", last),
		to,
		stub: / end: (.*?) \*\//.exec(text.slice(last, to))?.[1],
	});
}

// A pattern for the head of a function that has a body.
const definition = (name) => new RegExp(`^[a-z][\\w *]*\\b${name}\\([^;{]*\\{`, "m");

// The place of a function, or null if it is lost.
export function functionIn(text, name) {
	const head = definition(name).exec(text);
	const end = head ? text.indexOf("\n}", head.index) + 1 : 0;
	if (!end) return null;
	const open = head.index + head[0].length;
	const task = /^\s*\/\* Your code here[^]*?\*\//.exec(text.slice(open, end));
	const begin = lineEnd(text, open + (task?.[0].length ?? 0)) + 1;
	return place(text, {
		from: head.index,
		begin,
		end,
		to: end + 1,
		stub: /RAFT_TODO\(.*\);/.exec(text.slice(begin, end))?.[0],
	});
}

// Finds where a name such as "raft_hup()", "struct raft" or "raft/raft.h" is defined. files is
// [[name, text], ...].
// Returns: {file, at}, or null.
export function definitionOf(name, files) {
	if (/\.[ch]$/.test(name)) {
		const file = name.split("/").pop();
		return files.some(([other]) => other === file) ? { file, at: null } : null;
	}
	const word = name.replace("()", "");
	const headers = files.filter(([file]) => file.endsWith(".h"));
	const searches = word.includes(" ")
		? [[new RegExp(`^${word} \\{`, "m"), files]]
		: [
				[definition(word), files],
				[
					new RegExp(
						`^(?:[a-z][\\w *]*\\b${word}\\(|#define ${word}\\b|typedef .* ${word};)`,
						"m",
					),
					files,
				],
				[
					new RegExp(
						`^\\t(?:X\\()?(?:[a-z][\\w ,*]*[ *])?${word}(?:\\[.*\\])?(?:[;,]| =)`,
						"m",
					),
					headers,
				], // a field or constant
			];
	for (const [pattern, some] of searches) {
		for (const [file, text] of some) {
			const at = text.search(pattern);
			if (at >= 0) return { file, at };
		}
	}
	return null;
}
