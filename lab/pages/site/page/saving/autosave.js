// SPDX-License-Identifier: Apache-2.0
// Decides when the editor's text is stored (saves.js), and knows whether that has worked.
import { isLasting, Saves } from "./saves.js";

const PAUSE = 400; // milliseconds without typing

export class Autosave {
	#saves = null;
	#later = 0;
	#unkept = null;
	#changed;
	#passed;
	#checked = null; // the text of the latest check
	isKept = true; // whether the editor's text is stored
	isLasting = null; // whether the browser promises to keep it; null until a text has been stored

	// changed() is called when isKept or isLasting has changed. passed() returns the number of
	// steps that have passed with the code that they have now.
	constructor(changed, passed = () => undefined) {
		this.#passed = passed;
		this.#changed = changed;
	}

	// Resolves to the stored text of a course, if there is one. elsewhere(text) is called when
	// another tab has written.
	async open(course, elsewhere) {
		try {
			this.#saves = await Saves.open(course, elsewhere);
			return await this.#saves.now();
		} catch {
			this.isKept = false;
			return undefined;
		}
	}

	written(text) {
		clearTimeout(this.#later);
		this.#unkept = text;
		this.#later = setTimeout(() => this.flush(), PAUSE);
	}

	// Stores the latest text at once. Resolves when it is stored.
	async flush() {
		const text = this.#unkept;
		const { isKept: wasKept, isLasting: wasLasting } = this;
		this.#unkept = null;
		if (text === null || !this.#saves) return;

		try {
			await this.#saves.keep(text, this.#passed());
			this.isKept = true;
		} catch {
			this.isKept = false;
		}
		if (this.isKept !== wasKept) this.#changed();
		if (this.isKept && wasLasting === null) this.#askToPersist();
	}

	// The answer can take long, because a browser may ask the student first.
	async #askToPersist() {
		this.isLasting = false;
		this.#changed();
		this.isLasting = await isLasting().catch(() => false);
		this.#changed();
	}

	// Stores a version. A full storage is ignored here: the current text is safe, or the student
	// has been warned.
	version(text, reason) {
		if (reason === "checked") this.#checked = text;
		this.#saves?.version(text, reason, this.#passed()).catch(() => {});
	}

	// Records how many steps the latest check has passed.
	judged(passed) {
		this.#saves?.judged(this.#checked, passed).catch(() => {});
	}

	async versions() {
		if (!this.#saves) return [];
		return this.#saves.versions().catch(() => []);
	}
}
