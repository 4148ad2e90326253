// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Tells the code of a C file from its comments and literals. lab/base/ctokens.py does so in Python.

// An unclosed comment ends with the text, and an unclosed string with its line. A number is a token,
// too, because the ' of 1'000 is no quote.
const C_TOKEN_PATTERNS = [
	/(?<comment>\/\*[^]*?(?:\*\/|(?![^]))|\/\/(?:\\\r?\n|[^\n])*)/,
	/(?<string>"(?:\\[^]|[^"\\\n])*"|'(?:\\[^]|[^'\\\n])*'|["'](?:\\\r?\n|[^\n])*)/,
	/(?<number>\b\d(?:'?\w)*)/,
];

/** A new pattern for the comments, strings and numbers of C. Its groups have these names. */
export function cTokenPattern() {
	return new RegExp(C_TOKEN_PATTERNS.map(({ source }) => source).join("|"), "g");
}

/** @param {string} text */
export const asSpaces = (text) => text.replace(/[^\n]/g, " ");

/**
 * The text with spaces in place of its comments, strings and characters.
 * @param {string} text
 */
export function withoutCText(text) {
	return text.replace(cTokenPattern(), (token) => (/^\d/.test(token) ? token : asSpaces(token)));
}
