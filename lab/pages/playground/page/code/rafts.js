// SPDX-License-Identifier: Apache-2.0
// Chooses the raft.c that runs: the player's own, the finished one, or one with a mistake.
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";
import { bugAnswer, bugModule, finishedModule, hasBugs, isBug } from "./bugs.js";
import { Engine, packedModule } from "../../../stage/engine.js";
import { blanks } from "../../../stage/missing.js";
import { missionName } from "../../../stage/recording.js";

const OWN = "raft";
const FINISHED = "finished";

function moduleOf(name) {
	if (name === OWN) return packedModule(OWN);
	if (name === FINISHED) return finishedModule();
	return bugModule(name);
}

export class Rafts {
	constructor() {
		this.engines = new Map();
		this.name = "";
		// The raft.c for all runs except the bugs. The site's own page has only the finished one.
		this.chosen = blanks.path && !blanks.text ? FINISHED : OWN;
	}

	// name: a bug's name, or "raft".
	async use(name) {
		const wanted = name === OWN ? this.chosen : name;
		if (!this.engines.has(wanted)) {
			const engine = await Engine.load(await moduleOf(wanted));
			engine.begin(""); // from now on, the engine can be asked for its run
			this.engines.set(wanted, engine);
		}
		this.name = wanted;
		blanks.atWork = wanted === OWN;
		this.engine = this.engines.get(wanted);
	}

	// Switches to the raft.c that a run needs. The text of a bug's run names the bug.
	useFor(text) {
		const mission = missionName(text);
		if (isBug(mission)) return this.use(mission);
		const isTour = /^# tour$/m.test(text);
		const needsFinished = isTour && blanks.empty.length > 0;
		return this.use(needsFinished && hasBugs ? FINISHED : OWN);
	}

	// The tour needs a raft.c with all steps filled in.
	get canTour() {
		return !blanks.empty.length || hasBugs;
	}

	// Returns the steps at fault for a broken promise, if the module can identify them, or else the
	// empty steps.
	blame() {
		if (this.name !== OWN) return [];
		const steps = this.engine.blame?.() ?? [];
		return steps.length ? steps : blanks.empty;
	}

	// The mistake in the raft.c of a bug.
	async answer(mission) {
		return mission.bug ? bugAnswer(mission.name) : null;
	}

	// Lets a student switch to a raft.c with all steps correct. on() is called after a switch.
	chooser(on) {
		const own = "raft/raft.c";
		const { length } = blanks.empty;
		if (!blanks.student || !hasBugs) return el("span", { class: "whose" }, blanks.text && own);

		const option = (name, text) =>
			el("option", { value: name, selected: name === this.chosen }, text);
		const ownLabel = length ? `${own} · ${say("still-empty", length)}` : own;
		const options = [option(OWN, ownLabel), option(FINISHED, say("finished-raft"))];
		const select = el("select", { id: "whose", "aria-label": say("whose") }, options);
		select.addEventListener("change", () => {
			this.chosen = select.value;
			on();
		});
		return el("span", { class: "whose" }, select);
	}
}
