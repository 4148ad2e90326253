// SPDX-License-Identifier: Apache-2.0
// An instance of a module that contains a student's code, and its minimal system: an environment,
// and files to print to. All other system calls are forbidden by name.
const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();
const ROOT = 3; // the file descriptor of "/"
export const WASM_PAGE_BYTES = 65536;
const WORD_BYTES = 4; // of a pointer or a size
// WASI's error numbers.
const SUCCESS = 0;
const BAD_DESCRIPTOR = 8;
const FORBIDDEN = {
	fd_close: "close",
	fd_read: "read",
	fd_pwrite: "pwrite",
	path_open: "open",
	poll_oneoff: "sleep",
};

// Thrown when a test ends. status is the argument of its exit().
export class Left extends Error {
	constructor(status) {
		super("left");
		this.status = status;
	}
}

export class Instance {
	// write(file, bytes) receives the output. lab has the functions of host.h, and more has further
	// system calls.
	constructor(module, environment, write, lab, more = {}) {
		this.environment = Object.entries(environment).map(([name, value]) =>
			ENCODER.encode(`${name}=${value}\0`),
		);
		const system = { ...this.#system(write), ...more };
		const forbidden = (name) => () =>
			this.exports.forbidden(this.give(FORBIDDEN[name] ?? name));
		const imports = {
			lab: { grow: (bytes) => this.#grow(bytes), ...lab },
			wasi_snapshot_preview1: new Proxy(system, {
				get: (known, name) => known[name] ?? forbidden(name),
			}),
		};
		this.exports = new WebAssembly.Instance(module, imports).exports;
	}

	#system(write) {
		return {
			fd_write: (file, vectors, count, written) => {
				const { buffer } = this.exports.memory;
				let length = 0;
				for (const { at, size } of this.ioVectors(vectors, count)) {
					write(file, new Uint8Array(buffer, at, size));
					length += size;
				}
				return this.numbers([written, length]);
			},
			fd_seek: () => SUCCESS,
			fd_fdstat_get: () => SUCCESS,
			// There is a folder "/": without one, the C library would not even try to open a file.
			fd_prestat_get: (file, at) => {
				if (file !== ROOT) return BAD_DESCRIPTOR;
				return this.numbers([at, 0], [at + WORD_BYTES, "/".length]);
			},
			fd_prestat_dir_name: (_file, at) => {
				this.memory[at] = "/".charCodeAt(0);
				return SUCCESS;
			},
			environ_sizes_get: (count, size) => {
				const bytes = this.environment.reduce((sum, text) => sum + text.length, 0);
				return this.numbers([count, this.environment.length], [size, bytes]);
			},
			environ_get: (pointers, at) => {
				for (const text of this.environment) {
					this.numbers([pointers, at]);
					this.memory.set(text, at);
					pointers += WORD_BYTES;
					at += text.length;
				}
				return SUCCESS;
			},
			random_get: () => SUCCESS,
			proc_exit: (status) => {
				throw new Left(status);
			},
		};
	}

	// Returns the old size of the memory, or -1 if it can't grow.
	#grow(bytes) {
		const { memory } = this.exports;
		// Growing by nothing would take as long as real growth.
		if (!bytes) return memory.buffer.byteLength;
		try {
			const oldPages = memory.grow(Math.ceil(bytes / WASM_PAGE_BYTES));
			return oldPages * WASM_PAGE_BYTES;
		} catch {
			return -1;
		}
	}

	// Reads an array of struct iovec, and yields {at, size} for each buffer.
	*ioVectors(address, count) {
		const view = new DataView(this.exports.memory.buffer);
		for (let i = 0; i < count; i++) {
			const vector = address + 2 * WORD_BYTES * i;
			const at = view.getUint32(vector, true);
			const size = view.getUint32(vector + WORD_BYTES, true);
			yield { at, size };
		}
	}

	get memory() {
		return new Uint8Array(this.exports.memory.buffer);
	}

	// Writes 32-bit numbers: [at, value].
	numbers(...pairs) {
		const view = new DataView(this.exports.memory.buffer);
		for (const [at, value] of pairs) view.setUint32(at, value, true);
		return SUCCESS;
	}

	// Puts a text into the module's memory.
	give(text) {
		const bytes = ENCODER.encode(text);
		const address = this.exports.room(bytes.length);
		this.memory.set(bytes, address);
		return address;
	}

	// Reads a text from the module's memory.
	take(pointer) {
		const { memory } = this;
		return DECODER.decode(memory.subarray(pointer, memory.indexOf(0, pointer)));
	}
}
