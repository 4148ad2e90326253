// SPDX-License-Identifier: Apache-2.0
// Limits the length of a run, which would otherwise use up all memory. An unattended page starts a
// new run at the limit. If somebody is playing, the run may be half as long again. Undo brings the
// old run back.
import { say } from "../../../parts/words.js";
import { readText } from "../../../stage/recording.js";

const MOST_EVENTS = 150000; // some 100 MB, half an hour at the highest speed
const IN_USE = 300000; // milliseconds without input after which the page counts as unattended

const MOST_EVENTS_IN_USE = 1.5 * MOST_EVENTS;
const RUN_SEEDS = 1e9;

function withNextSeed(line) {
	const [, seed] = /^set seed (\d+)$/.exec(line) ?? [];
	if (seed === undefined) return line;
	const next = (Number(seed) + 1) % RUN_SEEDS;
	return `set seed ${next}`;
}

export class LongRun {
	constructor(game) {
		this.game = game;
		this.used = -Infinity;
		this.begins = false;
	}

	// Records that the page is in use.
	use() {
		this.used = performance.now();
	}

	// Called while time runs.
	watch() {
		if (this.begins) return;
		const isUnattended = performance.now() - this.used > IN_USE;
		const limit = isUnattended ? MOST_EVENTS : MOST_EVENTS_IN_USE;
		if (this.game.recording.run.count > limit) this.renew();
	}

	async renew() {
		const { game } = this;
		const { cluster, missions } = game;
		const { engine } = cluster;
		const before = { text: engine.text(), time: game.now };
		const next = readText(before.text).head.map(withNextSeed);

		this.begins = true;
		await game.begin(missions.current?.begin ?? `${next.join("\n")}\n`);
		this.begins = false;
		cluster.done = cluster.engine === engine ? [before] : [];
		game.toast.show(say("renewed"));
	}
}
