// @ts-check
// SPDX-License-Identifier: Apache-2.0
// Plays the harm of a student's rule, sentence by sentence: the stage, the logs and the sentence.
import { el, refill } from "../../../parts/dom.js";
import { indexesFrom, logLegend, logOfRun, logTable, stylesIn } from "../../../parts/log_table.js";
import { showPlaying } from "../../../parts/widgets.js";
import { languageName, say } from "../../../parts/words.js";
import { ballotsOf } from "../../../counterexamples/page/evidence.js";
import { RulePlayer } from "../../../counterexamples/page/rule_player.js";

/**
 * The course's page/stage.py makes a Harm.
 * @typedef {{text: string, code: string}} Sentence
 * @typedef {{sentences: Sentence[], drawing: string[], run: any}} Harm
 */

const CHINESE_WORD = /\p{Script=Han}{2}/gu;

/** @param {Sentence} sentence */
export function drawSentence({ text, code }) {
	return [el("span", {}, text), code && el("code", {}, code)];
}

/**
 * The logs, as wide as they will become. A run without writes shows its votes instead.
 * @param {any} scene
 */
function evidenceOf(scene) {
	const last = Math.max(...scene.run.after.map((/** @type {any} */ view) => view.last));
	if (!last) return ballotsOf(scene);

	const indexes = indexesFrom(1, last);
	// The sentences say which node has committed an entry, so each log shows its own commit index.
	const logOf = (/** @type {any} */ { place }) =>
		logOfRun(scene.run, place, scene.event, indexes);
	const table = logTable(scene.nodes.map(logOf), indexes);
	table.style.setProperty("--columns", String(last));
	return [table, logLegend(stylesIn(table))];
}

export class HarmPlayer extends RulePlayer {
	/** @type {Sentence[]} */
	#sentences = [];
	#loads = 0;
	#stepShown;

	/** @param {(step: number) => void} stepShown is called with each frame's step */
	constructor(stepShown) {
		super(() => {});
		this.#stepShown = stepShown;
	}

	/** @param {Harm} harm */
	loadHarm({ sentences, run }) {
		this.#sentences = [{ text: say("harm-begins"), code: "" }, ...sentences];
		this.#loads++;
		// timing.js leaves time to read, by the number of words.
		const captions = this.#sentences.map(({ text, code }) => [
			`${text.replace(CHINESE_WORD, "$& ")} ${code}`,
		]);
		this.load({ off: { ...run, captions } }, false);
	}

	/** @param {number} step */
	#captionParts(step) {
		const sentence = this.#sentences[step];
		const count = this.#sentences.length - 1;
		const where = step > 0 && el("h2", {}, say("rule-step", step, count));
		return [where, el("p", {}, drawSentence(sentence))].filter(Boolean);
	}

	putWords() {
		const { step, scene } = /** @type {any} */ (this);
		const key = [this.#loads, step, languageName()].join();
		refill(this.evidence, `${key} ${scene.event}`, () => evidenceOf(scene));
		refill(this.caption, key, () => this.#captionParts(step));

		const isMarked = Boolean(this.#sentences[step].code);
		this.caption.dataset.tone = isMarked || this.isAtResult ? "bad" : "";
		const described = scene.nodes.map((/** @type {any} */ node) => scene.describe(node));
		this.stage.element.ariaLabel = described.join(". ");
		showPlaying(this.playButton, this.playing);
		this.#stepShown(step);
	}
}
