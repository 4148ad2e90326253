// SPDX-License-Identifier: Apache-2.0
// The signs of verdicts, which differ in shape: a disc with a tick, a diamond with a cross, an open
// ring.
import { el, shape } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

const PATHS = {
	passed: ["M12 1a11 11 0 1 0 0 22 11 11 0 0 0 0-22z", "m7 12.5 3.5 3.5 6.5-7.5"],
	failed: ["M12 0 24 12 12 24 0 12z", "m8.7 8.7 6.6 6.6m0-6.6-6.6 6.6"],
};

// Adds "(optional)" to the name of a step that gives no points.
export function labelled({ isOptional }, name) {
	return isOptional ? say("optional", { name }) : name;
}

// kind is "passed", "failed" or "open". An old verdict is grey, and an open ring can hold a number.
export function sign(kind, { isOld = false, number = "" } = {}) {
	if (kind === "open") {
		return el("span", { class: "sign open", "aria-hidden": "true" }, String(number));
	}
	const classes = isOld ? `sign ${kind} old` : `sign ${kind}`;
	const paths = PATHS[kind].map((d) => shape("path", { d }));
	return shape("svg", { class: classes, viewBox: "0 0 24 24", "aria-hidden": "true" }, ...paths);
}
