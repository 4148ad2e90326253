// @ts-check
// SPDX-License-Identifier: Apache-2.0
// The cluster at the site's front door. It opens with a leader that copies a client's writes, and
// a click stops or starts a node.
import { stillness } from "../../../parts/theme.js";
import { say } from "../../../parts/words.js";
import { writeLines } from "../input/actions.js";
import { endedSince } from "./tour_plan.js";
import { TourScene } from "./tour_scene.js";

/** @typedef {import("../../../stage/scene.js").Scene} Scene */

const WELCOME_WRITE_TICKS = 1; // from one write to the next
export const MOST_WELCOME_WRITES = 99; // then the run begins again

// With this seed, one follower times out well before the others, in the next two elections.
export const WELCOME_RUN = `set voters 5
set election-tick 5
set seed 14
live
0.000 campaign 1
2.000 put 1 a=1
4.000 put 1 a=2
6.000 put 1 a=3
6.100 stop
`;

const WELCOME_STEP = {
	begins: 0,
	ends: Infinity,
	features: ["logs", "names", "roles", "ballots"],
	messages: ["MsgVote", "MsgVoteResp", "MsgApp"],
};

export class WelcomeScene extends TourScene {
	/**
	 * @param {import("../../../stage/recording.js").Recording} recording
	 * @param {number} time
	 */
	constructor(recording, time) {
		super(recording, time, WELCOME_STEP);
	}

	/**
	 * Timers and links appear while they decide something.
	 * @param {string} feature
	 */
	shows(feature) {
		if (feature === "timers") return !this.leader;
		if (feature === "links") return this.cut.size > 0;
		return super.shows(feature);
	}

	// With reduced motion, the last write stays in sight as arrows.
	arrows() {
		if (!stillness.matches || !this.leader || this.flying().length) return [];
		const asked = this.run.times?.[this.run.ops?.at(-1).call];
		const copies = endedSince(this, asked, "MsgApp");
		return copies.filter(
			(/** @type {{from: number}} */ m) => m.from === this.leader.place && this.matters(m),
		);
	}
}

/**
 * The client's next write, if it is due.
 * @param {Scene} scene
 * @returns {string[]}
 */
export function welcomeWrites(scene) {
	if (!scene.leader || scene.waiting()) return [];
	const last = scene.run.ops?.at(-1);
	return scene.ticksSince(last.call) < WELCOME_WRITE_TICKS ? [] : writeLines(scene);
}

/** @param {Scene} scene */
function welcomeState({ canElect, leader, nodes }) {
	if (!canElect) return "few";
	if (!leader) return "elects";
	return nodes.every((/** @type {{isUp: boolean}} */ node) => node.isUp) ? "leads" : "goes-on";
}

/**
 * Describes the cluster, and suggests an action.
 * @param {Scene} scene
 */
export function welcomeHeadline(scene) {
	const key = `welcome-${welcomeState(scene)}`;
	const id = scene.leader?.id;
	return { tone: "none", title: say(key, id), reason: say(`${key}-try`, id) };
}
