// SPDX-License-Identifier: Apache-2.0
// Plays a mission without a browser, with the page's own menus, pace, stops and headlines.
// lab/runs/missions/README.md describes the moves. The first argument of node is a folder with the
// page's files.
import { join } from "node:path";
import { pathToFileURL } from "node:url";

globalThis.navigator ??= { language: "en" };
export const load = (name) => import(pathToFileURL(join(process.argv[2], "lab/pages", name)));
const { say } = await load("parts/words.js");
const { Cluster } = await load("stage/cluster.js");
const { Pace } = await load("stage/pace.js");
const { Scene } = await load("stage/scene.js");
const { Attempt } = await load("playground/page/missions/attempt.js");
const actions = await load("playground/page/input/actions.js");
await load("playground/page/play_words.js");

const FRAME_MS = 100;

export const labelOf = ({ word, values = [] }) => say(word, ...values);

export class MissionPlayer {
	isPlaying = true;
	pace = new Pace();

	constructor(engine, mission, text = mission.begin) {
		this.cluster = new Cluster(engine, {
			begun() {},
			grown: (_, update) => {
				const mustStop = this.attempt.update(mission, update.missions);
				if (mustStop) this.isPlaying = false;
			},
			fault(fault) {
				throw fault;
			},
		});
		this.attempt = new Attempt(this.cluster);
		this.cluster.begin(text);
	}

	get scene() {
		return new Scene(this.cluster.recording, this.cluster.now);
	}

	get headline() {
		const { attempt, scene } = this;
		const { title, reason } = attempt.headline(scene, this.isPlaying) ?? attempt.summary(scene);
		return `${title}. ${reason}`;
	}

	// The headline, the nodes, the client and the progress, each on a line.
	get shown() {
		const { scene } = this;
		const nodes = scene.nodes.map((node) => scene.describe(node));
		const stage = `stage ${this.attempt.state.reached}`;
		const time = this.isPlaying ? "time runs" : "time stops";
		return [this.headline, ...nodes, scene.client().state, stage, time].join("\n");
	}

	// Lets so many seconds of a person's time pass, or fewer if time stops or isEnough() is true.
	wait(seconds, isEnough = () => false) {
		for (let passed = 0; passed < 1000 * seconds; passed += FRAME_MS) {
			if (!this.isPlaying || isEnough()) return;
			const { scene } = this;
			this.cluster.advance(
				scene.time + this.pace.pass(FRAME_MS, scene, scene.flying()),
				true,
			);
		}
	}

	// The menu of a node ("2") or of a link ("1-3").
	menu(target) {
		const places = target.split("-").map((id) => id - 1);
		if (places.length > 1) return actions.linkActions(this.scene, places);
		return actions.nodeActions(this.scene, places[0]);
	}

	// Presses a button, or an item of a menu. Throws if the page does not offer it now.
	press(move) {
		const [, target, label] = /^(?:([\d-]+) )?(.*)$/.exec(move);
		if (target) {
			const action = this.menu(target).find((one) => labelOf(one) === label);
			if (!action) throw new Error("the menu has no such item");
			if (action.reason) throw new Error(action.reason);
			this.#act(action.lines);
		} else if (label === say(this.isPlaying ? "time-off" : "time-on")) {
			this.isPlaying = !this.isPlaying;
		} else if (label === say("write")) {
			this.#act(actions.writeLines(this.scene));
		} else if (label === say("heal-all")) {
			this.#act(actions.healLines(this.scene));
		} else if (label === say("undo")) {
			this.attempt.undo();
			this.isPlaying = false;
		} else if (label === say("again")) {
			this.cluster.begin(this.attempt.mission.begin);
			this.cluster.done = [];
			this.isPlaying = true;
		} else {
			throw new Error("there is no such button");
		}
	}

	#act(lines) {
		const refusal = this.cluster.intervene(lines, this.cluster.now);
		if (refusal) throw new Error(say(refusal));
	}
}
