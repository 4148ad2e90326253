// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The parts of the stage's picture between the nodes, as text for screen readers. The nodes'
// buttons and the table of the logs have the rest.
import { GROUPS, groupOf } from "../parts/kinds.js";
import { say } from "../parts/words.js";

const MOST_TOLD_MESSAGES = 12;

/** @param {any} scene See stage.js. */
function linksInWords(scene) {
	const nodes = scene.nodes.filter((/** @type {any} */ node) => node.isSeen);
	const cut = [];
	for (const from of nodes) {
		for (const to of nodes) {
			if (!scene.isCut(from.place, to.place)) continue;
			if (!scene.isCut(to.place, from.place)) cut.push(say("told-way", from.name, to.name));
			else if (from.place < to.place) cut.push(say("told-link", from.name, to.name));
		}
	}
	return cut.length ? [say("told-cut", cut.join(say("comma")))] : [];
}

/** @param {any} scene */
function electionInWords(scene) {
	const sentences = [];
	const waiting = [];
	for (const node of scene.nodes) {
		if (!node.isSeen || !node.isUp || node.isAsleep) continue;
		const votes = scene.ballotsOf(node)?.yes;
		if (votes?.length) sentences.push(say("told-votes", node.name, votes.join(say("comma"))));
		if (node.votes && node.view.role !== "L") waiting.push(node);
	}
	if (scene.shows("timers") && waiting.length) {
		/** @param {any} node */
		const timer = (node) =>
			say("told-timer", node.name, Math.round(10 * scene.clockLeft(node)) * 10);
		sentences.push(say("told-timers", waiting.map(timer).join(say("comma"))));
	}
	return sentences;
}

/** @param {any} scene */
function messagesInWords(scene) {
	const flying = scene.flying().map((/** @type {any} */ one) => one.m);
	const messages = [...scene.arrows(), ...flying].slice(0, MOST_TOLD_MESSAGES);
	return messages.map((m) => {
		const label = scene.wordOf(m) || say(`kind-${GROUPS[groupOf(m.type)].id}`);
		return say("told-message", scene.nodes[m.from].name, scene.nodes[m.to].name, label);
	});
}

/**
 * Votes, timers and messages are told only while time is stopped. Otherwise they change faster
 * than anybody can listen, and a screen reader drops announcements.
 * @param {any} scene
 * @param {boolean} isStopped
 */
export function pictureInWords(scene, isStopped) {
	const sentences = linksInWords(scene);
	if (isStopped) sentences.push(...electionInWords(scene), ...messagesInWords(scene));
	const request = scene.client()?.state;
	if (request) {
		const word = { "✓": "told-answered", "✗": "told-refused" }[String(request.at(-1))];
		sentences.push(say(word ?? "told-waiting", request.slice(0, -2)));
	}
	return sentences.join(" ");
}
