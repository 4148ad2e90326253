// SPDX-License-Identifier: Apache-2.0
// Shows the view that the address names, and keeps the address and the browser's history in step
// with that view.
//
//	no address                          a student's work; on a first visit, #welcome
//	#course=NAME&step=ID, #start        a course (page.js), with the editor and the compiler
//	#shared=...                         somebody's shared code (shared_view.js)
//	#welcome, #play, #tour=8, #ask, ... the playground on the finished raft.c (explore.js)
//	#rules, #rule=NAME                  the gallery of rules (lab/pages/counterexamples/)
//
// A view has: elements; follow(words), which shows an address and returns false if it has no such
// address; speak(), which redraws its texts; skip(), which moves the focus past the header; and
// leave().
import { unpacked } from "./check/packed.js";
import { chosen, COURSES } from "./courses.js";
import { Explore, isExplore } from "./explore/explore.js";
import "./site_words.js";
import { watchUpdates } from "./offline/updates.js";
import { el, keep, kept } from "../../parts/dom.js";
import { keepLanguage, RULES_PAGE } from "../../parts/site_links.js";
import { say, speak } from "../../parts/words.js";

const COURSE = "raftlab course"; // the storage key of the course that was open last
const OF_COURSE = ["course", "step", "part", "start"];
const ACTIONS = ["click", "keydown", "change"];
const MOST_QUOTED = 60; // characters of an unknown address
const PHONE = matchMedia("(pointer: coarse), (max-width: 700px), (max-height: 450px)");

// The editor downloads beside the views, and not only when they ask for it.
async function importViews() {
	const editor = import("./editor/load_kit.js").then(({ kit }) => kit);
	const [module] = await Promise.all([import("./course/views.js"), editor]);
	return module;
}

let views = null;

// Imports the views only once. editor.js has a top-level await, and in Safari a second import() may
// resolve before that has ended.
function loadViews() {
	views ??= importViews().catch((error) => {
		views = null;
		throw error;
	});
	return views;
}

function shortAddress(address) {
	return address.length > MOST_QUOTED ? `${address.slice(0, MOST_QUOTED)}…` : address;
}

// Whether an address belongs to a course. After "play", it may have keys of the playground, too.
function namesCourse(words) {
	if (!OF_COURSE.some((key) => words.has(key))) return false;
	return words.has("play") || !isExplore(words);
}

