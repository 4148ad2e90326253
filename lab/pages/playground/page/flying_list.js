// SPDX-License-Identifier: Apache-2.0
// Lists the messages on their way, for players who can't see them or click on them.
import { el } from "../../parts/dom.js";
import { messageText } from "../../viewer/describe.js";
import { textButton } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";
import { messageActions } from "./actions.js";
import { Dialog } from "./dialog.js";

export class FlyingList extends Dialog {
	constructor(game) {
		super(game, "flying-list");
	}

	open() {
		const { game } = this;
		const { run } = game.recording;
		const flying = game.scene.flying();
		const item = ({ number, m }) =>
			el(
				"li",
				{},
				el("span", {}, messageText(run, m)),
				el(
					"div",
					{ class: "row" },
					...messageActions(number).map((action) =>
						textButton(action.word, () => this.take(action), {
							"data-do": action.word,
						}),
					),
					textButton("do-lines", () => this.showLines(number), { "data-do": "do-lines" }),
				),
			);
		this.show(
			"in-flight",
			el(
				"ul",
				{ class: "flying" },
				...(flying.length ? flying.map(item) : [el("li", {}, say("none-in-flight"))]),
			),
		);
	}

	showLines(number) {
		this.element.close();
		// lines.js listens for this
		dispatchEvent(new CustomEvent("lines:message", { detail: number }));
	}

	take(action) {
		this.game.act(action.lines);
		this.open();
		(
			this.element.querySelector(".flying button") ??
			this.element.querySelector("header button")
		).focus();
	}
}
