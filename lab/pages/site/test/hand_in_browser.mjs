// SPDX-License-Identifier: Apache-2.0
// Opens each course's work in the page, and saves it to hand in, for hand_in_test.py.
//
//	node hand_in_browser.mjs PLAYWRIGHT CHROMIUM http://127.0.0.1:PORT/ WORKS.json
//
// A work is {course, files: {name: text}, folder}. Its download goes to that folder.
import { deepEqual, equal, match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { zipped } from "../page/saving/zip.js";
import {
	ARGUMENTS,
	browser,
	coursesAt,
	download,
	inMenu,
	newContext,
	open,
	openFile,
	run,
	textOf,
} from "./testing_browser.mjs";

const [address, listed] = ARGUMENTS;
const WORKS = JSON.parse(readFileSync(listed, "utf8"));
const SEVERAL = WORKS.find(({ files }) => Object.keys(files).length > 1);
// The same course in both of its languages.
const IN_PYTHON = WORKS.find(({ course }) => course.endsWith(".py"));
const IN_C = WORKS.find(({ course }) => `${course}.py` === IN_PYTHON.course);

const openCourse = async (name) => open(await newContext(), `${address}#course=${name}`, false);
const opened = (page, names) => page.getByText(`Opened as ${names}.`).waitFor();

async function choose(page, files) {
	const [chooser] = await Promise.all([
		page.waitForEvent("filechooser"),
		inMenu(page, "Open a file ..."),
	]);
	await chooser.setFiles(files.map(([name, buffer]) => ({ name, mimeType: "", buffer })));
}

async function savedByKey(page) {
	await page.locator(".cm-content:visible").focus();
	const [file] = await Promise.all([
		page.waitForEvent("download"),
		page.keyboard.press("Control+s"),
	]);
	return file;
}

async function textsOf(page) {
	const texts = {};
	for (const name of Object.keys(SEVERAL.files)) {
		await page.click(`.file-tabs [data-name="${name}"]`);
		texts[name] = await textOf(page);
	}
	return texts;
}

// No file has a name that tells what it is.
async function handIn({ course, files, folder }) {
	const page = await openCourse(course);
	for (const [name, text] of Object.entries(files)) {
		await openFile(page, text, "work (1).txt");
		await opened(page, name);
	}
	const file = await savedByKey(page);
	await file.saveAs(`${folder}/${file.suggestedFilename()}`);
	await page.context().close();
}

const TESTS = {
	"the saved zip opens in another browser, and a damaged one changes nothing": async () => {
		const zip = readFileSync(`${SEVERAL.folder}/raftlab-${SEVERAL.course}.zip`);
		const page = await openCourse(SEVERAL.course);
		const before = await textsOf(page);
		const flipped = Buffer.from(zip);
		flipped[1000] ^= 1;
		for (const [name, bytes] of Object.entries({ cut: zip.subarray(0, -30), flipped })) {
			await choose(page, [[name, bytes]]);
			await page.getByText(`${name} is damaged`).waitFor();
			deepEqual(await textsOf(page), before);
		}

		await choose(page, [["work.zip", zip]]);
		await opened(page, Object.keys(SEVERAL.files).join(", "));
		deepEqual(await textsOf(page), SEVERAL.files);
	},
	"a zip that another program has compressed opens, too": async () => {
		const page = await openCourse(SEVERAL.course);
		await choose(page, [["work.zip", readFileSync(SEVERAL.compressed)]]);
		await opened(page, Object.keys(SEVERAL.files).join(", "));
		deepEqual(await textsOf(page), SEVERAL.files);
	},
	"a zip's path names a file whose functions are hidden": async () => {
		const page = await openCourse(SEVERAL.course);
		const files = { ...SEVERAL.files, "app.c": `#if 0\n${SEVERAL.files["app.c"]}#endif\n` };
		const { paths } = (await coursesAt(address))[SEVERAL.course];
		const zip = zipped(Object.entries(files).map(([name, text]) => [paths[name], text]));
		await choose(page, [["work.zip", Buffer.from(await new Blob([zip]).arrayBuffer())]]);
		await opened(page, Object.keys(files).join(", "));
		deepEqual(await textsOf(page), files);
	},
	"a file in the course's other language switches to that language": async () => {
		const page = await openCourse(IN_C.course);
		for (const { course, files } of [IN_PYTHON, IN_C]) {
			const [[name, text]] = Object.entries(files);
			await openFile(page, text, "work.txt");
			await opened(page, name);
			equal(new URLSearchParams(new URL(page.url()).hash.slice(1)).get("course"), course);
			equal(await textOf(page), text);
		}
	},
	"a file in GBK keeps its comments, and a phone's Task pane tells of it": async () => {
		const context = await newContext({ viewport: { width: 390, height: 844 } });
		const page = await open(context, `${address}#course=${IN_C.course}`, false);
		const [[name, text]] = Object.entries(IN_C.files);
		const code = `${text.replace(/\P{ASCII}/gu, "")}// `;
		const inGbk = Buffer.concat([Buffer.from(code), Buffer.from("c8cec6da", "hex")]);
		await choose(page, [[name, inGbk]]);
		await page.getByText(`${name} is not in UTF-8, so it was read as GBK`).waitFor();
		equal(await download(page, name), `${code}任期`);
		await page.getByText("It has all your work").waitFor();
	},
	"the content decides which file is replaced, and not the name": async () => {
		const page = await openCourse(SEVERAL.course);
		const before = await textsOf(page);
		const log = SEVERAL.files["log.c"];
		const fromWindows = Buffer.from(`\ufeff${log.replaceAll("\n", "\r\n")}`, "utf16le");
		await choose(page, [["raft.c", fromWindows]]);
		await opened(page, "log.c");
		deepEqual(await textsOf(page), { ...before, "log.c": log });

		await choose(page, [
			["log.c", Buffer.from(before["log.c"])],
			["log (1).c", Buffer.from(log)],
		]);
		await page.waitForSelector(".notice:not(:empty)");
		match(await page.textContent(".notice"), /two versions of log\.c/);
		equal((await textsOf(page))["log.c"], log);
	},
};

const saving = WORKS.map((work) => [`${work.course} is saved by Ctrl+S`, () => handIn(work)]);
await run({ ...Object.fromEntries(saving), ...TESTS });
await browser.close();
