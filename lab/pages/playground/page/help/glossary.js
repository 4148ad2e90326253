// SPDX-License-Identifier: Apache-2.0
// Explains a word when you point at it, touch it, or reach it with Tab. Words of the glossary are
// found and marked in all parts of the page, once in a sentence. Buttons stay as they are, because
// a click on them has another meaning.
import { el } from "../../../parts/dom.js";
import { inLanguage, learnWords, say } from "../../../parts/words.js";
import { GLOSSARY, MESSAGES } from "./glossary_words.js";

const NOT_THERE =
	"button, select, textarea, pre, code, kbd, h1, canvas, .word, .words, .unseen, .tip, .toast";
const SENTENCE = "h2, h3, p, dd, dt, li, label, legend";
const TOGETHER = ".event-log, .reading, .reached"; // sentences that are read one after the other
const MESSAGE = /^(Msg\w+?)(?: (\d+)→(\d+))?$/;
const RESTS = 180; // milliseconds that the mouse rests on a word
const FROM_EDGE = 8; // pixels

// One regular expression for each language, which matches all spellings.
const patterns = [0, 1].map((language) => {
	const words = GLOSSARY.flatMap(([names]) => names[language].split("|"))
		.sort((a, b) => b.length - a.length)
		.map((word) => (/^\w/.test(word) ? `\\b${word}\\b` : word));
	return new RegExp(`Msg[A-Z]\\w+(?: \\d+→\\d+)?|${words.join("|")}`, "g");
});

const spellingsOf = (names) => inLanguage(names).split("|");

// Returns { name, definition }, or undefined if the word has no explanation.
function meaningOf(word) {
	const [, type, from, to] = MESSAGE.exec(word) ?? [];
	if (type) {
		if (!MESSAGES[type]) return undefined;
		const key = from ? "word-message" : "word-message-kind";
		return { name: word, definition: say(key, inLanguage(MESSAGES[type]), from, to) };
	}

	for (const [names, definitions] of GLOSSARY) {
		const spellings = spellingsOf(names);
		if (spellings.includes(word)) {
			return { name: spellings[0], definition: inLanguage(definitions) };
		}
	}
	return undefined;
}

// Returns all meanings, for the help: [{ name, definition }, ...].
export function allMeanings() {
	return GLOSSARY.map(([names]) => meaningOf(spellingsOf(names)[0]));
}

// Returns a message's text with its explanation, for places where you can't point at a word.
export function withMeaning(text) {
	const [word] = text.match(inLanguage(patterns)) ?? [];
	const meaning = word && meaningOf(word);
	return meaning ? `${text}. ${meaning.definition}` : text;
}

// Splits a text at its glossary words. Returns null if it has none.
function marked(text, known) {
	const pieces = [];
	let from = 0;
	for (const { 0: word, index } of text.matchAll(inLanguage(patterns))) {
		const meaning = meaningOf(word);
		if (!meaning || known.has(meaning.name)) continue;
		known.add(meaning.name);
		const props = {
			class: "word",
			tabindex: "0",
			"data-word": meaning.name,
			"aria-describedby": "word-tip",
		};
		pieces.push(text.slice(from, index), el("dfn", props, word));
		from = index + word.length;
	}
	return pieces.length ? [...pieces, text.slice(from)] : null;
}

function textNodesIn(node) {
	const walker = document.createTreeWalker(node, NodeFilter.SHOW_TEXT);
	const found = node.nodeType === Node.TEXT_NODE ? [node] : [];
	while (walker.nextNode()) found.push(walker.currentNode);
	return found;
}

export class Glossary {
	// root: the element to search, now and after changes. reading(is) reports that the user is
	// reading, so time should stop.
	constructor(root, reading) {
		learnWords({
			"word-message": ["Node {1} says to node {2}: “{0}”", "节点 {1} 对节点 {2} 说：“{0}”"],
			"word-message-kind": ["A message that says: “{0}”", "一条消息：“{0}”"],
			words: ["Words", "词汇"],
		});
		this.root = root;
		this.reading = reading;
		this.word = null;
		this.tip = el("div", { class: "word-tip", id: "word-tip", role: "tooltip", hidden: true });
		this.observer = new MutationObserver((changes) =>
			this.mark(changes.flatMap(({ addedNodes }) => [...addedNodes])),
		);
		this.observer.observe(root, { childList: true, subtree: true });

		// A word that appears below a resting mouse is not pointed at.
		root.addEventListener("pointermove", (event) => {
			if (event.pointerType === "mouse" && this.#hasMoved(event)) {
				this.point(event.target.closest(".word"));
			}
		});
		root.addEventListener("focusin", ({ target }) => {
			if (target.matches(".word")) this.show(target);
		});
		root.addEventListener("focusout", () => this.close());
		root.addEventListener("click", (event) => {
			if (event.target.closest(".word")) this.touch(event);
		});
		const onKeyDown = (event) => {
			if (event.key === "Escape" && this.word) this.escape(event);
		};
		addEventListener("keydown", onKeyDown, true);
		addEventListener("scroll", () => this.close(), true);
	}

	// Some browsers report a move when only the page has changed.
	#hasMoved({ clientX, clientY }) {
		const before = this.mouse;
		this.mouse = `${clientX} ${clientY}`;
		return this.mouse !== before;
	}

	mark(nodes) {
		const texts = nodes.filter((node) => node.isConnected).flatMap(textNodesIn);
		for (const text of new Set(texts)) {
			const sentence = text.parentElement?.closest(SENTENCE);
			if (!sentence || text.parentElement.closest(NOT_THERE)) continue;
			const passage = sentence.closest(TOGETHER) ?? sentence;
			const markedWords = [...passage.querySelectorAll(".word")];
			const known = new Set(markedWords.map((word) => word.dataset.word));
			const pieces = marked(text.data, known);
			if (pieces) text.replaceWith(...pieces);
		}
		this.observer.takeRecords(); // ignore our own changes
		if (this.word && !this.word.isConnected) this.close();
	}

	// The mouse is over this word, or over no word.
	point(word) {
		clearTimeout(this.later);
		if (word === this.word) return;
		this.later = setTimeout(() => {
			if (word) this.show(word);
			else this.close();
		}, RESTS);
	}

	// Handles a tap on a word, and keeps it from the element around the word.
	touch(event) {
		event.preventDefault();
		this.show(event.target.closest(".word"));
	}

	escape(event) {
		event.stopPropagation();
		event.preventDefault();
		this.close();
	}

	show(word) {
		clearTimeout(this.later);
		if (!word.isConnected) return;
		const { tip } = this;
		const { name, definition } = meaningOf(word.textContent) ?? {};
		tip.replaceChildren(el("b", {}, name), ` ${definition}`);
		tip.hidden = false;
		const container = word.closest("dialog") ?? this.root; // a dialog would cover the tip
		container.append(tip);

		const at = word.getBoundingClientRect();
		const { offsetWidth: width, offsetHeight: height } = tip;
		const fitsBelow = at.bottom + FROM_EDGE + height < innerHeight;
		const left = Math.max(FROM_EDGE, Math.min(innerWidth - width - FROM_EDGE, at.left));
		const top = fitsBelow ? at.bottom + 6 : at.top - height - 6;
		tip.style.left = `${left}px`;
		tip.style.top = `${top}px`;

		this.word = word;
		this.reading(true);
	}

	close() {
		clearTimeout(this.later);
		if (!this.word) return;
		this.word = null;
		this.tip.hidden = true;
		this.reading(false);
	}
}
