// SPDX-License-Identifier: Apache-2.0
// The view of somebody's shared code (shared_link.js): a second page of the course, below a bar
// that says so.
//
// That page never opens the reader's saves, and stores no progress. Its code runs only in workers.
// The playground runs code on the page's own thread, where an endless loop could freeze the tab, so
// that page opens no playground.
import { unpacked } from "../check/packed.js";
import { Autosave } from "../saving/autosave.js";
import { COURSES } from "../courses.js";
import { Page } from "../course/page.js";
import { filesWith, LinkError, unpackShared } from "./shared_link.js";
import { ABOUT_SHARED_CODE } from "./shared_words.js";
import { home } from "../header/site_header.js";
import { joined } from "../editor/workspace.js";
import { el } from "../../../parts/dom.js";
import { textButton } from "../../../parts/widgets.js";
import { preferWords, say } from "../../../parts/words.js";

const backLink = (kind) =>
	el("a", { class: `text-button ${kind}`, href: "#start" }, say("shared-back"));

// An autosave without a storage does nothing.
class NoAutosave extends Autosave {
	constructor(text) {
		super(
			() => {},
			() => text,
		);
		this.open = () => text;
	}
}

class SharedPage extends Page {
	shared = true;

	constructor(site, name, course, code) {
		super(site, name, course);
		this.autosave = new NoAutosave(joined(filesWith(this.course, code)));
	}

	// A check must not replace the link's run by the celebration of a passed step.
	async begin() {
		await super.begin();
		if (this.nodes) this.nodes.passed = () => {};
	}

	play() {
		this.notify(say("shared-no-play"));
	}
}

// The site records only the addresses of its view. This view is not the page itself, so the link
// stays the address.
class SharedView {
	#page;
	#step;
	#bar = el("section", { class: "shared-bar" });
	shared = true;

	constructor(page, step) {
		const [header, ...rest] = page.elements;
		this.#page = page;
		this.#step = step;
		this.name = page.name;
		this.lab = page.lab;
		this.nodes = page.nodes;
		this.elements = [header, this.#bar, ...rest];
	}

	get title() {
		return say("shared-name");
	}

	follow() {
		this.#page.choose(this.#step);
		return true;
	}

	speak() {
		preferWords(ABOUT_SHARED_CODE);
		this.#bar.ariaLabel = this.title;
		this.#bar.replaceChildren(
			el("p", {}, el("b", {}, say("shared-title")), " ", say("shared-about")),
			backLink("quiet"),
			textButton("shared-copy", () => this.#copy(), { class: "text-button quiet" }),
		);
		this.#page.speak();
	}

	// Replaces the reader's text, but only after it has been stored as a version.
	async #copy() {
		const { site, name, workspace, progress } = this.#page;
		const own = await site.pageOf(name);
		const old = own.workspace.text;
		const hasWork = !own.workspace.isUntouched;
		if (hasWork) {
			own.autosave.version(old, "replaced");
			const versions = await own.autosave.versions();
			if (!versions.some(({ text }) => text === old)) {
				this.#page.notify(say("shared-not-copied"));
				return;
			}
		}
		own.workspace.replace(workspace.text);
		await own.autosave.sync();
		if (hasWork) own.tell(say("shared-copied"));
		location.hash = `course=${name}&step=${progress.step.id}`;
	}

	skip() {
		this.#page.skip();
	}

	// The view is not used again, so no thread may go on with its code.
	leave() {
		preferWords({});
		this.#page.leave();
		this.lab.end();
		this.#page.nodes?.end();
	}
}

// The view of a link that can't be opened. It loads neither the compiler nor the reader's work.
function failedView(reason) {
	const main = el("div", { class: "shared-failed", role: "main" });
	return {
		elements: [el("header", { class: "top" }, home()), main],
		get title() {
			return say("shared-failed");
		},
		follow: () => true,
		speak: () =>
			main.replaceChildren(
				el("h1", {}, say("shared-failed")),
				el("p", { role: "alert" }, say(reason), " ", say("shared-unchanged")),
				backLink("main"),
			),
		skip: () => main.querySelector("a").focus(),
		leave() {},
	};
}

// The view (router.js) of the address #shared=packed.
export async function sharedView(site, packed) {
	try {
		const { course: name, step, code, run } = await unpackShared(packed);
		if (!Object.hasOwn(COURSES, name)) throw new LinkError("shared-other-steps");
		const response = await unpacked(COURSES[name].texts);
		const page = new SharedPage(site, name, await response.json(), code);
		await page.begin();
		if (run) page.nodes?.replay(run);
		return new SharedView(page, step);
	} catch (error) {
		if (!(error instanceof LinkError)) throw error;
		return failedView(error.message);
	}
}
