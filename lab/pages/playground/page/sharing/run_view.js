// @ts-check
// SPDX-License-Identifier: Apache-2.0
// How a shared run was shown. It travels as a comment in the run's text, so a link, a file and a
// saved page all have it:
//
//	# view logs=whole&progress=&caption=figure-8-c

const VIEW_LINE = /^# view (\S+)\n/m;

/**
 * @typedef {object} View
 * @property {boolean} hasWholeLogs etcd's entries and indexes, or else only the writes
 * @property {boolean} hasProgress the leader's view of the logs
 * @property {string} caption of a demonstration's stage at the run's end, or ""
 */

/**
 * @param {string} text
 * @param {View} view
 */
export function withView(text, { hasWholeLogs, hasProgress, caption }) {
	const words = new URLSearchParams({ logs: hasWholeLogs ? "whole" : "writes" });
	if (hasProgress) words.set("progress", "");
	if (caption) words.set("caption", caption);
	return `# view ${words}\n${text}`;
}

/**
 * Reverses withView().
 * @param {string} shared
 * @returns {{text: string, view: View | null}}
 */
export function withoutView(shared) {
	const found = VIEW_LINE.exec(shared);
	if (!found) return { text: shared, view: null };

	const words = new URLSearchParams(found[1]);
	const view = {
		hasWholeLogs: words.get("logs") === "whole",
		hasProgress: words.has("progress"),
		caption: words.get("caption") ?? "",
	};
	return { text: shared.replace(VIEW_LINE, ""), view };
}
