// SPDX-License-Identifier: Apache-2.0
// Demonstrations for lectures, on one key each: a split vote, a partition, Figure 8. They use the
// same actions as a player and the current raft.c, and can be undone in the same way.
import { bothWays, healLines } from "./actions.js";
import { Scene } from "../../../stage/scene.js";

// thousandths of a tick between a script's checks; fixed, so that all machines show the same run
const SLICE = 50;
const ELECTION_TIMEOUT_MILLITICKS = 1000; // the time within which a requested election begins
const FIGURE_8 = [
	"set voters 5",
	"set election-tick 20",
	"set entries-per-message 1",
	"live",
	"0.000 campaign 1",
	"",
].join("\n");

const CAPTION = /^figure-8-[a-d]$/;

const links = (word, a, others) => others.flatMap((b) => bothWays(word, a, b));

const PRE_VOTE_ROUNDS = 4; // of immediate deliveries, which end the pre-votes of a split vote

// The lines that apply a command, such as "lose", to each message in flight that isWanted(m).
function linesForFlying(scene, command, isWanted) {
	const wanted = scene.flying().filter(({ m }) => isWanted(m));
	return wanted.map(({ number }) => `${command} ${number}`);
}

// A script yields lines to execute now, or the key of an explanation, which stops time, or nothing,
// to wait. sceneNow() returns the current scene.

function* waitUntil(isTrue) {
	while (!isTrue()) yield null;
}

// Makes a node campaign until it leads. It needs another try if the next term is already taken.
function* campaignUntilElected(sceneNow, id) {
	const isLeader = () => sceneNow().nodes[id - 1].view.role === "L";
	const hasFailed = (since) => {
		const scene = sceneNow();
		if (scene.time <= since + ELECTION_TIMEOUT_MILLITICKS) return false;
		return !scene.flying().some(({ m }) => m.type.startsWith("MsgVote"));
	};
	while (!isLeader()) {
		const since = sceneNow().time;
		yield [`campaign ${id}`];
		yield* waitUntil(() => isLeader() || hasFailed(since));
	}
}

function* splitVote(sceneNow) {
	const begin = sceneNow();
	const { leader, voters } = begin;
	const oddVoter = voters.length % 2 === 1 ? voters.at(-1) : null;
	const gone = leader ?? oddVoter;
	const remaining = voters.filter((node) => node !== gone);

	const setUp = healLines(begin);
	for (const { id, isUp } of remaining) {
		if (!isUp) setUp.push(`restart ${id}`);
	}
	if (gone?.isUp) setUp.push(`crash ${gone.id}`);
	yield setUp;

	const rivals = remaining.slice(0, 2);
	yield rivals.map(({ id }) => `campaign ${id}`);
	for (let round = 0; round < PRE_VOTE_ROUNDS; round++) {
		yield linesForFlying(sceneNow(), "now", (m) => m.type.startsWith("MsgPreVote"));
	}

	// Each candidate's request arrives first at half of the other nodes.
	const others = remaining.slice(2);
	const firstAt = new Map(others.map(({ place }, i) => [place, rivals[i % 2].place]));
	const isFirst = (m) => m.type === "MsgVote" && firstAt.get(m.to) === m.from;
	yield linesForFlying(sceneNow(), "now", isFirst);
}

// Leaves the leader in a minority.
function* partition(sceneNow) {
	const scene = sceneNow();
	const nodes = scene.nodes.filter((node) => node.isSeen);
	const few = Math.max(1, Math.floor((scene.voters.length - 1) / 2));
	const ids = [
		...nodes.filter((node) => node === scene.leader),
		...nodes.filter((node) => node !== scene.leader),
	].map(({ id }) => id);
	const minority = ids.slice(0, few);
	const majority = ids.slice(few);
	const cuts = minority.flatMap((id) => links("cut", id, majority));
	yield [...healLines(scene), ...cuts];
}

