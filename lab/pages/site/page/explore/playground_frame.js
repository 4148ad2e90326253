// SPDX-License-Identifier: Apache-2.0
// Shows a playground as a part of this page. Its frame keeps its keys and styles apart from the
// editor's. The address, the header, the language and the colours are those of this page
// (lab/pages/playground/page/outer.js).
import { COURSES } from "../courses.js";
import { switchColours } from "../header/site_header.js";
import { el } from "../../../parts/dom.js";
import { watchTheme } from "../../../parts/theme.js";
import { say } from "../../../parts/words.js";

// The parts of an address that the playground does not see.
const OF_SITE = /^(course|play|missions|welcome|embed)(=|$)/;

let shown = null; // there is one frame at a time
watchTheme(() => shown?.match());

function playgroundAddressParts() {
	const parts = location.hash.slice(1).split("&");
	return parts.filter((part) => part && !OF_SITE.test(part));
}

// A frame that shows a page of ours.
function frameOf(html, title) {
	const src = URL.createObjectURL(new Blob([html], { type: "text/html" }));
	return el("iframe", { title, src, onload: () => URL.revokeObjectURL(src) });
}

export class PlaygroundFrame {
	#inner = null; // the playground's { follow(), match(), focus() }, once it runs
	#tools;
	#outer;

	// tools is the element that gets the playground's buttons. write(parts, mayPush) records its
	// address. text is the student's raft.c that it runs, if any, and share() makes a link to it
	// (sharing.js).
	constructor(site, html, { tools, write, text, share }) {
		shown = this;
		this.#tools = tools;
		this.element = frameOf(html, say("nodes-frame"));
		this.#outer = {
			url: location.href.split("#")[0],
			text,
			share,
			write,
			switchColours,
			isWelcome: false,
			namesMissions: () => site.words.has("missions"),
			parts: playgroundAddressParts,
			showTools: (elements) => tools.replaceChildren(...elements),
			watch: (target) => site.watch(target),
			speak: (language) => site.speak(language),
			prepare: (name) => site.prepare(name),
			firstCourse: Object.keys(COURSES)[0],
			// The name of the course in which students decide the rules, if the site has it.
			ofRules: Object.keys(COURSES).find(
				(name) => COURSES[name].standalone && !COURSES[name].isSequel,
			),
			openCourse: (name) =>
				location.assign(new URL(name ? `#course=${name}` : "#start", location.href)),
			openFinish: () => location.assign(new URL("#start&done", location.href)),
			join: (inner) => {
				this.#inner = inner;
				this.#takeKeys();
			},
		};
		this.element.outerSite = this.#outer;
	}

	// Shows what the page's address names.
	follow(isWelcome = false) {
		this.#outer.isWelcome = isWelcome;
		this.#inner?.follow();
		this.#takeKeys();
	}

	// Gives the playground the focus, so that its shortcuts work.
	#takeKeys() {
		if (!this.#inner || this.#outer.isWelcome) return;
		const outerPageHasFocus = parent !== window && !document.hasFocus();
		const isTyping = document.activeElement.isContentEditable;
		if (!outerPageHasFocus && !isTyping) this.focus();
	}

	focus() {
		this.element.contentWindow.focus();
		this.#inner?.focus();
	}

	// Events in a frame don't reach this page by themselves.
	listen(type, listener) {
		const { element } = this;
		element.addEventListener("load", () =>
			element.contentWindow.addEventListener(type, listener),
		);
	}

	// Gives the playground this page's language and colours.
	match() {
		this.element.title = say("nodes-frame");
		this.#inner?.match();
	}

	remove() {
		shown = null;
		this.#tools.replaceChildren();
		this.element.remove(); // a removed page uses no processor time
	}
}
