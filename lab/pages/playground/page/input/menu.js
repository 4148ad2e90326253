// SPDX-License-Identifier: Apache-2.0
// The menu of actions, beside the thing that they apply to. Time stops while it is open.
import { el } from "../../../parts/dom.js";
import { hasModifier } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";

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

		const closeIfOutside = (event) => {
			if (this.isOpen && !this.element.contains(event.target)) this.close();
		};
		addEventListener("pointerdown", closeIfOutside, true);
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

		const buttons = actions.map((action) => this.#button(action));
		this.element.replaceChildren(
			el("h2", {}, title),
			note && el("p", {}, note),
			el("div", { class: "actions" }, buttons),
		);
		this.element.hidden = false;
		this.place(x, y, beside);
		this.element.querySelector("button:not([aria-disabled])")?.focus({ preventScroll: true });
	}

	#button(action) {
		const { word, key, reason, values = [] } = action;
		const props = {
			type: "button",
			"aria-disabled": reason ? "true" : null,
			title: reason || null,
			"data-do": word,
			onclick: () => this.take(action),
		};
		const label = el("span", {}, say(word, ...values), reason && el("small", {}, reason));
		return el("button", props, label, el("kbd", { "aria-hidden": "true" }, key));
	}

	// Places the menu beside the point, fully inside its container.
	place(x, y, beside) {
		const { element, inside } = this;
		const { offsetWidth: width, offsetHeight: height } = element;
		const { clientWidth, clientHeight } = inside;
		const fitsOnRight = x + beside + width + MARGIN < clientWidth;
		const fitsOnLeft = x - beside - width > MARGIN;

		let left = (clientWidth - width) / 2;
		if (fitsOnRight) left = x + beside;
		else if (fitsOnLeft) left = x - beside - width;
		const top = Math.min(clientHeight - height - MARGIN, y - height / 2);
		element.style.left = `${Math.max(MARGIN, left)}px`;
		element.style.top = `${Math.max(MARGIN, top)}px`;
	}

	take(action) {
		if (action.reason) return;
		this.close();
		this.choose(action);
	}

	close() {
		if (!this.isOpen) return;
		const hadFocus = this.element.contains(document.activeElement);
		this.element.hidden = true;
		if (hadFocus) this.back?.focus?.({ preventScroll: true });
		this.closed();
	}

	// Focuses the next (1) or the previous (-1) element that matches the selector.
	#moveFocus(selector, way) {
		const elements = [...this.element.querySelectorAll(selector)];
		const at = elements.indexOf(document.activeElement);
		const next = (at + way + elements.length) % elements.length;
		elements[next].focus();
	}

	keyDown(event) {
		if (hasModifier(event)) return;
		const move = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
		const action = this.actions.find(({ key }) => key === event.key);
		if (move) {
			this.#moveFocus("button", move);
		} else if (event.key === "Escape") {
			this.close();
		} else if (event.key === "Tab") {
			this.#moveFocus("button, .word", event.shiftKey ? -1 : 1);
		} else if (action) {
			this.take(action);
		} else {
			return;
		}
		event.preventDefault();
		event.stopPropagation();
	}
}
