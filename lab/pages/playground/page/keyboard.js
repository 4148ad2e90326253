// SPDX-License-Identifier: Apache-2.0
// The keyboard. Keys for time and the cluster work everywhere; keys for a node and its links need
// the focus on it.
import { el } from "../../parts/dom.js";
import { toggleTheme } from "../../parts/theme.js";
import { hasModifier } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";
import { linkActions, nodeActions } from "./actions.js";
import { DEMOS } from "./demos.js";

function everywhere(game) {
	return {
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
		n: () => game.logs.switchProgress(),
		L: () => game.setLecture(!game.isLecture),
		...Object.fromEntries(DEMOS.map(({ name, key }) => [key, () => game.demos.start(name)])),
		Q: () => game.quiz.open(),
		t: toggleTheme,
		l: () => game.switchLanguage(),
		"?": () => game.guide.openHelp(),
	};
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
		this.button.addEventListener("blur", () => !game.input.menu.isOpen && this.leave());
	}

	get others() {
		return this.game.stage.ring.order.filter((place) => place !== this.node);
	}

	show(node, k) {
		const { game } = this;
		const { stage } = game;
		this.node = node;
		this.k = (k + this.others.length) % this.others.length;
		const other = this.others[this.k];
		const order = stage.ring.order;
		this.link = order.indexOf(node) < order.indexOf(other) ? [node, other] : [other, node];
		const [a, b] = this.link;
		const { x1, y1, x2, y2 } = stage.ring.line(a, b);
		const cut = [game.scene.isCut(a, b), game.scene.isCut(b, a)];
		stage.element.append(this.button);
		this.button.style.transform = `translate(${(x1 + x2) / 2 - 22}px, ${(y1 + y2) / 2 - 22}px)`;
		this.button.setAttribute(
			"aria-label",
			say(
				cut[0] && cut[1] ? "link-cut" : cut[0] || cut[1] ? "link-one-way" : "link-whole",
				game.scene.nodes[a].id,
				game.scene.nodes[b].id,
			),
		);
		stage.pointed = { link: this.link };
		this.button.focus({ preventScroll: true });
	}

	open() {
		const box = this.button.getBoundingClientRect();
		const stage = this.game.stage.element.getBoundingClientRect();
		this.game.input.chooseLink(this.link, box.left - stage.left + 22, box.top - stage.top + 22);
	}

	leave() {
		this.game.stage.pointed = null;
	}
}

// Returns whether the focused item on the stage handled the key.
function onStage(game, focus, event) {
	const { stage, scene } = game;
	const { order } = stage.ring;
	const target = event.target;
	if (target === focus.button) {
		const action = linkActions(scene, focus.link).find(({ key }) => key === event.key);
		if (event.key === "ArrowDown" || event.key === "ArrowRight") {
			focus.show(focus.node, focus.k + 1);
		} else if (event.key === "ArrowUp" || event.key === "ArrowLeft") {
			focus.show(focus.node, focus.k - 1);
		} else if (event.key === "Escape") {
			stage.buttons.get(focus.node).focus();
		} else if (action) {
			game.act(action.lines);
			game.frame(performance.now());
			focus.show(focus.node, focus.k);
		} else {
			return false;
		}
		return true;
	}
	const place = Number(target.dataset?.place ?? -1);
	if (place < 0) return false;
	const way = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
	const action = game.input
		.allowed(nodeActions(scene, place))
		.find(({ key }) => key === event.key);
	if (way) {
		stage.buttons
			.get(order[(order.indexOf(place) + way + order.length) % order.length])
			.focus();
	} else if (event.key === "ArrowDown" || event.key === "ArrowUp") {
		focus.show(place, event.key === "ArrowDown" ? 0 : -1);
	} else if (action?.reason) {
		game.toast.show(action.reason);
	} else if (action) {
		game.act(action.lines);
		// the next key may come before the next frame, and needs the new scene
		game.frame(performance.now());
	} else {
		return false;
	}
	return true;
}

// in these elements, Space types a space
const WRITING = "textarea, [contenteditable], input:not([type=range])";
const isSpace = (event) =>
	event.key === " " && !hasModifier(event) && !event.target.closest?.(`dialog[open], ${WRITING}`);

// Space stops and starts time wherever the focus is, and Enter presses buttons. In a dialog, time
// is stopped anyway.
function watchSpace(game) {
	addEventListener(
		"keydown",
		(event) => {
			if (!isSpace(event)) return;
			event.preventDefault();
			event.stopPropagation();
			if (!event.repeat) game.play();
		},
		true,
	);
	// some browsers press buttons on keyup
	addEventListener("keyup", (event) => isSpace(event) && event.preventDefault(), true);
}

export function watchKeyboard(game) {
	const keys = everywhere(game);
	const focus = new LinkFocus(game);
	watchSpace(game);
	document.addEventListener("keydown", (event) => {
		const { target, key } = event;
		const own =
			target.closest?.("dialog[open], .menu, input, select, textarea") ||
			(target.id === "log-scroll" && /^(Arrow|Home|End)/.test(key));
		const isButton = target.closest?.("button, a, summary");
		if ((event.ctrlKey || event.metaKey) && key.toLowerCase() === "z" && !own) {
			event.preventDefault();
			game.undo(event.shiftKey);
			return;
		}
		if (hasModifier(event) || event.defaultPrevented || own || (isButton && key === "Enter")) {
			return;
		}
		const node =
			/^[1-9]$/.test(key) && game.stage.buttons.get(game.scene.run.placeOf.get(Number(key)));
		if (!onStage(game, focus, event)) {
			if (node) node.focus();
			else if (Object.hasOwn(keys, key)) keys[key]();
			else return;
		}
		event.preventDefault();
	});
}
