// SPDX-License-Identifier: Apache-2.0
// ESLint's recommended rules, some against packed code, and one of ours. run.py copies this file
// next to the installed packages.
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import js from "@eslint/js";

// The globals are listed one by one. A browser also has `name`, `event`, `top` and hundreds more,
// and with those no-undef would miss a variable that nobody declared. Add a global here when you
// first use it.
const globals = (names) =>
	Object.fromEntries(
		names
			.trim()
			.split(/\s+/)
			.map((name) => [name, "readonly"]),
	);
const BROWSER = globals(`
	AbortController AbortSignal Blob BroadcastChannel CSSStyleSheet CanvasRenderingContext2D ClipboardEvent
	CompressionStream CustomEvent DataTransfer DecompressionStream DragEvent Event EventTarget FormData
	IntersectionObserver KeyboardEvent MutationObserver Node NodeFilter PointerEvent ReadableStream ResizeObserver
	Response TextDecoder TextEncoder TransformStream URL URLSearchParams WebAssembly Worker WritableStream
	addEventListener atob btoa caches cancelAnimationFrame clearInterval clearTimeout confirm console crypto
	devicePixelRatio dispatchEvent document fetch frameElement getComputedStyle history indexedDB innerHeight innerWidth
	localStorage location matchMedia navigator parent performance postMessage queueMicrotask requestAnimationFrame
	screen scrollTo scrollY setInterval setTimeout window`);
const NODE = globals("Buffer process");

// The build writes these modules: lab/pages/bundle.py and lab/pages/site/build.py.
const GENERATED = ["event_words.js", "step_table.js", "editor.js", "clang.js", "pyodide.js"];

function namesOf({ declaration, specifiers }) {
	if (!declaration) return specifiers.map(({ exported }) => exported.name);
	const declarations = declaration.declarations ?? [declaration];
	return declarations.map(({ id }) => id.name);
}

function parseExports(path, { parser, ecmaVersion }) {
	const program = parser.parse(readFileSync(path, "utf8"), { ecmaVersion, sourceType: "module" });
	return program.body.filter(({ type }) => type === "ExportNamedDeclaration").flatMap(namesOf);
}

// Many files import the same module, so it is parsed only once.
const exportsByPath = new Map();

function exportsOf(path, options) {
	if (!exportsByPath.has(path)) exportsByPath.set(path, parseExports(path, options));
	return exportsByPath.get(path);
}

function checkImport(context, { source, specifiers }) {
	const report = (node, message) => context.report({ node, message });
	const path = join(dirname(context.filename), source.value);
	if (!existsSync(path)) {
		const isGenerated = GENERATED.includes(basename(path));
		if (!isGenerated) report(source, `There is no file ${source.value}.`);
		return;
	}

	let names;
	try {
		names = exportsOf(path, context.languageOptions);
	} catch (error) {
		report(source, `${source.value} does not parse: ${error.message}.`);
		return;
	}
	for (const node of specifiers) {
		if (node.imported && !names.includes(node.imported.name)) {
			report(node, `${source.value} does not export ${node.imported.name}.`);
		}
	}
}

// A browser finds a wrong import only when it loads the module.
const importsExist = {
	create(context) {
		return { "ImportDeclaration[source.value=/^[.]/]": (node) => checkImport(context, node) };
	},
};

export default [
	js.configs.recommended,
	{
		languageOptions: { ecmaVersion: 2023, sourceType: "module", globals: BROWSER },
		linterOptions: { reportUnusedDisableDirectives: "error" },
		plugins: { raftlab: { rules: { "imports-exist": importsExist } } },
		rules: {
			"raftlab/imports-exist": "error",
			// One idea for each statement.
			curly: ["error", "multi-line", "consistent"],
			"no-multi-assign": "error",
			"no-nested-ternary": "error",
			"no-return-assign": ["error", "always"],
			"no-sequences": ["error", { allowInParentheses: false }],
			"one-var": ["error", "never"],
		},
	},
	// Node runs the .mjs files. They keep the browser's globals, because tests send functions to
	// the page.
	{ files: ["**/*.mjs"], languageOptions: { globals: NODE } },
	{ files: ["**/*.cjs"], languageOptions: { sourceType: "commonjs", globals: NODE } },
	{
		files: ["**/sw.js"],
		languageOptions: { globals: globals("clients registration skipWaiting") },
	},
];
