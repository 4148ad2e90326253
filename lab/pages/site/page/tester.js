// SPDX-License-Identifier: Apache-2.0
// Runs the tester of a course, to which a student's file was linked (lab/pages/site/tested/): each run of a test in an
// instance of its own.
//
//	const tester = new Tester(bytes, source);                  // source: the bytes of that file
//	tester.run(["3A", "--seed", "1"], { RAFTLAB_LANG: "en" }); // {status, output, timeline}
import { concatenated } from "./bytes.js";
import { Instance, Left } from "./instance.js";

const DECODER = new TextDecoder();
const TIMELINE = 4; // the file that a recorded run writes
const NO_FOLDERS = { fd_close: () => 0, path_create_directory: () => 0, path_unlink_file: () => 0 }; // but the tester asks
const SEGV = 256, FPE = 257; // watch.h

// Collects output, and keeps only its end if there is too much.
class Output {
	#parts = []; #length = 0;

	constructor(most = Infinity) {
		this.most = most;
	}

	add(bytes) {
		this.#parts.push(bytes.slice());
		this.#length += bytes.length;
		if (this.#length > 2 * this.most + 65536)
			[this.#parts, this.#length] = [[this.bytes()], this.most];
	}

	bytes() {
		return concatenated(this.#parts).slice(-this.most);
	}
}

// One run of a test: an instance that starts with a copy of another instance's memory.
class Run extends Instance {
	#printed; #timeline = new Output(); #source;

	constructor(module, most, source) {
		super(module, {}, (file, bytes) => this.#write(file, bytes), { play: () => SEGV },
			{ fd_read: (...vectors) => this.#read(...vectors), fd_close: () => 0 });
		this.#printed = new Output(most);
		this.#source = source;
	}

	#write(file, bytes) {
		if (file === TIMELINE) {
			this.#timeline.add(bytes);
			return;
		}
		this.#printed.add(bytes);
		this.exports.has_printed();
	}

	#read(_file, vectors, count, read) {
		const view = new DataView(this.exports.memory.buffer);
		let length = 0;
		for (let i = 0; i < count; i++) {
			const part = this.#source.subarray(0, view.getUint32(vectors + 8 * i + 4, true));
			this.memory.set(part, view.getUint32(vectors + 8 * i, true));
			this.#source = this.#source.subarray(part.length);
			length += part.length;
		}
		return this.numbers([read, length]);
	}

	// Returns: the run's exit status.
	begin(parent, play) {
		const { exports } = this, { memory } = parent, stack = parent.exports.__stack_pointer.value;
		const more = memory.length - this.memory.length;
		if (more > 0)
			exports.memory.grow(more / 65536);
		this.memory.set(memory.subarray(stack), stack);
		exports.__stack_pointer.value = stack;
		try {
			exports.play(play);
		} catch (error) {
			return error instanceof Left ? error.status : this.#stopped(/divi/i.test(error.message) ? FPE : SEGV);
		}
		return SEGV;
	}

	// Handles a run that the engine has stopped.
	#stopped(signal) {
		try {
			this.exports.__stack_pointer.value = this.exports.spare_stack();
			this.exports.stopped(signal);
		} catch (error) {
			if (error instanceof Left)
				return error.status;
		}
		return signal; // the instance is too damaged to report
	}

	get left() {
		return { printed: this.#printed.bytes(), timeline: this.#timeline.bytes() };
	}
}

// Reports the result of a part as soon as it is known. A part that lacks a function has not failed, so it gets no report.
export class Part {
	#hasTests = false; #isKnown = false;

	constructor(marker, report) {
		this.report = (wrong) => report(marker.toLowerCase(), wrong);
	}

	// text: lines of `--table`.
	hear(text) {
		for (const [, result, message] of text.matchAll(/^Test\w+\t(\w+)\t\d+\t[^\t]*\t(.*)$/gm)) {
			this.#hasTests = true;
			if (!this.#isKnown && result !== "passed" && result !== "missing")
				this.report(message);
			this.#isKnown ||= result !== "passed";
		}
	}

	end() {
		if (this.#hasTests && !this.#isKnown)
			this.report("");
	}
}

export class Tester {
	#module; #source; #timeline = "";

	constructor(bytes, source) {
		this.#module = new WebAssembly.Module(bytes);
		this.#source = source;
	}

	// With `--table` and one part, report(part, wrong) is called when that part fails or passes.
	run(argv, environment, report = () => {}) {
		const output = new Output(), part = new Part(argv.at(-1), report), main = new Instance(this.#module, environment, (_file, bytes) => {
			output.add(bytes);
			part.hear(DECODER.decode(bytes));
		}, { play: (...play) => this.#play(main, ...play) }, NO_FOLDERS);
		this.#timeline = "";
		let status;
		try {
			main.exports._initialize();
			status = main.exports.tester(main.give(["tester", ...argv].join("\n")));
		} catch (error) {
			if (!(error instanceof Left))
				throw error;
			({ status } = error);
		}
		part.end();
		return { status, output: DECODER.decode(output.bytes()), timeline: this.#timeline };
	}

	// host_play() in process.c.
	#play(main, play, verdict, verdictSize, output, outputSize, recorded) {
		const run = new Run(this.#module, outputSize, this.#source), status = run.begin(main, play);
		const { printed, timeline } = run.left;
		main.memory.set(run.memory.subarray(verdict, verdict + verdictSize), verdict);
		main.memory.set(printed, output);
		if (recorded && timeline.length)
			this.#timeline = DECODER.decode(timeline);
		return status;
	}
}
