// SPDX-License-Identifier: Apache-2.0
// Finds the student's lines that no test has run. Tests report the places that they reached.
// Looking up their lines takes a second or two, so it happens when the page is idle
// (lab/pages/site/reached.py).

export const REACHED_DELAY_MS = 1500; // milliseconds after a verdict
export const WITH_LINES = [
	"-gline-tables-only",
	"-gdwarf-4",
	"-mllvm",
	"-use-unknown-locations=Enable",
];

export class Reached {
	#paths = new Map(); // by program: the numbers of the places in raft.c that its tests reached

	// A new check begins.
	begin() {
		this.#paths.clear();
	}

	// places says for each place whether a test reached it.
	note(path, places) {
		if (!this.#paths.has(path)) this.#paths.set(path, new Set());
		const been = this.#paths.get(path);
		places.forEach((isReached, place) => {
			if (isReached) been.add(place);
		});
	}

	// The program that reached the most places: {path, been}, or undefined if there was none. been
	// is JSON.
	get most() {
		const [first] = [...this.#paths].sort(([, a], [, b]) => b.size - a.size);
		if (!first) return undefined;
		const [path, been] = first;
		return { path, been: JSON.stringify([...been]) };
	}
}