function* figure8(sceneNow) {
	const view = (id) => sceneNow().nodes[id - 1].view;
	const leads = (id) => view(id).role === "L";
	const termAt = (id, index) => {
		const { run, event } = sceneNow();
		const [term] = run.cellsAt(id - 1, event, index, index).get(index) ?? [];
		return term;
	};
	const hasCaughtUp = (id) => view(id).commit === view(1).last;

	yield* waitUntil(() => leads(1) && [1, 2, 3, 4, 5].every(hasCaughtUp));
	const place = view(1).last + 1;
	const { term } = view(1);
	yield [...links("cut", 1, [3, 4, 5]), "put 1 a=1"];
	yield* waitUntil(() => termAt(2, place) === term);
	yield ["crash 1"];
	yield "figure-8-a";

	yield ["campaign 5"];
	yield* waitUntil(() => [3, 4].every((id) => view(id).vote === 5));
	yield links("cut", 5, [2, 3, 4]);
	yield* waitUntil(() => leads(5));
	yield ["put 5 a=2"];
	yield* waitUntil(() => view(5).last > place);
	yield ["crash 5"];
	yield "figure-8-b";

	yield ["restart 1", ...links("heal", 1, [3])];
	yield* campaignUntilElected(sceneNow, 1);
	yield* waitUntil(() => termAt(3, place) === term);
	yield ["crash 1", ...linesForFlying(sceneNow(), "lose", (m) => m.from === 0)];
	yield "figure-8-c";

	yield ["restart 5", ...links("heal", 5, [2, 3, 4])];
	yield* campaignUntilElected(sceneNow, 5);
	yield* waitUntil(() => [2, 3].every((id) => termAt(id, place) === termAt(5, place)));
	yield* waitUntil(() => view(5).commit >= place); // until then, a=1 could return
	yield "figure-8-d";
}

export const DEMOS = [
	{ name: "split-vote", key: "S", script: splitVote },
	{ name: "partition", key: "P", script: partition },
	{ name: "figure-8", key: "F", script: figure8, text: FIGURE_8 },
];

export class Demos {
	constructor(game) {
		this.game = game;
		this.name = "";
		this.script = null;
		this.captions = new Map(); // by the moment of their stage
		this.acts = false;
	}

	// Returns whether there is a demonstration of that name.
	async start(name) {
		const demo = DEMOS.find((one) => one.name === name);
		const { game } = this;
		if (!demo) return false;

		this.name = name;
		this.captions.clear();
		const { cluster } = game;
		const before = { text: cluster.engine.text(), time: game.now, engine: cluster.engine };
		if (demo.text) {
			game.announce(`show=${name}`);
			await game.begin(demo.text);
			cluster.done = before.engine === cluster.engine ? [before] : [];
		}

		const { length } = cluster.done;
		this.script = demo.script(() => new Scene(game.recording, game.time));
		game.playing = true;
		game.keepsWholeLogs = true;
		if (document.hasFocus()) game.focusPicture(); // there, space goes on to the next stage
		this.turn();
		cluster.done.splice(length + 1); // one undo reverts the whole demonstration
		return true;
	}

	// Stops the demonstration when the player does something else.
	stop() {
		if (this.acts) return;
		this.script = null;
		this.captions.clear();
	}

	// Gives the run's latest moment a caption. It may come from a link, so it must be one of ours.
	explain(caption) {
		if (CAPTION.test(caption)) this.captions.set(this.game.now, caption);
	}

	// A caption is true only of its own moment. Returns "" for any other.
	captionAt(time) {
		return this.captions.get(Math.floor(time)) ?? "";
	}

	// Runs the cluster and the script until something has happened. The moment in view stays.
	runNextEvent() {
		const { game } = this;
		const { time, cluster } = game;
		const { count } = game.recording.run;
		while (this.script && !cluster.broken && game.recording.run.count === count) {
			this.advance(cluster.now + SLICE);
		}
		game.time = time;
	}

	// Runs the cluster until that moment, or until there is something to explain. Returns the
	// moment reached.
	advance(time) {
		const { game } = this;
		const { cluster } = game;
		while (this.script && !cluster.broken) {
			const next = (Math.floor(cluster.now / SLICE) + 1) * SLICE;
			if (next > time) return time;
			cluster.advance(next);
			game.time = cluster.now;
			this.turn();
			if (!game.playing) return cluster.now;
		}
		return cluster.advance(time, true);
	}

	// Runs the script until it has to wait.
	turn() {
		const { game } = this;
		while (this.script) {
			const { value, done } = this.script.next();
			if (done) this.script = null;
			if (typeof value === "string") {
				this.explain(value);
				game.pause();
			}
			if (!Array.isArray(value)) return;
			this.acts = true;
			game.act(value);
			this.acts = false;
		}
	}
}
