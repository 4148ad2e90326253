// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Looks up steps in the course's steps.tsv. A step's name is its marker, such as "Election Step5".
import { STEP_TABLE } from "./step_table.js";

/**
 * The names of the steps that run when a node handles a message.
 * @param {string} type such as "MsgVote"
 */
export function stepsThatHandle(type) {
	return STEP_TABLE.filter((step) => step.messages.includes(type)).map((step) => step.marker);
}

/**
 * The names of the steps that have these effects, in the order of the arguments.
 * @param {string[]} effects
 */
export function stepsWithEffect(...effects) {
	const steps = effects.flatMap((effect) => STEP_TABLE.filter((step) => step.effect === effect));
	return steps.map((step) => step.marker);
}

/**
 * The id by which raftLab_test.sh knows a step, such as "e5".
 * @param {string} name
 */
export function idOfStep(name) {
	return STEP_TABLE.find((step) => step.marker === name)?.id;
}
