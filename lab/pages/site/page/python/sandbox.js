// @ts-check
// SPDX-License-Identifier: Apache-2.0
// A Python for students' code. This is the only file that uses names from inside Pyodide.
//
// Pyodide gives Python all of JavaScript, and so the network and the saved work. A Sandbox has new
// instances of Pyodide's WebAssembly modules, but none of its JavaScript. WebAssembly can reach the
// outside only through its imports; the browser enforces that. A Sandbox's imports are in #calls().
// They pass only numbers, and any other import ends the run, as seccomp does in a terminal.
//
// A Sandbox never starts Python. It restores the memory of a started one, which works like fork().

export const PYODIDE_VERSION = "314.0.8"; // the version whose inner names these are
const EXPORTS = [
	"memory",
	"__indirect_function_table",
	"__stack_pointer",
	"emscripten_stack_init",
	"emscripten_stack_get_end",
	"Py_EMSCRIPTEN_SIGNAL_HANDLING",
	"_Py_emscripten_signal_clock",
	"PyRun_SimpleString",
	"fflush",
	"malloc",
	"sbrk",
];
const PAGE_BYTES = 65536;
const MAX_BYTES = 512 << 20;
const RESERVE_BYTES = 32 << 20; // for the report about a lack of memory
const GROWTH = 1.2;
const STRUCT_TM_BYTES = 40;
const EBADF = 8;
const ENOENT = 44;
const ENOTTY = 59;

/**
 * @typedef {{module: WebAssembly.Module, imports: any, exports: any}} Original
 * @typedef {{module: WebAssembly.Module, globals: Record<string, number>}} Part
 *
 * @typedef {object} Layout How Pyodide has linked its modules. It can be sent to a thread.
 * @property {Part[]} parts Python comes first, and the library last.
 * @property {number} memoryBytes
 * @property {number} tableLength
 * @property {[number, number, string][]} table Exports in the table: [index, part, name].
 *
 * @typedef {{low: Uint8Array, high: Uint8Array, stack: number}} Image
 *     The memory without the unused part of the stack. `high` begins at the address `stack`.
 */

export class Exit extends Error {
	/** @param {number} status */
	constructor(status) {
		super(`exit(${status})`);
		this.status = status;
	}
}

// The code has called an import that a sandbox lacks. The message is its name.
export class Forbidden extends Error {}

/** @param {string} change */
function upgradeError(change) {
	return new Error(`Pyodide ${change}. Adapt sandbox.js, which is for ${PYODIDE_VERSION}.`);
}

/**
 * Runs load(), and returns the instances of WebAssembly that it has made.
 * @param {() => Promise<void>} load
 */
async function recordInstances(load) {
	const { Instance, instantiate, instantiateStreaming } = WebAssembly;
	const lab = new Proxy({}, { get: () => () => 0 }); // the library never runs in Pyodide itself
	/** @type {Original[]} */
	const made = [];

	/** @this {unknown} @param {WebAssembly.Module} module @param {any} imports */
	function makeInstance(module, imports) {
		const instance = new Instance(module, { ...imports, lab });
		made.push({ module, imports, exports: instance.exports });
		return instance;
	}
	/** @param {any} source @param {any} imports */
	async function makeLater(source, imports) {
		if (source instanceof WebAssembly.Module) return makeInstance(source, imports);
		const isResponse = (await source) instanceof Response;
		const module = await WebAssembly[isResponse ? "compileStreaming" : "compile"](source);
		return { module, instance: makeInstance(module, imports) };
	}

	const later = { instantiate: makeLater, instantiateStreaming: makeLater };
	Object.assign(WebAssembly, { Instance: makeInstance, ...later });
	try {
		await load();
	} finally {
		Object.assign(WebAssembly, { Instance, instantiate, instantiateStreaming });
	}
	return made;
}

/** @param {Original} original @returns {Part} */
function partOf({ module, imports }) {
	/** @type {Record<string, number>} */
	const globals = {};
	for (const { module: from, name, kind } of WebAssembly.Module.imports(module)) {
		if (kind === "global") globals[`${from}.${name}`] = Number(imports[from][name]);
	}
	return { module, globals };
}

/** @param {Original[]} originals @returns {Layout} */
function layoutOf(originals) {
	const places = new Map();
	for (const [part, { exports }] of originals.entries()) {
		for (const name of Object.keys(exports)) places.set(exports[name], [part, name]);
	}

	const { memory, __indirect_function_table: functions } = originals[0].exports;
	/** @type {Layout["table"]} */
	const table = [];
	for (let i = 0; i < functions.length; i++) {
		const [part, name] = places.get(functions.get(i)) ?? [];
		if (name) table.push([i, part, name]);
	}
	const memoryBytes = memory.buffer.byteLength;
	return { parts: originals.map(partOf), memoryBytes, tableLength: functions.length, table };
}

