// SPDX-License-Identifier: Apache-2.0
// A dialog of the playground. Time stands still while it is open.
import { el } from "../../parts/dom.js";
import { closeButton } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";

export class Dialog {
	constructor(game, id) {
		this.game = game;
		this.element = el("dialog", {
			class: "dialog",
			id,
			"aria-labelledby": `${id}-title`,
			onclose: () => game.hold(id, false),
		});
	}

	// Opens the dialog with this content, or replaces the content if it is open.
	show(title, ...content) {
		const { element } = this;
		const header = el(
			"header",
			{},
			el("h2", { id: `${element.id}-title` }, say(title)),
			closeButton(() => element.close()),
		);
		this.game.hold(element.id, true);
		element.replaceChildren(header, ...content.filter(Boolean));
		if (!element.open) element.showModal();
	}
}
