// SPDX-License-Identifier: Apache-2.0
// Prints what the page shows for a course's steps, as JSON, for added_step_test.py.
//
//	node added_step.mjs SITE < STEPS.json
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

globalThis.navigator ??= { language: "en" };
const script = pathToFileURL(`${process.argv[2]}/nodes_steps.js`);
const { abilitiesOf, describeEffect, effectOf } = await import(script);
const { Progress } = await import(pathToFileURL(`${process.argv[2]}/progress.js`));

// A run of two events: node 1 receives a write, and commits it.
const run = { ops: [{ call: 0, ret: 1 }], times: [1000, 2000], place: [0, 0], ids: [1] };
const steps = JSON.parse(readFileSync(0, "utf8"));
const { title } = describeEffect(run, effectOf(run, steps.at(-1)));

// The step that the page offers if the first step is empty, and the last has failed.
const workspace = { text: "", placeOf: () => null, isUntouched: false };
const progress = new Progress(null, { steps }, workspace);
const statuses = new Map([
	[steps[0], "not-filled"],
	[steps.at(-1), "failed"],
]);
progress.choose(steps[1].id);
progress.ask();
progress.take({
	steps: steps.map((step) => ({ id: step.id, status: statuses.get(step) ?? "passed" })),
});

const shown = {
	ability: abilitiesOf(steps).at(-1),
	title,
	next: progress.next.id,
	optionalLeft: progress.optionalLeft.map(({ id }) => id),
};
console.log(JSON.stringify(shown));