/** @param {any} python The exports of an instance. @returns {Image} A view of its memory. */
function viewOf(python) {
	const bytes = new Uint8Array(python.memory.buffer);
	const stack = python.__stack_pointer.value;
	const low = bytes.subarray(0, python.emscripten_stack_get_end());
	return { low, high: bytes.subarray(stack, python.sbrk(0)), stack };
}

/** @param {Image} view @returns {Image} */
export const copyOf = ({ low, high, stack }) => ({ low: low.slice(), high: high.slice(), stack });

/**
 * Starts Pyodide, and takes the layout and the image for sandboxes from it.
 * @param {() => Promise<any>} start Resolves to a Pyodide that has loaded the tester as a library.
 */
export async function capturePyodide(start) {
	/** @type {any} */
	let pyodide;
	const made = await recordInstances(async () => {
		pyodide = await start();
	});
	if (pyodide.version !== PYODIDE_VERSION) throw upgradeError(`is ${pyodide.version}`);

	// An engine without WebAssembly's garbage collection has no trampoline.
	const python = made.find(({ exports }) => exports.Py_IncRef);
	const trampolines = made.filter(({ exports }) => exports.trampoline_call);
	const library = made.find(({ exports }) => exports.tester);
	if (!python || !library) throw upgradeError("loads its modules in another way");
	const absent = EXPORTS.find((name) => !(name in python.exports));
	if (absent) throw upgradeError(`does not export ${absent}`);

	const layout = layoutOf([python, ...trampolines, library]);
	return { pyodide, layout, image: copyOf(viewOf(python.exports)) };
}

export class Sandbox {
	/** @type {any} */
	#python;
	/** @type {any} The exports of the shared library. */
	library;
	isOutOfMemory = false;
	/** @type {Uint8Array} The rest of every file that the code reads. */
	input = new Uint8Array();
	/** @type {(file: number, bytes: Uint8Array) => void} */
	write = () => {};
	// The interpreter calls this after 50 jumps or calls.
	poll = () => {};

	/**
	 * @param {Layout} layout
	 * @param {Record<string, Function>} own Imports of the library.
	 * @param {boolean} hasFolders Whether mkdir() and unlink() succeed. They never do anything.
	 */
	constructor({ parts, memoryBytes, tableLength, table }, own = {}, hasFolders = false) {
		const [first, ...others] = parts;
		const folders = hasFolders && { __syscall_mkdirat: () => 0, __syscall_unlinkat: () => 0 };
		const calls = { ...this.#calls(), ...folders };
		const imported = WebAssembly.Module.imports(first.module).map(({ name }) => name);
		const absent = Object.keys(calls).find((name) => !imported.includes(name));
		if (absent) throw upgradeError(`does not import ${absent}`);

		this.#python = instanceOf(first, calls);
		const functions = this.#python.__indirect_function_table;
		functions.grow(tableLength - functions.length);
		this.#growTo(memoryBytes);

		const provided = { ...calls, ...this.#python, grow: () => this.#python.sbrk(0), ...own };
		const instances = [this.#python, ...others.map((part) => instanceOf(part, provided))];
		for (const [i, part, name] of table) {
			if (!functions.get(i)) functions.set(i, instances[part][name]);
		}
		this.#python.emscripten_stack_init();
		this.library = instances.at(-1);
	}

	/** @returns {Record<string, (...numbers: number[]) => number | boolean | void>} */
	#calls() {
		/** @type {Function[]} */
		const functions = [];
		/** @param {number} status */
		const exit = (status) => {
			throw new Exit(status);
		};
		return {
			exit,
			proc_exit: exit,
			_abort_js() {
				throw new Error("abort()");
			},
			fd_write: (file, vectors, count, result) =>
				this.#transfer(vectors, count, result, (bytes) => {
					this.write(file, bytes);
					return bytes.length;
				}),
			fd_read: (_file, vectors, count, result) =>
				this.#transfer(vectors, count, result, (bytes) => this.#read(bytes)),
			fd_close: () => 0,
			fd_seek: () => ENOTTY,
			fd_fdstat_get: () => EBADF,
			__syscall_ioctl: () => -ENOTTY,
			// A traceback and a SyntaxError look for their source files.
			__syscall_stat64: () => -ENOENT,
			__syscall_openat: () => -ENOENT,
			// logging asks for the time. It is always zero.
			clock_time_get: (_clock, _precision, at) => this.#clear(at, 8),
			_localtime_js: (_time, at) => this.#clear(at, STRUCT_TM_BYTES),
			_tzset_js() {},
			emscripten_resize_heap: (size) => this.#resize(size >>> 0),
			_PyEM_TrampolineCall_JS: (i, a, b, c) => {
				functions[i] ??= this.#python.__indirect_function_table.get(i);
				return functions[i](a, b, c);
			},
			_Py_CheckEmscriptenSignals_Helper: () => {
				this.poll();
				return 0;
			},
		};
	}

