// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Runs the tests of a file in Python in several threads, for whole_file/in_python.py. A test may
// take a minute. Meanwhile the grader's thread stays free, and can end the test at any time.
import { PythonTester } from "./python_tester.js";

const MOST_THREADS = 4; // each needs about 150 MB
const THREADS = Math.min(navigator.hardwareConcurrency || 1, MOST_THREADS);

/**
 * @typedef {import("./python_tester.js").Program} Program
 * @typedef {import("./python_tester.js").Result} Result
 * @typedef {{worker: Worker, program?: Program, command: string}} Thread command is "" if idle.
 */

// A command has the tester's arguments, with spaces between them.
export class Runners {
	#layout;
	#image;
	#script;
	#tester;
	/** @type {Program | undefined} */
	#program;
	/** @type {Thread[]} */
	#threads = [];
	/** @type {string[]} */
	#queue = [];
	/** @type {Map<string, Result>} By command. */
	#results = new Map();
	#error = "";

	/**
	 * @param {import("./sandbox.js").Layout} layout @param {import("./sandbox.js").Image} image
	 * @param {BlobPart} script runner_worker.js with its imports. In WebKit, a thread's own threads
	 *     bypass the service worker, so offline they could fetch nothing.
	 */
	constructor(layout, image, script) {
		this.#script = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
		this.#layout = layout;
		this.#image = image;
		this.#tester = new PythonTester(layout);
		for (let i = 0; i < THREADS; i++) this.#addThread();
	}

	/**
	 * Makes this text the one that is tested.
	 * @param {string} text @param {string} lang
	 * @returns {string} The compiler's messages, as JSON.
	 */
	load(text, lang) {
		this.cancel();
		const source = new TextEncoder().encode(text);
		const { program, messages } = this.#tester.compile(this.#image, source, lang);
		this.#program = program;
		this.#results.clear();
		return messages;
	}

	// The output of --list. It runs none of the student's code, so it needs no thread.
	list() {
		return this.#tester.run(/** @type {Program} */ (this.#program), ["--list"]).output;
	}

	/**
	 * The result of a command. If there is none yet, the command is started or queued: ask again.
	 * @param {string} command
	 * @param {boolean} isUrgent Whether it gets another thread if all are busy.
	 */
	result(command, isUrgent = false) {
		if (this.#error) throw new Error(this.#error);
		const isRunning = this.#threads.some((thread) => thread.command === command);
		const isKnown = isRunning || this.#results.has(command) || this.#queue.includes(command);
		if (isKnown) return this.#results.get(command);

		if (isUrgent) this.#start(command);
		else this.#queue.push(command);
		this.#startQueued();
		return undefined;
	}

	clearQueue() {
		this.#queue = [];
	}

	// Ends all commands that have no result yet.
	cancel() {
		this.clearQueue();
		for (const { worker } of this.#busy) {
			worker.onmessage = null;
			worker.terminate();
		}
		this.#threads = this.#threads.filter(({ command }) => !command);
	}

	get #busy() {
		return this.#threads.filter(({ command }) => command);
	}

	#startQueued() {
		const free = Math.max(0, THREADS - this.#busy.length);
		for (const command of this.#queue.splice(0, free)) this.#start(command);
	}

	/** @param {string} command */
	#start(command) {
		const thread = this.#threads.find((one) => !one.command) ?? this.#addThread();
		if (thread.program !== this.#program) thread.worker.postMessage({ program: this.#program });
		thread.worker.postMessage({ argv: command.split(" ") });
		thread.program = this.#program;
		thread.command = command;
	}

	#addThread() {
		const worker = new Worker(this.#script, { type: "module" });
		/** @type {Thread} */
		const thread = { worker, command: "" };
		worker.onmessage = ({ data }) => {
			this.#results.set(thread.command, data);
			thread.command = "";
			this.#startQueued();
		};
		worker.onerror = (event) => {
			event.preventDefault();
			if (this.#threads.includes(thread)) this.#error = event.message || "runner_worker.js";
		};
		worker.postMessage({ layout: this.#layout });
		this.#threads.push(thread);
		return thread;
	}
}
