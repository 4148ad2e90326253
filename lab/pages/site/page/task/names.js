// SPDX-License-Identifier: Apache-2.0
// Turns the names in a text, such as raft_hup() or struct raft, into links to their definitions.
import { definitionOf } from "../editor/places.js";
import { el } from "../../../parts/dom.js";

// The functions that log are the only ones whose names have no underscore.
const NAME =
	/(\w+->|(?:struct|enum) \w+|[\w/]+\.(?:[ch]|py)\b|\w+\(\)|[A-Za-z]\w*_\w+|\b(?:debug|info|warning|error)f\b)/;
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

// The pieces of a text before each use of a member. They end in an expression such as "r->".
function expressionsBefore(name, text) {
	const pieces = text.split(name).slice(0, -1);
	return pieces.filter((piece) => piece.endsWith("->") || /\w\.$/.test(piece));
}

// Only the first mention of a name becomes a link. files() returns [[name, text], ...].
// go({file, at}) is called when a link is followed.
export function linkNames(element, files, go) {
	const now = files();
	const whole = element.textContent;
	const seen = new Set();

	// before is the text before the name. A member without its expression is the one that the
	// element has with an expression.
	function drawName(name, before, isCode) {
		// The span prevents a line break within the arrow.
		if (name.endsWith("->")) return el("span", { class: "arrow" }, name);
		if (seen.has(name)) return name;
		seen.add(name);
		const contexts = [before, ...expressionsBefore(name, whole)];
		const context = contexts.find((one) => definitionOf(name, now, one));
		if (context === undefined) return name;

		const onclick = (event) => {
			event.preventDefault();
			const place = definitionOf(name, files(), context); // the student may have written since
			if (place) go(place);
		};
		const label = isCode ? name : el("code", {}, name);
		return el("a", { class: "to-name", href: location.hash, onclick }, label);
	}

	for (const text of linkableTexts(element)) {
		const isCode = Boolean(text.parentElement.closest("code"));
		const parts = text.data.split(NAME); // every second part is a name
		const draw = (name, i) => drawName(name, parts.slice(0, i).join(""), isCode);
		text.replaceWith(...parts.map((part, i) => (i % 2 ? draw(part, i) : part)));
	}
}
