// SPDX-License-Identifier: Apache-2.0
// Frames are drawn only as long as something moves: a page at rest costs no processor.

const TOUCHED = ["pointerdown", "pointermove", "pointerup", "pointercancel", "pointerout", "click", "keydown", "keyup", "input", "change", "focusin"];

export class Frames {
	// draw(real): draws one. Returns: after how many milliseconds the next one is wanted; Infinity: none.
	constructor(draw) {
		Object.assign(this, { draw, asked: 0, later: 0 });
	}

	wake() {
		this.asked ||= requestAnimationFrame((real) => {
			this.asked = 0;
			clearTimeout(this.later);
			const wait = this.draw(real);
			if (!wait)
				this.wake();
			else if (wait < Infinity)
				this.later = setTimeout(() => this.wake(), wait);
		});
	}

	// Any input may change the picture. away(is) is called when an embedded page leaves the view, or returns.
	watch(page, away) {
		new IntersectionObserver((seen) => away(!seen.at(-1).isIntersecting)).observe(page);
		for (const name of TOUCHED)
			addEventListener(name, () => this.wake(), { capture: true, passive: true });
		this.wake();
	}
}
