// SPDX-License-Identifier: Apache-2.0
// Runs tests of the lab: each in an instance of its own of the module that raft.c was linked to
// (lab/pages/site/runner.c).
//
//	const program = new Program(bytes);
//	program.names();                                     // ["e1_clock_advances", ...]
//	program.run("e1_clock_advances", { RAFTLAB_STUDENT: "e1", RAFTLAB_LANG: "en" });

import { concatenated } from "./bytes.js";
import { Instance, Left } from "./instance.js";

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
]; // runner_kit.h
const DECODER = new TextDecoder();
// Limits on a test's output, in bytes: how much is kept, and how much counts as endless.
const MOST_PRINTED = 1 << 20;
const ENDLESS = 8 << 20;
const PLACES = 8192; // in runner.c, too
// bytes reported from the start and end of the output (runner_run.c)
const HEAD = 2048;
const TAIL = 12288;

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
				[this.#printed, this.#length] = [[], 0];
			},
			flooded: () => this.#lost > 0,
		});
		this.#bottom = this.exports.__stack_pointer.value;
		this.exports._initialize();
		this.#constants = this.#behindStack();
	}

	#behindStack() {
		return this.memory.slice(this.#bottom, this.#bottom + 256);
	}

	// Linux stops a program that writes beyond the stack or to constants. Here that is detected
	// afterwards.
	get #damaged() {
		return this.#behindStack().some((byte, i) => byte !== this.#constants[i]);
	}

	#write(file, bytes) {
		if (file > 2) this.exports.forbidden(this.give("write"));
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

	// The name of the Linux signal that corresponds to the engine's error.
	static #signal(error) {
		return /divi/i.test(error.message) ? "Floating point exception" : "Segmentation fault";
	}

	// Returns: the stack where the test was stopped, as [function, byte of the module], innermost
	// first, or undefined.
	#play(name) {
		const { __stack_pointer: stack, run, crashed } = this.exports;
		try {
			run(this.give(name));
		} catch (error) {
			const places = [
				...(error.stack ?? "").matchAll(
					/([\w$]+)(?: \(|@)[^\n]*wasm-function\[\d+\]:0x([\da-f]+)/g,
				),
			];
			if (!(error instanceof Left)) {
				stack.value = this.#bottom;
				try {
					crashed(this.give(Test.#signal(error)));
				} catch {
					/* the call exits, too, or the instance is too damaged to report */
				}
			}
			return places.map(([, within, byte]) => [within, parseInt(byte, 16)]);
		}
		return undefined;
	}

	#output() {
		const all = concatenated(this.#printed);
		return all.length <= HEAD + TAIL
			? DECODER.decode(all)
			: `${DECODER.decode(all.subarray(0, HEAD))}\0${DECODER.decode(all.subarray(-TAIL))}`;
	}

	get places() {
		return this.memory.subarray(this.exports.places(), this.exports.places() + PLACES);
	}

	run(name) {
		const places = this.#play(name);
		const exports = this.exports;
		const result = RESULTS[exports.result()];
		if (this.#damaged) {
			return {
				name,
				result: "crash",
				places: places ?? [],
				message: "Segmentation fault",
				place: "",
				notes: "",
				printed: "",
				outside: false,
				callers: false,
			};
		}
		const message = result === "pass" ? "" : this.take(exports.message());
		const wrong = result !== "pass" && exports.in_reference();
		return {
			name,
			result: wrong ? "reference" : result === "none" ? "crash" : result,
			places: places ?? [],
			message: wrong
				? `${result}: ${message}`
				: message || (result === "none" ? "Segmentation fault" : ""),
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
		const test = new Test(this.#module, {
			...environment,
			...(event && { RAFTLAB_LINES: event }),
		});
		const found = test.run(name);
		inspect(test.places);
		return found;
	}
}
