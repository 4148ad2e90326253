// SPDX-License-Identifier: Apache-2.0
// Loads clang, Python and a course's files into the grader's thread (worker.js). A course in Python
// needs no clang.
//
// Meanwhile, the thread sends {loaded, total}, and {compiled} for each large module. A later thread
// has " again" after its name. It receives those modules in its first message, {modules}, and so it
// starts sooner.
import { Grader } from "./grader.js";
import { unpacked } from "./packed.js";
import { startWithBinding } from "../python/python_tester.js";
import { Runners } from "../python/runners.js";

const browserFetch = globalThis.fetch.bind(globalThis);
const FOLDER = new URL(".", location.href).href;
// The messages of Chromium, Firefox and WebKit.
const IMPORT_FAILED = /dynamically imported module|Importing a module script failed/;

// A file has not arrived. The message is its name.
export class DownloadError extends Error {}

// Pyodide ignores a failed download, and later fails in another way, or waits for ever.
let reportFailedDownload;
const failedDownload = new Promise((_resolve, reject) => {
	reportFailedDownload = (name) => reject(new DownloadError(name));
});

const nameOf = (address) => new URL(address.url ?? address, FOLDER).href.replace(FOLDER, "");

async function plainFetch(address, options) {
	try {
		const response = await browserFetch(address, options);
		if (!response.ok) reportFailedDownload(`${nameOf(address)}: ${response.status}`);
		return response;
	} catch (error) {
		reportFailedDownload(nameOf(address));
		throw error;
	}
}

// Resolves to the modules of earlier threads, by the hashes of their files.
async function receiveModules() {
	const message = await new Promise((resolve) => {
		addEventListener("message", resolve, { once: true });
		addEventListener("messageerror", resolve, { once: true });
	});
	return message.data?.modules ?? new Map();
}

// Returns a function that counts loaded bytes, and reports each new percent to the page.
function progressReporter(packed, isNeeded) {
	let total = 0;
	for (const [name, size] of Object.entries(packed)) {
		if (isNeeded(name)) total += size;
	}

	let loaded = 0;
	const percent = () => Math.floor((100 * loaded) / total);
	return (more) => {
		const before = percent();
		loaded += more;
		if (percent() !== before) postMessage({ loaded, total });
	};
}

// clang and Python fetch their files. The site stores those files packed, so they are unpacked
// here. The file of a known module is not fetched: the response has only its hash.
function unpackFiles({ packed, large }, modules, progress) {
	globalThis.fetch = async (address, options) => {
		const name = nameOf(address);
		if (!(name in packed)) return plainFetch(address, options);

		const hash = large[`${name}.packed`] ?? "";
		if (modules.has(hash)) {
			progress(packed[name]);
			return new Response("", { headers: { hash } });
		}
		const response = await unpacked(name, progress, plainFetch, () =>
			reportFailedDownload(name),
		);
		response.headers.set("hash", hash);
		return response;
	};
}

// A module carries its machine code with it, including the code that the engine has optimised.
function reuseModules(modules) {
	const { compileStreaming } = WebAssembly;
	WebAssembly.compileStreaming = async (source) => {
		const response = await source;
		const hash = response.headers.get("hash");
		const module = modules.get(hash) ?? (await compileStreaming(response));
		try {
			if (hash) postMessage({ compiled: { hash, module } });
		} catch {
			// This browser can't send a module.
		}
		return module;
	};
	WebAssembly.instantiateStreaming = async (source, imports) => {
		const module = await WebAssembly.compileStreaming(source);
		return { module, instance: await WebAssembly.instantiate(module, imports) };
	};
}

async function fetchBytes(name) {
	const response = await fetch(name);
	return new Uint8Array(await response.arrayBuffer());
}

async function loadPython(options = {}) {
	const { loadPyodide } = await import("./python/pyodide.js");
	return loadPyodide({ indexURL: new URL("python/", location.href).href, ...options });
}

async function loadClang() {
	const { runLLVM } = await import("./clang/clang.js");
	await runLLVM(null, {}, { fetchProgress() {} });
	return runLLVM;
}

async function toolsForC() {
	const [python, runLLVM] = await Promise.all([loadPython(), loadClang()]);
	return { python, runLLVM };
}

async function toolsForPython(binding) {
	const { pyodide, layout, image } = await startWithBinding(loadPython, fetchBytes(binding));
	const script = await fetchBytes("runner_worker.js");
	return { python: pyodide, runners: new Runners(layout, image, script) };
}

async function loadGrader(course, isAgain) {
	const modules = isAgain ? await receiveModules() : new Map();
	reuseModules(modules);

	const objects = [...course.tests, ...course.playground];
	const response = await plainFetch("files.json");
	const files = await response.json();
	const tools = course.binding ? /^python\// : /^(clang|python)\//;
	const isNeeded = (name) => tools.test(name) || objects.includes(name);
	unpackFiles(files, modules, progressReporter(files.packed, isNeeded));

	const [{ python, ...others }, trees, linked] = await Promise.all([
		course.binding ? toolsForPython(course.binding) : toolsForC(),
		Promise.all(course.trees.map(fetchBytes)),
		Promise.all(objects.map(fetchBytes)),
	]);
	for (const tree of trees) python.unpackArchive(tree, "zip", { extractDir: "/tree" });

	const objectsByName = Object.fromEntries(objects.map((name, i) => [name, linked[i]]));
	const report = (known, wrong) => postMessage({ known, wrong });
	return new Grader(python, others, course, objectsByName, report);
}

// Resolves to the Grader for a course of courses.js. Throws a DownloadError if a file is missing.
export async function startGrader(course, isAgain) {
	try {
		return await Promise.race([failedDownload, loadGrader(course, isAgain)]);
	} catch (error) {
		if (IMPORT_FAILED.test(error?.message)) throw new DownloadError(error.message);
		throw error;
	}
}
