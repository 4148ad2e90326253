// @ts-check
// SPDX-License-Identifier: Apache-2.0
// A player's attempt at a mission: when time stops, what the headline says, and how far Undo goes
// back. It uses no elements, so the tests can play missions without a browser.
import { inLanguage, say } from "../../../parts/words.js";
import { summarize } from "../../../stage/summary.js";

export class Attempt {
	/** @type {any} the catalogue's entry, or null outside a mission */
	mission = null;
	/** @type {any} as in lab/runs/missions/README.md */
	state = null;
	#cluster;
	/** @type {{text: string, time: number} | null} the run up to its latest turn */
	#atTurn = null;

	/** @param {any} cluster */
	constructor(cluster) {
		this.#cluster = cluster;
	}

	/**
	 * Takes the state that the engine has reported.
	 * @param {any} mission
	 * @param {any} state
	 * @returns {boolean} whether time must stop
	 */
	update(mission, state) {
		const before = mission === this.mission ? this.state : null;
		this.mission = mission;
		this.state = state;
		if (!mission || !state || !before) return false;

		const isNew = (/** @type {string} */ name) => state[name] && state[name] !== before[name];
		if (isNew("turn")) {
			const { engine, now } = this.#cluster;
			this.#atTurn = { text: engine.text(), time: now };
		}
		if (["turn", "deadEnd", "done"].some(isNew)) return true;
		return Boolean(mission.slow) && state.reached > before.reached;
	}

	/** @param {string} line an action, such as "crash 2" */
	allows(line) {
		const [word] = line.split(" ");
		return this.state?.hands?.includes(word) ?? true;
	}

	// Undoes the last action. At a dead end, it goes back to the latest turn, or else undoes as many
	// actions as it must. Returns the moment to show, or undefined if there is nothing to undo.
	undo() {
		const cluster = this.#cluster;
		if (!this.state?.deadEnd) return cluster.undo();

		const turn = this.#atTurn;
		const actionsOfTurn = turn?.text.replace(/\S+ stop\n$/, "");
		if (turn && cluster.engine.text().startsWith(actionsOfTurn)) {
			const isEarlier = (/** @type {any} */ one) => one.text.length < turn.text.length;
			cluster.done = [...cluster.done.filter(isEarlier), turn];
		}
		let time = cluster.undo();
		while (this.state?.deadEnd && cluster.done.length) time = cluster.undo();
		return time;
	}

	/**
	 * The mission's own headline for this scene, or null.
	 * @param {any} scene
	 * @param {boolean} isPlaying
	 */
	headline(scene, isPlaying) {
		if (!this.mission || !this.state) return null;
		const { deadEnd, turn, doneAt } = this.state;
		const time = Math.floor(scene.time);
		if (time === doneAt) return this.outcome(scene.run);
		if (time < this.#cluster.now) return null;
		if (deadEnd) {
			// After a reload, or from a link, a run has no actions to undo.
			const advice = this.#cluster.done.length ? "dead-end" : "dead-end-again";
			return this.#headline(deadEnd, "bad", advice);
		}
		return turn && !isPlaying ? this.#headline(turn, "vote", "your-turn") : null;
	}

	/**
	 * The headline of a mission that is won, or null if the usual headline shows its lesson.
	 * @param {any} run
	 */
	outcome(run) {
		if (!this.state?.done || !this.mission?.headlines.done) return null;
		const { title, reason } = this.mission.headlines.done;
		const hasValue = (/** @type {any} */ op) =>
			op.kind === "get" && run.times[op.ret] === this.state.doneAt;
		const read = run.ops.findLast(hasValue);
		const value = read ? `${read.key}=${read.value || "–"}` : "";
		return {
			tone: this.mission.bug ? "bad" : "vote",
			title: inLanguage(title).replace("{read}", value),
			reason: inLanguage(reason),
		};
	}

	/**
	 * @param {string} name
	 * @param {string} tone
	 * @param {string} advice the key of a text around the reason
	 */
	#headline(name, tone, advice) {
		const { title, reason } = this.mission.headlines[name];
		return { tone, title: inLanguage(title), reason: say(advice, inLanguage(reason)) };
	}

	/**
	 * The usual headline. Its reason states a rule of Raft, which a bug may have removed.
	 * @param {any} scene
	 */
	summary(scene) {
		const headline = summarize(scene);
		return this.mission?.bug ? { ...headline, reason: "" } : headline;
	}
}
