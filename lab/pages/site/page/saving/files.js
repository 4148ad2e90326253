// SPDX-License-Identifier: Apache-2.0
// Saves and opens a student's code as files, and resets parts of it.
import { el, saveFile } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";
import { COURSES } from "../courses.js";

export { askVersions } from "./versions.js";

// Whether a text has the sign of a course's file (lab/grader/course.py).
function has({ pattern, enough, unless }, text) {
	const matches = [...text.matchAll(new RegExp(pattern, "gm"))];
	const found = new Set(matches.map((match) => match.at(-1)));
	return found.size >= enough && !new RegExp(unless).test(text);
}

export function download({ workspace }, name = workspace.shown) {
	saveFile(workspace.textOf(name), name, name.endsWith(".py") ? "text/x-python" : "text/x-c");
}

export function openFile(page) {
	const input = el("input", { type: "file", accept: ".c,.py,text/*" });
	input.onchange = async () => {
		const [file] = input.files;
		const text = await file.text();
		const { sign, first } = COURSES[page.name];
		if (!has(sign, text)) {
			const word = first ? "no-lab-file" : "other-file";
			page.notify(say(word, { name: file.name, file: page.workspace.shown }));
			return;
		}
		page.notify();
		if (page.workspace.names.includes(file.name)) page.workspace.show(file.name);
		page.replace(text.replace(/\r\n/g, "\n"));
	};
	input.click();
}

// Replaces the text. The old one stays as a version, and a remark offers to undo the change.
function replaceWithRemark(page, text) {
	page.replace(text);
	page.write();
	page.workspace.remark(say("old-text-kept"), say("undo"), () => page.workspace.writing.undo());
}

// Gives the chosen step the text of the handout.
export function resetStep(page) {
	const { workspace, progress } = page;
	const text = workspace.without(progress.step);
	if (text !== null && text !== workspace.text) {
		replaceWithRemark(page, text);
		return;
	}
	page.write();
	workspace.remark(say(text === null ? "step-lost" : "nothing-to-reset"));
}

// Restores the handout's text outside the blanks.
export function restoreGiven(page) {
	replaceWithRemark(page, page.workspace.mended);
}

// The buttons that the menu File has for the text of this course.
export function editKeys(page) {
	const buttons = [];
	if (!page.course.tested) {
		const onclick = () => resetStep(page);
		const props = { class: "text-button", "data-name": "reset-step", onclick };
		buttons.push(el("button", props, say("reset-step")));
	}
	if (page.workspace.lockKey) buttons.push(page.workspace.lockKey);
	return buttons;
}
