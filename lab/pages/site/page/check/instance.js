// SPDX-License-Identifier: Apache-2.0
// An instance of a module that contains a student's code, and its minimal system: an environment,
// and files to print to. All other system calls are forbidden by name.
const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();
const ROOT = 3; // the file descriptor of "/"
const ABSENT = 8;
const SUCCESS = 0; // of WASI's error numbers: no such file descriptor
const FORBIDDEN = {
	fd_close: "close",
	fd_read: "read",
	fd_pwrite: "pwrite",
	path_open: "open",
	poll_oneoff: "sleep",
};

export class Left extends Error {
	// a test has ended; status: that of its exit()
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
		this.exports = new WebAssembly.Instance(module, {
			lab: { grow: (bytes) => this.#grow(bytes), ...lab },
			wasi_snapshot_preview1: new Proxy(system, {
				get: (known, name) =>
					known[name] ??
					(() => this.exports.forbidden(this.give(FORBIDDEN[name] ?? name))),
			}),
		}).exports;
	}

	#system(write) {
		return {
			fd_write: (file, vectors, count, written) => {
				const { buffer } = this.exports.memory;
				const view = new DataView(buffer);
				let length = 0;
				for (let i = 0; i < count; i++) {
					const at = view.getUint32(vectors + 8 * i, true);
					const size = view.getUint32(vectors + 8 * i + 4, true);
					write(file, new Uint8Array(buffer, at, size));
					length += size;
				}
				return this.numbers([written, length]);
			},
			fd_seek: () => SUCCESS,
			fd_fdstat_get: () => SUCCESS,
			// There is a folder "/": without one, the C library would not even try to open a file.
			fd_prestat_get: (file, at) =>
				file === ROOT ? this.numbers([at, 0], [at + 4, 1]) : ABSENT,
			fd_prestat_dir_name: (_file, at) => {
				this.memory[at] = "/".charCodeAt(0);
				return SUCCESS;
			},
			environ_sizes_get: (count, size) =>
				this.numbers(
					[count, this.environment.length],
					[size, this.environment.reduce((sum, text) => sum + text.length, 0)],
				),
			environ_get: (pointers, at) => {
				for (const text of this.environment) {
					this.numbers([pointers, at]);
					this.memory.set(text, at);
					[pointers, at] = [pointers + 4, at + text.length];
				}
				return SUCCESS;
			},
			random_get: () => SUCCESS,
			proc_exit: (status) => {
				throw new Left(status);
			},
		};
	}

	#grow(bytes) {
		if (!bytes)
		// growing by nothing would take as long as real growth
		{
			return this.exports.memory.buffer.byteLength;
		}
		try {
			return this.exports.memory.grow(Math.ceil(bytes / 65536)) * 65536;
		} catch {
			// out of memory
			return -1;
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

	take(pointer) {
		const { memory } = this;
		return DECODER.decode(memory.subarray(pointer, memory.indexOf(0, pointer)));
	}
}
