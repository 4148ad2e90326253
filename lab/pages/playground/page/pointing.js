// SPDX-License-Identifier: Apache-2.0
// Mouse and fingers on the stage: a tap chooses a thing, and a stroke cuts links. A swipe of a
// finger scrolls the page as usual. To cut, the finger must first rest for a moment.
import { pointIn } from "../../parts/dom.js";

const TAP = 9; // pixels that a finger may move during a tap
const HELD = 350; // milliseconds
const near = (event) => (event.pointerType === "mouse" ? 7 : 18);

// on: { press(is), choose(found, x, y), cut(points), hover(found, x, y) }
export function watchPointing(stage, on) {
	const { element } = stage;
	let down = null;
	let found = null;
	let ownClick = false;
	let isKnife = false;
	let later = 0;
	// elements above the stage are not part of it
	const outside = (event) => event.target.closest?.("[data-above]");
	const draw = () => {
		isKnife = true;
		stage.knife = [down];
		element.classList.add("cuts");
		ownClick = true;
	};

	element.addEventListener("pointerdown", (event) => {
		if (event.button > 0 || !event.isPrimary || outside(event)) return;
		down = pointIn(element, event);
		found = stage.at(down.x, down.y, near(event));
		ownClick = Boolean(found && !("place" in found));
		isKnife = false;
		on.press(true);
		if (event.pointerType !== "mouse") {
			later = setTimeout(() => {
				draw();
				navigator.vibrate?.(15);
				on.press(true); // gives visible feedback
			}, HELD);
		}
	});
	element.addEventListener("pointermove", (event) => {
		const now = pointIn(element, event);
		if (!down) {
			if (event.pointerType === "mouse") {
				on.hover(outside(event) ? null : stage.at(now.x, now.y, near(event)), now.x, now.y);
			}
			return;
		}
		if (!isKnife && Math.hypot(now.x - down.x, now.y - down.y) > TAP) {
			clearTimeout(later);
			if (event.pointerType !== "mouse") return;
			draw();
			element.setPointerCapture(event.pointerId);
			on.hover(null);
		}
		stage.knife?.push(now);
	});
	const up = (event) => {
		clearTimeout(later);
		if (!down) return;
		const { knife } = stage;
		const { x, y } = down;
		element.classList.remove("cuts");
		down = stage.knife = null;
		on.press(false);
		if (event.type === "pointercancel")
		// the page scrolls
		{
			return;
		}
		if (knife?.length > 1) {
			on.cut(knife);
		} else if (found && !("place" in found))
		// a node's button handles its own click
		{
			on.choose(found, x, y);
		} else {
			ownClick = false;
		}
	};
	element.addEventListener("pointerup", up);
	element.addEventListener("pointercancel", up);
	element.addEventListener("pointerleave", () => on.hover(null));
	// else the page would scroll
	element.addEventListener(
		"touchmove",
		(event) => isKnife && down && event.cancelable && event.preventDefault(),
		{ passive: false },
	);
	element.addEventListener("contextmenu", (event) => down && event.preventDefault());
	// A click that ends a stroke, or that hits a message in front of a node, must not reach the
	// node.
	element.addEventListener(
		"click",
		(event) => {
			if (ownClick && event.detail && event.target.closest(".node")) event.stopPropagation();
			ownClick = false;
		},
		true,
	);
}
