// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Saves all of a student's work as the one file to hand in, and opens files. An opened file is
// recognised by its content, because browsers and platforms rename files.
import { el, saveFile } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";
import { openingMarker } from "../../../parts/markers.js";
import { COURSES } from "../courses.js";
import { definitionsIn } from "../editor/functions.js";
import { functionIn } from "../editor/places.js";
import { isJoined, joined } from "../editor/workspace.js";
import { isZip, unzipped, zipped } from "./zip.js";

/** @typedef {any} Page The Page of course/page.js. */
/** @typedef {{name: string, text: string, guess: string}} Opened See decoded(). */

const QUOTED_CODE = /^```[^]*?^```/gm; // in Markdown

// Its message says why nothing was opened.
class Unopened extends Error {}

/** @param {Page} page */
export function nameToHandIn({ name, workspace }) {
	return workspace.names.length > 1 ? `raftlab-${name}.zip` : workspace.names[0];
}

/**
 * Shared code gets another name, so that nobody hands it in by mistake.
 * A zip has the paths of a handout, so it can be unpacked over one.
 * If another tab has stored other code, the student has to choose first.
 * @param {Page} page
 */
export async function download(page) {
	if ((await page.autosave.sync()) !== null) {
		/** @type {HTMLDialogElement | null} */ (document.querySelector("dialog[open]"))?.close();
		page.notify(say("outdated-download"));
		return;
	}

	const { workspace } = page;
	const { paths } = /** @type {any} */ (COURSES)[page.name];
	const name = page.shared ? `shared-${nameToHandIn(page)}` : nameToHandIn(page);
	if (workspace.names.length > 1) {
		/** @type {(file: string) => [string, string]} */
		const entry = (file) => [paths[file], workspace.textOf(file)];
		saveFile(zipped(workspace.names.map(entry)), name, "application/zip");
	} else {
		saveFile(workspace.text, name, name.endsWith(".py") ? "text/x-python" : "text/x-c");
	}
	if (page.shared) {
		page.notify(say("shared-downloaded", { name }));
		return;
	}
	page.downloaded = workspace.text;
	page.tell(say("downloaded", { name }));
	warnOfDownload(page);
}

/**
 * Warns if the file that was just saved does not compile. The compiler may find that out later.
 * @param {Page} page
 */
export function warnOfDownload(page) {
	const { workspace, downloaded, progress } = page;
	if (workspace.text !== downloaded || !progress.isUncompilable) return;
	page.tell(say("downloaded-broken", { name: nameToHandIn(page) }));
}

/**
 * Whether a text has the sign of a course's file (lab/grader/course.py), and does not only quote it.
 * @param {{pattern: string, enough: number, unless: string}} sign
 * @param {string} text
 */
function has({ pattern, enough, unless }, text) {
	const matches = [...text.replace(QUOTED_CODE, "").matchAll(new RegExp(pattern, "gm"))];
	const found = new Set(matches.map((match) => match.at(-1)));
	return found.size >= enough && !new RegExp(unless).test(text);
}

/**
 * Whether a text is a whole file with blanks, and no excerpt: it has most of the blanks, or most of
 * the given functions.
 * @param {any} course
 * @param {string} file
 * @param {string} text
 */
function isWhole({ steps, files }, file, text) {
	const given = definitionsIn(files[file]);
	const defined = new Set(definitionsIn(text).map(({ name }) => name));
	const functions = given.filter(({ name }) => defined.has(name));
	const blanks = steps.filter((/** @type {any} */ step) => openingMarker(text, step.marker));
	return blanks.length > steps.length / 2 || functions.length > given.length / 2;
}

/**
 * @param {Uint8Array} bytes
 * @param {string} encoding
 */
function isValid(bytes, encoding) {
	try {
		new TextDecoder(encoding, { fatal: true }).decode(bytes);
		return true;
	} catch {
		return false;
	}
}

/**
 * Windows editors may save UTF-16 or the system's own encoding, and end lines with CR LF.
 * @param {Uint8Array} bytes
 * @returns {{text: string, guess: string}} guess is the encoding, if the bytes don't tell it.
 */
