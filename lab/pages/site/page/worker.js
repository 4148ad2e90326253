// SPDX-License-Identifier: Apache-2.0
// The grader's own thread: Python, clang and the tests work here one after the other, and need no shared memory.
//
// How a check travels, from the key to the verdict and back:
//
//	main.js       the student presses Check
//	lab.js        posts {check: text, lang, ids} to this thread, and gives the answer to the page
//	worker.js     hands the text to the grader
//	grader.js     calls check() in Python, and lends it a compiler and something that runs tests
//	../in_page.py lab/grader/ as in the terminal: asks for a program, runs its tests, finds the step that is wrong
//	compiler.js   clang and lld make that program: the student's file, and the tests that were compiled before
//	tests.js      runs each test in an instance of its own (tester.js: those of a course with a tester)
//
// This thread's name is that of the course. It is sent {play, lang}, and answers {played}; or {check, lang, ids}, and answers
// {verdict}, before that {known: step, wrong}, as soon as something is known of a step. It also hears {written} whenever
// somebody writes: in pauses it compiles that, so that a check finds it ready. While it begins it tells {loaded, total}, and
// then {ready}.
import { COURSES } from "./courses.js";
import { Grader } from "./grader.js";
import { unpacked } from "./packed.js";
import { PATIENCE } from "./reached.js";

const ask = globalThis.fetch.bind(globalThis);
const course = COURSES[globalThis.name], objects = [...course.tests, ...course.playground];

// clang and Python ask for their files by fetch; these lie there packed.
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

const PAUSE = 400; // milliseconds in which nobody writes
let later = 0;

// Does work that nobody has asked for yet after a delay, unless there is other work by then.
async function doLater(deed, time) {
	const begun = await grader;
	clearTimeout(later);
	later = setTimeout(() => {
		try {
			deed(begun);
		} catch { /* who asks for it hears why */ }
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
