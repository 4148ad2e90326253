// SPDX-License-Identifier: Apache-2.0
// A box in the diagram that explains the failure, beside the line that marks it.
import { el } from "../parts/dom.js";
import { say, inLanguage } from "../parts/words.js";
import { brokeText } from "./describe.js";

const WIDTH_OF_BOX = 262; // as in parts.css
const CALLOUT_LEAST_TOP = 32; // pixels; the box stays below the time axis

export class Callout {
	constructor(app) {
		this.app = app;
		const { failure } = app.run;
		this.element = el("div", { class: "callout", hidden: true, "aria-hidden": "true" });
		if (failure) {
			this.element.append(
				el("p", { class: "promise" }, inLanguage(failure.text)),
				el("p", {}, el("b", {}, `${say("happened")}: `), brokeText(app.run)),
			);
		}
	}

	place() {
		const { app, element } = this;
		const { run, lanes, view } = app;
		if (!run.failure || !app.roomy) {
			element.hidden = true;
			return;
		}

		const x = view.x(app.axis.of(run.failure.event));
		const end = view.x(app.axis.end);
		const fits = x >= 0 && x <= view.width - WIDTH_OF_BOX - 20;
		element.hidden = app.cursor !== run.failure.event || !fits;
		if (element.hidden) return;

		const y = lanes.y[run.failure.places[0] ?? 0];
		const height = element.offsetHeight;
		// If the end of the run is near, the box goes after it, where it hides nothing.
		const left = end + WIDTH_OF_BOX + 14 < view.width ? end + 8 : x + 22;
		const top = Math.max(CALLOUT_LEAST_TOP, Math.min(y - 20, lanes.height - height - 8));
		const tail = Math.min(height - 18, Math.max(6, y - top - 6));
		element.style.left = `${lanes.gutter + left}px`;
		element.style.top = `${top}px`;
		element.style.setProperty("--tail", `${tail}px`);
	}
}
