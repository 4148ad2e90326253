// SPDX-License-Identifier: Apache-2.0
// Plays the playback of a question on a stage that takes no actions: first up to the question, and then the answer.
import { readColours, stillness } from "../../parts/theme.js";
import { say } from "../../parts/words.js";
import { ClusterPlayer } from "../../stage/cluster_player.js";
import { Scene } from "../../stage/scene.js";
import { Stage } from "../../stage/stage.js";
import { QuizLogs } from "./quiz_logs.js";

const LEAD_IN = 2500, ANSWER = 9000; // the most milliseconds that these parts of a playback take
const LEISURELY = 0.7; // ticks a second
const WORDS_ACROSS = 20; // the stage is at least this many times as large as its words

// No time passes in a question's run, so a timer shows only the ticks that the run names.
class PlaybackScene extends Scene {
	clockLeft({ view }) {
		return Math.max(0, 1 - view.e / view.et);
	}

	// The client and the nodes' values appear only in a question about a read.
	get showsData() {
		return this.run.ops.some(({ kind }) => kind === "get");
	}

	client() {
		return this.showsData ? super.client() : null;
	}

	valueOf(node) {
		return this.showsData ? super.valueOf(node) : undefined;
	}
}

// Before the answer, the stage does not show what is committed or applied.
class VeiledScene extends PlaybackScene {
	get showsData() {
		return false;
	}

	describe(node) {
		return `${say("ask-node", node.id)}: ${this.caption(node).text}, ${say("term")} ${node.view.term}`;
	}
}

export class QuizPlayer extends ClusterPlayer {
	// ended() is called when the answer has played. The stage's words grow up to the font size of its element.
	constructor(ended) {
		super(null);
		this.ended = ended;
		this.pace = { speed: 1, pass: (milliseconds) => milliseconds * this.pace.speed };
		this.sizes = new ResizeObserver(() => {
			const { stage } = this;
			stage.resized();
			stage.ring.leastWord = Math.min(Number.parseFloat(getComputedStyle(stage.element).fontSize), stage.width / WORDS_ACROSS, stage.height / WORDS_ACROSS);
			this.frames.wake();
		});
	}

	// Makes the stage and the logs, in the page's language.
	build() {
		this.stage = new Stage(say("ask-stage"), () => {});
		this.stage.element.removeAttribute("id");
		this.logs = new QuizLogs();
		this.sizes.disconnect();
		this.sizes.observe(this.stage.element);
		this.shown = "";
		this.recolour();
	}

	recolour() {
		this.colours = readColours();
		this.frames.wake();
	}

	// Plays the playback of a question up to its moment.
	begin(question, playback) {
		Object.assign(this.cluster, { recording: playback.recording, now: playback.ends });
		Object.assign(this, { question, playback, isVeiled: true, flying: [], shown: "" });
		this.stage.eased.clear();
		this.playPart(stillness.matches ? playback.asks : 0, playback.asks, LEAD_IN);
	}

	playAnswer() {
		Object.assign(this, { isVeiled: false, shown: "" });
		this.playPart(this.playback.asks, this.playback.ends, ANSWER);
	}

	playPart(from, to, longest) {
		Object.assign(this, { time: from, halt: to, playing: from < to, stepped: performance.now() });
		this.pace.speed = Math.max(LEISURELY, (to - from) / longest);
		this.scene = this.sceneAt(from);
		this.drawBeside();
		this.frames.wake();
	}

	// Goes to the end of the part that is playing.
	skip() {
		Object.assign(this, { time: this.halt, playing: false });
		this.frames.wake();
	}

	sceneAt(time) {
		return new (this.isVeiled ? VeiledScene : PlaybackScene)(this.recording, time);
	}

	drawBeside() {
		if (this.isVeiled)
			this.logs.showGiven(this.question);
		else
			this.logs.showScene(this.question, this.scene, this.playback.asks);
	}

	putWords() {
		this.stage.nameButtons();
		for (const button of this.stage.buttons.values()) // a node can be read here, but not pressed
			Object.assign(button, { disabled: true, role: "img", ariaHasPopup: null });
		this.stage.element.toggleAttribute("data-rests", !this.playing);
		if (!this.isVeiled && !this.playing)
			this.ended();
	}
}
