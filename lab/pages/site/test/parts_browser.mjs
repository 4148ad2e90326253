// SPDX-License-Identifier: Apache-2.0
// A check in parts, for site_browser.mjs.
import { deepEqual, equal, match } from "node:assert/strict";
import { choose, inTree } from "./testing_browser.mjs";

// Puts a text into the editor, and checks a part. At the first result, it notes what the page
// shows, and may type. Returns {first, last}: what the page shows then, and when the check has
// ended.
const check = (page, insert, part, types) =>
	page.evaluate(
		async (given) => {
			const { EditorView } = await import("./editor.js");
			const one = (selector) => document.querySelector(selector);
			const view = EditorView.findFromDOM(one(".editor-pane:not([hidden]) .cm-editor"));
			const until = (holds) =>
				new Promise((resolve) => {
					const observer = new MutationObserver(
						() => holds() && resolve(observer.disconnect()),
					);
					observer.observe(document.body, {
						subtree: true,
						childList: true,
						attributes: true,
					});
				});
			const shown = () => ({
				card: one(".step-verdict")?.className,
				state: one(".next-bar p").textContent,
				signs: [...document.querySelectorAll(".way button")].map(
					(key) => key.querySelector(".sign")?.getAttribute("class").slice(5) ?? "",
				),
			});
			if (given.insert) {
				view.dispatch({
					changes: { from: 0, to: view.state.doc.length, insert: given.insert },
				});
			}
			document.querySelectorAll(".way button")[given.part].click();
			one(".main-key").click();
			await until(() => one(".step-verdict:not(.old)"));
			const first = shown();
			if (given.types) {
				view.dispatch({ changes: { from: 0, insert: " " }, userEvent: "input.type" });
			}
			if (one(".next-bar.busy")) await until(() => !one(".next-bar.busy"));
			return { first, last: shown() };
		},
		{ insert, part, types },
	);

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
			const { first, last } = await check(
				page,
				SOLVED.replace(/^\S.*\braft_start\([^;{]*\{/m, "$&\n\t__builtin_trap();"),
				2,
				true,
			);
			deepEqual(first.signs, ["", "", "failed", ""]);
			deepEqual(last.signs, ["", "", "failed old", ""]);
			match(last.state, /stopped/);
		},
		"results of an older text are not shown, and the last result is the verdict": async (
			page,
		) => {
			const { first, last } = await check(page, SOLVED, 3, false);
			deepEqual(first.signs.slice(0, 3), ["", "", ""]);
			deepEqual(last.signs, ["passed", "passed", "passed", "passed"]);
			equal(await page.getAttribute("main", "data-view"), "finish");
		},
		"parts that passed with an older text are grey until their turn": async (page) => {
			const { first } = await check(page, `${SOLVED}\n`, 2, true);
			deepEqual(
				first.signs.filter((_, i) => i !== 2),
				["passed old", "passed old", "passed old"],
			);
		},
		"the course has had one thread, which got the compiler from the last course": () => {
			deepEqual(
				asked.filter((name) =>
					/^(worker.js|llvm.core.wasm|pyodide.asm.wasm|files.json)/.test(name),
				),
				["worker.js", "files.json"],
			);
		},
	};
}
