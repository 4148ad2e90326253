// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Renders Markdown for markdown.py.
//
//	node markdown.mjs PACKAGES
//
// PACKAGES is npm's folder. Each line of the input is a text, in JSON. Its answer is one line: the
// HTML of each block at the text's top level, as a list in JSON.
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";

/** @typedef {{content: string, attrGet: (name: string) => string}} Token */
/** @typedef {(tokens: Token[], at: number) => string} Rule */

const ON_THE_WEB = /^(https?|mailto):/i;
const CHINESE_BREAK = /[\u3000-\u9fff\uff00-\uffef]\n[\u3000-\u9fff\uff00-\uffef]/;
const packages = createRequire(`${process.argv[2]}/`);

/** @param {string} name */
async function load(name) {
	return (await import(pathToFileURL(packages.resolve(name)).href)).default;
}

const MarkdownIt = await load("markdown-it");
const markdown = new MarkdownIt({ html: false, linkify: true });
markdown.linkify.set({ fuzzyLink: false }); // tester.py is no host
markdown.use(await load("markdown-it-cjk-friendly")); // bold text may end with a Chinese full stop
const { escapeHtml } = markdown.utils;

/**
 * The site lacks the tree's other files, so only a link to the web gets an address. It opens a new
 * tab, and the lab stays open.
 * @param {string} address
 */
function linkTo(address) {
	if (!ON_THE_WEB.test(address)) return "<a>";
	return `<a href="${escapeHtml(address)}" target="_blank" rel="noopener">`;
}

/** @type {Rule} */
function code(tokens, at) {
	const text = escapeHtml(tokens[at].content.trimEnd());
	// The column is narrow, so a comment gets its own row.
	return `<pre>${text.replace(/(?<=\S) +(\/\/ .*\n?)/g, "<i>$1</i>")}</pre>`;
}

/**
 * The page loads nothing from other hosts, so a picture becomes a link.
 * @type {Rule}
 */
function image(tokens, at) {
	const address = tokens[at].attrGet("src");
	return `${linkTo(address)}${escapeHtml(tokens[at].content || address)}</a>`;
}

/**
 * A line break between Chinese characters does not become a space.
 * @type {Rule}
 */
function lineBreak(tokens, at) {
	const around = `${tokens[at - 1]?.content}\n${tokens[at + 1]?.content}`;
	return CHINESE_BREAK.test(around) ? "" : " ";
}

/** @type {Record<string, Rule>} */
const rules = markdown.renderer.rules;
rules.code_block = code;
rules.fence = code;
rules.image = image;
rules.link_open = (tokens, at) => linkTo(tokens[at].attrGet("href"));
rules.softbreak = lineBreak;

/** @param {string} text */
function blocksOf(text) {
	const blocks = [];
	let tokens = [];
	for (const token of markdown.parse(text, {})) {
		tokens.push(token);
		const endsBlock = token.level === 0 && token.nesting <= 0;
		if (!endsBlock) continue;
		blocks.push(markdown.renderer.render(tokens, markdown.options, {}).trim());
		tokens = [];
	}
	return blocks;
}

for await (const line of createInterface({ input: process.stdin })) {
	console.log(JSON.stringify(blocksOf(JSON.parse(line))));
}
