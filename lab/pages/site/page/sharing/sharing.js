// SPDX-License-Identifier: Apache-2.0
// The dialog Share of a course: it puts the code, the step and the run into a link. shared_view.js
// opens such links.
import { download } from "../saving/files.js";
import {
	codeOf,
	isShortRun,
	LinkError,
	LONGEST_LINK,
	LONGEST_RUN,
	packShared,
} from "./shared_link.js";
import "./shared_words.js";
import { copyText, el } from "../../../parts/dom.js";
import { closeButton, textButton } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";

const LOCAL = /^(localhost|127\.[\d.]+|\[::1\])$/;
// in_page.py lends its solution to the five nodes, but not to the playground
const LENT = "Replication Step1";

// Returns {link, about, remarks}. Without a link, about gives the reason. played is the
// playground's raft.c and run, {text, run}; by default, the link has the editor's files and the run
// of the five nodes.
export async function sharedLink(page, played) {
	const { workspace, course, nodes } = page;
	const wanted = played?.run ?? nodes?.run;
	const run = wanted && isShortRun(wanted) ? wanted : null;
	try {
		const { code, isAll } = codeOf(
			course,
			Object.fromEntries(
				workspace.names.map((name) => [name, played?.text ?? workspace.textOf(name)]),
			),
		);
		const packed = await packShared({
			course: page.name,
			step: page.progress.step.id,
			code,
			run,
		});
		const remarks = [
			nodes &&
				!run &&
				(wanted ? say("share-long-run", LONGEST_RUN / 1000) : say("share-no-run")),
			!isAll && say("share-outside"),
			played?.empty.includes(LENT) && say("share-lent"),
			LOCAL.test(location.hostname) && say("share-local"),
		];
		return {
			link: `${location.origin}${location.pathname}#shared=${packed}`,
			remarks: remarks.filter(Boolean),
			about: `${say(run ? "share-with-run" : "share-code")} ${say("share-readable")}`,
		};
	} catch (error) {
		if (!(error instanceof LinkError)) throw error;
		return {
			link: "",
			about: say(error.message, LONGEST_LINK.toLocaleString("en")),
			remarks: [],
		};
	}
}

export async function openShare(page) {
	const playgroundsButton = document.querySelector(".frame-tools #share");
	if (playgroundsButton) {
		// the run in view is the playground's
		playgroundsButton.click();
		return;
	}
	const { link, about, remarks } = await sharedLink(page);
	const status = el("span", { role: "status" });
	const dialog = el("dialog", {
		class: "share",
		"aria-labelledby": "share-title",
		"aria-describedby": "share-about",
		onclose: () => dialog.remove(),
	});
	const field = el("input", {
		readonly: true,
		value: link,
		"aria-label": say("share-link"),
		onfocus: () => field.select(),
	});
	const copy = async () => {
		// copyText() can't fall back on an element outside of this modal dialog
		field.select();
		status.textContent = say(
			document.execCommand("copy") || (await copyText(link)) ? "copied" : "not-copied",
		);
	};
	const save = () => page.workspace.names.forEach((name) => download(page, name));
	dialog.append(
		el(
			"div",
			{},
			el(
				"header",
				{},
				el("h2", { id: "share-title" }, say("share-title")),
				closeButton(() => dialog.close()),
			),
			el("p", { id: "share-about" }, about),
			link ? field : null,
			remarks.map((text) => el("p", { class: "remark" }, text)),
			el(
				"footer",
				{},
				link
					? textButton("share-copy", copy, { class: "text-button main", autofocus: true })
					: null,
				textButton("download", save, {
					class: `text-button ${link ? "quiet" : "main"}`,
					autofocus: !link,
				}),
				status,
			),
		),
	);
	document.body.append(dialog);
	dialog.showModal();
}
