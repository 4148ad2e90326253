// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Completes the attributes of an object in Python, from the annotations in the page's files.

const ACCESS = /(\w+)(\[[^[\]]*\]|\([^()]*\))?\.(\w*)$/;
// A field or a method of a class: its name, its type or parameters, and a line of its docstring.
const MEMBER = /^(?: {4}|\t)(?:(\w+): ([^=\n]+).*|def (\w+)(\([^)]*\)).*)(?:\n\s+"""([^"\n]*))?/gm;

/** @typedef {{label: string, detail?: string, info?: string}} Attribute */

/** @param {string} text @param {string} pattern @returns {string | undefined} Its first group. */
const lastMatch = (text, pattern) => [...text.matchAll(new RegExp(pattern, "gm"))].at(-1)?.[1];

/** @param {string | undefined} name @param {string} all @returns {Attribute[]} */
function attributesOfClass(name, all) {
	const body = lastMatch(all, String.raw`^class ${name}\b.*((?:\n(?:[ \t#].*)?$)*)`) ?? "";
	const found = new Map();
	for (const [, label] of body.matchAll(/\bself\.(\w+)\s*(?::.*)?=(?!=)/g)) {
		found.set(label, { label });
	}
	for (const [, field, type, method, parameters, info] of body.matchAll(MEMBER)) {
		const label = field ?? method;
		const detail = type?.trim() ?? parameters.replace(/\s*self,?\s*/, "");
		if (!label.startsWith("__")) found.set(label, { label, detail, info });
	}
	return [...found.values()];
}

/**
 * The name of the class of a variable, an attribute, a method's result or a list's items.
 * @param {string} name @param {string} before The code above. @param {string} all All files.
 * @returns {string | undefined}
 */
function classOf(name, before, all) {
	if (name === "self") return lastMatch(before, String.raw`^class (\w+)`);

	// The base class has the annotations that the student's method may lack.
	const method = lastMatch(before, String.raw`^\s*def (\w+)`);
	const annotation = String.raw`\b${name}: (?:list\[)?(?:\w+\.)?([A-Z]\w*)`;
	/** @param {string | undefined} called */
	const resultOf = (called) => lastMatch(all, String.raw`def ${called}\([^)]*\) -> (\w+)`);
	const maker = lastMatch(before, String.raw`\b${name} = (?:\w+\.)*([A-Z]\w*|\w+(?=\(\)))\(`);
	return (
		lastMatch(all, String.raw`def ${method}\([^)]*${annotation}`) ??
		resultOf(maker ?? name) ??
		maker ??
		lastMatch(all, annotation)
	);
}

/**
 * A source of completions for CodeMirror.
 * @param {() => string[]} texts Returns the files.
 */
export const completeAttributes = (texts) => (/** @type {any} */ context) => {
	const access = ACCESS.exec(context.matchBefore(ACCESS)?.text ?? "");
	if (!access || context.tokenBefore(["Comment", "String"])) return null;

	const [, name, , typed] = access;
	const all = texts().join("\n");
	const before = context.state.sliceDoc(0, context.pos);
	const options = attributesOfClass(classOf(name, before, all), all);
	return { from: context.pos - typed.length, validFor: /^\w*$/, options };
};
