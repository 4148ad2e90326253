// @ts-check
// SPDX-License-Identifier: Apache-2.0
// A thread that runs tests of a file in Python, for runners.js. It never loads Pyodide's JavaScript.
import { PythonTester } from "./python_tester.js";

/** @type {PythonTester} */
let tester;
/** @type {import("./python_tester.js").Program} */
let current;

addEventListener("message", ({ data: { layout, program, argv } }) => {
	if (layout) tester = new PythonTester(layout);
	if (program) current = program;
	if (argv) postMessage(tester.run(current, argv));
});

addEventListener("messageerror", () => {
	throw new Error("this browser can't send WebAssembly to a thread");
});
