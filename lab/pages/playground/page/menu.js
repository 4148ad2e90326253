// SPDX-License-Identifier: Apache-2.0
// The menu of actions, beside the thing that they apply to. Time stops while it is open.
import { el } from "../../parts/dom.js";
import { hasModifier } from "../../parts/widgets.js";
import { say } from "../../parts/words.js";

const MARGIN = 8;

export class Menu {
	// inside: the element that contains the menu. closed() is called when the menu closes.
	constructor(inside, closed) {
		this.inside = inside;
		this.closed = closed;
		this.element = el("div", {
			class: "menu",
			role: "dialog",
			hidden: true,
			id: "menu",
			"data-above": true,
		});
		this.element.addEventListener("keydown", (event) => this.keyDown(event));
		inside.append(this.element);
		addEventListener(
			"pointerdown",
			(event) => !this.element.hidden && !this.element.contains(event.target) && this.close(),
			true,
		);
	}

	get isOpen() {
		return !this.element.hidden;
	}

	// choose(action) is called with the chosen action.
	open({ title, note = "", actions, x, y, beside = 0 }, choose) {
		this.back = document.activeElement;
		this.choose = choose;
		this.actions = actions;
		this.element.setAttribute("aria-label", title);
		this.element.replaceChildren(
			el("h2", {}, title),
			note && el("p", {}, note),
			el(
				"div",
				{ class: "actions" },
				...actions.map((action) =>
					el(
						"button",
						{
							type: "button",
							"aria-disabled": action.reason ? "true" : null,
							title: action.reason || null,
							"data-do": action.word,
							onclick: () => this.take(action),
						},
						el(
							"span",
							{},
							say(action.word, ...(action.values ?? [])),
							action.reason && el("small", {}, action.reason),
						),
						el("kbd", { "aria-hidden": "true" }, action.key),
					),
				),
			),
		);
		this.element.hidden = false;
		this.place(x, y, beside);
		this.element.querySelector("button:not([aria-disabled])")?.focus({ preventScroll: true });
	}

	// Places the menu beside the point, fully inside its container.
	place(x, y, beside) {
		const { element, inside } = this;
		const { offsetWidth: width, offsetHeight: height } = element;
		const { clientWidth, clientHeight } = inside;
		const left =
			x + beside + width + MARGIN < clientWidth
				? x + beside
				: x - beside - width > MARGIN
					? x - beside - width
					: (clientWidth - width) / 2;
		element.style.left = `${Math.max(MARGIN, left)}px`;
		element.style.top = `${Math.max(MARGIN, Math.min(clientHeight - height - MARGIN, y - height / 2))}px`;
	}

	take(action) {
		if (action.reason) return;
		this.close();
		this.choose(action);
	}

	close() {
		if (!this.isOpen) return;
		const had = this.element.contains(document.activeElement);
		this.element.hidden = true;
		if (had) this.back?.focus?.({ preventScroll: true });
		this.closed();
	}

	keyDown(event) {
		const buttons = [
			...this.element.querySelectorAll(event.key === "Tab" ? "button, .word" : "button"),
		];
		const at = buttons.indexOf(document.activeElement);
		const move = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
		const action = this.actions.find(({ key }) => key === event.key);
		if (hasModifier(event)) return;
		if (move) {
			buttons[(at + move + buttons.length) % buttons.length].focus();
		} else if (event.key === "Escape") {
			this.close();
		} else if (event.key === "Tab") {
			buttons[(at + (event.shiftKey ? -1 : 1) + buttons.length) % buttons.length].focus();
		} else if (action) {
			this.take(action);
		} else {
			return;
		}
		event.preventDefault();
		event.stopPropagation();
	}
}
