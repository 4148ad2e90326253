// SPDX-License-Identifier: Apache-2.0
// Reads the run in the page and shows it, or explains why it can't.
import { el } from "../parts/dom.js";
import { watchPrinting, watchTheme } from "../parts/theme.js";
import {
	callNodesServers,
	inLanguage,
	learnWords,
	say,
	speak,
	switchLanguage,
} from "../parts/words.js";
import { Run, BadRun } from "./run.js";
import { App } from "./app.js";
import { readHash, writeHash } from "./hash.js";
import { listenToKeys } from "./keys.js";
import { viewerHeader } from "./toolbar.js";

const HASH_DELAY_MS = 400; // the address is written when the view has not changed for this long

// A run of real servers uses the words of its report.
const SERVER_WORDS = {
	node: ["member", "成员"],
	nodes: ["The members at the cursor", "光标处的各成员"],
	"col-node": ["Member", "成员"],
	"count-nodes": ["{0} members", "{0} 个成员"],
	"of-node": ["member {0} only", "仅成员 {0}"],
	"event crash": ["{2}", "成员 {0} 停止运行"],
	"event restart": ["{2}", "成员 {0} 重启"],
};

// A course's tester says "server", as the paper does.
const saysServer = ({ story, failure }) => /\bservers? \d/i.test(JSON.stringify([story, failure]));

// The viewer as a page of its own, with a header and an address.
class TimelinePage extends App {
	scroller = document.documentElement;

	constructor(run, element) {
		super(run, element, readHash().a);
		watchTheme(() => this.recolour());
		watchPrinting(() => this.show());
		listenToKeys(this, document);
		addEventListener("hashchange", () => this.obeyHash());
	}

	build() {
		speak();
		document.title = inLanguage(this.run.title) || say("viewer");
		super.build();
	}

	arrangeParts() {
		const left = el("div", { class: "left" }, this.explanation.element, this.now.element);
		const stage = el(
			"section",
			{ class: "stage", "aria-label": say("diagram") },
			this.toolbar.element,
			this.frame,
			this.overview.element,
		);

		this.root.classList.toggle("many", this.run.ids.length > 5);
		this.root.replaceChildren(
			viewerHeader(this),
			el("main", {}, left, stage, this.legend.element, this.nodes.element),
			this.source.element,
			this.help.element,
			this.readOut,
			this.toast.element,
		);
	}

	begin() {
		const asked = readHash();
		if (Number.isInteger(asked.e) && asked.e >= 0) {
			this.view.fit();
			this.obeyHash();
		} else {
			super.begin();
		}
	}

	obeyHash() {
		const asked = readHash();
		if (asked.a && asked.a !== this.axis.mode) this.switchAxis();
		if (asked.z) this.view.scale = asked.z;
		if ("p" in asked) this.view.left = asked.p;
		this.view.clamp();
		if ("e" in asked) {
			this.go(Math.round(asked.e), { still: "p" in asked, near: !("z" in asked) });
		}
	}

	switchLanguage() {
		const focused = document.activeElement === this.canvas ? "diagram" : "language";
		switchLanguage();
		this.build();
		document.getElementById(focused).focus();
	}

	show() {
		super.show();
		clearTimeout(this.hashLater);
		document.documentElement.dataset.address = "behind";
		this.hashLater = setTimeout(() => {
			writeHash(this);
			delete document.documentElement.dataset.address;
		}, HASH_DELAY_MS);
	}
}

function complain(root, reason) {
	root.replaceChildren(
		el(
			"main",
			{ class: "complaint", role: "alert" },
			el("h1", {}, say("bad-run")),
			el("p", {}, say("bad-run-why", reason)),
			el("p", {}, say("bad-run-do")),
		),
	);
}

const root = el("div", { class: "page" });
document.body.append(root);
try {
	const json = JSON.parse(document.getElementById("run").textContent);
	const run = new Run(json);
	if (run.names) learnWords(SERVER_WORDS);
	else callNodesServers(saysServer(json));
	const app = new TimelinePage(run, root);
	app.build();
	app.begin();
	if (parent === window) app.canvas.focus({ preventScroll: true }); // so that its keys work
} catch (error) {
	complain(root, error.message);
	if (!(error instanceof BadRun || error instanceof SyntaxError)) throw error;
}
