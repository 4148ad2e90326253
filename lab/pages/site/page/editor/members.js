// SPDX-License-Identifier: Apache-2.0
// Completes the members of a struct after "->" and ".", from the files that the page has.

const COMMENT = /\/\*[^]*?\*\/|\/\/.*/g;
const INDEX = String.raw`\[[^[\]]*\]`;
// r->raft_log.com
const CHAIN = new RegExp(String.raw`(\w+(?:(?:->|\.)\w+|${INDEX})*)\s*(->|\.)(\w*)$`);
// A member: the comment above it, its declaration, and the comment after it.
const MEMBER =
	/\s*((?:(?:\/\*(?:[^*]|\*(?!\/))*\*\/|\/\/.*)\s*)*)([^;/]+);[ \t]*(\/\*[^]*?\*\/|\/\/.*)?/gy;
const DECLARATOR = /(\**)\s*(\w+)\s*((?:\[.*\])?)$/;

const prose = (comment) =>
	comment
		.replace(/\/\*|\*\/|\/\/|^\s*\*(?!\/)/gm, " ")
		.replace(/\s+/g, " ")
		.trim();

// The members of a struct: [{name, type, depth, comment}]. depth counts the pointers and arrays.
function membersOf(struct, texts) {
	const body =
		texts
			.map((text) =>
				new RegExp(`^(?:typedef )?struct ${struct}\\s*\\{([^]*?)^\\}`, "m").exec(text),
			)
			.find(Boolean)?.[1] ?? "";
	return [...body.matchAll(MEMBER)].flatMap(([, above, declaration, after = ""]) => {
		const comment = prose(after || above);
		const [pointer, name] = /\(\*(\w+)\)/.exec(declaration) ?? [];
		if (pointer) return [{ name, type: "function", depth: 0, comment }];
		const parts = declaration.split(",");
		const base = parts[0].trim().replace(DECLARATOR, "").trim();
		return parts
			.map((part) => DECLARATOR.exec(part.trim()))
			.filter(Boolean)
			.map(([, stars, word, array]) => ({
				name: word,
				type: `${base} ${stars}${array}`.trim(),
				depth: stars.length + Boolean(array),
				comment,
			}));
	});
}

// The type of an expression such as m->entries.v[0], as {type, depth}, or undefined. code is the
// text before it.
function typeOf(chain, code, texts) {
	const [name, ...path] = chain.match(new RegExp(`${INDEX}|\\w+`, "g"));
	const found = [
		...code.matchAll(
			new RegExp(
				`(struct \\w+)\\s+(?:const\\s+)?(\\**)\\s*${name}\\s*(\\[[^\\]]*\\])?\\s*[,;=)]`,
				"g",
			),
		),
	].at(-1);
	return path.reduce(
		(outer, step) =>
			outer &&
			(step.startsWith("[")
				? { ...outer, depth: outer.depth - 1 }
				: membersOf(structOf(outer), texts).find((member) => member.name === step)),
		found && { type: found[1], depth: found[2].length + Boolean(found[3]) },
	);
}

const structOf = ({ type }) => /struct (\w+)/.exec(type)?.[1];

// The members that can follow a text, or null: {typed, operator, wanted, members}. typed is the
// beginning of the member's name. operator stands before it, and wanted is the operator that fits.
// texts are the files that define structs.
export function membersAfter(before, texts) {
	const line = before.slice(before.lastIndexOf("\n") + 1);
	const [, chain, operator, typed] = CHAIN.exec(line) ?? /()(\.)(\w*)$/.exec(line) ?? [];
	if (!operator) return null;
	const code = before.replace(COMMENT, " ");
	const initialized =
		!chain && /(struct \w+)(?: \w+\s*=|\))\s*\{(?:[^{};]*,)?\s*\.\w*$/.exec(code); // {.to = 1, .te
	const outer = initialized
		? { type: initialized[1], depth: 0 }
		: chain && typeOf(chain, code, texts);
	const members = outer ? membersOf(structOf(outer), texts) : [];
	return members.length
		? { typed, operator, wanted: outer.depth > 0 ? "->" : ".", members }
		: null;
}

// A source of completions for CodeMirror. It corrects the operator, too. texts() returns the files.
export const completeMembers = (texts) => (context) => {
	const { state, pos } = context;
	const found =
		context.matchBefore(/(?:->|\.)\w*/) &&
		!context.tokenBefore(["BlockComment", "LineComment", "String"]) &&
		membersAfter(state.sliceDoc(0, pos), texts());
	if (!found) return null;
	const { typed, operator, wanted, members } = found;
	const apply = (view, { label }, from, to) =>
		view.dispatch({
			changes: { from: from - operator.length, to, insert: wanted + label },
			userEvent: "input.complete",
			selection: { anchor: from - operator.length + wanted.length + label.length },
		});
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
