// SPDX-License-Identifier: Apache-2.0
// The keyboard. Keys of one character need the focus in the picture, and keys for a node and its
// links need the focus on that node. The other keys work everywhere.
import { el } from "../../../parts/dom.js";
import { toggleTheme } from "../../../parts/theme.js";
import { hasModifier, missesPicture } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";
import { linkActions, nodeActions } from "./actions.js";
import { DEMOS } from "./demos.js";

const HALF_LINK_BUTTON_PX = 22;

function pageKeys(game) {
	return {
		" ": () => game.play(),
		ArrowLeft: () => game.step(-1),
		ArrowRight: () => game.step(1),
		End: () => game.seek(Infinity),
		Home: () => game.seek(0),
		"[": () => game.setSpeed(game.pace.speed / 2),
		"]": () => game.setSpeed(game.pace.speed * 2),
		W: () => game.input.write(),
		h: () => game.input.heal(),
		"+": () => game.input.add(),
		"=": () => game.input.add(),
		m: () => game.flyingList.open(),
		v: () => game.openTimeline(),
		z: () => game.undo(),
		Z: () => game.undo(true),
		d: () => game.showDetails(!game.hasDetails),
		n: () => game.switchProgress(),
		L: () => game.setLecture(!game.isLecture),
		...Object.fromEntries(DEMOS.map(({ name, key }) => [key, () => game.demos.start(name)])),
		Q: () => game.quiz.open(),
		t: toggleTheme,
		l: () => game.switchLanguage(),
		"?": () => game.guide.openHelp(),
	};
}

function linkStateWord(scene, a, b) {
	const isCutThere = scene.isCut(a, b);
	const isCutBack = scene.isCut(b, a);
	if (isCutThere && isCutBack) return "link-cut";
	if (isCutThere || isCutBack) return "link-one-way";
	return "link-whole";
}

// A button that holds the focus for a link of the focused node, because links have no buttons.
class LinkFocus {
	constructor(game) {
		this.game = game;
		this.button = el("button", {
			type: "button",
			class: "link-focus",
			id: "link-focus",
			tabindex: "-1",
		});
		this.button.addEventListener("click", () => this.open());
		this.button.addEventListener("blur", () => {
			if (!game.input.menu.isOpen) this.leave();
		});
	}

	get others() {
		return this.game.stage.ring.order.filter((place) => place !== this.node);
	}

	// Focuses the node's link number k, which wraps around at both ends.
	show(node, k) {
		const { stage, scene } = this.game;
		this.node = node;
		this.k = (k + this.others.length) % this.others.length;
		const other = this.others[this.k];
		const order = stage.ring.order;
		this.link = order.indexOf(node) < order.indexOf(other) ? [node, other] : [other, node];

		const [a, b] = this.link;
		const { x1, y1, x2, y2 } = stage.ring.line(a, b);
		const left = (x1 + x2) / 2 - HALF_LINK_BUTTON_PX;
		const top = (y1 + y2) / 2 - HALF_LINK_BUTTON_PX;
		stage.element.append(this.button);
		this.button.style.transform = `translate(${left}px, ${top}px)`;

		const label = say(linkStateWord(scene, a, b), scene.nodes[a].id, scene.nodes[b].id);
		this.button.setAttribute("aria-label", label);
		stage.pointed = { link: this.link };
		this.button.focus({ preventScroll: true });
	}

	open() {
		const box = this.button.getBoundingClientRect();
		const stage = this.game.stage.element.getBoundingClientRect();
		const x = box.left - stage.left + HALF_LINK_BUTTON_PX;
		const y = box.top - stage.top + HALF_LINK_BUTTON_PX;
		this.game.input.chooseLink(this.link, x, y);
	}

	leave() {
		this.game.stage.pointed = null;
	}
}

// Each of the following functions returns whether it has handled the key.

function handleLinkKey(game, focus, event) {
	const { stage, scene } = game;
	const action = linkActions(scene, focus.link).find(({ key }) => key === event.key);
	if (event.key === "ArrowDown" || event.key === "ArrowRight") {
		focus.show(focus.node, focus.k + 1);
	} else if (event.key === "ArrowUp" || event.key === "ArrowLeft") {
		focus.show(focus.node, focus.k - 1);
	} else if (event.key === "Escape") {
		stage.buttons.get(focus.node).focus();
	} else if (action) {
		game.act(action.lines);
		game.draw();
		focus.show(focus.node, focus.k);
	} else {
		return false;
	}
	return true;
}

function handleNodeKey(game, focus, event) {
	const { stage, scene } = game;
	const { order } = stage.ring;
	const place = Number(event.target.dataset?.place ?? -1);
	if (place < 0) return false;

	const way = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
	const actions = game.input.allowed(nodeActions(scene, place));
	const action = actions.find(({ key }) => key === event.key);
	if (way) {
		const next = (order.indexOf(place) + way + order.length) % order.length;
		stage.buttons.get(order[next]).focus();
	} else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
		focus.show(place, event.key === "ArrowDown" ? 0 : -1);
	} else if (action?.reason) {
		game.toast.show(action.reason);
	} else if (action) {
		game.act(action.lines);
	} else {
		return false;
	}
	return true;
}

function handlePageKey(game, keys, { key, repeat }) {
	if (/^[1-9]$/.test(key)) {
		const place = game.scene.run.placeOf.get(Number(key));
		const button = game.stage.buttons.get(place);
		button?.focus();
		return Boolean(button);
	}
	if (!Object.hasOwn(keys, key)) return false;
	const isHeldSpace = key === " " && repeat;
	if (!isHeldSpace) keys[key]();
	return true;
}

function isKeyForElement({ target, key }) {
	if (target.closest?.("dialog[open], .menu, input, select, textarea")) return true;
	if (target.id === "log-scroll" && /^(Arrow|Home|End)/.test(key)) return true;
	return (key === "Enter" || key === " ") && Boolean(target.closest?.("button, a, summary"));
}

export function watchKeyboard(game) {
	const keys = pageKeys(game);
	const focus = new LinkFocus(game);
	document.addEventListener("keydown", (event) => {
		if (isKeyForElement(event)) return;
		const isUndo = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "z";
		if (isUndo) {
			event.preventDefault();
			game.undo(event.shiftKey);
			return;
		}
		if (hasModifier(event) || event.defaultPrevented || missesPicture(event)) return;

		game.draw(); // the last key may have changed the scene since the last frame
		const handleStageKey = event.target === focus.button ? handleLinkKey : handleNodeKey;
		let isHandled = handleStageKey(game, focus, event);
		if (!isHandled) isHandled = handlePageKey(game, keys, event);
		if (isHandled) event.preventDefault();
	});
}
