// SPDX-License-Identifier: Apache-2.0
// The grader's thread. Python, clang and the tests run here one after the other, and need no shared
// memory.
//
// A check passes through these files:
//
//	page.js       the student presses Check
//	lab.js        posts {check: text, lang, first} to this thread, and gives the answer to the page
//	worker.js     hands the text to the grader
//	grader.js     calls check() in Python, and gives it a compiler and a test runner
//	in_page.py    lab/grader/ as in the terminal: asks for a program, runs its tests, finds the step that is wrong
//	compiler.js   clang and lld build that program from the student's file and the precompiled tests
//	tests.js      runs each test in a separate instance (tester.js does so for a course with a tester)
//
// The thread has the name of the course. It answers {play, lang} with {played}, and {check, lang,
// ids} with {verdict}. Before a verdict, it sends {known: step, wrong} as soon as a step has a
// result. It receives {written} after each edit, and compiles that text when typing pauses, so that
// a check is faster; {prepared} then has the first error. It answers {stage} with {staged} when it
// is idle (nodes.js).
// A large course is checked in parts (../../in_parts.py), beginning with the step `first`. Then
// {interim} and {rest} come before the verdict, and an edit or {stop} ends the check with
// {stopped}. All of these repeat the request's {serial}. It answers {about: text, id, ticket} with
// {questions, ticket} (own_question.js).
// At startup it sends {loaded, total}, {compiled} for each large module, and then {ready}. A later
// thread has " again" after its name. Its first message is {modules} with those modules, and so it
// starts sooner.
import { COURSES } from "../courses.js";
import { Grader } from "./grader.js";
import { unpacked } from "./packed.js";
import { REACHED_DELAY_MS } from "../editor/reached.js";

const ask = globalThis.fetch.bind(globalThis);
const [courseName, isAgain] = globalThis.name.split(" ");
const course = COURSES[courseName];
const objects = [...course.tests, ...course.playground];

let modules; // from earlier threads, by the hashes of their files

// clang and Python fetch their files. The site stores those files packed, so they are unpacked
// here. The file of a known module is not fetched: the response has only its hash.
function unpackFiles({ packed, large }) {
	const wanted = Object.entries(packed).filter(
		([name]) => /^(clang|python)\//.test(name) || objects.includes(name),
	);
	const total = wanted.reduce((sum, [, size]) => sum + size, 0);
	let loaded = 0;
	const percent = () => Math.floor((100 * loaded) / total);
	const progress = (more) => {
		const before = percent();
		loaded += more;
		if (percent() !== before) postMessage({ loaded, total });
	};
	globalThis.fetch = async (address, options) => {
		const name = new URL(address.url ?? address, location.href).href.replace(
			new URL(".", location.href).href,
			"",
		);
		if (!(name in packed)) return ask(address, options);
		const hash = large[`${name}.packed`] ?? "";
		const isKnown = modules.has(hash);
		const response = isKnown ? new Response("") : await unpacked(name, progress, ask);
		progress(isKnown ? packed[name] : 0);
		response.headers.set("hash", hash);
		return response;
	};
}

// A module carries its machine code with it, also what the engine has optimised since.
function reuseModules() {
	const { compileStreaming } = WebAssembly;
	WebAssembly.compileStreaming = async (source) => {
		const response = await source;
		const hash = response.headers.get("hash");
		const module = modules.get(hash) ?? (await compileStreaming(response));
		try {
			if (hash) postMessage({ compiled: { hash, module } });
		} catch {
			/* this browser can't send a module */
		}
		return module;
	};
	WebAssembly.instantiateStreaming = async (source, imports) => {
		const module = await WebAssembly.compileStreaming(source);
		return { module, instance: await WebAssembly.instantiate(module, imports) };
	};
}

async function begin() {
	const first =
		isAgain &&
		(await new Promise((resolve) =>
			["message", "messageerror"].forEach((type) =>
				addEventListener(type, resolve, { once: true }),
			),
		));
	modules = first?.data?.modules ?? new Map();
	reuseModules();
	unpackFiles(await (await ask("files.json")).json());
	const bytes = async (name) => new Uint8Array(await (await fetch(name)).arrayBuffer());
	const [{ runLLVM }, { loadPyodide }] = await Promise.all([
		import("./clang/clang.js"),
		import("./python/pyodide.js"),
	]);
	const [python, trees, linked] = await Promise.all([
		loadPyodide({ indexURL: new URL("python/", location.href).href }),
		Promise.all(course.trees.map(bytes)),
		Promise.all(objects.map(bytes)),
		runLLVM(null, {}, { fetchProgress() {} }),
	]);
	for (const tree of trees) python.unpackArchive(tree, "zip", { extractDir: "/tree" });
	return new Grader(
		python,
		runLLVM,
		course,
		Object.fromEntries(objects.map((name, i) => [name, linked[i]])),
		(known, wrong) => postMessage({ known, wrong }),
	);
}