function decoded(bytes) {
	let encoding = "";
	if (bytes[0] === 0xff && bytes[1] === 0xfe) encoding = "utf-16le";
	else if (bytes[0] === 0xfe && bytes[1] === 0xff) encoding = "utf-16be";
	else if (isValid(bytes, "utf-8")) encoding = "utf-8";

	let guess = "";
	if (!encoding) guess = isValid(bytes, "GBK") ? "GBK" : "Windows-1252";
	const text = new TextDecoder(encoding || guess).decode(bytes);
	return { text: text.replace(/\r\n?/g, "\n"), guess };
}

/**
 * The student's files in a text, as {name: text}; empty if the text is not of this course.
 * @param {Page} page
 * @param {Opened} opened
 * @returns {Record<string, string>}
 */
function recognised({ name, workspace, course }, { name: path, text }) {
	const { sign, paths } = /** @type {any} */ (COURSES)[name];
	if (workspace.names.length === 1) {
		const [file] = workspace.names;
		const isOwn = has(sign, text) && (!workspace.lockKey || isWhole(course, file, text));
		return isOwn ? { [file]: text } : {};
	}
	if (new RegExp(sign.unless).test(text)) return {};
	if (isJoined(text)) return workspace.split(text);

	// The text must have most of one file's functions.
	const fitting = workspace.names.filter((/** @type {string} */ file) => {
		/** @type {{id: string, file: string}[]} */
		const steps = course.steps.filter((/** @type {any} */ step) => step.file === file);
		return steps.filter(({ id }) => functionIn(text, id)).length > steps.length / 2;
	});
	if (fitting.length === 1) return { [fitting[0]]: text };

	// A student may have hidden functions from the compiler. A zip's path still names the file.
	const named = Object.keys(paths).find((file) => `/${path}`.endsWith(`/${paths[file]}`));
	return named ? { [named]: text } : {};
}

/**
 * The page of this course in the programming language of a text.
 * @param {Page} page
 * @param {Opened[]} texts
 * @returns {Promise<Page>}
 */
async function pageFor(page, texts) {
	const courses = /** @type {any} */ (COURSES);
	const fits = (/** @type {string} */ name) =>
		courses[name].of === courses[page.name].of &&
		texts.some(({ text }) => has(courses[name].sign, text));
	const name = [page.name, ...Object.keys(courses)].find(fits) ?? page.name;
	return page.site.pageOf(name);
}

/**
 * The text of a file, or those of the source files in a zip.
 * @param {File} file
 * @returns {Promise<Opened[]>}
 */
async function textsIn(file) {
	try {
		const buffer = await file.arrayBuffer();
		if (!isZip(buffer)) return [{ name: file.name, ...decoded(new Uint8Array(buffer)) }];
		const sources = await unzipped(buffer, (path) => /\.(?:c|py)$/.test(path));
		return sources.map(({ path, bytes }) => ({ name: path, ...decoded(bytes) }));
	} catch {
		throw new Unopened(say("unreadable-file", { name: file.name }));
	}
}

/**
 * The student's files among those that were chosen, as {name: text}, and the remarks on their
 * encodings. Throws Unopened.
 * @param {Page} page
 * @param {File[]} files
 */
async function workIn(page, files) {
	/** @type {Record<string, string>} */
	const work = {};
	const remarks = [];
	for (const file of files) {
		const texts = await textsIn(file);
		const own = texts.flatMap((opened) => Object.entries(recognised(page, opened)));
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
		for (const { name, text, guess } of texts) {
			const isUsed = own.some(([, one]) => one === text);
			if (guess && isUsed) remarks.push(say("guessed-encoding", { name, guess }));
		}
	}
	return { work, remarks };
}

/**
 * Opens all of these files, or none. The old text stays as a version.
 * @param {Page} shown
 * @param {File[]} files
 */
async function openAll(shown, files) {
	try {
		const page = await pageFor(shown, await textsIn(files[0]));
		const { workspace } = page;
		const { work, remarks } = await workIn(page, files);
		const names = Object.keys(work);
		page.replace(joined({ ...workspace.split(workspace.text), ...work }));
		if (!names.includes(workspace.shown)) workspace.show(names[0]);
		page.tell([say("opened", { names: names.join(", ") }), ...remarks].join(" "));
		if (page !== shown) location.hash = `course=${page.name}`;
	} catch (error) {
		if (!(error instanceof Unopened)) throw error;
		shown.notify(error.message);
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
