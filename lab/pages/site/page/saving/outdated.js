// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The warning of a tab that is out of date (saves.js). It stays until the student has chosen a text.
import { quietButton, redraw } from "../redraw.js";
import { el } from "../../../parts/dom.js";
import { learnWords, say } from "../../../parts/words.js";

learnWords({
	outdated: [
		"Another tab has stored newer code. Until you choose, edits here go only to “Earlier versions”.",
		"另一个标签页保存了更新的代码。在你选择之前，这里的修改只会存入“早先的版本”。",
	],
	"outdated-take": ["Show the newer code", "显示更新的代码"],
	"outdated-keep": ["Keep this tab’s code", "保留此标签页的代码"],
	"outdated-download": [
		"No file was saved, because another tab has stored newer code. Choose your code above, and save again.",
		"没有保存文件，因为另一个标签页保存了更新的代码。请先在上方选择代码，再保存一次。",
	],
	"outdated-share": [
		"The link has this tab’s code, but another tab has stored newer code.",
		"链接里是此标签页的代码，但另一个标签页保存了更新的代码。",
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
		if (!this.#page.autosave.isOutdated) {
			this.element.replaceChildren();
			return;
		}
		redraw(
			this.element,
			el("span", {}, say("outdated")),
			quietButton("outdated-take", say("outdated-take"), () => this.#take()),
			quietButton("outdated-keep", say("outdated-keep"), () => this.#keep()),
		);
	}

	async #take() {
		const page = this.#page;
		const newer = await page.autosave.sync();
		if (newer === null) return;
		page.autosave.accept(newer);
		page.replace(newer);
		page.restoreProgress();
		await this.#finish();
	}

	async #keep() {
		const { autosave, workspace } = this.#page;
		const newer = await autosave.sync();
		if (newer === null) return;
		autosave.version(newer, "other-tab-wrote");
		autosave.accept(newer);
		autosave.written(workspace.text);
		await this.#finish();
	}

	// The message about a refused Save has become untrue.
	async #finish() {
		this.#page.notify();
		await this.#page.autosave.sync();
	}
}