const grader = begin();
grader
	.then((begun) => {
		postMessage({ ready: true });
		chores.warmUp = () => begun.warmUp();
		doLater(PAUSE);
	})
	.catch((error) => postMessage({ broken: String(error?.message ?? error) }));

const PAUSE = 400; // milliseconds without typing
const BREATH = 5; // milliseconds between two pieces of work, in which a request can arrive
const PIECE = 100; // milliseconds of a check

// Work that waits until the thread is idle, most urgent first. A chore may return a function that
// continues it.
const chores = { check: null, prepare: null, stage: null, unreached: null, warmUp: null };
let later = 0;
let running = null; // {text, serial, updates, rest} of the check that has not ended

// Does the next chore after a delay, unless a request has arrived by then.
function doLater(time) {
	const name = Object.keys(chores).find((one) => chores[one]);
	clearTimeout(later);
	if (!name) return;
	later = setTimeout(
		() => {
			try {
				chores[name] = chores[name]();
			} catch {
				// a real request will report the error
				chores[name] = null;
			}
			doLater(BREATH);
		},
		name === "unreached" ? REACHED_DELAY_MS : time,
	);
}

function staging(begun, text, traced) {
	const orFails = (task) => () => {
		try {
			return task();
		} catch (error) {
			return postMessage({ staged: { text, error: String(error?.message ?? error) } });
		}
	};
	return orFails(() => {
		begun.prepareStage(text, traced);
		return orFails(() =>
			postMessage({ staged: { text, traced, ...begun.stage(text, traced) } }),
		);
	});
}

function endCheck() {
	running?.updates.return();
	running = chores.check = null;
}

// Does a piece of the running check. Returns: the chore that continues it, or null.
function goOn(begun) {
	const { text, serial, updates } = running;
	const until = performance.now() + PIECE;
	let update;
	do {
		update = updates.next().value;
		running.rest = update.rest ?? running.rest;
	} while (update.rest?.runs && performance.now() < until);
	postMessage({ ...update, rest: running.rest, checked: text, serial });
	if (!update.verdict) return () => goOnOrBreak(begun);
	endCheck();
	chores.unreached = () => postMessage({ unreached: begun.unreached(text, update.verdict) });
	return null;
}

function goOnOrBreak(begun) {
	try {
		return goOn(begun);
	} catch (error) {
		return postMessage({ broken: String(error?.message ?? error) });
	}
}

addEventListener(
	"message",
	async ({
		data: {
			check,
			first,
			serial,
			stop,
			play,
			written,
			stage,
			traced,
			lang,
			ids,
			about,
			id,
			ticket,
			modules: known,
		},
	}) => {
		if (known)
		// begin() takes them
		{
			return;
		}
		try {
			const begun = await grader;
			const isEdit = (written ?? stage) !== undefined;
			if (about !== undefined) {
				postMessage({ questions: begun.ask(about, id), ticket });
				return;
			}
			chores.unreached = null;
			if ((written ?? check) !== undefined)
			// that warms up, too
			{
				chores.warmUp = null;
			}
			if (running && (stop || (written ?? running.text) !== running.text)) {
				postMessage({ stopped: true, serial: running.serial });
				endCheck();
			}
			if (written !== undefined) {
				chores.prepare = () =>
					postMessage({ prepared: { text: written, ...begun.prepare(written, lang) } });
			} else if (stage !== undefined) {
				chores.stage = course.playground.length ? staging(begun, stage, traced) : null;
			} else if (play) {
				postMessage({ played: begun.play(play, lang) });
			} else if (!stop) {
				endCheck();
				running = {
					text: check,
					serial,
					updates: begun.checkInParts(check, lang, ids, first),
				};
				chores.prepare = null;
				chores.check = goOn(begun);
			}
			doLater(isEdit ? PAUSE : BREATH);
		} catch (error) {
			postMessage({ broken: String(error?.message ?? error) });
		}
	},
);
