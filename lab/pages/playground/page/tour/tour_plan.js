// SPDX-License-Identifier: Apache-2.0
// The tour's steps, and the run that shows them. The cluster really runs, and each step ends when
// the event that it describes has happened. That moment depends only on raft.c, so the plan finds
// it by running ahead.
import { ARRIVED, CUT, LOST } from "../../../parts/kinds.js";
import { Recording, stoppedAt } from "../../../stage/recording.js";
import { Scene } from "../../../stage/scene.js";
import { bothWays, healLines } from "../input/actions.js";

const MOST = 30; // ticks within which a step must end

// The runs are marked as the tour's, because a student's raft.c may not be able to run them
// (rafts.js).
export const SINGLE_NODE = `# tour
set voters 1
set election-tick 6
set seed 1
live
0.000 campaign 1
1.000 put 1 a=1
2.000 put 1 b=2
4.000 stop
`;
const FIVE_COPIES = `# tour
set voters 5
set election-tick 6
set seed 1
live
0.000 campaign 3
2.000 put 3 a=1
3.000 put 3 b=2
5.000 crash 1
5.000 stop
`;
// In this run, no step tells a node to campaign. With this seed, the timers expire in the order
// that the steps need, and each election has one candidate.
const NEW_CLUSTER = `# tour
set voters 5
set spares 2
set election-tick 6
set heartbeat-tick 2
set seed 158
live
0.000 stop
`;

// All nodes that the leader reaches know it and have caught up with it, and no message about that
// is still on its way.
function isSettled(scene) {
	const { leader } = scene;
	if (!leader) return false;
	const hasCaughtUp = ({ view }) => view.lead === leader.id && view.applied === leader.view.last;
	if (!scene.reached(leader).every(hasCaughtUp)) return false;
	return scene.flying().every(({ m }) => m.from !== leader.place);
}

const idsOf = (nodes) => nodes.map(({ id }) => id);
const stoppedNodes = ({ voters }) => voters.filter((node) => !node.isUp);
const followersOf = ({ voters }) => voters.filter(({ view }) => view.role === "F");
const leaderId = ({ leader }) => [leader.id];
const candidateId = ({ candidates }) => [candidates[0].id];
const hasCandidate = ({ candidates }) => candidates.length > 0;
const hasCommitted = ({ leader }) => leader.view.commit === leader.view.last;

const loseLines = (flying) => flying.map(({ number }) => `lose ${number}`);

const isBehind = ({ voters }, node) => voters.some(({ view }) => view.last > node.view.last);

// The ids of the followers whose log is shorter than the longest, and of the other followers.
const idsBehind = (scene) => idsOf(followersOf(scene).filter((node) => isBehind(scene, node)));
const idsAhead = (scene) => idsOf(followersOf(scene).filter((node) => !isBehind(scene, node)));

// Loses the messages to the first two followers.
function loseTwoLines(scene) {
	const places = followersOf(scene).map(({ place }) => place);
	const unreached = places.slice(0, 2);
	return loseLines(scene.flying().filter(({ m }) => unreached.includes(m.to)));
}

// Whether all nodes that the leader reaches have its last entry.
function isCopied(scene) {
	const { leader } = scene;
	if (!leader) return false;
	const hasIt = ({ view }) => view.lead === leader.id && view.last === leader.view.last;
	return scene.reached(leader).every(hasIt);
}

// The messages of a type that have arrived, have met a cut or were lost, from `begin` until the
// scene. A message that arrives at `begin` belongs to the step before, but a loss is an action.
export function endedSince({ run, time }, begin, type) {
	const hasEndedSince = ({ delivery, arrived }) => {
		if (delivery === LOST) return begin <= arrived;
		return (delivery === ARRIVED || delivery === CUT) && begin < arrived;
	};
	const recent = run.messages.filter((m) => hasEndedSince(m) && m.arrived <= time);
	return recent.filter((m) => m.type === type && m.from !== m.to);
}