	get bytes() {
		return new Uint8Array(this.#python.memory.buffer);
	}

	// The memory, without a copy. It is valid until the sandbox runs again.
	get view() {
		return viewOf(this.#python);
	}

	/** @param {Image} image */
	restore({ low, high, stack }) {
		this.#growTo(stack + high.length);
		const { bytes } = this;
		bytes.set(low);
		bytes.set(high, stack);
		bytes[this.#python.Py_EMSCRIPTEN_SIGNAL_HANDLING.value] = 1;
		this.#python.__stack_pointer.value = stack;
		this.isOutOfMemory = false;
	}

	// Makes the interpreter poll at its next jump or call.
	pollSoon() {
		this.bytes[this.#python._Py_emscripten_signal_clock.value] = 0;
	}

	/** @param {string} text @returns {number} The address of a copy, as a C string. */
	give(text) {
		const encoded = new TextEncoder().encode(`${text}\0`);
		const at = this.#python.malloc(encoded.length);
		this.bytes.set(encoded, at);
		return at;
	}

	/** @param {string} code @returns {boolean} Whether it has ended without an exception. */
	runPython(code) {
		return this.#python.PyRun_SimpleString(this.give(code)) === 0;
	}

	flush() {
		this.#python.fflush(0);
	}

	/** @param {number} size */
	#growTo(size) {
		const pages = Math.ceil((size - this.bytes.length) / PAGE_BYTES);
		if (pages > 0) this.#python.memory.grow(pages);
	}

	/** @param {number} size */
	#resize(size) {
		const limit = this.isOutOfMemory ? MAX_BYTES + RESERVE_BYTES : MAX_BYTES;
		try {
			if (size <= limit) this.#growTo(Math.min(size * GROWTH, limit));
		} catch {
			// The browser's own limit is lower.
		}
		const hasGrown = this.bytes.length >= size;
		if (!hasGrown) this.isOutOfMemory = true;
		return hasGrown;
	}

	/** @param {number} at @param {number} size */
	#clear(at, size) {
		this.bytes.fill(0, at, at + size);
		return 0;
	}

	/**
	 * readv() and writev().
	 * @param {number} vectors @param {number} count @param {number} result
	 * @param {(bytes: Uint8Array) => number} move
	 */
	#transfer(vectors, count, result, move) {
		const { bytes } = this;
		const words = new DataView(bytes.buffer);
		let total = 0;
		for (let i = 0; i < count; i++) {
			const at = words.getUint32(vectors + 8 * i, true);
			const size = words.getUint32(vectors + 8 * i + 4, true);
			total += move(bytes.subarray(at, at + size));
		}
		words.setUint32(result, total, true);
		return 0;
	}

	/** @param {Uint8Array} bytes */
	#read(bytes) {
		const part = this.input.subarray(0, bytes.length);
		bytes.set(part);
		this.input = this.input.subarray(part.length);
		return part.length;
	}
}

/** @param {string} name */
const refusal = (name) => () => {
	throw new Forbidden(name.replace(/^__syscall_|^_*emscripten_|_js$/g, ""));
};

/**
 * @param {Part} part
 * @param {Record<string, any>} provided Its imports, by name. Other functions are forbidden.
 * @returns {any} The exports of a new instance.
 */
function instanceOf({ module, globals }, provided) {
	/** @type {Record<string, Record<string, any>>} */
	const imports = {};
	for (const { module: from, name } of WebAssembly.Module.imports(module)) {
		const address = globals[`${from}.${name}`];
		imports[from] ??= {};
		if (from.startsWith("GOT.")) {
			imports[from][name] = new WebAssembly.Global({ value: "i32", mutable: true }, address);
		} else {
			imports[from][name] = provided[name] ?? address ?? refusal(name);
		}
	}
	return new WebAssembly.Instance(module, imports).exports;
}
