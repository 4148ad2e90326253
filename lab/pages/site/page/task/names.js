// SPDX-License-Identifier: Apache-2.0
// Turns the names in a text, such as raft_hup() or struct raft, into links to their definitions.
import { definitionOf } from "../editor/places.js";
import { el } from "../../../parts/dom.js";

const NAME = /(\w+->|(?:struct|enum) \w+|[\w/]+\.[ch]\b|\w+\(\)|[A-Za-z]\w*_\w+)/;

// Only the first mention of a name becomes a link. files() returns [[name, text], ...].
// go({file, at}) is called when a link is followed.
export function linkNames(element, files, go) {
	const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
	const texts = [];
	const now = files();
	const seen = new Set();
	const isLink = (name) =>
		!name.endsWith("->") && !seen.has(name) && seen.add(name) && definitionOf(name, now);
	while (walker.nextNode()) {
		if (
			!walker.currentNode.parentElement.closest("a, button, pre, samp, summary, h1, .tests")
		) {
			texts.push(walker.currentNode);
		}
	}
	const link = (name, isCode) =>
		el(
			"a",
			{
				class: "to-name",
				href: location.hash,
				onclick: (event) => {
					const place = definitionOf(name, files()); // the student may have written since
					event.preventDefault();
					if (place) go(place);
				},
			},
			isCode ? name : el("code", {}, name),
		);
	// no line ends in "-"
	const unlinked = (name) => (name.endsWith("->") ? el("span", { class: "arrow" }, name) : name);
	for (const text of texts) {
		const isCode = Boolean(text.parentElement.closest("code"));
		text.replaceWith(
			...text.data
				.split(NAME)
				.map((part, i) =>
					i % 2 === 0 ? part : isLink(part) ? link(part, isCode) : unlinked(part),
				),
		);
	}
}
