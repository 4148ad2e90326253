// SPDX-License-Identifier: Apache-2.0
// Resets parts of a student's code.
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

// Replaces the text, and offers to undo that. The old text stays as a version, unless it is shared
// code.
export function replaceWithRemark(page, text) {
	const old = page.workspace.text;
	page.replace(text);
	page.write();
	page.workspace.remark(say("old-text-kept"), say("undo"), () => {
		page.replace(old);
		page.write();
	});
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
