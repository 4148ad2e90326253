// SPDX-License-Identifier: Apache-2.0
// Saves and opens a student's code as files, and lists its earlier versions.
import { el, saveFile } from "../../parts/dom.js";
import { languageName, say } from "../../parts/words.js";
import { COURSES } from "./courses.js";
import { joined } from "./workspace.js";

// Whether a text has the sign of a course's file (lab/grader/course.py).
function has({ pattern, enough, unless }, text) {
	const found = new Set([...text.matchAll(new RegExp(pattern, "gm"))].map((match) => match.at(-1)));
	return found.size >= enough && !new RegExp(unless).test(text);
}

export function download({ workspace }, name = workspace.shown) {
	saveFile(workspace.textOf(name), name, "text/x-c");
}

export function openFile(page) {
	const input = el("input", { type: "file", accept: ".c,text/*" });
	input.onchange = async () => {
		const [file] = input.files, text = await file.text(), { sign, first } = COURSES[page.name];
		if (!has(sign, text)) {
			page.notify(say(first ? "no-lab-file" : "other-file", { name: file.name, file: page.workspace.shown }));
			return;
		}
		page.notify();
		if (page.workspace.names.includes(file.name))
			page.workspace.show(file.name);
		page.replace(text.replace(/\r\n/g, "\n"));
	};
	input.click();
}

// Lists the versions that can be restored, including the empty file.
export async function askVersions(page) {
	const versions = await page.autosave.versions();
	const dialog = el("dialog", { onclose: () => dialog.remove() });
	const key = (name, text) => el("li", {}, el("button", { class: "text-button", onclick: () => {
		page.replace(text);
		dialog.close();
	} }, name));
	dialog.append(el("h2", {}, say("versions")), ...(versions.length ? [] : [el("p", {}, say("no-versions"))]),
		el("ul", {},
			...versions.map(({ time, text, why: reason }) => key(`${new Date(time).toLocaleString(languageName())}, ${say(reason)}`, text)),
			key(say("begin-anew"), joined(page.course.files))),
		el("form", { method: "dialog" }, el("button", { class: "text-button quiet" }, "OK")));
	document.body.append(dialog);
	dialog.showModal();
}
