// SPDX-License-Identifier: Apache-2.0
// clang and lld in the page. They are one compressed WebAssembly program. Once it has loaded, all
// calls are synchronous.
import { concatenated } from "./bytes.js";
import { compileLikeGcc } from "./like_gcc.js";

export const TARGET = "--target=wasm32-wasip1";
// Given code is compiled in the same way (site.mk).
export const GIVEN = [
	"-fsanitize=null",
	"-fsanitize-trap=null",
	"-fsanitize-coverage=trace-pc,no-prune",
];
// The stack is first in memory, so an overflow traps and damages nothing. host.h also defines
// HOST_MEMORY.
const HOST_MEMORY = 300 << 20;
const WRAPPED = ["malloc", "free", "calloc", "realloc", "abort"]; // by system.c
const LINK = [
	TARGET,
	"-mexec-model=reactor",
	"-Wl,--export-table,--export=__stack_pointer,--stack-first",
	`-Wl,-z,stack-size=1048576,--max-memory=${HOST_MEMORY}`,
	...WRAPPED.map((name) => `-Wl,--wrap=${name}`),
];
const DECODER = new TextDecoder();

// The words of the last command that `clang -###` has printed. It quotes each word.
function lastCommandIn(log) {
	const line = log.split("\n").findLast((text) => text.startsWith(' "')) ?? "";
	const quoted = [...line.matchAll(/"((?:[^"\\]|\\.)*)"/g)];
	return quoted.map(([, word]) => word.replace(/\\(.)/g, "$1"));
}

// Returns a function that reads these bytes piece by piece. It returns null at their end.
function byteReader(bytes) {
	let at = 0;
	return (length) => {
		const part = bytes.subarray(at, at + length);
		at += part.length;
		return part.length ? part : null;
	};
}

export class Compiler {
	#run;
	#commands = new Map();

	// run is runLLVM() of @yowasp/clang, with its files loaded. headers is {name: text or folder}.
	constructor(run, headers) {
		this.#run = run;
		this.headers = headers;
	}

	// Runs clang or lld. Returns: {ok, log, out}; out is the program's standard output.
	#call(argv, files, stdin, isLastTry = false) {
		const printed = [];
		const parts = [];
		try {
			this.#run(argv, files, {
				synchronously: true,
				stdin: stdin ? byteReader(stdin) : null,
				stdout(bytes) {
					if (bytes) parts.push(bytes);
				},
				stderr(bytes) {
					if (bytes) printed.push(DECODER.decode(bytes));
				},
				decodeASCII: false,
			});
			return { ok: true, log: printed.join(""), out: concatenated(parts) };
		} catch (error) {
			// Without an exit status, the engine has failed, and not the student's code.
			if (error.code === undefined && !isLastTry) return this.#call(argv, files, stdin, true);
			return { ok: false, log: printed.join("") || String(error) };
		}
	}

	// The command that clang's driver would run. The driver needs the files that argv names.
	#commandOf(argv, files = {}) {
		const key = argv.join("\0");
		if (!this.#commands.has(key)) {
			const { log } = this.#call(["clang", "-###", ...argv], { ...files });
			const words = lastCommandIn(log);
			// @yowasp/clang copies a file on every small write. Standard output is not copied, so
			// use that.
			const command = words.map((word, i) => (words[i - 1] === "-o" ? "-" : word));
			if (!command.length) return { error: log };
			this.#commands.set(key, command[0] === "" ? command.slice(1) : command);
		}
		return { command: this.#commands.get(key) };
	}

	// Compiles a text. In argv, the input is "-" and the output is "out". Returns: {ok, log, out}
	compile(argv, text) {
		return compileLikeGcc(
			(flags, input = text) => this.#compileOnce(flags, input),
			argv,
			DECODER.decode(text),
		);
	}

	#compileOnce(argv, text) {
		const { command, error } = this.#commandOf([TARGET, "-Ilab/pages/site/system", ...argv]);
		if (error) return { ok: false, log: error };
		const made = this.#call(command, { ...this.headers }, text);
		return argv.includes("-E") ? { ...made, log: made.log + DECODER.decode(made.out) } : made;
	}

	// Links objects, {name: bytes}, into a module. By default, the module is a test program.
	link(objects, more = [], way = LINK) {
		const argv = [...way, ...more, "-o", "out", ...Object.keys(objects), "-lsetjmp"];
		const { command, error } = this.#commandOf(argv, objects);
		if (error) return { ok: false, log: error };
		return this.#call(command, { ...objects });
	}
}
