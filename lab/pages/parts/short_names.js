// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Labels for members whose names don't fit into a circle.

const SHORT_NAME_CHARACTERS = 2;

/**
 * Removes the items that all lists have at the same position. No list becomes empty.
 * @param {string[][]} lists
 */
function withoutCommonItems(lists) {
	return lists.map((list) => {
		const own = list.filter((item, at) => lists.some((other) => other[at] !== item));
		return own.length ? own : list;
	});
}

/**
 * Returns a different label for each name: "infra0" becomes 0, and "etcd-us-east-1" becomes ue.
 * If no abbreviation tells the names apart, the labels are A, B, C and so on.
 * @param {string[]} names
 * @returns {string[]}
 */
export function shortNames(names) {
	const words = withoutCommonItems(names.map((name) => name.match(/\p{L}+|\d+/gu) ?? [name]));
	const abbreviations = [
		words.map(([first]) => [...first]),
		words.map((own) => own.map(([initial]) => initial)),
		withoutCommonItems(words.map((own) => [...own.join("")])),
	];
	for (const lists of abbreviations) {
		const labels = lists.map((list) => list.slice(0, SHORT_NAME_CHARACTERS).join(""));
		if (new Set(labels).size === names.length) return labels;
	}
	return names.map((_, i) => (i + 10).toString(36).toUpperCase());
}
