// SPDX-License-Identifier: Apache-2.0
// The timeline of a tester's run, beside the editor. It has the parts of lab/pages/viewer/, in a
// shadow root that keeps their styles apart from the site's. A link to a line leads to the editor.
import { el } from "../../../parts/dom.js";
import { watchTheme } from "../../../parts/theme.js";
import { closeButton } from "../../../parts/widgets.js";
import { callNodesServers, languageName, say } from "../../../parts/words.js";
import { App } from "../../../viewer/app.js";
import { listenToKeys } from "../../../viewer/keys.js";
import { Run } from "../../../viewer/run.js";

let shown = null; // there is one timeline at a time
watchTheme(() => shown?.recolour());

export class RunTimeline extends App {
	#page;
	element = el("div", { class: "run-timeline" });

	// json is the run (lab/timeline/format.md). Throws if it can't be read: the student's code may
	// have damaged it.
	constructor(page, json) {
		super(new Run(JSON.parse(json)), el("div", { class: "page", tabindex: -1 }));
		this.#page = page;
		listenToKeys(this, this.root);

		// The diagram measures its room, so it waits for the styles.
		const open = () => this.#open();
		const href = "run_timeline.css";
		const styles = el("link", { rel: "stylesheet", href, onload: open, onerror: open });
		this.element.attachShadow({ mode: "open" }).append(styles, this.root);
	}

	#open() {
		if (!this.element.isConnected) return;
		shown = this;
		callNodesServers(true); // as the tester's report does
		this.build();
		this.begin();
		this.root.focus();
	}

	close() {
		shown = null;
		callNodesServers(false);
		this.stop();
		this.sizes.disconnect();
		cancelAnimationFrame(this.frameAsked);
	}

	// Call this after the language has changed.
	speak() {
		if (shown === this) this.build();
	}

	arrangeParts() {
		this.toolbar.element.append(closeButton(() => this.#page.backToSteps(), say("tasks")));
		this.scroller = el(
			"div",
			{ class: "scroller" },
			el("div", { class: "stage" }, this.frame, this.overview.element),
			el("div", { class: "texts" }, this.now.element, this.explanation.element),
			this.nodes.element,
			this.legend.element,
		);
		this.root.style.setProperty("--lanes", this.run.ids.length);
		this.root.replaceChildren(
			el("h1", { class: "unseen" }, say("run-timeline")),
			this.toolbar.element,
			this.scroller,
			this.help.element,
			this.readOut,
			this.toast.element,
		);
	}

	// The keys work only while the focus is inside, and an update may replace the focused button.
	update() {
		const { shadowRoot } = this.element;
		const hadFocus = Boolean(shadowRoot.activeElement);
		super.update();
		if (hadFocus && !shadowRoot.activeElement) this.root.focus();
	}

	switchLanguage() {
		this.#page.site.speak(languageName() === "en" ? "zh" : "en");
		this.root.focus();
	}

	showLine(line) {
		this.#page.show({ file: this.#page.workspace.names[0], line });
	}

	escape() {
		if (this.chosen >= 0) super.escape();
		else this.#page.backToSteps();
	}
}
