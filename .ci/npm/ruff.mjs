// SPDX-License-Identifier: Apache-2.0
// A command line for ruff's WebAssembly build: node ruff.mjs --check|--write FILE...
//
// That build knows no files, so this script reads pyproject.toml and applies its file patterns.
// The native ruff of the same version gives the same results.
import { readFileSync, writeFileSync } from "node:fs";
import { PositionEncoding, Workspace } from "@astral-sh/ruff-wasm-nodejs";
import { parse } from "smol-toml";

const UNSORTED_IMPORTS = "I001";

const settings = parse(readFileSync("pyproject.toml", "utf8")).tool.ruff;
const { exclude: unformatted, ...format } = settings.format;
const { "per-file-ignores": ignoredRules, ...lint } = settings.lint;
const ruff = new Workspace({ ...settings, format, lint }, PositionEncoding.Utf16);

function matches(path, pattern) {
	const source = pattern.replaceAll(".", "\\.").replaceAll("*", ".*");
	return new RegExp(`^${source}$`).test(path);
}

function isIgnored(path, rule) {
	const patterns = Object.keys(ignoredRules).filter((pattern) => matches(path, pattern));
	return patterns.some((pattern) => ignoredRules[pattern].includes(rule));
}

function formatted(path, text) {
	if (unformatted.some((pattern) => matches(path, pattern))) return text;
	return ruff.format(text);
}

function offsetOf(text, { row, column }) {
	const linesBefore = text.split("\n").slice(0, row - 1);
	const lineStart = linesBefore.reduce((sum, line) => sum + line.length + 1, 0);
	return lineStart + column - 1;
}

function withSortedImports(text) {
	const findings = ruff.check(text).filter(({ code }) => code === UNSORTED_IMPORTS);
	const edits = findings.flatMap(({ fix }) => fix?.edits ?? []);
	// The last edit comes first, so that the positions of the others stay valid.
	edits.sort((a, b) => b.location.row - a.location.row);
	for (const edit of edits) {
		const before = text.slice(0, offsetOf(text, edit.location));
		const after = text.slice(offsetOf(text, edit.end_location));
		text = before + edit.content + after;
	}
	return text;
}

function report(path, line, message) {
	console.log(`${path}:${line}: ${message}`);
	process.exitCode = 1;
}

function check(path, text) {
	for (const { code, message, start_location: start } of ruff.check(text)) {
		if (!isIgnored(path, code)) report(path, start.row, `${message} [${code}]`);
	}
	if (formatted(path, text) !== text) report(path, 1, "the layout differs: run make format");
}

function write(path, text) {
	const result = formatted(path, withSortedImports(text));
	if (result !== text) writeFileSync(path, result);
}

const [mode, ...paths] = process.argv.slice(2);
const handle = mode === "--write" ? write : check;
for (const path of paths) {
	try {
		handle(path, readFileSync(path, "utf8"));
	} catch (error) {
		report(path, 1, error.message);
	}
}
