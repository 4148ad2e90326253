// SPDX-License-Identifier: Apache-2.0
// The headline. A screen reader does not get every change: when it has finished one headline, it
// gets the latest.
import { el, setText } from "../parts/dom.js";

const SPOKEN_EVERY = 2500; // milliseconds

export class Headline {
	constructor() {
		this.title = el("h2");
		this.reason = el("p");
		this.element = el(
			"section",
			{ class: "headline", id: "headline" },
			this.title,
			this.reason,
		);
		this.spoken = el("p", {
			class: "unseen",
			role: "status",
			"aria-live": "polite",
			id: "spoken",
		});
		this.last = 0; // when the screen reader last got a text
		this.later = 0; // the timer for the next text
	}

	show({ tone, title, reason }) {
		setText(this.title, title);
		setText(this.reason, reason);
		this.element.dataset.tone = tone;
	}

	// Most titles have no full stop of their own.
	speakWhole({ title, reason }) {
		this.speak(/[.。]$/.test(title) ? `${title} ${reason}` : `${title}. ${reason}`);
	}

	speak(text) {
		clearTimeout(this.later);
		if (this.spoken.textContent === text) return;
		const wait = this.last + SPOKEN_EVERY - performance.now();
		if (wait > 0) {
			this.later = setTimeout(() => this.speak(text), wait);
			return;
		}
		this.last = performance.now();
		this.spoken.textContent = text;
	}
}
