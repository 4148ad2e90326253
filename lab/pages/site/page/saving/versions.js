// SPDX-License-Identifier: Apache-2.0
// The dialog with the earlier versions of a student's code. It shows what a version would change
// before it restores it.
import { difference } from "./difference.js";
import { joined } from "../editor/workspace.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, languageName, say } from "../../../parts/words.js";

const MOST_LINES = 300; // of each side of a change

// The lines without the indentation that all of them have.
function drawLines({ removed, added }) {
	const depth = Math.min(
		...[...removed, ...added]
			.filter((line) => line.trim())
			.map((line) => /^\t*/.exec(line)[0].length),
	);
	const draw = (tag, lines) =>
		[...lines.slice(0, MOST_LINES), ...(lines.length > MOST_LINES ? ["…"] : [])]
			.filter((line) => line.trim())
			.map((line) => el(tag, {}, line.slice(line.startsWith("\t") ? depth : 0)));
	return el("pre", {}, draw("del", removed), draw("ins", added));
}

// The changes from the editor's text to that one, each below the name of its step.
function drawChanges({ workspace, course }, text) {
	const holds = (step, file, line) => {
		const place = workspace.placeOf(step);
		const { first, last } = place?.file === file ? workspace.linesOf(place) : {};
		return first <= line && line <= last;
	};
	let above;
	const changes = Object.entries(workspace.split(text)).flatMap(([file, part]) =>
		difference(workspace.textOf(file), part)
			.filter(({ removed, added }) => [...removed, ...added].join("").trim())
			.flatMap((hunk) => {
				const step = course.steps.find((one) => holds(one, file, hunk.line));
				const isNew = !step || step !== above;
				above = step;
				return [
					isNew && el("h3", {}, step ? inLanguage(step.title) : `${file}:${hunk.line}`),
					drawLines(hunk),
				].filter(Boolean);
			}),
	);
	return [el("p", {}, say(changes.length ? "version-changes" : "version-same")), ...changes];
}

export async function askVersions(page) {
	const versions = await page.autosave.versions();
	const all = page.course.steps.length;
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
		page.replace(text);
		dialog.close();
	};
	const choose = (version) => {
		chosen = version;
		preview.replaceChildren(...drawChanges(page, version.text));
	};
	// Versions of earlier releases have no count.
	const row = (version) =>
		el(
			"label",
			{},
			el("input", {
				type: "radio",
				name: "version",
				checked: version === chosen,
				autofocus: version === chosen,
				onchange: () => choose(version),
			}),
			version.passed !== undefined &&
				el(
					"b",
					{},
					say(page.course.tested ? "version-parts" : "version-steps", {
						n: version.passed,
						all,
					}),
				),
			el(
				"span",
				{},
				`${new Date(version.time).toLocaleString(languageName(), { dateStyle: "medium", timeStyle: "short" })}, ${say(version.why)}`,
			),
		);
	const key = (word, kind, onclick) =>
		el("button", { class: `text-button ${kind}`, onclick }, say(word));
	dialog.append(
		el("h2", {}, say("versions")),
		...(chosen
			? [
					el(
						"div",
						{
							class: "version-list",
							role: "radiogroup",
							"aria-label": say("versions"),
						},
						versions.map(row),
					),
					preview,
				]
			: [el("p", {}, say("no-versions"))]),
		el(
			"footer",
			{},
			key("begin-anew", "quiet", () => restore(joined(page.course.files))),
			key("close", "quiet", () => dialog.close()),
			chosen && key("version-restore", "main", () => restore(chosen.text)),
		),
	);
	if (chosen) choose(chosen);
	document.body.append(dialog);
	dialog.showModal();
}