// A condition: so many messages of this type have ended during the step.
const afterMessages = (count, type) => (scene, begin) =>
	endedSince(scene, begin, type).length >= count;

// Cuts the leader and its neighbour on the ring off from the other nodes.
function splitLines({ leader, voters }) {
	const neighbour = voters.at(voters.indexOf(leader) - 1);
	const minority = [leader, neighbour];
	const majority = voters.filter((node) => !minority.includes(node));
	const cutOffLines = (node) => majority.flatMap((other) => bothWays("cut", node.id, other.id));
	return minority.flatMap(cutOffLines);
}

// A step has a name, and may have any of the other fields:
//
//	name       the key of its texts (tour_words.js)
//	values     the values for its texts, from the scenes at its end and before its action
//	part       the key of a part of the tour that begins here
//	teaches    the feature that the pictures show from here on (tour_scene.js)
//	without    features that this picture does not need
//	messages   the types of messages that it shows. The last type stays as arrows when it ends.
//	run        a new run to begin
//	after      a condition for its beginning; the time until then is skipped
//	action     the first action, as one line or several
//	lasts      the least number of ticks
//	until      the condition that ends the step
//	before     a condition that becomes true just after its end, in the next step
//
// Without any of the last three, time does not move. Links name a step by its number, so each
// number must keep its subject.
export const STEPS = [
	{ name: "single", part: "copies", teaches: "logs", run: SINGLE_NODE },
	{ name: "gone", action: () => "crash 1" },
	{ name: "several", teaches: "names", run: FIVE_COPIES },
	{
		name: "clocks",
		part: "election",
		teaches: "timers",
		without: ["logs"],
		run: NEW_CLUSTER,
		before: hasCandidate,
	},
	{
		name: "asks",
		teaches: "roles",
		without: ["logs"],
		messages: ["MsgVote"],
		until: afterMessages(4, "MsgVote"),
		values: candidateId,
	},
	{
		name: "leads",
		teaches: "ballots",
		without: ["logs"],
		messages: ["MsgVoteResp"],
		until: ({ leader }) => Boolean(leader),
		values: leaderId,
	},
	{
		name: "beats",
		teaches: "heartbeats",
		without: ["logs"],
		messages: ["MsgHeartbeat"],
		until: afterMessages(4, "MsgHeartbeat"),
	},
	{
		name: "write",
		part: "write",
		teaches: "client",
		after: isSettled,
		action: ({ leader }) => `put ${leader.id} a=1`,
		lasts: 0.15,
	},
	{
		name: "copies",
		messages: ["MsgApp"],
		action: loseTwoLines,
		until: afterMessages(4, "MsgApp"),
		values: idsBehind,
	},
	{ name: "committed", teaches: "commits", messages: ["MsgAppResp"], until: hasCommitted },
	{
		name: "breaks",
		part: "crash",
		without: ["client"],
		action: (scene) => [`crash ${scene.leader.id}`, ...loseLines(scene.flying())],
		before: hasCandidate,
		values: idsBehind,
	},
	{
		name: "refused",
		without: ["client"],
		messages: ["MsgVote", "MsgVoteResp"],
		until: afterMessages(3, "MsgVoteResp"),
		values: (scene) => [...candidateId(scene), ...idsAhead(scene)],
	},
	{
		name: "next-leader",
		without: ["client"],
		messages: ["MsgVote", "MsgVoteResp", "MsgApp"],
		after: (scene) => scene.candidates.some((node) => !isBehind(scene, node)),
		until: isSettled,
		values: leaderId,
	},
	{
		name: "returns",
		teaches: "terms",
		without: ["client"],
		action: (scene) => `restart ${stoppedNodes(scene)[0].id}`,
		before: ({ leader, voters }) => voters.every(({ view }) => view.term === leader.view.term),
		values({ leader }, last) {
			const [old] = stoppedNodes(last);
			return [old.id, old.view.term, leader.id, leader.view.term];
		},
	},
	{
		name: "split",
		part: "split",
		without: ["client"],
		messages: ["MsgHeartbeat"],
		after: isSettled,
		action: splitLines,
		until: afterMessages(4, "MsgHeartbeat"),
		values: leaderId,
	},
	{
		name: "minority",
		messages: ["MsgApp"],
		action: ({ leader }) => `put ${leader.id} a=2`,
		until: isCopied,
		values: leaderId,
	},
	{
		name: "majority",
		without: ["client"],
		messages: ["MsgVote", "MsgVoteResp"],
		after: hasCandidate,
		until: ({ oldLeaders }) => oldLeaders.length > 0,
		values: ({ leader, oldLeaders }) => [leader.id, oldLeaders[0].id, leader.view.term],
	},
	{
		name: "two",
		teaches: "entry-terms",
		after: isSettled,
		messages: ["MsgApp"],
		action: ({ leader }) => `put ${leader.id} a=3`,
		until: isSettled,
		values: ({ leader, oldLeaders }) => [leader.id, oldLeaders[0].id],
	},
	{
		name: "heals",
		teaches: "indexes",
		without: ["client"],
		messages: ["MsgApp"],
		action: healLines,
		until: isSettled,
		values: (_, last) => idsOf(last.oldLeaders),
	},
	{ name: "yours", without: ["client"] },
];

