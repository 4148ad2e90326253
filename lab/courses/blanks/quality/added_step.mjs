// SPDX-License-Identifier: Apache-2.0
// Prints what the five nodes show for a course's steps, as JSON, for added_step_test.py.
//
//	node added_step.mjs SITE < STEPS.json
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

globalThis.navigator ??= { language: "en" };
const script = pathToFileURL(`${process.argv[2]}/nodes_steps.js`);
const { abilitiesOf, describeEffect, effectOf } = await import(script);

// A run of two events: node 1 receives a write, and commits it.
const run = { ops: [{ call: 0, ret: 1 }], times: [1000, 2000], place: [0, 0], ids: [1] };
const steps = JSON.parse(readFileSync(0, "utf8"));
const { title } = describeEffect(run, effectOf(run, steps.at(-1)));
console.log(JSON.stringify({ ability: abilitiesOf(steps).at(-1), title }));