export class Site {
	#explore = new Explore(this);
	// By course: a promise of its Page. Pages are kept, so a change of view loses no work.
	#pages = new Map();
	#view = null;
	#turn = 0; // counts the addresses, so that a slow view can't replace a later one
	#hash = location.hash; // the latest address that was followed or written
	#isLoading = false;
	#hasActed = false; // whether the user has pressed something since the address changed
	#isNew = !kept(COURSE);
	#opened; // the name of the course that was shown last; a browser may store nothing
	#compiling = null; // the page whose compiler runs
	#notice = el("div", { class: "notice", role: "alert" }); // about the address
	#update = el("div", { class: "notice", role: "alert" }); // about the site's version
	// Resolves when the service worker runs.
	#stored = watchUpdates(
		(...offer) => this.#notify(this.#update, ...offer),
		() => {
			this.#compiling?.lab.loadAgain();
			this.#compiling?.nodes?.loadAgain();
		},
	);
	#skip = el("a", {
		class: "skip",
		href: "#",
		onclick: (event) => {
			event.preventDefault();
			this.#view.skip();
		},
	});
	#skipRegion = el("nav", {}, this.#skip);

	constructor() {
		this.watch(window);
		addEventListener("hashchange", () => this.follow());
	}

	// Notes the user's actions in a window.
	watch(target) {
		const noteAction = () => {
			this.#hasActed = true;
		};
		for (const name of ACTIONS) target.addEventListener(name, noteAction, true);
	}

	// ---- The address

	get words() {
		return new URLSearchParams(location.hash.slice(1));
	}

	// Shows what the address names.
	async follow() {
		const { words } = this;
		const asked = location.hash;
		this.#hash = asked;
		this.#turn++;
		const turn = this.#turn;
		if (words.has("rule") || words.has("rules")) {
			// The gallery of rules is a separate page.
			location.replace(`${RULES_PAGE}${asked}`);
			return;
		}

		const isKnown = this.#isKnown(words);
		this.#setLoading(true);
		try {
			const view = await this.#viewFor(words);
			if (turn !== this.#turn) return;
			this.#show(view);
			this.#setLoading(false);
			this.#hasActed = false;

			const isFound = view.follow(words);
			if (!isFound || !isKnown) {
				this.#notify(this.#notice, say("no-address", { address: shortAddress(asked) }));
			}
		} catch (error) {
			if (turn === this.#turn) this.#setLoading(false);
			const text = say("not-loaded", { reason: error.message });
			this.#notify(this.#notice, text, say("load-again"), () => location.reload());
		}
	}

	#setLoading(isLoading) {
		this.#isLoading = isLoading;
		document.getElementById("busy").textContent = isLoading ? say("view-loading") : "";
	}

	#isKnown(words) {
		const isEmpty = [...words.keys()].every((key) => key === "embed");
		if (isEmpty || words.has("shared")) return true;
		if (namesCourse(words)) return Object.hasOwn(COURSES, words.get("course") ?? this.#course);
		return isExplore(words);
	}

	async #viewFor(words) {
		if (words.has("shared")) {
			const { sharedView } = await loadViews();
			return sharedView(this, words.get("shared"));
		}
		const resumesWork = !this.#isNew && !isExplore(words);
		if (namesCourse(words) || resumesWork) return this.pageOf(this.#course);
		return this.#explore.load();
	}

	// Records the address of what a view shows now. The first change after an action of the user is
	// a new entry of the history. Further changes replace that entry, so that one press of Back
	// undoes one action.
	write(view, address, mayPush = true) {
		const hash = this.words.has("embed") ? `#${address}&embed` : `#${address}`;
		if (view !== this.#view || this.#isLoading || hash === location.hash) return;
		if (location.hash !== this.#hash) return; // its hashchange event has not arrived yet
		if (this.#hasActed) this.#notice.remove();
		if (mayPush && this.#hasActed) {
			history.pushState(null, "", hash);
			this.#hasActed = false;
		} else {
			history.replaceState(null, "", hash);
		}
		this.#hash = location.hash;
		this.#drawAddress();
	}

	#drawAddress() {
		const isBare = this.words.has("lecture") || this.words.has("embed");
		const skipWord = this.#view === this.#explore ? "skip-to-nodes" : "skip-to-code";
		document.body.classList.toggle("bare", isBare);
		this.#explore.drawAddress();
		this.#skip.textContent = say(skipWord);
		this.#skipRegion.ariaLabel = say(skipWord);
		document.title = `RaftLab: ${this.#view.title}`;
	}

	// ---- The views

	#show(view) {
		const before = this.#view;
		const main = view.elements.at(-1);
		this.#notice.remove();
		document.querySelector("dialog[open]")?.close();
		if (view !== before) {
			before?.leave();
			before?.elements.forEach((element) => element.remove());
			this.#view = view;
			document.body.prepend(this.#skipRegion, ...view.elements);
			if (this.#update.isConnected) main.before(this.#update);
			view.speak();
			main.tabIndex = -1;
			if (before) main.focus(); // the focus was in the removed view
		}
		this.#drawAddress();
		if (!view.lab) return;
		this.#opened = view.name;
		if (!view.shared) keep(COURSE, view.name);
		this.#compile(view);
	}

	get #course() {
		return chosen(location, kept(COURSE) ?? this.#opened);
	}

	// Resolves to the Page of a course.
	pageOf(name) {
		const load = async () => {
			const [{ Page }, course] = await Promise.all([
				loadViews(),
				unpacked(COURSES[name].texts).then((answer) => answer.json()),
			]);
			const page = new Page(this, name, course);
			await page.begin();
			return page;
		};
		if (!this.#pages.has(name)) this.#pages.set(name, load());
		return this.#pages.get(name).catch((error) => {
			this.#pages.delete(name);
			throw error;
		});
	}

	// Starts the compiler for a page. It needs much memory, so that of the last page ends, when its
	// check has ended.
	async #compile(page) {
		await this.#stored;
		if (page === this.#compiling) return;
		if (this.#compiling && page !== this.#view) return;
		this.#compiling?.lab.leave();
		this.#compiling = page;
		page.lab.begin();
	}

	// Loads a course and its compiler behind the view, because the visitor will soon want them.
	// Data may cost money on a phone, so there the download waits until the visitor opens a course.
	prepare(name = this.#course) {
		if (PHONE.matches || navigator.connection?.saveData) return;
		this.pageOf(name).then(
			(page) => this.#compile(page),
			() => {}, // opening the course tries again
		);
	}

	speak(language) {
		speak(language);
		keepLanguage();
		this.#view.speak();
		this.#drawAddress();
	}

	// Shows a message with a button, below the header.
	#notify(notice, text, label = say("close"), onclick = () => notice.remove()) {
		const button = el("button", { class: "text-button quiet", onclick }, label);
		notice.replaceChildren(text, " ", button);
		document.body.insertBefore(notice, this.#view?.elements.at(-1) ?? null);
	}
}
