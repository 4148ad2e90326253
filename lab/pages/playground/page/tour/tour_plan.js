// SPDX-License-Identifier: Apache-2.0
// The tour's steps, and the run that shows them. The cluster really runs, and each step ends when
// the event that it describes has happened. That moment depends only on raft.c, so the plan finds
// it by running ahead.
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
const SEVERAL = `# tour
set voters 5
set spares 2
set election-tick 6
set heartbeat-tick 2
set seed 132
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

const broken = ({ voters }) => voters.find((node) => !node.isUp);
const isStanding = ({ candidates }) => candidates.length > 0;
const leads = ({ leader }) => Boolean(leader);
const standing = (scene) => [
	scene.candidates[0].id,
	scene.electorate(scene.candidates[0]).needed,
	scene.voters.length,
	scene.candidates[0].view.term,
];

// Cuts the leader and its neighbour on the ring off from the other nodes.
function splitLines({ leader, voters }) {
	const neighbour = voters[(voters.indexOf(leader) + 1) % voters.length];
	const minority = [leader, neighbour];
	const majority = voters.filter((node) => !minority.includes(node));
	const cutOffLines = (node) => majority.flatMap((other) => bothWays("cut", node.id, other.id));
	return minority.flatMap(cutOffLines);
}

// A step has a name, and may have any of the other fields:
//
//	name     the key of its texts (tour_words.js)
//	values   the values for its texts, taken when the step begins
//	part     the key of a part of the tour that begins here
//	run      a new run to begin
//	action   the first action, as one line or several
//	lasts    the least number of ticks
//	until    the condition that ends the step
//	before   a condition that becomes true just after its end, in the next step
//
// Without any of the last three, time does not move.
export const STEPS = [
	{ name: "single", part: "copies", run: SINGLE_NODE },
	{ name: "gone", action: () => "crash 1", lasts: 1.5 },
	{ name: "several", run: SEVERAL },
	{ name: "clocks", part: "election", before: isStanding },
	{ name: "asks", before: leads, values: standing },
	{ name: "leads", until: isSettled, values: ({ leader }) => [leader.id, leader.view.term] },
	{ name: "beats", lasts: 4, until: isSettled },
	{
		name: "write",
		part: "write",
		action: ({ leader }) => `put ${leader.id} a=1`,
		before: ({ leader, voters }) =>
			voters.some((node) => node !== leader && node.view.last === leader.view.last),
	},
	{ name: "copies", before: ({ leader }) => leader.view.commit === leader.view.last },
	{ name: "committed", until: isSettled },
	{
		name: "breaks",
		part: "crash",
		action: ({ leader }) => `crash ${leader.id}`,
		before: isStanding,
		values: (scene) => [broken(scene).id],
	},
	{ name: "again", before: leads, values: standing },
	{ name: "next-leader", until: isSettled, values: ({ leader }) => [leader.id] },
	{
		name: "returns",
		action: (scene) => `restart ${broken(scene).id}`,
		until: isSettled,
		values: (scene, last) => [broken(last).id, scene.leader.view.term, scene.leader.id],
	},
	{
		name: "split",
		part: "split",
		action: splitLines,
		lasts: 1.5,
		values: ({ leader }) => [leader.id],
	},
	{
		name: "minority",
		action: ({ leader }) => `put ${leader.id} a=2`,
		before: isStanding,
		values: ({ leader }) => [leader.id],
	},
	{
		name: "majority",
		until: (scene) => scene.oldLeaders.length > 0 && isSettled(scene),
		values: (scene) => [scene.candidates[0].id, scene.leader.id],
	},
	{
		name: "two",
		action: ({ leader }) => `put ${leader.id} a=3`,
		until: isSettled,
		values: ({ leader, oldLeaders }) => [leader.id, oldLeaders[0].id],
	},
	{
		name: "heals",
		action: healLines,
		until: isSettled,
		values: ({ leader, oldLeaders }) => [oldLeaders[0].id, leader.view.term],
	},
	{ name: "yours" },
];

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

	// Finds the next step: { name, text: the run up to its beginning, ends: the moment of its end,
	// values }. The engine may have done other work since the last call. Returns undefined if this
	// raft.c does not get that far.
	find() {
		const { name, run, action, lasts = 0, until, before, values } = STEPS[this.steps.length];
		const last = this.recording && new Scene(this.recording, this.at);
		const isOver = until ?? before;
		if (run || action) {
			const text = run ?? stoppedAt(this.text, this.at);
			this.play(text, action?.(last));
		}

		const { recording, at } = this;
		const scene = new Scene(recording, at);
		const least = at + lasts * 1000;
		const endsAt = (time) => time > least && isOver(new Scene(recording, time));
		const over = isOver ? recording.run.times.find(endsAt) : least;
		if (over === undefined) return undefined;

		this.steps.push({
			name,
			text: stoppedAt(this.text, at),
			ends: before ? over - 1 : over,
			values: values?.(scene, last) ?? [],
		});
		this.at = over;
		return this.steps.at(-1);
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
