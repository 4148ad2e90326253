// SPDX-License-Identifier: Apache-2.0
// Reads the run in the page and shows it, or explains why it can't.
import { el } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { Run, BadRun } from "./run.js";
import { App } from "./app.js";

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
	const app = new App(new Run(json), root);
	app.build();
	app.begin();
} catch (error) {
	complain(root, error.message);
	if (!(error instanceof BadRun || error instanceof SyntaxError)) throw error;
}
