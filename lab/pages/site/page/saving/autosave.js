// SPDX-License-Identifier: Apache-2.0
// Decides when the editor's text is stored (saves.js), and knows whether that has worked.
import { isLasting, Saves } from "./saves.js";

const PAUSE = 400; // milliseconds without typing

export class Autosave {
	#saves = null;
	#later = 0;
	#unkept = null; // the editor's text, from an edit until it is the stored text
	#changed;
	#shown;
	isKept = true; // whether the editor's text is stored
	isLasting = null; // whether the browser promises to keep it; null until a text has been stored
	isOutdated = false; // as the latest sync() has found

	// changed() is called when one of the three fields has changed. shown() returns the editor's
	// text, or undefined before there is an editor.
	constructor(changed, shown) {
		this.#changed = changed;
		this.#shown = shown;
	}

	// Resolves to the stored text of a course, if there is one.
	async open(course) {
		try {
			this.#saves = await Saves.open(course, () => this.sync());
			const stored = await this.#saves.now();
			if (stored !== undefined) this.accept(stored);
			return stored;
		} catch {
			this.isKept = false;
			return undefined;
		}
	}

	written(text) {
		clearTimeout(this.#later);
		this.#unkept = text;
		this.#later = setTimeout(() => this.sync(), PAUSE);
	}

	// Stores the latest edit at once, and compares the editor with the store. Resolves to the stored
	// text if this tab is out of date, or else to null.
	async sync() {
		if (!this.#saves || this.#shown() === undefined) return null;
		if (this.#unkept !== null) await this.#keep(this.#unkept);

		const newer = await this.#saves.newerThan(this.#shown()).catch(() => null);
		const wasOutdated = this.isOutdated;
		this.isOutdated = newer !== null;
		if (this.isOutdated !== wasOutdated) this.#changed();
		return newer;
	}

	// Lets the editor's text replace this stored text.
	accept(stored) {
		this.#saves.accept(stored);
	}

	async #keep(text) {
		const wasKept = this.isKept;
		try {
			const isCurrent = await this.#saves.keep(text);
			if (isCurrent && this.#unkept === text) this.#unkept = null;
			this.isKept = true;
		} catch {
			this.isKept = false;
		}
		if (this.isKept !== wasKept) this.#changed();
		if (this.isKept && this.isLasting === null) this.#askToPersist();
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
		this.#saves?.version(text, reason).catch(() => {});
	}

	// Records how many steps a whole check of this text has passed.
	judged(text, passed) {
		this.#saves?.judged(text, passed).catch(() => {});
	}

	async versions() {
		if (!this.#saves) return [];
		return this.#saves.versions().catch(() => []);
	}
}
