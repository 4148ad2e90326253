// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Tests a file in Python. The course's tester and its binding are a shared library, as in a
// terminal. One sandbox runs the tester's main(), and another one each run of a test. The course's
// folder page/ has the code that this file calls in them.
import { Output } from "../check/tester.js";
import { capturePyodide, copyOf, Exit, Forbidden, Sandbox } from "./sandbox.js";

const DECODER = new TextDecoder();
const TIMELINE = 4; // the file that a recorded run writes (whole_file/process.c)
const MOST_TIMELINE_BYTES = 128 << 20;
const CRASHED = 256; // an exit status (whole_file/watch.h)
const TICK_MS = 50;
const EAGER_POLLS = 200;
const LONGEST_TICK_MS = 1000; // after a longer one, the computer has probably slept
const MOST_KEPT_BYTES = 128 << 20; // a sandbox's memory can't shrink

/**
 * @typedef {import("./sandbox.js").Image} Image
 * @typedef {import("./sandbox.js").Layout} Layout
 * @typedef {{image: Image, source: Uint8Array}} Program A Python that has compiled this source.
 * @typedef {{status: number, output: string, timeline: string, seconds: number}} Result
 */

/**
 * Starts a Pyodide that has loaded a binding, as capturePyodide() does.
 * @param {(options: object) => Promise<any>} loadPyodide
 * @param {Promise<Uint8Array>} binding The zip of binding_of() in ../../courses.py.
 */
export function startWithBinding(loadPyodide, binding) {
	return capturePyodide(async () => {
		const pyodide = await loadPyodide({ env: { PYTHONHASHSEED: "0" } });
		pyodide.unpackArchive(await binding, "zip", { extractDir: "/course" });
		pyodide.runPython(`
import ctypes, sys
sys.path[:1] = ["/course/page", "/course/python"]
import sandboxed
del sys.path[:2]
library = ctypes.PyDLL("/course/tester.so")`);
		return pyodide;
	});
}

// Firefox has an error class of its own.
/** @param {any} error */
const isStackOverflow = (error) => /call stack|too much recursion/i.test(error.message);

export class PythonTester {
	#layout;
	#main;
	/** @type {Sandbox | null} */
	#run = null;
	/** @type {Uint8Array} */
	#source = new Uint8Array();
	#timeline = "";
	#hang = 0; // the number of a call that has not returned; a replay stops it sooner
	#busyMs = 0;

	/** @param {Layout} layout */
	constructor(layout) {
		this.#layout = layout;
		this.#main = new Sandbox(layout, { play: this.#play.bind(this) }, true);
	}

	/** @param {Image} image @returns {() => string} A function that returns the output. */
	#restore(image) {
		const output = new Output();
		this.#main.restore(image);
		this.#main.write = (_file, bytes) => output.add(bytes);
		return () => DECODER.decode(output.bytes());
	}

	/**
	 * Compiles a file, and runs none of it.
	 * @param {Image} image @param {Uint8Array} source @param {string} lang
	 * @returns {{program: Program, messages: string}} messages is the JSON of sandboxed.load().
	 */
	compile(image, source, lang, isTooDeep = false) {
		const output = this.#restore(image);
		this.#main.input = source;
		const values = JSON.stringify([lang, source.length, Number(isTooDeep)]);
		try {
			if (!this.#main.runPython(`sandboxed.load(*${values})`)) throw new Error(output());
		} catch (error) {
			if (isTooDeep || !isStackOverflow(error)) throw error;
			return this.compile(image, source, lang, true);
		}
		return { program: { image: copyOf(this.#main.view), source }, messages: output() };
	}

	/**
	 * Runs the tester's main().
	 * @param {Program} program @param {string[]} argv
	 * @returns {Result}
	 */
	run({ image, source }, argv) {
		const output = this.#restore(image);
		this.#source = source;
		this.#timeline = "";
		this.#hang = 0;
		this.#busyMs = 0;
		let status;
		try {
			status = this.#main.library.tester(this.#main.give(["tester", ...argv].join("\n")));
		} catch (error) {
			if (!(error instanceof Exit)) throw error;
			this.#main.flush();
			status = error.status;
		}
		const seconds = this.#busyMs / 1000;
		return { status, output: output(), timeline: this.#timeline, seconds };
	}

	/**
	 * host_play() in whole_file/process.c.
	 * @param {number} play @param {number} verdictAt @param {number} verdictSize
	 * @param {number} outputAt @param {number} outputSize
	 */
	#play(play, verdictAt, verdictSize, outputAt, outputSize) {
		const printed = new Output(outputSize);
		const timeline = new Output(MOST_TIMELINE_BYTES);
		const run = this.#run ?? new Sandbox(this.#layout);
		run.restore(this.#main.view);
		run.input = this.#source;
		run.write = (file, bytes) => (file === TIMELINE ? timeline : printed).add(bytes);
		run.poll = this.#timer(run);
		const status = statusOf(run, play);

		this.#main.bytes.set(run.bytes.subarray(verdictAt, verdictAt + verdictSize), verdictAt);
		this.#main.bytes.set(printed.bytes(), outputAt);
		this.#timeline = DECODER.decode(timeline.bytes()) || this.#timeline;
		this.#run = run.bytes.length <= MOST_KEPT_BYTES ? run : null;
		return status;
	}

	/** @param {Sandbox} run @returns {() => void} A function that tells the run the time. */
	#timer(run) {
		const known = this.#hang;
		let last = Date.now();
		let polls = 0; // since the last tick
		return () => {
			polls++;
			if (polls < EAGER_POLLS) run.pollSoon(); // each line of a loop may be slow
			const ms = Math.min(Math.abs(Date.now() - last), LONGEST_TICK_MS);
			if (ms < TICK_MS) return;
			last = Date.now();
			this.#busyMs += ms;
			this.#hang = run.library.pass_time(ms, known) || this.#hang;
			polls = 0;
			run.pollSoon();
		};
	}
}

/**
 * Lets a run report why it was stopped. That ends with an Exit, unless the run is too damaged.
 * @param {Sandbox} run @param {unknown} error
 */
function reportStop(run, error) {
	const { library } = run;
	if (error instanceof Forbidden) library.forbidden(run.give(error.message));
	else if (run.isOutOfMemory) library.out_of_memory();
	else if (isStackOverflow(error)) library.out_of_stack();
	else library.trapped();
}

/** @param {Sandbox} run @param {number} play @returns {number} The exit status of that run. */
function statusOf(run, play) {
	let stop;
	try {
		run.library.play(play);
	} catch (error) {
		if (error instanceof Exit) return error.status;
		stop = error;
	}
	try {
		reportStop(run, stop);
	} catch (error) {
		if (error instanceof Exit) return error.status;
	}
	return CRASHED;
}
