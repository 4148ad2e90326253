// SPDX-License-Identifier: Apache-2.0
// Completes the members of a struct after "->" and ".", from the files that the page has.

const COMMENT = /\/\*[^]*?\*\/|\/\/.*/g;
const STRUCT = /^(?:typedef )?struct (\w+)\s*\{[^]*?^\}/gm;
const LONGEST_CHAIN = 80; // characters
const INDEX = String.raw`\[[^[\]]*\]`;
// A member that is being typed, with the expression before it: r->raft_log.com
const CHAIN = new RegExp(String.raw`(\w+(?:(?:->|\.)\w+|${INDEX})*)\s*(->|\.)(\w*)$`);
// A member: the comment above it, its declaration, and the comment after it.
const MEMBER =
	/\s*((?:(?:\/\*(?:[^*]|\*(?!\/))*\*\/|\/\/.*)\s*)*)([^;/]+);[ \t]*(\/\*[^]*?\*\/|\/\/.*)?/gy;
const DECLARATOR = /(\**)\s*(\w+)\s*((?:\[.*\])?)$/;
// A member without an expression before it. It has the same groups as CHAIN.
const DESIGNATOR = /()(\.)(\w*)$/;
// An unfinished initializer: struct raft_message m = {.to = 1, .te
const INITIALIZER = /(struct \w+)(?: \w+\s*=|\))\s*\{(?:[^{};]*,)?\s*\.\w*$/;

const prose = (comment) =>
	comment
		.replace(/\/\*|\*\/|\/\/|^\s*\*(?!\/)/gm, " ")
		.replace(/\s+/g, " ")
		.trim();

const structOf = ({ type }) => /struct (\w+)/.exec(type)?.[1];
const pointerDepth = (stars, array) => (array ? stars.length + 1 : stars.length);

// The text between the braces of a struct's definition, or "".
function structBody(struct, texts) {
	const definition = new RegExp(`^(?:typedef )?struct ${struct}\\s*\\{([^]*?)^\\}`, "m");
	for (const text of texts) {
		const found = definition.exec(text);
		if (found) return found[1];
	}
	return "";
}

// The members that a declaration such as "int a, *b" introduces.
function declaredMembers(declaration, comment) {
	const functionName = /\(\*(\w+)\)/.exec(declaration)?.[1];
	if (functionName) return [{ name: functionName, type: "function", depth: 0, comment }];

	const parts = declaration.split(",").map((part) => part.trim());
	const base = parts[0].replace(DECLARATOR, "").trim();
	const declarators = parts.map((part) => DECLARATOR.exec(part)).filter(Boolean);
	return declarators.map(([, stars, name, array]) => ({
		name,
		type: `${base} ${stars}${array}`.trim(),
		depth: pointerDepth(stars, array),
		comment,
	}));
}

// The members of a struct: [{name, type, depth, comment}]. depth counts the pointers and arrays.
function membersOf(struct, texts) {
	const members = [];
	for (const [, above, declaration, after] of structBody(struct, texts).matchAll(MEMBER)) {
		members.push(...declaredMembers(declaration, prose(after || above)));
	}
	return members;
}

// The type of a variable, from its last declaration in the code, or undefined.
function variableType(name, code) {
	const source = String.raw`(struct \w+)\s+(?:const\s+)?(\**)\s*${name}\s*(\[[^\]]*\])?\s*[,;=)]`;
	const declarations = [...code.matchAll(new RegExp(source, "g"))];
	if (!declarations.length) return undefined;
	const [, type, stars, array] = declarations.at(-1);
	return { type, depth: pointerDepth(stars, array) };
}

// The type of an expression such as m->entries.v[0], as {type, depth}, or undefined. code is the
// text before it.
function typeOf(chain, code, texts) {
	const [name, ...path] = chain.match(new RegExp(`${INDEX}|\\w+`, "g"));
	let found = variableType(name, code);
	for (const step of path) {
		if (!found) return undefined;
		if (step.startsWith("[")) found = { ...found, depth: found.depth - 1 };
		else found = membersOf(structOf(found), texts).find((member) => member.name === step);
	}
	return found;
}

// The type of the struct whose initializer is open at the end of the code, or undefined.
function initializedType(code) {
	const found = INITIALIZER.exec(code);
	return found ? { type: found[1], depth: 0 } : undefined;
}

// The members that can follow a text, or null: {typed, operator, wanted, members}. typed is the
// beginning of the member's name. operator precedes it, and wanted is the operator that fits.
// texts are the files that define structs.
export function membersAfter(before, texts) {
	const line = before.slice(before.lastIndexOf("\n") + 1);
	const access = CHAIN.exec(line) ?? DESIGNATOR.exec(line);
	if (!access) return null;

	const [, chain, operator, typed] = access;
	const code = before.replace(COMMENT, " ");
	const outer = chain ? typeOf(chain, code, texts) : initializedType(code);
	if (!outer) return null;

	const members = membersOf(structOf(outer), texts);
	if (!members.length) return null;
	return { typed, operator, wanted: outer.depth > 0 ? "->" : ".", members };
}

// The structs that a text may mean by a member's name: the type of the expression before the name,
// as in pr->match, or else all structs with such a member. texts are the files of the course.
export function ownersOf(name, before, texts) {
	const definitions = texts.flatMap((text) => [...text.matchAll(STRUCT)]);
	const owners = definitions
		.filter(([definition]) => definition.includes(name))
		.map(([, struct]) => struct)
		.filter((struct) => membersOf(struct, texts).some((one) => one.name === name));
	const [, chain] = CHAIN.exec(before.slice(-LONGEST_CHAIN)) ?? [];
	if (owners.length < 2 || !chain) return owners;

	// The last declaration of a variable counts, and the student's files come first.
	const type = typeOf(chain, texts.toReversed().join("\n").replace(COMMENT, " "), texts);
	return type && owners.includes(structOf(type)) ? [structOf(type)] : owners;
}

// A source of completions for CodeMirror. It corrects the operator, too. texts() returns the files.
export const completeMembers = (texts) => (context) => {
	const { state, pos } = context;
	if (!context.matchBefore(/(?:->|\.)\w*/)) return null;
	if (context.tokenBefore(["BlockComment", "LineComment", "String"])) return null;
	const found = membersAfter(state.sliceDoc(0, pos), texts());
	if (!found) return null;

	const { typed, operator, wanted, members } = found;
	const apply = (view, { label }, from, to) => {
		const start = from - operator.length;
		const insert = wanted + label;
		view.dispatch({
			changes: { from: start, to, insert },
			userEvent: "input.complete",
			selection: { anchor: start + insert.length },
		});
	};
	return {
		from: pos - typed.length,
		validFor: /^\w*$/,
		options: members.map(({ name, type, comment }, i) => ({
			label: name,
			detail: type,
			info: comment || undefined,
			boost: -i,
			apply: operator === wanted ? undefined : apply,
		})),
	};
};
