// SPDX-License-Identifier: Apache-2.0
// The first picture, shown before the engine has loaded: the newly started cluster that a run's
// text describes.
import { optionsOf, Recording } from "./recording.js";

export function firstRecording(text) {
	const options = optionsOf(text);
	const number = (name, otherwise) => Number(/^\d+/.exec(options[name])?.[0] ?? otherwise);
	const voters = number("voters", 3);
	const electionTick = number("election-tick", 10);
	const members = Array.from({ length: voters }, (_, i) => i + 1);

	const start = (n) => ({
		t: 0,
		n,
		k: "start",
		s: {
			role: "F",
			term: 1,
			et: electionTick,
			conf: { v: n <= voters ? members : [], o: [], l: [], ln: [] },
		},
	});
	const events = Array.from({ length: voters + number("spares", 0) }, (_, i) => start(i + 1));
	const update = { now: 0, events, messages: [], changed: [], ops: [], failure: null };
	return new Recording(update, text);
}
