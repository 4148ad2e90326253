// SPDX-License-Identifier: Apache-2.0
// The player's input on the stage: choosing a node, a link or a message and an action for it, or
// cutting through links.
import { messageText } from "../../viewer/describe.js";
import { el } from "../../parts/dom.js";
import { say } from "../../parts/words.js";
import {
	addLines,
	healLines,
	knifeLines,
	linkActions,
	messageActions,
	nodeActions,
	writeLines,
} from "./actions.js";
import { DEMOS } from "./demos.js";
import { withMeaning } from "./glossary.js";
import { Menu } from "./menu.js";
import { watchPointing } from "./pointing.js";

const TIP = 290;
const TIP_HEIGHT = 64; // the most pixels that the tip needs, with its margin

export class StageInput {
	constructor(game, stage) {
		Object.assign(this, { game, stage });
		this.tip = el("div", { class: "tip", hidden: true, "aria-hidden": "true" });
		// page-wide: a menu may exceed the stage
		this.above = el("div", { class: "above" }, this.tip);
		this.menu = new Menu(this.above, () => {
			stage.chosen = null;
			game.hold("menu", false);
		});
		watchPointing(stage, {
			press: (is) => game.hold("press", is),
			choose: (found, x, y) => this.choose(found, x, y),
			cut: (points) => this.cut(points),
			hover: (found, x, y) => this.point(found, x, y),
		});
	}

	choose(found, x, y) {
		if (found.message !== undefined) this.chooseMessage(found.message, x, y);
		else this.chooseLink(found.link, x, y);
	}

	open(chosen, menu) {
		this.stage.chosen = chosen;
		this.game.hold("menu", true);
		const { left, top } = this.stage.element.getBoundingClientRect();
		this.menu.open({ ...menu, x: left + menu.x, y: top + menu.y }, (action) =>
			this.game.act(action.lines),
		);
	}

	// Opens the menu for lectures, below its button.
	chooseDemo(button) {
		const { left, width, top } = button.getBoundingClientRect();
		const lecture = { key: "L", word: "lecture", reason: "" };
		this.game.hold("menu", true);
		this.menu.open(
			{
				title: say("demos"),
				actions: [
					...DEMOS.map(({ name, key }) => ({
						key,
						word: `demo-${name}`,
						reason: "",
						name,
					})),
					lecture,
				],
				x: left + width / 2,
				y: top,
				beside: 0,
			},
			(action) =>
				action.name
					? this.game.demos.start(action.name)
					: this.game.setLecture(!this.game.isLecture),
		);
	}

	chooseNode(place) {
		const spot = this.stage.ring.spots.get(place);
		this.open(
			{ place },
			{
				title: this.stage.buttons.get(place).getAttribute("aria-label"),
				actions: this.allowed(nodeActions(this.game.scene, place)),
				...spot,
				beside: this.stage.ring.r + 14,
			},
		);
	}

	chooseLink(link, x, y) {
		const [a, b] = link.map((place) => this.game.scene.nodes[place].id);
		this.open(
			{ link },
			{
				title: say("link", a, b),
				actions: this.allowed(linkActions(this.game.scene, link)),
				x,
				y,
				beside: 14,
			},
		);
	}

	chooseMessage(number, x, y) {
		// lines.js listens for this
		dispatchEvent(new CustomEvent("lines:message", { detail: number }));
		this.open(
			{ message: number },
			{
				title: say("message"),
				note: messageText(
					this.game.recording.run,
					this.game.recording.run.messages[number],
				),
				actions: this.allowed(messageActions(number)),
				x,
				y,
				beside: 20,
			},
		);
	}

	// Some missions don't allow all actions.
	allowed(actions) {
		const permitted = this.game.missionState?.hands;
		return permitted
			? actions.map((action) =>
					action.reason ||
					action.lines.every((line) => permitted.includes(line.split(" ")[0]))
						? action
						: { ...action, reason: say("why-mission") },
				)
			: actions;
	}

	cut(points) {
		const crossed = this.stage.ring.crossed(points);
		for (const { a, b, share } of crossed) {
			this.stage.scars.set(a < b ? `${a} ${b}` : `${b} ${a}`, a < b ? share : 1 - share);
		}
		this.game.act(knifeLines(this.game.scene, crossed));
	}

	heal() {
		this.game.act(healLines(this.game.scene));
	}

	write() {
		this.game.act(writeLines(this.game.scene));
	}

	add() {
		if (!this.game.act(addLines(this.game.scene))) {
			this.game.toast.show(say(this.game.scene.leader ? "no-spare" : "why-no-leader"));
		}
	}

	point(found, x, y) {
		this.stage.pointed = found;
		this.stage.element.classList.toggle("on-something", Boolean(found));
		this.tip.hidden = found?.message === undefined || this.menu.isOpen;
		if (this.tip.hidden) return;
		this.tip.textContent = withMeaning(
			messageText(this.game.recording.run, this.game.recording.run.messages[found.message]),
		);
		const { left, top } = this.stage.element.getBoundingClientRect();
		this.tip.style.left = `${Math.min(left + x + 14, innerWidth - TIP)}px`;
		this.tip.style.top = `${Math.min(top + y + 16, innerHeight - TIP_HEIGHT)}px`;
	}
}
