// SPDX-License-Identifier: Apache-2.0
// Runs tests of the lab: each in an instance of its own of the module that raft.c was linked to
// (lab/pages/site/runner.c).
//
//	const program = new Program(bytes);
//	program.names();                                     // ["e1_clock_advances", ...]
//	program.run("e1_clock_advances", { RAFTLAB_STUDENT: "e1", RAFTLAB_LANG: "en" });

import { concatenated } from "./bytes.js";
import { Instance, Left } from "./instance.js";

// In the order of runner_kit.h.
const RESULTS = [
	"none",
	"pass",
	"fail",
	"timeout",
	"crash",
	"panic",
	"exit",
	"leak",
	"memory",
	"forbidden",
	"reference",
];
const DECODER = new TextDecoder();
// Limits on a test's output, in bytes: how much is kept, and how much counts as endless.
const MOST_PRINTED = 1 << 20;
const ENDLESS = 8 << 20;
const PLACES = 8192; // in runner.c, too
// The bytes that are reported from the start and the end of the output (runner_run.c).
const HEAD = 2048;
const TAIL = 12288;
const GUARDED_BYTES = 256; // after the stack
const STDERR = 2;
const SEGFAULT = "Segmentation fault";
// A line of an error's stack, with the name of a function and a byte of the module.
const WASM_FRAME = /([\w$]+)(?: \(|@)[^\n]*wasm-function\[\d+\]:0x([\da-f]+)/g;

class Test extends Instance {
	#bottom;
	#printed = [];
	#length = 0;
	#forgotten = 0;
	#lost = 0;
	#constants; // the constant data after the stack

	constructor(module, environment) {
		super(module, environment, (file, bytes) => this.#write(file, bytes), {
			leave: () => {
				throw new Left();
			},
			forget_output: () => {
				this.#forgotten += this.#length;
				this.#printed = [];
				this.#length = 0;
			},
			flooded: () => this.#lost > 0,
		});
		this.#bottom = this.exports.__stack_pointer.value;
		this.exports._initialize();
		this.#constants = this.#behindStack();
	}

	#behindStack() {
		return this.memory.slice(this.#bottom, this.#bottom + GUARDED_BYTES);
	}

	// Linux stops a program that writes beyond the stack or to constants. Here that is detected
	// afterwards.
	get #damaged() {
		return this.#behindStack().some((byte, i) => byte !== this.#constants[i]);
	}

	#write(file, bytes) {
		if (file > STDERR) this.exports.forbidden(this.give("write"));
		if (this.#lost || this.#length + bytes.length > MOST_PRINTED) {
			this.#lost += bytes.length;
			if (this.#lost > ENDLESS) this.exports.endless();
			return;
		}
		this.#printed.push(bytes.slice());
		this.#length += bytes.length;
	}

	names() {
		return this.take(this.exports.names()).split("\n").filter(Boolean);
	}

	// Tells the runner the name of the Linux signal that corresponds to the engine's error.
	#reportCrash(error) {
		const signal = /divi/i.test(error.message) ? "Floating point exception" : SEGFAULT;
		this.exports.__stack_pointer.value = this.#bottom;
		try {
			this.exports.crashed(this.give(signal));
		} catch {
			// The call exits, too, or the instance is too damaged to report.
		}
	}

	// Returns the stack where the test was stopped, innermost first: [function, byte of the module]
	#play(name) {
		try {
			this.exports.run(this.give(name));
			return [];
		} catch (error) {
			const frames = [...(error.stack ?? "").matchAll(WASM_FRAME)];
			if (!(error instanceof Left)) this.#reportCrash(error);
			return frames.map(([, within, byte]) => [within, parseInt(byte, 16)]);
		}
	}

	// How the test has ended: {result, message}
	#outcome() {
		const result = RESULTS[this.exports.result()];
		if (result === "pass") return { result, message: "" };

		const message = this.take(this.exports.message());
		if (this.exports.in_reference()) {
			return { result: "reference", message: `${result}: ${message}` };
		}
		if (result === "none") return { result: "crash", message: message || SEGFAULT };
		return { result, message };
	}

	#output() {
		const all = concatenated(this.#printed);
		if (all.length <= HEAD + TAIL) return DECODER.decode(all);
		const head = DECODER.decode(all.subarray(0, HEAD));
		const tail = DECODER.decode(all.subarray(-TAIL));
		return `${head}\0${tail}`;
	}

	get places() {
		return this.memory.subarray(this.exports.places(), this.exports.places() + PLACES);
	}

	run(name) {
		const places = this.#play(name);
		const exports = this.exports;
		if (this.#damaged) {
			return {
				name,
				result: "crash",
				places,
				message: SEGFAULT,
				place: "",
				notes: "",
				printed: "",
				outside: false,
				callers: false,
			};
		}
		const { result, message } = this.#outcome();
		return {
			name,
			result,
			places,
			message,
			place: exports.line() ? `${this.take(exports.file())}:${exports.line()}` : "",
			notes: this.take(exports.notes()),
			printed: this.#output(),
			outside: this.#forgotten > 0,
			callers: Boolean(exports.callers()),
		};
	}
}

export class Program {
	#module;

	constructor(bytes) {
		this.#module = new WebAssembly.Module(bytes);
		Error.stackTraceLimit = 100; // V8 keeps only ten frames by default
	}

	names() {
		return new Test(this.#module, {}).names();
	}

	// inspect(places) receives, for each place in raft.c, whether the test reached it (reached.py).
	// A number behind the test's name asks for the line trace of that event
	// (lab/labkit/line_trace.h).
	run(request, environment, inspect = () => {}) {
		const [name, event] = request.split(" ");
		const tracing = event ? { RAFTLAB_LINES: event } : {};
		const test = new Test(this.#module, { ...environment, ...tracing });
		const found = test.run(name);
		inspect(test.places);
		return found;
	}
}
