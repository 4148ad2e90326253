// SPDX-License-Identifier: Apache-2.0
// Runs the student's nodes ahead of time, and records the run as a playback. The usual run has no
// faults: an election, then some writes. Many mistakes do no harm in such a run, so harder runs are
// tried, too. If one of them fails, it is the playback.
//
// A playback has these fields:
//
//	text, update the run, for a Recording
//	empty        the names of the empty steps
//	fault        how raft.c crashed or hung: { kind, action, words, step, line }, or null
//	blamed       the names of the steps that broke a promise of Raft
//	missing      the first event that is overdue: { time, key, steps }, or null
//	settled      the moment by which the run has shown its outcome; an extension goes on after it
//	trial        the name of the harder run, or ""
import { stepsWithEffect } from "../../../parts/steps.js";
import { Cluster } from "../../../stage/cluster.js";
import { whatIsMissing } from "../../../stage/missing.js";
import { Scene } from "../../../stage/scene.js";
import { isCampaignTick } from "./nodes_steps.js";

const TICK = 1000;
const SLICE = 250; // in thousandths of a tick
const ELECTION_TIMEOUT_TICKS = 30; // ticks within which a leader should be elected
const TAIL_TICKS = 30; // ticks for which a playback goes on after its last action
const SEEDS = [1, 2, 3, 4, 5, 6]; // of each trial
const NODE_IDS = [1, 2, 3, 4, 5];
const TICKS_BEFORE_WRITES = [4, 9]; // in the usual run
// The steps that can keep all nodes from winning, the most likely first.
const NO_WINNER_CAUSES = stepsWithEffect("grant", "candidate", "request", "win");

export const textOfRun = (seed = 132) =>
	`set voters 5\nset election-tick 6\nset heartbeat-tick 2\nset seed ${seed}\nlive\n`;

// The line that writes the next value through the leader.
export function writeLine({ leader, run, event }) {
	const earlier = run.ops.filter((op) => op.call <= event);
	return `put ${leader.id} a=${earlier.length + 1}`;
}

// The event that is overdue at this moment: { key, steps, node }, or null. empty has the empty
// steps.
export function missingAt(scene, empty) {
	const found = whatIsMissing(scene, { student: true, atWork: true, empty });
	if (!found) return null;
	const { key, steps, node } = found;
	if (scene.leader && empty.includes("Replication Step1")) {
		return { key: "nodes-no-writes", steps: ["Replication Step1"], node };
	}
	if (key !== "missing-hup") return { key, steps, node };

	const [timeoutStep, ...campaignSteps] = steps;
	const hasTried = scene.run.events.some(isCampaignTick);
	if (hasTried) return { key: "nodes-wants", steps: campaignSteps, node };
	return { key, steps: [timeoutStep], node };
}

// The fields of the engine's error that the page needs.
const plainFault = ({ kind, action, words, step, line }) => ({ kind, action, words, step, line });

// One run, which is being recorded.
class Recorder {
	fault = null;
	missing = null;

	constructor(engine, empty, text) {
		this.empty = empty;
		this.cluster = new Cluster(engine, {
			begun() {},
			grown() {},
			fault: (fault) => {
				this.fault = fault;
			},
		});
		this.cluster.begin(text);
	}

	get scene() {
		return new Scene(this.cluster.recording, this.cluster.now);
	}

	// Runs for so many ticks, or until isDone(scene). Returns: whether isDone() has ended it.
	wait(ticks, isDone = () => false) {
		const { cluster } = this;
		const end = cluster.now + ticks * TICK;
		for (let time = cluster.now + SLICE; time <= end && !cluster.broken; time += SLICE) {
			cluster.advance(time);
			const { scene } = this;
			this.#note(scene);
			if (isDone(scene)) return true;
		}
		return false;
	}

