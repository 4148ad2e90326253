// SPDX-License-Identifier: Apache-2.0
// The dialog with the earlier versions of a student's code. It shows what a version would change
// before it restores it.
import { difference } from "./difference.js";
import { replaceWithRemark } from "./files.js";
import { joined } from "../editor/workspace.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, languageName, say } from "../../../parts/words.js";

const MOST_LINES = 300; // of each side of a change
const TIME_FORMAT = { dateStyle: "medium", timeStyle: "short" };

const hasText = (line) => line.trim() !== "";
const leadingTabs = (line) => /^\t*/.exec(line)[0].length;
const changedLines = ({ removed, added }) => [...removed, ...added].filter(hasText);

// Draws the lines of a change, without the indentation that all of them have.
function drawLines(hunk) {
	const depth = Math.min(...changedLines(hunk).map(leadingTabs));
	const draw = (tag, lines) => {
		const shown = lines.slice(0, MOST_LINES).filter(hasText);
		const rows = shown.map((line) => el(tag, {}, line.slice(depth)));
		if (lines.length > MOST_LINES) rows.push(el(tag, {}, "…"));
		return rows;
	};
	return el("pre", {}, draw("del", hunk.removed), draw("ins", hunk.added));
}

// The changes from the editor's text to that one, each below the name of its step.
function drawChanges({ workspace }, text) {
	const changes = [];
	let previous;
	for (const [file, part] of Object.entries(workspace.split(text))) {
		for (const hunk of difference(workspace.textOf(file), part)) {
			if (!changedLines(hunk).length) continue;
			const step = workspace.stepAtLine(file, hunk.line);
			if (!step) changes.push(el("h3", {}, `${file}:${hunk.line}`));
			else if (step !== previous) changes.push(el("h3", {}, inLanguage(step.title)));
			changes.push(drawLines(hunk));
			previous = step;
		}
	}
	const summary = say(changes.length ? "version-changes" : "version-same");
	return [el("p", {}, summary), ...changes];
}

function versionRow(course, version, isChosen, onchange) {
	const radio = el("input", {
		type: "radio",
		name: "version",
		checked: isChosen,
		autofocus: isChosen,
		onchange,
	});
	const row = el("label", {}, radio);

	// A stored version may have no count.
	if (version.passed !== undefined) {
		const word = course.tested ? "version-parts" : "version-steps";
		row.append(el("b", {}, say(word, { n: version.passed, all: course.steps.length })));
	}
	const time = new Date(version.time).toLocaleString(languageName(), TIME_FORMAT);
	row.append(el("span", {}, `${time}, ${say(version.why)}`));
	return row;
}

function footerButton(word, kind, onclick) {
	return el("button", { class: `text-button ${kind}`, onclick }, say(word));
}

export async function askVersions(page) {
	const versions = await page.autosave.versions();
	const dialog = el("dialog", {
		class: "versions",
		"aria-label": say("versions"),
		onclose: () => dialog.remove(),
	});
	const preview = el("div", {
		class: "preview",
		tabindex: 0,
		role: "region",
		"aria-label": say("version-preview"),
	});

	let chosen = versions.find(({ text }) => text !== page.workspace.text) ?? versions[0];
	const restore = (text) => {
		dialog.close();
		replaceWithRemark(page, text);
	};
	const choose = (version) => {
		chosen = version;
		preview.replaceChildren(...drawChanges(page, version.text));
	};

	dialog.append(el("h2", {}, say("versions")));
	if (chosen) {
		const rows = versions.map((version) =>
			versionRow(page.course, version, version === chosen, () => choose(version)),
		);
		const props = { class: "version-list", role: "radiogroup", "aria-label": say("versions") };
		dialog.append(el("div", props, rows), preview);
		choose(chosen);
	} else {
		dialog.append(el("p", {}, say("no-versions")));
	}

	const buttons = [
		footerButton("begin-anew", "quiet", () => restore(joined(page.course.files))),
		footerButton("close", "quiet", () => dialog.close()),
	];
	if (chosen) buttons.push(footerButton("version-restore", "main", () => restore(chosen.text)));
	dialog.append(el("footer", {}, buttons));
	document.body.append(dialog);
	dialog.showModal();
}
