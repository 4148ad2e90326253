// SPDX-License-Identifier: Apache-2.0
// Mouse and fingers on the stage: a tap chooses a thing, and a stroke cuts links. A swipe of a
// finger scrolls the page as usual. To cut, the finger must first rest for a moment.
import { pointIn } from "../../../parts/dom.js";

const TAP = 9; // pixels that a finger may move during a tap
const HELD = 350; // milliseconds that a finger rests before it cuts
const CUT_VIBRATION_MS = 15;

const isFromMouse = (event) => event.pointerType === "mouse";
// The pixels by which a pointer may miss a thing.
const near = (event) => (isFromMouse(event) ? 7 : 18);
// Elements above the stage are not part of it.
const isAboveStage = (event) => event.target.closest?.("[data-above]");
// A node needs no gesture, because its button handles the click.
const isLinkOrMessage = (found) => Boolean(found) && !("place" in found);

class StageGesture {
	start = null; // the point at which the pointer went down, while it is down
	found = null; // the thing at that point
	isCutting = false;
	swallowsClick = false;
	holdTimer = 0;

	constructor(stage, on) {
		this.stage = stage;
		this.on = on;
	}

	down(event) {
		if (event.button > 0 || !event.isPrimary || isAboveStage(event)) return;
		this.start = pointIn(this.stage.element, event);
		this.found = this.stage.at(this.start.x, this.start.y, near(event));
		this.swallowsClick = isLinkOrMessage(this.found);
		this.isCutting = false;
		this.on.press(true);
		if (isFromMouse(event)) return;

		this.holdTimer = setTimeout(() => {
			this.beginCut();
			navigator.vibrate?.(CUT_VIBRATION_MS);
			this.on.press(true); // gives visible feedback
		}, HELD);
	}

	beginCut() {
		this.isCutting = true;
		this.swallowsClick = true;
		this.stage.knife = [this.start];
		this.stage.element.classList.add("cuts");
	}

	hover(event, { x, y }) {
		const found = isAboveStage(event) ? null : this.stage.at(x, y, near(event));
		this.on.hover(found, x, y);
	}

	move(event) {
		const { stage, start } = this;
		const point = pointIn(stage.element, event);
		if (!start) {
			if (isFromMouse(event)) this.hover(event, point);
			return;
		}

		const hasMoved = Math.hypot(point.x - start.x, point.y - start.y) > TAP;
		if (hasMoved && !this.isCutting) {
			clearTimeout(this.holdTimer);
			if (!isFromMouse(event)) return;
			this.beginCut();
			stage.element.setPointerCapture(event.pointerId);
			this.on.hover(null);
		}
		stage.knife?.push(point);
	}

	up(event) {
		const { stage, start, found, on } = this;
		clearTimeout(this.holdTimer);
		if (!start) return;

		const { knife } = stage;
		stage.element.classList.remove("cuts");
		stage.knife = null;
		this.start = null;
		on.press(false);
		if (event.type === "pointercancel") return; // the page scrolls

		if (knife?.length > 1) on.cut(knife);
		else if (isLinkOrMessage(found)) on.choose(found, start.x, start.y);
		else this.swallowsClick = false;
	}

	// The page must not scroll during a cut.
	touchMove(event) {
		if (this.isCutting && this.start && event.cancelable) event.preventDefault();
	}

	contextMenu(event) {
		if (this.start) event.preventDefault();
	}

	// A click that ends a stroke, or that hits a message in front of a node, must not reach the
	// node.
	click(event) {
		const pointsAtNode = event.detail && event.target.closest(".node");
		if (this.swallowsClick && pointsAtNode) event.stopPropagation();
		this.swallowsClick = false;
	}
}

// on: { press(is), choose(found, x, y), cut(points), hover(found, x, y) }
export function watchPointing(stage, on) {
	const { element } = stage;
	const gesture = new StageGesture(stage, on);
	element.addEventListener("pointerdown", (event) => gesture.down(event));
	element.addEventListener("pointermove", (event) => gesture.move(event));
	element.addEventListener("pointerup", (event) => gesture.up(event));
	element.addEventListener("pointercancel", (event) => gesture.up(event));
	element.addEventListener("pointerleave", () => on.hover(null));
	element.addEventListener("touchmove", (event) => gesture.touchMove(event), { passive: false });
	element.addEventListener("contextmenu", (event) => gesture.contextMenu(event));
	element.addEventListener("click", (event) => gesture.click(event), true);
}
