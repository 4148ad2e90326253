// SPDX-License-Identifier: Apache-2.0
// Runs the student's raft.c: loads the module of lab/pages/playground/exports.c, and provides its
// imports.
//
//	const engine = await Engine.load(await packedModule("raft"));
//	engine.begin("set voters 5\n");
//	engine.advance(12350);                  // thousandths of a tick
//	engine.intervene("crash 3");
//	show(engine.takeUpdate());

// Thrown by begin() and intervene() when they refuse a text. The message gives the reason. Nothing
// has changed.
export class Refusal extends Error {}

const FAULTS = {
	loop: ["does not come to an end", "没有结束"],
	null: ["follows a null pointer", "使用了空指针"],
	bounds: ["goes beyond the end of an array", "越过了数组的边界"],
	stack: ["calls itself without end", "不停地调用自己"],
	memory: ["uses more and more memory", "不停地占用内存"],
	assert: ["fails an assertion", "断言失败"],
	exit: ["ends the program", "使程序终止"],
	crash: ["crashes", "崩溃了"],
};

// Thrown when the student's code crashes or hangs. words.en and words.zh describe the fault. step
// is the lab's step, such as "Election Step5", or undefined. function, file and line are set if
// they are known. action is the event in progress, and printed is the code's last output. The
// engine returns to the state before that event, and can continue differently.
export class Fault extends Error {
	constructor(kind, place, action, printed) {
		const name = place.function ? `${place.function}()` : "raft.c";
		const [en, zh] = FAULTS[kind];
		const words = { en: `${name} ${en}`, zh: `${name} ${zh}` };
		if (place.line) {
			words.en += ` (${place.file}:${place.line})`;
			words.zh += `（${place.file}:${place.line}）`;
		}

		super(words.en);
		this.kind = kind;
		Object.assign(this, place);
		this.action = action;
		this.printed = printed;
		this.words = words;
	}
}

const ESCAPE = new Error("raft has panicked");
const KINDS = ["loop", "null", "bounds"]; // as exports.c numbers them
const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();
const PRINTED = 4000; // characters of the code's output that are kept
const WRITES = 200000; // so many outputs within one call mean an endless loop

// A frame in a browser's stack trace: the function's name, and the offset in the module.
const WASM_STACK_FRAME = /([\w$]+)(?: \(|@)[^\n]*wasm-function\[\d+\]:0x([\da-f]+)/g;

// Unpacks a text that module.py has packed.
export async function unpacked(text) {
	const packed = Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
	const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("deflate-raw"));
	return new Uint8Array(await new Response(stream).arrayBuffer());
}

// Unpacks the module in the page's element with this id.
export function packedModule(id) {
	return unpacked(document.getElementById(id).textContent);
}

// Maps the module's bytes to lines of a student's file, and those lines to steps (wasm.py).
class Places {
	constructor(module) {
		const [section] = WebAssembly.Module.customSections(module, "raft.lines");
		const { files, lines, steps, places } = section
			? JSON.parse(DECODER.decode(section))
			: { files: [], lines: [], steps: [], places: [] };
		let at = 0;
		this.lines = [];
		for (const [distance, line, file = 0] of lines) {
			at += distance;
			this.lines.push({ at, line, file: files[file] });
		}
		this.steps = steps;
		this.places = places.map(([file, ...numbers]) => ({ file: files[file], numbers }));
	}

	// Converts the counts of exports.c for each place, [event, times, event, times, ...], to counts
	// by line.
	ran(noted) {
		const found = new Map();
		this.places.forEach(({ file, numbers }, i) => {
			const event = noted[2 * i] - 1;
			const times = noted[2 * i + 1];
			if (event < 0) return; // this place has not run

			const replaces = (old) =>
				old.event < event || (old.event === event && old.times < times);
			for (const line of numbers) {
				const key = `${file}:${line}`;
				const before = found.get(key);
				if (!before || replaces(before)) found.set(key, { file, line, event, times });
			}
		});
		return [...found.values()].sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line);
	}

	// Where an error was thrown: the innermost function that is in a step, or else the innermost of
	// a student's file.
	of(error) {
		const found = [];
		const frames = (error.stack ?? "").matchAll(WASM_STACK_FRAME);
		for (const [, name, byte] of frames) {
			const { line, file } = this.lines.findLast(({ at }) => at <= parseInt(byte, 16)) ?? {};
			const step = this.steps.find(
				([, first, last, where]) => where === file && first <= line && line <= last,
			);
			if (line) found.push({ function: name, file, line, step: step?.[0] });
		}
		return found.find((place) => place.step) ?? found[0] ?? {};
	}
}