	// Keeps the first thing that is missing.
	#note(scene) {
		if (this.missing) return;
		const found = missingAt(scene, this.empty);
		if (found) this.missing = { time: scene.time, key: found.key, steps: found.steps };
	}

	act(...lines) {
		if (!this.cluster.broken) this.cluster.intervene(lines, this.cluster.now);
	}

	write() {
		const { scene } = this;
		if (scene.leader) this.act(writeLine(scene));
	}

	// Waits for a leader other than `old`. Returns: that node, or undefined.
	elect(old) {
		const hasNewLeader = ({ leader }) => leader && leader.id !== old?.id;
		const isElected = this.wait(ELECTION_TIMEOUT_TICKS, hasNewLeader);
		return isElected ? this.scene.leader : undefined;
	}

	playback(trial = "") {
		const { empty, fault, missing } = this;
		const { engine, recording, now } = this.cluster;
		const { raw } = recording;
		return {
			text: engine.text(),
			empty,
			missing,
			trial,
			settled: now,
			update: { ...raw, now, changed: [], ops: [...raw.ops.entries()] },
			fault: fault ? plainFault(fault) : null,
			blamed: raw.failure ? engine.blame() : [],
		};
	}
}

// The lines that cut or heal all links between two groups of nodes.
function links(action, some, others) {
	const lines = [];
	for (const a of some) {
		for (const b of others) lines.push(`${action} ${a}->${b}`, `${action} ${b}->${a}`);
	}
	return lines;
}

// The harder runs. Their names are keys of nodes_words.js.
const TRIALS = {
	rivals(recorder) {
		recorder.wait(1);
		recorder.act("campaign 3", "campaign 5");
		recorder.wait(4);
	},
	// The leader and one follower are cut off, and both sides get a write.
	split(recorder) {
		const old = recorder.elect();
		if (!old) return;
		const neighbour = (old.id % NODE_IDS.length) + 1;
		const few = [old.id, neighbour];
		const many = NODE_IDS.filter((id) => !few.includes(id));
		recorder.wait(3);
		recorder.act(...links("cut", few, many));
		recorder.write();
		recorder.elect(old);
		recorder.wait(2);
		recorder.write();
		recorder.wait(3);
		recorder.act(...links("heal", few, many));
		recorder.wait(6);
	},
};

function runWithoutFaults(recorder, mayWrite) {
	const leader = recorder.elect();
	if (!leader && !recorder.cluster.broken) {
		recorder.missing ??= {
			time: (ELECTION_TIMEOUT_TICKS * TICK) / 2,
			key: "nodes-no-winner",
			steps: NO_WINNER_CAUSES,
		};
	}
	if (leader && mayWrite) {
		for (const ticks of TICKS_BEFORE_WRITES) {
			recorder.wait(ticks);
			recorder.write();
		}
	}
	recorder.wait(TAIL_TICKS);
}

// The playback that shows best what this raft.c can do, or what is wrong with it.
export function firstPlayback(engine, empty) {
	const recorder = new Recorder(engine, empty, textOfRun());
	runWithoutFaults(recorder, !empty.includes("Replication Step1"));
	const playback = recorder.playback();
	if (recorder.cluster.broken || !recorder.scene.leader) return playback;
	for (const [name, play] of Object.entries(TRIALS)) {
		for (const seed of SEEDS) {
			const trial = new Recorder(engine, empty, textOfRun(seed));
			play(trial);
			if (!trial.cluster.broken) continue;

			// An empty step is no mistake.
			const other = trial.playback(name);
			const blamesWrittenStep = other.blamed.some((step) => !empty.includes(step));
			if (other.fault || blamesWrittenStep) return { ...other, missing: null };
		}
	}
	return playback;
}

// The playback of a run that continues with these lines, which may be none.
export function continuedPlayback(engine, empty, run, lines) {
	const recorder = new Recorder(engine, empty, run);
	recorder.act(...lines);
	recorder.wait(ELECTION_TIMEOUT_TICKS + TAIL_TICKS);
	return recorder.playback();
}
