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
//	missing      the first thing that should have happened and did not: { time, key, steps }, or null
//	settled      the moment by which the run has shown its outcome; an extended playback goes on after it
//	trial        the name of the harder run, or ""
import { Cluster } from "../../../stage/cluster.js";
import { whatIsMissing } from "../../../stage/missing.js";
import { Scene } from "../../../stage/scene.js";

const TICK = 1000;
const SLICE = 250; // in thousandths of a tick
const ELECTION_TIMEOUT_TICKS = 30; // ticks within which a leader should be elected
const TAIL_TICKS = 30; // ticks for which a playback goes on after its last action
const SEEDS = [1, 2, 3, 4, 5, 6]; // of each trial

export const textOfRun = (seed = 132) =>
	`set voters 5\nset election-tick 6\nset heartbeat-tick 2\nset seed ${seed}\nlive\n`;

// The line that writes the next value through the leader.
export const writeLine = ({ leader, run, event }) =>
	`put ${leader.id} a=${1 + run.ops.filter((op) => op.call <= event).length}`;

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
	// raft_hup() writes to raft's log
	const hasTried = scene.run.events.some(({ k, l }) => k === "tick" && l?.length);
	return hasTried
		? { key: "nodes-wants", steps: steps.slice(1), node }
		: { key, steps: steps.slice(0, 1), node };
}

// One run, which is being recorded.
class Recorder {
	fault = null;
	missing = null;

	constructor(engine, empty, text) {
		this.empty = empty;
		this.cluster = new Cluster(engine, {
			begun() {},
			grown() {},
			fault: (fault) => (this.fault = fault),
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
		const found = !this.missing && missingAt(scene, this.empty);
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
		return this.wait(ELECTION_TIMEOUT_TICKS, ({ leader }) => leader && leader.id !== old?.id)
			? this.scene.leader
			: undefined;
	}

	playback(trial = "") {
		const {
			cluster: {
				engine,
				recording: { raw },
				now,
			},
			empty,
			fault,
			missing,
		} = this;
		return {
			text: engine.text(),
			empty,
			missing,
			trial,
			settled: now,
			update: { ...raw, now, changed: [], ops: [...raw.ops.entries()] },
			fault: fault && {
				kind: fault.kind,
				action: fault.action,
				words: fault.words,
				step: fault.step,
				line: fault.line,
			},
			blamed: raw.failure ? engine.blame() : [],
		};
	}
}

const links = (word, some, others) =>
	some.flatMap((a) => others.flatMap((b) => [`${word} ${a}->${b}`, `${word} ${b}->${a}`]));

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
		const few = [old.id, (old.id % 5) + 1];
		const many = [1, 2, 3, 4, 5].filter((id) => !few.includes(id));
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
	if (!recorder.elect()) {
		if (!recorder.cluster.broken) {
			recorder.missing ??= {
				time: (ELECTION_TIMEOUT_TICKS * TICK) / 2,
				key: "nodes-no-winner",
				steps: [5, 3, 4, 6].map((n) => `Election Step${n}`),
			};
		}
		recorder.wait(TAIL_TICKS);
		return;
	}
	for (const ticks of mayWrite ? [4, 9] : []) {
		recorder.wait(ticks);
		recorder.write();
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
			const other = trial.cluster.broken && trial.playback(name);
			if (other && (other.fault || other.blamed.some((step) => !empty.includes(step))))
			// an empty step is no mistake
			{
				return { ...other, missing: null };
			}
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
