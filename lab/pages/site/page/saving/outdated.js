// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The warning of a tab that is out of date, or of an open draft (saves.js). It stays until the
// student has chosen a text.
import { quietButton, redraw } from "../redraw.js";
import { el } from "../../../parts/dom.js";
import { learnWords, say } from "../../../parts/words.js";

learnWords({
	outdated: [
		"Another tab has stored newer code. Until you choose, edits here go only to “Earlier versions”.",
		"另一个标签页保存了更新的代码。在你选择之前，这里的修改只会存入“早先的版本”。",
	],
	"outdated-take": ["Show the newer code", "显示更新的代码"],
	"open-draft": [
		"A tab that was out of date has edits that this code lacks.",
		"一个已过时的标签页里有这份代码所没有的修改。",
	],
	"open-draft-take": ["Show that tab’s code", "显示那个标签页的代码"],
	"outdated-keep": ["Keep this tab’s code", "保留此标签页的代码"],
	"outdated-download": [
		"No file was saved, because another tab has stored other code. Choose your code above, and save again.",
		"没有保存文件，因为另一个标签页保存了不同的代码。请先在上方选择代码，再保存一次。",
	],
	"outdated-share": [
		"The link has this tab’s code, but another tab has stored other code.",
		"链接里是此标签页的代码，但另一个标签页保存了不同的代码。",
	],
});

export class OutdatedWarning {
	#page;
	element = el("div", { class: "outdated", role: "alert" });

	/** @param {any} page The Page of course/page.js. */
	constructor(page) {
		this.#page = page;
	}

	draw() {
		const { conflict } = this.#page.autosave;
		if (!conflict) {
			this.element.replaceChildren();
			return;
		}
		const word = conflict.isDraft ? "open-draft" : "outdated";
		redraw(
			this.element,
			el("span", {}, say(word)),
			quietButton("outdated-take", say(`${word}-take`), () => this.#take()),
			quietButton("outdated-keep", say("outdated-keep"), () => this.#keep()),
		);
	}

	// The other text becomes a version, too, because an undo could remove it.
	async #take() {
		const page = this.#page;
		const other = await page.autosave.sync();
		if (!other) return;
		page.autosave.version(other.text, "other-tab-wrote");
		if (!other.isDraft) page.autosave.accept(other.text);
		page.replace(other.text);
		page.restoreProgress();
		await this.#finish();
	}

	async #keep() {
		const { autosave, progress, workspace } = this.#page;
		const other = await autosave.sync();
		if (!other) return;
		autosave.version(other.text, "other-tab-wrote");
		if (other.isDraft) {
			await autosave.closeDraft();
		} else {
			autosave.accept(other.text);
			autosave.written(workspace.text);
			progress.keepResults();
		}
		await this.#finish();
	}

	// The message about a refused Save has become untrue.
	async #finish() {
		this.#page.notify();
		await this.#page.autosave.sync();
	}
}
