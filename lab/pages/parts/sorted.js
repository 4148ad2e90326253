// SPDX-License-Identifier: Apache-2.0
// Searches sorted lists.

// The last position whose value is at most x, or -1. If the items are objects, field names the one
// that is sorted.
export function lastAtMost(items, x, field) {
	let low = 0;
	let high = items.length;
	while (low < high) {
		const middle = (low + high) >> 1;
		const value = field ? items[middle][field] : items[middle];
		if (value <= x) low = middle + 1;
		else high = middle;
	}
	return low - 1;
}
