// SPDX-License-Identifier: Apache-2.0
// The actions on a node, a link or a message. Each has a label, a key, and the lines that go to the
// engine.
import { say } from "../../parts/words.js";

const READ = "a"; // the key that clients write and read
const LATER = 2; // ticks by which a message is delayed

// lines: the commands for the engine; reason: the reason if the action is not possible now.
const action = (key, word, lines, reason = "") => ({ key, word, lines, reason });

function nextValue({ run }) {
	return 1 + run.ops.filter((op) => op.kind === "put").length;
}

export const bothWays = (word, a, b) => [`${word} ${a}->${b}`, `${word} ${b}->${a}`];

function linesBetween(scene, node, word, others) {
	return others
		.flatMap((other) => [
			[node, other],
			[other, node],
		])
		.filter(([a, b]) => scene.isCut(a.place, b.place) === (word === "heal"))
		.map(([a, b]) => `${word} ${a.id}->${b.id}`);
}

// Cuts a node off from all others, or reconnects it.
function cutOff(scene, node) {
	const others = scene.nodes.filter((other) => other !== node && other.isSeen);
	const cut = linesBetween(scene, node, "cut", others);
	return cut.length
		? action("i", "do-isolate", cut)
		: action("i", "do-join", linesBetween(scene, node, "heal", others));
}

export function nodeActions(scene, place) {
	const node = scene.nodes[place];
	const { id, view, isUp } = node;
	const { leader } = scene;
	const down = isUp ? "" : say("why-down");
	const nobody = leader ? "" : say("why-no-leader");
	return [
		isUp ? action("s", "do-stop", [`crash ${id}`]) : action("s", "do-start", [`restart ${id}`]),
		node.isPaused
			? action("p", "do-resume", [`resume ${id}`])
			: action("p", "do-pause", [`pause ${id}`], down),
		action(
			"e",
			"do-campaign",
			[`campaign ${id}`],
			down || (view.role === "L" ? say("why-leads") : !node.votes ? say("why-no-voter") : ""),
		),
		action(
			"o",
			"do-lead",
			[`transfer ${leader?.id} ${id}`],
			nobody || (leader === node ? say("why-leads") : down),
		),
		action("w", "do-write", [`put ${id} ${READ}=${nextValue(scene)}`], down),
		action("r", "do-read", [`get ${id} ${READ}`], down),
		cutOff(scene, node),
		action(
			"k",
			"do-compact",
			[`compact ${id}`],
			down || (view.applied < view.first ? say("why-short") : ""),
		),
		...membership(node, leader),
	];
}

// A node can join as a voter at once, or as a learner first.
function membership({ id, isMember, votes }, leader) {
	const change = (key, word, sign) =>
		action(
			key,
			word,
			[`change ${leader?.id} ${sign}${id}`],
			leader ? "" : say("why-no-leader"),
		);
	if (!isMember) return [change("x", "do-add", "+"), change("a", "do-learn", "~")];
	return [!votes && change("v", "do-vote", "+"), change("x", "do-remove", "-")].filter(Boolean);
}

export function linkActions(scene, [a, b]) {
	const from = scene.nodes[a].id;
	const to = scene.nodes[b].id;
	const there = scene.isCut(a, b);
	const back = scene.isCut(b, a);
	const one = (key, x, y, cut) => ({
		...action(key, cut ? "do-mend-one" : "do-cut-one", [`${cut ? "heal" : "cut"} ${x}->${y}`]),
		values: [x, y],
	});
	return [
		there && back
			? action("c", "do-mend", bothWays("heal", from, to))
			: action(
					"c",
					"do-cut",
					bothWays("cut", from, to).filter((_, i) => ![there, back][i]),
				),
		one("o", from, to, there),
		one("b", to, from, back),
	];
}

export function messageActions(number) {
	return [
		action("x", "do-lose", [`lose ${number}`]),
		action("d", "do-delay", [`delay ${number} ${LATER}`]),
		action("a", "do-again", [`again ${number}`]),
		action("n", "do-now", [`now ${number}`]),
	];
}

// Returns the lines that heal the whole cluster.
export function healLines(scene) {
	return [...scene.cut]
		.map((link) => link.split(" ").map((place) => scene.nodes[place].id))
		.map(([a, b]) => `heal ${a}->${b}`);
}

// A write without a chosen node goes to the leader, or to any node if there is no leader.
export function writeLines(scene) {
	const node = scene.leader ?? scene.nodes.find((one) => one.isSeen && one.isUp);
	return node ? [`put ${node.id} ${READ}=${nextValue(scene)}`] : [];
}

export function addLines(scene) {
	const spare = scene.nodes.find((node) => !node.isMember && (!node.isSeen || node.isUp));
	return scene.leader && spare
		? [...(spare.isUp ? [] : [`restart ${spare.id}`]), `change ${scene.leader.id} +${spare.id}`]
		: [];
}

export function knifeLines(scene, crossed) {
	return crossed
		.flatMap(({ a, b }) => [
			[a, b],
			[b, a],
		])
		.filter(([a, b]) => !scene.isCut(a, b))
		.map(([a, b]) => `cut ${scene.nodes[a].id}->${scene.nodes[b].id}`);
}
