// SPDX-License-Identifier: Apache-2.0
// The grader's thread. Python, clang and the tests run here one after the other, and need no shared memory.
//
// A check passes through these files:
//
//	main.js       the student presses Check
//	lab.js        posts {check: text, lang, ids} to this thread, and gives the answer to the page
//	worker.js     hands the text to the grader
//	grader.js     calls check() in Python, and gives it a compiler and a test runner
//	../in_page.py lab/grader/ as in the terminal: asks for a program, runs its tests, finds the step that is wrong
//	compiler.js   clang and lld build that program from the student's file and the precompiled tests
//	tests.js      runs each test in a separate instance (tester.js does so for a course with a tester)
//
// The thread has the name of the course. It answers {play, lang} with {played}, and {check, lang, ids} with {verdict}.
// Before a verdict, it sends {known: step, wrong} as soon as a step has a result. It receives {written} after each
// edit, and compiles that text when typing pauses, so that a check is faster. At startup it sends {loaded, total}, and
// then {ready}.
import { COURSES } from "./courses.js";
import { Grader } from "./grader.js";
import { unpacked } from "./packed.js";
import { PATIENCE } from "./reached.js";

const ask = globalThis.fetch.bind(globalThis);
const course = COURSES[globalThis.name], objects = [...course.tests, ...course.playground];

// clang and Python fetch their files. The site stores those files packed, so they are unpacked here.
function unpackFiles({ packed }) {
	const wanted = Object.entries(packed).filter(([name]) => /^(clang|python)\//.test(name) || objects.includes(name));
	const total = wanted.reduce((sum, [, size]) => sum + size, 0);
	let loaded = 0;
	const tell = (more) => postMessage({ loaded: loaded += more, total });
	globalThis.fetch = (address, options) => {
		const name = new URL(address.url ?? address, location.href).href.replace(new URL(".", location.href).href, "");
		return name in packed ? unpacked(name, tell, ask) : ask(address, options);
	};
}

async function begin() {
	unpackFiles(await (await ask("files.json")).json());
	const bytes = async (name) => new Uint8Array(await (await fetch(name)).arrayBuffer());
	const [{ runLLVM }, { loadPyodide }] = await Promise.all([import("./clang/clang.js"), import("./python/pyodide.js")]);
	const [python, trees, linked] = await Promise.all([loadPyodide({ indexURL: new URL("python/", location.href).href }),
		Promise.all(course.trees.map(bytes)), Promise.all(objects.map(bytes)), runLLVM(null, {}, { fetchProgress() {} })]);
	for (const tree of trees)
		python.unpackArchive(tree, "zip", { extractDir: "/tree" });
	return new Grader(python, runLLVM, course, Object.fromEntries(objects.map((name, i) => [name, linked[i]])),
		(known, wrong) => postMessage({ known, wrong }));
}

const grader = begin();
grader.then((begun) => {
	postMessage({ ready: true });
	begun.warmUp();
}).catch((error) => postMessage({ broken: String(error?.message ?? error) }));

const PAUSE = 400; // milliseconds without typing
let later = 0;

// Does work in advance after a delay, unless other work has arrived by then.
async function doLater(deed, time) {
	const begun = await grader;
	clearTimeout(later);
	later = setTimeout(() => {
		try {
			deed(begun);
		} catch { /* a real request will report the error */ }
	}, time);
}

addEventListener("message", async ({ data: { check, play, written, lang, ids } }) => {
	clearTimeout(later);
	try {
		if (written !== undefined)
			await doLater((begun) => begun.prepare(written), PAUSE);
		else if (play)
			postMessage({ played: (await grader).play(play, lang) });
		else {
			const verdict = (await grader).check(check, lang, ids);
			postMessage({ verdict });
			await doLater((begun) => postMessage({ unreached: begun.unreached(check, verdict) }), PATIENCE);
		}
	} catch (error) {
		postMessage({ broken: String(error?.message ?? error) });
	}
});
