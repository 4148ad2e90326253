// SPDX-License-Identifier: Apache-2.0
// The actions on a node, a link or a message. Each has a label, a key, and the lines that go to the
// engine.
import { say } from "../../../parts/words.js";

const READ = "a"; // the key that clients write and read
const LATER = 2; // ticks by which a message is delayed

// lines: the commands for the engine; reason: the reason if the action is not possible now.
const action = (key, word, lines, reason = "") => ({ key, word, lines, reason });

function nextValue({ run }) {
	return 1 + run.ops.filter((op) => op.kind === "put").length;
}

export const bothWays = (word, a, b) => [`${word} ${a}->${b}`, `${word} ${b}->${a}`];

// The lines that "cut" or "heal" the link between two nodes, in each direction that needs it.
function linesBetween(scene, word, a, b) {
	const wantsCut = word === "cut";
	const lines = [];
	if (scene.isCut(a.place, b.place) !== wantsCut) lines.push(`${word} ${a.id}->${b.id}`);
	if (scene.isCut(b.place, a.place) !== wantsCut) lines.push(`${word} ${b.id}->${a.id}`);
	return lines;
}

// Cuts a node off from all others, or reconnects it.
function cutOff(scene, node) {
	const others = scene.nodes.filter((other) => other !== node && other.isSeen);
	const linesTo = (word) => others.flatMap((other) => linesBetween(scene, word, node, other));
	const cuts = linesTo("cut");
	if (cuts.length) return action("i", "do-isolate", cuts);
	return action("i", "do-join", linesTo("heal"));
}

function reasonAgainstCampaign(node) {
	if (!node.isUp) return say("why-down");
	if (node.view.role === "L") return say("why-leads");
	if (!node.votes) return say("why-no-voter");
	return "";
}

function reasonAgainstTransfer(node, leader) {
	if (!leader) return say("why-no-leader");
	if (node === leader) return say("why-leads");
	if (!node.isUp) return say("why-down");
	return "";
}

function reasonAgainstSnapshot(node) {
	if (!node.isUp) return say("why-down");
	if (node.view.applied < node.view.first) return say("why-short");
	return "";
}

export function nodeActions(scene, place) {
	const node = scene.nodes[place];
	const { id, isUp } = node;
	const { leader } = scene;
	const down = isUp ? "" : say("why-down");
	const stop = action("s", "do-stop", [`crash ${id}`]);
	const start = action("s", "do-start", [`restart ${id}`]);
	const pause = action("p", "do-pause", [`pause ${id}`], down);
	const resume = action("p", "do-resume", [`resume ${id}`]);
	return [
		isUp ? stop : start,
		node.isPaused ? resume : pause,
		action("e", "do-campaign", [`campaign ${id}`], reasonAgainstCampaign(node)),
		action(
			"o",
			"do-lead",
			[`transfer ${leader?.id} ${id}`],
			reasonAgainstTransfer(node, leader),
		),
		action("w", "do-write", [`put ${id} ${READ}=${nextValue(scene)}`], down),
		action("r", "do-read", [`get ${id} ${READ}`], down),
		cutOff(scene, node),
		action("k", "do-compact", [`compact ${id}`], reasonAgainstSnapshot(node)),
		...membership(node, leader),
	];
}

// A node can join as a voter at once, or as a learner first.
function membership({ id, isMember, votes }, leader) {
	const reason = leader ? "" : say("why-no-leader");
	const change = (key, word, sign) =>
		action(key, word, [`change ${leader?.id} ${sign}${id}`], reason);
	if (!isMember) return [change("x", "do-add", "+"), change("a", "do-learn", "~")];
	const remove = change("x", "do-remove", "-");
	return votes ? [remove] : [change("v", "do-vote", "+"), remove];
}

function oneWayAction(scene, key, from, to) {
	const link = `${from.id}->${to.id}`;
	const values = [from.id, to.id];
	if (scene.isCut(from.place, to.place)) {
		return { ...action(key, "do-mend-one", [`heal ${link}`]), values };
	}
	return { ...action(key, "do-cut-one", [`cut ${link}`]), values };
}

function twoWayAction(scene, a, b) {
	const cuts = linesBetween(scene, "cut", a, b);
	if (cuts.length) return action("c", "do-cut", cuts);
	return action("c", "do-mend", bothWays("heal", a.id, b.id));
}

export function linkActions(scene, link) {
	const [a, b] = link.map((place) => scene.nodes[place]);
	return [
		twoWayAction(scene, a, b),
		oneWayAction(scene, "o", a, b),
		oneWayAction(scene, "b", b, a),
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
	if (!scene.leader || !spare) return [];
	const add = `change ${scene.leader.id} +${spare.id}`;
	return spare.isUp ? [add] : [`restart ${spare.id}`, add];
}

export function knifeLines(scene, crossed) {
	const { nodes } = scene;
	return crossed.flatMap(({ a, b }) => linesBetween(scene, "cut", nodes[a], nodes[b]));
}
