// SPDX-License-Identifier: Apache-2.0
// Turns the names in a text, such as raft_hup() or struct raft, into links to their definitions.
import { definitionOf } from "../editor/places.js";
import { el } from "../../../parts/dom.js";

const NAME = /(\w+->|(?:struct|enum) \w+|[\w/]+\.(?:[ch]|py)\b|\w+\(\)|[A-Za-z]\w*_\w+)/;
const WITHOUT_LINKS = "a, button, pre, samp, summary, h1, .tests, .cause, .comparison";

// The text nodes of an element that may get links.
function linkableTexts(element) {
	const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
	const texts = [];
	while (walker.nextNode()) {
		const text = walker.currentNode;
		if (!text.parentElement.closest(WITHOUT_LINKS)) texts.push(text);
	}
	return texts;
}

// Only the first mention of a name becomes a link. files() returns [[name, text], ...].
// go({file, at}) is called when a link is followed.
export function linkNames(element, files, go) {
	const now = files();
	const seen = new Set();

	function drawName(name, isCode) {
		// The span prevents a line break within the arrow.
		if (name.endsWith("->")) return el("span", { class: "arrow" }, name);
		if (seen.has(name)) return name;
		seen.add(name);
		if (!definitionOf(name, now)) return name;

		const onclick = (event) => {
			event.preventDefault();
			const place = definitionOf(name, files()); // the student may have written since
			if (place) go(place);
		};
		const label = isCode ? name : el("code", {}, name);
		return el("a", { class: "to-name", href: location.hash, onclick }, label);
	}

	for (const text of linkableTexts(element)) {
		const isCode = Boolean(text.parentElement.closest("code"));
		const parts = text.data.split(NAME); // every second part is a name
		for (let i = 1; i < parts.length; i += 2) parts[i] = drawName(parts[i], isCode);
		text.replaceWith(...parts);
	}
}