export class Engine {
	#module;
	#places;
	#instance;
	#memory;
	#stack;
	#printed = "";
	#writes = 0; // in the current call
	#reported = { events: 0, messages: 0, ops: 0 };
	#second = null; // a second instance that replays the run: { actions, other }
	#missed = null; // the unreported update from the replay after a fault

	// bytes: the WebAssembly module.
	static async load(bytes) {
		const engine = new Engine();
		engine.#module = await WebAssembly.compile(bytes);
		engine.#places = new Places(engine.#module);
		Error.stackTraceLimit = 100; // V8 keeps only ten frames by default
		engine.#start();
		return engine;
	}

	// Creates a new instance with fresh memory.
	#start() {
		this.#instance = new WebAssembly.Instance(this.#module, this.#host()).exports;
		this.#memory = this.#instance.memory;
		this.#stack = this.#instance.__stack_pointer.value;
		this.#instance._initialize();
	}

	// Calls the C function fn(arg). Returns: 0 if it threw an expected exception, else 1.
	#try(fn, arg, expected) {
		const { __stack_pointer: stack, __indirect_function_table: table } = this.#instance;
		const was = stack.value;
		try {
			table.get(fn)(arg);
			return 1;
		} catch (error) {
			if (!expected(error)) throw error;
			stack.value = was;
			return 0;
		}
	}

	#host() {
		const playground = {
			try: (fn, arg) => this.#try(fn, arg, (error) => error === ESCAPE),
			survive: (fn, arg) => this.#try(fn, arg, () => true),
			escape: () => {
				throw ESCAPE;
			},
			fault: (kind) => {
				throw Object.assign(new Error("fault"), { kind: KINDS[kind] });
			},
		};

		// Only the system calls that the C library needs are implemented. The others do nothing.
		const systemCalls = {
			fd_write: (file, vectors, count, written) => this.#write(vectors, count, written),
			proc_exit: () => {
				throw Object.assign(new Error("exit"), { kind: "exit" });
			},
		};
		const doNothing = () => 0;
		const wasi = new Proxy(systemCalls, { get: (known, name) => known[name] ?? doNothing });
		return { playground, wasi_snapshot_preview1: wasi };
	}

	#write(vectors, count, written) {
		this.#writes++;
		if (this.#writes > WRITES) throw Object.assign(new Error("fault"), { kind: "loop" });

		const view = new DataView(this.#memory.buffer);
		let length = 0;
		for (let i = 0; i < count; i++) {
			const at = view.getUint32(vectors + 8 * i, true);
			const size = view.getUint32(vectors + 8 * i + 4, true);
			const text = DECODER.decode(new Uint8Array(this.#memory.buffer, at, size));
			this.#printed = (this.#printed + text).slice(-PRINTED);
			length += size;
		}
		view.setUint32(written, length, true);
		return 0;
	}

	#give(text) {
		const bytes = ENCODER.encode(text);
		const address = this.#instance.room(bytes.length);
		new Uint8Array(this.#memory.buffer, address, bytes.length).set(bytes);
	}

	#take(pointer) {
		const memory = new Uint8Array(this.#memory.buffer);
		return DECODER.decode(memory.subarray(pointer, memory.indexOf(0, pointer)));
	}

	// ---- Recovery after the student's code has crashed

	#kind(error) {
		if (error.kind) return error.kind;
		if (/Assertion failed/.test(this.#printed)) return "assert";
		if (/out of memory/.test(this.#printed)) return "memory";
		// The engine's stack or the module's stack has overflowed. The module's stack is at the
		// start of its memory.
		const full =
			error instanceof RangeError ||
			/recursion/.test(error.message) ||
			this.#instance.__stack_pointer.value < 0;
		return full ? "stack" : "crash";
	}

	// Replaces this instance with a new one. The old instance may be damaged, but can usually still
	// report its run.
	#recover(error) {
		const kind = this.#kind(error);
		let action = "";
		let before = null;
		this.#writes = 0;
		try {
			this.#instance.__stack_pointer.value = this.#stack;
			action = this.#take(this.#instance.under_way());
			before = this.#take(this.#instance.before());
		} catch {
			/* the instance is too damaged to report */
		}

		const fault = new Fault(kind, this.#places.of(error), action, this.#printed);
		this.#start();
		try {
			this.#give(before ?? "");
			this.#instance.begin();
			this.#missed = this.#readUpdate(this.#reported);
		} catch {
			// the code fails from the start
			this.#start();
		}
		this.#printed = "";
		return fault;
	}

	#guarded(work) {
		this.#writes = 0;
		try {
			return work(this.#instance);
		} catch (error) {
			throw this.#recover(error);
		}
	}

	// ---- Functions for the page

	#say(text, name) {
		const refused = this.#guarded((instance) => {
			this.#give(text);
			return instance[name]();
		});
		if (refused) throw new Refusal(this.#take(refused));
	}

	// Starts a new cluster, and plays the text of a run to its end.
	begin(text) {
		this.#reported = { events: 0, messages: 0, ops: 0 };
		this.#missed = null;
		this.#printed = "";
		this.#say(text, "begin");
	}

	// Runs until that moment, or until a safety property is violated. With mayStop, it also returns
	// after an event at which a mission may stop time.
	advance(time, mayStop = false) {
		this.#guarded((instance) => instance.advance(time, mayStop));
	}

	// Runs one event. Returns: false if a safety property is violated.
	step() {
		return Boolean(this.#guarded((instance) => instance.step()));
	}

	// Executes a line now, such as "crash 2" or "lose 17".
	intervene(line) {
		this.#say(line, "intervene");
	}

	// The run so far.
	text() {
		return this.#take(this.#instance.text());
	}

	// The instance's update without the part that is already known. known has the numbers of
	// events, messages and ops.
	#readUpdate(known) {
		const update = JSON.parse(this.#take(this.#instance.news()));
		const { events, messages, ops } = known;
		const later = update.messages.slice(messages);
		for (const [i, message] of update.messages.slice(0, messages).entries()) {
			const hadEnded = "ae" in message && message.ae < events;
			if (!hadEnded) update.changed.push([i, message]);
		}
		return {
			...update,
			events: update.events.slice(events),
			messages: later,
			ops: update.ops.filter(([i, op]) => i >= ops || op.ret >= events),
		};
	}

	// The events since the last call. `printed` is the code's output in that time.
	takeUpdate() {
		const update = this.#readUpdate({ events: 0, messages: 0, ops: 0 });
		const missed = this.#missed;
		if (missed) {
			for (const name of ["events", "changed", "messages", "ops"]) {
				update[name].unshift(...missed[name]);
			}
		}
		this.#missed = null;

		this.#reported.events += update.events.length;
		this.#reported.messages += update.messages.length;
		for (const [i] of update.ops) this.#reported.ops = Math.max(this.#reported.ops, i + 1);

		update.printed = this.#printed;
		this.#printed = "";
		return update;
	}

	// The same run in a separate instance, where a crash does no harm. That instance may be ahead
	// of this one.
	#twin() {
		const text = this.text();
		const [, actions, now] = /^(.*?)([\d.]+) stop\n$/s.exec(text);
		if (this.#second?.actions !== actions) {
			const other = new Engine();
			other.#module = this.#module;
			other.#places = this.#places;
			other.#start();
			other.begin(text);
			this.#second = { actions, other };
		} else {
			this.#second.other.advance(Math.round(1000 * now));
		}
		return this.#second.other;
	}

	// The names of the steps that caused a violation. The module must contain the reference as well
	// as the student's code.
	blame() {
		const other = this.#twin();
		const steps = other.#take(other.#instance.blame()).split("\n").filter(Boolean);
		this.#second = null; // the instance may be damaged
		return steps;
	}

	// The first and last line of each step of the lab: [{ name, first, last, file }].
	get steps() {
		return this.#places.steps.map(([name, first, last, file]) => ({ name, first, last, file }));
	}

	// The lines that have run up to an event, as takeUpdate() numbers it.
	// Returns: [{ file, line, event, times }]. event is the last event that ran the line, and times
	// is how often that event ran it.
	ran(event) {
		const other = this.#twin();
		const noted = other.#instance.ran(event);
		return this.#places.ran(
			new Uint32Array(other.#memory.buffer, noted, 2 * this.#places.places.length),
		);
	}
}