// The features of a step's picture: those that it or an earlier step teaches.
function featuresAt(index) {
	const taught = STEPS.slice(0, index + 1).flatMap(({ teaches }) => teaches ?? []);
	return taught.filter((feature) => !STEPS[index].without?.includes(feature));
}

// Finds the run that the tour shows, step by step.
export class TourPlan {
	constructor(engine) {
		this.engine = engine;
		this.steps = [];
		this.text = "";
		this.recording = null;
		this.at = 0;
	}

	// Returns the step at this index, after finding all earlier ones, or undefined if this raft.c
	// does not get that far.
	stepAt(index) {
		while (this.steps.length <= index) {
			const step = this.find();
			if (!step) return undefined;
		}
		return this.steps[index];
	}

	// Finds the next step: { name, text, begins, ends, values, features, messages }. text is the
	// run up to its beginning. The engine may have done other work since the last call. Returns
	// undefined if this raft.c does not get that far.
	find() {
		const index = this.steps.length;
		const { name, run, after, action, lasts = 0, until, before, values } = STEPS[index];
		if (after) {
			const begins = this.#firstTime(this.at, after);
			if (begins === undefined) return undefined;
			this.at = begins;
		}

		const last = this.recording && new Scene(this.recording, this.at);
		const isOver = until ?? before;
		if (run || action) {
			const text = run ?? stoppedAt(this.text, this.at);
			this.play(text, action?.(last));
		}

		const { recording, at } = this;
		const least = at + lasts * 1000;
		const over = isOver ? this.#firstTime(least + 1, isOver) : least;
		if (over === undefined) return undefined;

		const ends = before ? over - 1 : over;
		this.steps.push({
			name,
			text: stoppedAt(this.text, at),
			begins: at,
			ends,
			values: values?.(new Scene(recording, ends), last) ?? [],
			features: featuresAt(index),
			messages: STEPS[index].messages ?? [],
		});
		this.at = over;
		return this.steps.at(-1);
	}

	// The time of the first event, from `earliest` on, after which a condition holds.
	#firstTime(earliest, condition) {
		const { recording, at } = this;
		const holdsAt = (time) => time >= earliest && condition(new Scene(recording, time), at);
		return recording.run.times.find(holdsAt);
	}

	// Plays a run, and looks ahead to see how it continues without input.
	play(run, action = []) {
		const { engine } = this;
		engine.begin(run);
		for (const line of [action].flat()) engine.intervene(line);
		this.text = engine.text();
		const update = engine.takeUpdate();
		this.recording = new Recording(update, this.text);
		this.at = update.now;
		engine.advance(this.at + MOST * 1000);
		this.recording.add(engine.takeUpdate());
	}
}
