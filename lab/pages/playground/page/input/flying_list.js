// SPDX-License-Identifier: Apache-2.0
// Lists the messages on their way, for players who can't see them or click on them.
import { el } from "../../../parts/dom.js";
import { messageText } from "../../../viewer/describe.js";
import { textButton } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";
import { messageActions } from "./actions.js";
import { Dialog } from "../dialog.js";

export class FlyingList extends Dialog {
	constructor(game) {
		super(game, "flying-list");
	}

	open() {
		const items = this.game.scene.flying().map((message) => this.#item(message));
		if (!items.length) items.push(el("li", {}, say("none-in-flight")));
		this.show("in-flight", el("ul", { class: "flying" }, items));
	}

	#item({ number, m }) {
		const button = (word, onclick) => textButton(word, onclick, { "data-do": word });
		const actions = messageActions(number);
		const buttons = actions.map((action) => button(action.word, () => this.take(action)));
		buttons.push(button("do-lines", () => this.showLines(number)));

		const text = messageText(this.game.recording.run, m);
		return el("li", {}, el("span", {}, text), el("div", { class: "row" }, buttons));
	}

	showLines(number) {
		this.element.close();
		// lines.js listens for this
		dispatchEvent(new CustomEvent("lines:message", { detail: number }));
	}

	take(action) {
		this.game.act(action.lines);
		this.open();
		const firstAction = this.element.querySelector(".flying button");
		const focused = firstAction ?? this.element.querySelector("header button");
		focused.focus();
	}
}
