// SPDX-License-Identifier: Apache-2.0
// Calls methods of stage/engine.js: node engine.mjs ENGINE.mjs RAFT.wasm <calls.json
// The calls are [["begin", "set voters 5"], ["advance", 20000], ["takeUpdate"], ...]. The output is
// an array with one item for each call: its result, or {"refused": why}, or {"fault": its fields}.
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

const [, , path, module] = process.argv;
const { Engine, Fault, Refusal } = await import(pathToFileURL(path));
const engine = await Engine.load(readFileSync(module));

function answer([name, ...args]) {
	try {
		return engine[name](...args) ?? null;
	} catch (error) {
		if (error instanceof Refusal) return { refused: error.message };
		if (error instanceof Fault) return { fault: { ...error, message: error.message } };
		throw error;
	}
}

const calls = JSON.parse(readFileSync(0, "utf8"));
process.stdout.write(JSON.stringify(calls.map(answer)));
