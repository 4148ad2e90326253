// SPDX-License-Identifier: Apache-2.0
// Runs a WebAssembly program, with the exceptions that exports.c needs:
//
//	node seeds.mjs PROGRAM.wasm ARGUMENT...
import { readFile } from "node:fs/promises";
import { WASI } from "node:wasi";

const ESCAPE = new Error("escape");
const wasi = new WASI({ version: "preview1", args: process.argv.slice(2) });
let program;

function attempt(fn, arg) {
	const { __stack_pointer: stack, __indirect_function_table: table } = program.exports;
	const was = stack.value;
	try {
		table.get(fn)(arg);
		return 1;
	} catch (error) {
		if (error !== ESCAPE) throw error;
		stack.value = was;
		return 0;
	}
}

function escape() {
	throw ESCAPE;
}

const playground = { try: attempt, survive: attempt, escape, fault: escape };
const imports = { wasi_snapshot_preview1: wasi.wasiImport, playground };
const module = await WebAssembly.compile(await readFile(process.argv[2]));
program = await WebAssembly.instantiate(module, imports);
wasi.start(program);
