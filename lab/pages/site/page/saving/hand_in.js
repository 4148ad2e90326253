// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Saves all of a student's work as the one file to hand in, and opens files. An opened file is
// recognised by its content, because browsers and platforms rename files.
import { el, saveFile } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";
import { COURSES } from "../courses.js";
import { functionIn } from "../editor/places.js";
import { isJoined, joined } from "../editor/workspace.js";
import { isZip, unzipped, zipped } from "./zip.js";

/** @typedef {any} Page The Page of course/page.js. */
/** @typedef {{name: string, text: string}} Opened */

// Its message says why nothing was opened.
class Unopened extends Error {}

/** @param {Page} page */
export function nameToHandIn({ name, workspace }) {
	return workspace.names.length > 1 ? `raftlab-${name}.zip` : workspace.names[0];
}

/**
 * A zip has the paths of a handout, so it can be unpacked over one.
 * @param {Page} page
 */
export function download(page) {
	const { workspace } = page;
	const { paths } = /** @type {any} */ (COURSES)[page.name];
	const name = nameToHandIn(page);
	if (workspace.names.length > 1) {
		/** @type {(file: string) => [string, string]} */
		const entry = (file) => [paths[file], workspace.textOf(file)];
		saveFile(zipped(workspace.names.map(entry)), name, "application/zip");
	} else {
		saveFile(workspace.text, name, name.endsWith(".py") ? "text/x-python" : "text/x-c");
	}
	page.downloaded = workspace.text;
	workspace.remarkUntilEdit(say("downloaded", { name }));
	warnOfDownload(page);
}

/**
 * Warns if the file that was just saved does not compile. The compiler may find that out later.
 * @param {Page} page
 */
export function warnOfDownload(page) {
	const { workspace, downloaded, progress } = page;
	if (workspace.text !== downloaded || !progress.isUncompilable) return;
	const warning = say("downloaded-broken", { name: nameToHandIn(page) });
	if (workspace.element.offsetParent) workspace.remarkUntilEdit(warning);
	else page.notify(warning);
}

/**
 * Whether a text has the sign of a course's file (lab/grader/course.py).
 * @param {{pattern: string, enough: number, unless: string}} sign
 * @param {string} text
 */
function has({ pattern, enough, unless }, text) {
	const matches = [...text.matchAll(new RegExp(pattern, "gm"))];
	const found = new Set(matches.map((match) => match.at(-1)));
	return found.size >= enough && !new RegExp(unless).test(text);
}

/**
 * Windows editors may save UTF-16, and end lines with CR LF.
 * @param {Uint8Array} bytes
 */
function decodedText(bytes) {
	let encoding = "utf-8";
	if (bytes[0] === 0xff && bytes[1] === 0xfe) encoding = "utf-16le";
	if (bytes[0] === 0xfe && bytes[1] === 0xff) encoding = "utf-16be";
	return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
}

/**
 * The student's files in a text, as {name: text}; empty if the text is not of this course.
 * @param {Page} page
 * @param {string} text
 * @returns {Record<string, string>}
 */
function recognised({ name, workspace, course }, text) {
	const { sign } = /** @type {any} */ (COURSES)[name];
	if (workspace.names.length === 1) return has(sign, text) ? { [workspace.names[0]]: text } : {};
	if (new RegExp(sign.unless).test(text)) return {};
	if (isJoined(text)) return workspace.split(text);

	// The text must have most of one file's functions.
	const fitting = workspace.names.filter((/** @type {string} */ file) => {
		/** @type {{id: string, file: string}[]} */
		const steps = course.steps.filter((/** @type {any} */ step) => step.file === file);
		return steps.filter(({ id }) => functionIn(text, id)).length > steps.length / 2;
	});
	return fitting.length === 1 ? { [fitting[0]]: text } : {};
}

/**
 * The text of a file, or those of the source files in a zip.
 * @param {File} file
 * @returns {Promise<Opened[]>}
 */
async function textsIn(file) {
	try {
		const buffer = await file.arrayBuffer();
		if (!isZip(buffer)) return [{ name: file.name, text: decodedText(new Uint8Array(buffer)) }];
		const sources = await unzipped(buffer, (path) => /\.(?:c|py)$/.test(path));
		return sources.map(({ path, bytes }) => ({ name: path, text: decodedText(bytes) }));
	} catch {
		throw new Unopened(say("unreadable-file", { name: file.name }));
	}
}

/**
 * The student's files among those that were chosen, as {name: text}. Throws Unopened.
 * @param {Page} page
 * @param {File[]} files
 */
async function workIn(page, files) {
	/** @type {Record<string, string>} */
	const work = {};
	for (const file of files) {
		const texts = await textsIn(file);
		const own = texts.flatMap(({ text }) => Object.entries(recognised(page, text)));
		if (!own.length) {
			const word = /** @type {any} */ (COURSES)[page.name].first
				? "no-lab-file"
				: "other-file";
			throw new Unopened(page.say(word, { name: file.name }));
		}
		for (const [name, text] of own) {
			if ((work[name] ?? text) !== text) throw new Unopened(say("two-versions", { name }));
			work[name] = text;
		}
	}
	return work;
}

/**
 * Opens all of these files, or none. The old text stays as a version.
 * @param {Page} page
 * @param {File[]} files
 */
async function openAll(page, files) {
	const { workspace } = page;
	try {
		const work = await workIn(page, files);
		const names = Object.keys(work);
		page.notify();
		page.replace(joined({ ...workspace.split(workspace.text), ...work }));
		if (!names.includes(workspace.shown)) workspace.show(names[0]);
		workspace.remark(say("opened", { names: names.join(", ") }));
	} catch (error) {
		if (!(error instanceof Unopened)) throw error;
		page.notify(error.message);
	}
}

/** @param {Page} page */
export function openFile(page) {
	const multiple = page.workspace.names.length > 1;
	const input = el("input", { type: "file", accept: ".c,.py,.zip,text/*", multiple });
	input.onchange = () => {
		if (input.files.length) openAll(page, [...input.files]);
	};
	input.click();
}
