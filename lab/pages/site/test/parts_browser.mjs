// SPDX-License-Identifier: Apache-2.0
// A check in parts, for site_browser.mjs.
import { deepEqual, equal, match } from "node:assert/strict";
import { choose, inTree } from "./testing_browser.mjs";

// Runs in the page. Puts a text into the editor, and checks a part. If `types` is set, it types at
// the first result. Returns {first, last}: the page's state at that result, and after the check.
async function checkPart({ text, part, types }) {
	const { EditorView } = await import("./editor.js");
	const one = (selector) => document.querySelector(selector);
	const partButtons = () => [...document.querySelectorAll(".way button")];

	function until(holds) {
		return new Promise((resolve) => {
			const observer = new MutationObserver(() => {
				if (!holds()) return;
				observer.disconnect();
				resolve();
			});
			observer.observe(document.body, { subtree: true, childList: true, attributes: true });
		});
	}

	function signOf(button) {
		const sign = button.querySelector(".sign");
		return sign ? sign.getAttribute("class").slice("sign ".length) : "";
	}

	function shown() {
		return { state: one(".next-bar p").textContent, signs: partButtons().map(signOf) };
	}

	const view = EditorView.findFromDOM(one(".editor-pane:not([hidden]) .cm-editor"));
	view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
	partButtons()[part].click();
	one(".main-key").click();
	await until(() => one(".step-verdict:not(.old)"));
	const first = shown();

	if (types) view.dispatch({ changes: { from: 0, insert: " " }, userEvent: "input.type" });
	if (one(".next-bar.busy")) await until(() => !one(".next-bar.busy"));
	return { first, last: shown() };
}

// The tests in a course with a tester. The page shows another course at first, whose compiler has
// loaded.
export function partTests(course) {
	const SOLVED = inTree(`lab/courses/${course}/${course}.c`);
	const asked = [];
	return {
		"the chosen part fails before other parts have run, and a key stops the check": async (
			page,
		) => {
			page.on("request", (request) => asked.push(request.url().split("/").pop()));
			await choose(page, course);
			const text = SOLVED.replace(/^\S.*\braft_start\([^;{]*\{/m, "$&\n\t__builtin_trap();");
			const { first, last } = await page.evaluate(checkPart, { text, part: 2, types: true });
			deepEqual(first.signs, ["", "", "failed", ""]);
			deepEqual(last.signs, ["", "", "failed old", ""]);
			match(last.state, /stopped/);
		},
		"results of an older text are not shown, and the last result is the verdict": async (
			page,
		) => {
			const { first, last } = await page.evaluate(checkPart, { text: SOLVED, part: 3 });
			deepEqual(first.signs.slice(0, 3), ["", "", ""]);
			deepEqual(last.signs, ["passed", "passed", "passed", "passed"]);
			equal(await page.getAttribute("main", "data-view"), "finish");
		},
		"parts that passed with an older text are grey until their turn": async (page) => {
			const text = `${SOLVED}\n`;
			const { first } = await page.evaluate(checkPart, { text, part: 2, types: true });
			const others = first.signs.filter((_, part) => part !== 2);
			deepEqual(others, ["passed old", "passed old", "passed old"]);
		},
		"the course has had one thread, which got the compiler from the last course": () => {
			const ofThread = /^(worker.js|llvm.core.wasm|pyodide.asm.wasm|files.json)/;
			const fetched = asked.filter((name) => ofThread.test(name));
			deepEqual(fetched, ["worker.js", "files.json"]);
		},
	};
}
