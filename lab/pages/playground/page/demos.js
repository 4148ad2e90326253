// SPDX-License-Identifier: Apache-2.0
// Demonstrations for lectures, on one key each: a split vote, a partition, Figure 8. They use the
// same actions as a player and the current raft.c, and can be undone in the same way.
import { bothWays, healLines } from "./actions.js";
import { Scene } from "../../stage/scene.js";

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

const links = (word, a, others) => others.flatMap((b) => bothWays(word, a, b));

// A script yields lines to execute now, or the key of an explanation, which stops time, or nothing,
// to wait. sceneNow() returns the current scene.

function* splitVote(sceneNow) {
	const begin = sceneNow();
	const { leader, voters } = begin;
	const gone = leader ?? (voters.length % 2 ? voters.at(-1) : null);
	yield [
		...healLines(begin),
		...voters.filter((node) => !node.isUp && node !== gone).map(({ id }) => `restart ${id}`),
		...(gone?.isUp ? [`crash ${gone.id}`] : []),
	];
	const [one, other, ...others] = voters.filter((node) => node !== gone);
	yield [one, other].filter(Boolean).map(({ id }) => `campaign ${id}`);
	for (let k = 0; k < 4; k++)
	// answer the pre-votes at once
	{
		yield sceneNow()
			.flying()
			.filter(({ m }) => m.type.startsWith("MsgPreVote"))
			.map(({ number }) => `now ${number}`);
	}
	// the candidate that each other node hears first
	const first = new Map(others.map(({ place }, i) => [place, [one, other][i % 2].place]));
	yield sceneNow()
		.flying()
		.filter(({ m }) => m.type === "MsgVote" && first.get(m.to) === m.from)
		.map(({ number }) => `now ${number}`);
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
	yield [
		...healLines(scene),
		...ids.slice(0, few).flatMap((id) => links("cut", id, ids.slice(few))),
	];
}

function* figure8(sceneNow) {
	const view = (id) => sceneNow().nodes[id - 1].view;
	const leads = (id) => view(id).role === "L";
	const termAt = (id, index) =>
		sceneNow()
			.run.cellsAt(id - 1, sceneNow().event, index, index)
			.get(index)?.[0];
	function* until(is) {
		while (!is()) yield null;
	}
	function* elect(id) {
		// tries again if the next term is already taken
		while (!leads(id)) {
			const since = sceneNow().time;
			yield [`campaign ${id}`];
			yield* until(
				() =>
					leads(id) ||
					(sceneNow().time > since + ELECTION_TIMEOUT_MILLITICKS &&
						!sceneNow()
							.flying()
							.some(({ m }) => m.type.startsWith("MsgVote"))),
			);
		}
	}
	yield* until(() => leads(1) && [1, 2, 3, 4, 5].every((id) => view(id).commit === view(1).last));
	const place = view(1).last + 1;
	const { term } = view(1);
	yield [...links("cut", 1, [3, 4, 5]), "put 1 a=1"];
	yield* until(() => termAt(2, place) === term);
	yield ["crash 1"];
	yield "figure-8-a";
	yield ["campaign 5"];
	yield* until(() => [3, 4].every((id) => view(id).vote === 5));
	yield links("cut", 5, [2, 3, 4]);
	yield* until(() => leads(5));
	yield ["put 5 a=2"];
	yield* until(() => view(5).last > place);
	yield ["crash 5"];
	yield "figure-8-b";
	yield ["restart 1", ...links("heal", 1, [3])];
	yield* elect(1);
	yield* until(() => termAt(3, place) === term);
	yield [
		"crash 1",
		...sceneNow()
			.flying()
			.filter(({ m }) => m.from === 0)
			.map(({ number }) => `lose ${number}`),
	];
	yield "figure-8-c";
	yield ["restart 5", ...links("heal", 5, [2, 3, 4])];
	yield* elect(5);
	yield* until(() => [2, 3].every((id) => termAt(id, place) === termAt(5, place)));
	yield "figure-8-d";
}

export const DEMOS = [
	{ name: "split-vote", key: "S", script: splitVote },
	{ name: "partition", key: "P", script: partition },
	{ name: "figure-8", key: "F", script: figure8, text: FIGURE_8 },
];

export class Demos {
	constructor(game) {
		Object.assign(this, { game, name: "", script: null, caption: "", acts: false });
	}

	// Returns whether there is a demonstration of that name.
	async start(name) {
		const demo = DEMOS.find((one) => one.name === name);
		const { game } = this;
		if (!demo) return false;
		this.name = name;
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
		this.turn();
		cluster.done.splice(length + 1); // one undo reverts the whole demonstration
		return true;
	}

	// Stops the demonstration when the player does something else.
	stop() {
		if (!this.acts) Object.assign(this, { script: null, caption: "" });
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
		cluster.advance(time);
		return time;
	}

	// Runs the script until it has to wait.
	turn() {
		const { game } = this;
		this.caption = "";
		while (this.script) {
			const { value, done } = this.script.next();
			if (done) this.script = null;
			if (typeof value === "string") {
				this.caption = value;
				game.pause();
			}
			if (!Array.isArray(value)) return;
			this.acts = true;
			game.act(value);
			this.acts = false;
		}
	}
}
