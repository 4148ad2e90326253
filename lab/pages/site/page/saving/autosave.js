// SPDX-License-Identifier: Apache-2.0
// Decides when the editor's text is stored (saves.js), and knows whether that has worked.
import { isLasting, Saves } from "./saves.js";

const PAUSE = 400; // milliseconds without typing

export class Autosave {
	#saves = null;
	#later = 0;
	#unkept = null; // the editor's text, from an edit until it is stored
	#changed;
	#shown;
	isKept = true; // whether the editor's text is stored
	isLasting = null; // whether the browser promises to keep it; null until a text has been stored
	conflict = null; // as the latest sync() has found: see Saves.conflictWith()

	// changed() is called when one of the three fields has changed. shown() returns the editor's
	// text, or undefined before there is an editor.
	constructor(changed, shown) {
		this.#changed = changed;
		this.#shown = shown;
	}

	// Resolves to the student's text in a course, if there is one.
	async open(course) {
		try {
			this.#saves = await Saves.open(course, () => this.sync());
			const { text, isStored } = await this.#saves.begin();
			if (!isStored) this.#unkept = text;
			return text;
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

	// Stores the latest edit at once, and compares the editor with the store. Resolves to the
	// conflict, or to null.
	async sync() {
		if (!this.#saves || this.#shown() === undefined) return null;
		if (this.#unkept !== null) await this.#keep(this.#unkept);

		const conflict = await this.#saves.conflictWith(this.#shown()).catch(() => null);
		const isChange = conflict?.isDraft !== this.conflict?.isDraft;
		this.conflict = conflict;
		if (isChange) this.#changed();
		return conflict;
	}

	get isOutdated() {
		return this.conflict?.isDraft === false;
	}

	// If that fails, the student is asked again.
	closeDraft() {
		return this.#saves.closeDraft().catch(() => {});
	}

	// Lets the editor's text replace this stored text.
	accept(stored) {
		this.#saves.accept(stored);
	}

	async #keep(text) {
		const wasKept = this.isKept;
		try {
			await this.#saves.keep(text);
			if (this.#unkept === text) this.#unkept = null;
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

	// Records how many steps a check of this text has passed.
	judged(text, passed, isWhole = true) {
		this.#saves?.judged(text, passed, isWhole).catch(() => {});
	}

	async versions() {
		if (!this.#saves) return [];
		return this.#saves.versions().catch(() => []);
	}
}
