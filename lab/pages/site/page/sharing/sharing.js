// SPDX-License-Identifier: Apache-2.0
// The dialog Share of a course: it puts the code, the step and the run into a link. shared_view.js
// opens such links.
import { download } from "../saving/hand_in.js";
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
// in_page.py lends the solution of this step to the five nodes, but not to the playground.
const LENT = "Replication Step1";

// Returns {link, about, remarks}. Without a link, about gives the reason. played is the
// playground's raft.c and run, {text, run}; by default, the link has the editor's files and the run
// of the five nodes.
export async function sharedLink(page, played) {
	const { workspace, course, nodes } = page;
	const conflict = await page.autosave.sync();
	const wanted = played?.run ?? nodes?.run;
	const run = wanted && isShortRun(wanted) ? wanted : null;
	const files = {};
	for (const name of workspace.names) files[name] = played?.text ?? workspace.textOf(name);

	try {
		const { code, isAll } = codeOf(course, files);
		const step = page.progress.step.id;
		const packed = await packShared({ course: page.name, step, code, run });

		const remarks = conflict ? [say("outdated-share")] : [];
		if (nodes && !run) {
			remarks.push(wanted ? say("share-long-run", LONGEST_RUN / 1000) : say("share-no-run"));
		}
		if (!isAll) remarks.push(say("share-outside"));
		if (played?.empty.includes(LENT)) remarks.push(say("share-lent"));
		if (LOCAL.test(location.hostname)) remarks.push(say("share-local"));

		const contents = say(run && !page.shared ? "share-with-run" : "share-code");
		return {
			link: `${location.origin}${location.pathname}#shared=${packed}`,
			remarks,
			about: `${contents} ${say("share-readable")}`,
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

// Returns whether the link is in the clipboard. The fallback of copyText() does not work behind a
// modal dialog, so the dialog's own field is tried first.
async function copyLinkField(field) {
	field.select();
	if (document.execCommand("copy")) return true;
	return copyText(field.value);
}

// The buttons of the dialog. If there is no link, saving the files is the main action.
function shareFooter(page, field) {
	const main = { class: "text-button main", autofocus: true };
	const status = el("span", { role: "status" });
	const save = () => download(page);
	if (!field.value) return el("footer", {}, textButton("download", save, main), status);

	const copy = async () => {
		const isCopied = await copyLinkField(field);
		status.textContent = say(isCopied ? "copied" : "not-copied");
	};
	const copyButton = textButton("share-copy", copy, main);
	const saveButton = textButton("download", save, { class: "text-button quiet" });
	return el("footer", {}, copyButton, saveButton, status);
}

export async function openShare(page) {
	const playgroundsButton = document.querySelector(".frame-tools #share");
	if (playgroundsButton) {
		// The playground is in view, so the link gets its run.
		playgroundsButton.click();
		return;
	}

	const { link, about, remarks } = await sharedLink(page);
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
	const title = el("h2", { id: "share-title" }, say("share-title"));
	const close = closeButton(() => dialog.close());
	const content = [
		el("header", {}, title, close),
		el("p", { id: "share-about" }, about),
		link ? field : null,
		...remarks.map((text) => el("p", { class: "remark" }, text)),
		shareFooter(page, field),
	];
	dialog.append(el("div", {}, content));
	document.body.append(dialog);
	dialog.showModal();
}
