// SPDX-License-Identifier: Apache-2.0
// Plays the playback of a question on a stage that takes no actions: first up to the question, and
// then the answer.
import { readColours, stillness } from "../../../parts/theme.js";
import { say } from "../../../parts/words.js";
import { ClusterPlayer } from "../../../stage/cluster_player.js";
import { Scene } from "../../../stage/scene.js";
import { Stage } from "../../../stage/stage.js";
import { QuizLogs } from "./quiz_logs.js";
import { isolatedOf, messagesOf, subjectOf } from "./quiz_text.js";

const LEAD_IN = 2500; // the most milliseconds that a playback takes up to the question
const ANSWER = 9000; // the most milliseconds that the answer takes
const LEISURELY = 0.7; // ticks a second
const WORDS_ACROSS = 15; // the stage is at least this many times as large as its words

// No time passes in a question's run, so a timer shows only the ticks that the run names.
class PlaybackScene extends Scene {
	// subject is the id of the node that the question describes, and isolated that of a node
	// without links. numbers has the number of each message's event.
	constructor(recording, time, { subject, isolated, numbers }) {
		super(recording, time);
		this.subject = subject;
		this.isolated = isolated;
		this.numbers = numbers;
	}

	isCut(a, b) {
		return super.isCut(a, b) || [a, b].includes(this.run.placeOf.get(this.isolated));
	}

	// Numbered messages on the same link keep a distance.
	flying() {
		return super.flying().map((one) => {
			const link = [...this.numbers.keys()].filter(({ from }) => from === one.m.from);
			const rank = link.indexOf(one.m);
			if (link.length < 2 || rank < 0) return one;
			const share = one.share ** (0.6 + 0.7 * rank);
			const stillShare = 0.7 * 0.55 ** rank;
			return { ...one, share, stillShare };
		});
	}

	matters(m) {
		return this.numbers.has(m) || super.matters(m);
	}

	wordOf(m) {
		return this.numbers.has(m) ? `(${this.numbers.get(m)})` : super.wordOf(m);
	}

	// Other followers get no caption. Their colour shows their role, and large words need room.
	caption(node) {
		const caption = super.caption(node);
		const isOtherFollower = caption.text === say("role-F") && node.id !== this.subject;
		return isOtherFollower ? { text: "" } : caption;
	}

	// A rival's votes are not part of the question.
	ballotsOf(node) {
		const isRival = this.subject && node.id !== this.subject;
		return isRival ? null : super.ballotsOf(node);
	}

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
		const role = this.caption(node).text || say("role-F");
		return `${say("ask-node", node.id)}: ${role}, ${say("term")} ${node.view.term}`;
	}
}

// The messages that are the question's numbered events: a Map of message to number. It is empty if
// they are not clear.
function numberedMessages(question, { recording: { run }, asks }) {
	const named = messagesOf(question);
	const arriving = run.messages
		.filter((m) => run.ids[m.to] === subjectOf(question) && m.from !== m.to && m.arrived > asks)
		.sort((a, b) => a.end - b.end);
	const isClear =
		named.length === arriving.length &&
		named.every(({ from }, i) => from === run.ids[arriving[i].from]);
	if (!isClear) return new Map();
	return new Map(arriving.map((m, i) => [m, named[i].number]));
}

export class QuizPlayer extends ClusterPlayer {
	// ended() is called when the answer has played. The stage's words grow up to the font size of
	// its element.
	constructor(ended) {
		super(null);
		this.ended = ended;
		this.pace = { speed: 1, pass: (milliseconds) => milliseconds * this.pace.speed };
		this.sizes = new ResizeObserver(() => {
			const { stage } = this;
			stage.resized();
			stage.ring.leastWord = Math.min(
				Number.parseFloat(getComputedStyle(stage.element).fontSize),
				stage.width / WORDS_ACROSS,
				stage.height / WORDS_ACROSS,
			);
			this.frames.wake();
		});
	}

	// Makes the stage and the logs, in the page's language.
	build() {
		this.stage = new Stage(say("ask-stage"), () => {});
		this.stage.element.removeAttribute("id");
		this.stage.keepWords(true);
		this.stage.takeShortcuts();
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

	// Plays the playback of a question up to its moment. isStill: only that moment is shown.
	begin(question, playback, isStill = stillness.matches) {
		this.marks = {
			subject: subjectOf(question),
			isolated: isolatedOf(question),
			numbers: numberedMessages(question, playback),
		};
		this.stage.hinted = playback.recording.run.placeOf.get(this.marks.subject);
		this.cluster.recording = playback.recording;
		this.cluster.now = playback.ends;
		this.question = question;
		this.playback = playback;
		this.isVeiled = true;
		this.flying = [];
		this.shown = "";
		this.stage.eased.clear();
		this.playPart(isStill ? playback.asks : 0, playback.asks, LEAD_IN);
	}

	playAnswer() {
		this.isVeiled = false;
		this.shown = "";
		this.playPart(this.playback.asks, this.playback.ends, ANSWER);
	}

	playPart(from, to, longest) {
		this.time = from;
		this.halt = to;
		this.playing = from < to;
		this.stepped = performance.now();
		this.pace.speed = Math.max(LEISURELY, (to - from) / longest);
		this.scene = this.sceneAt(from);
		this.drawBeside();
		this.frames.wake();
	}

	// Goes to the end of the part that is playing.
	skip() {
		this.time = this.halt;
		this.playing = false;
		this.frames.wake();
	}

	sceneAt(time) {
		if (this.isVeiled) return new VeiledScene(this.recording, time, this.marks);
		return new PlaybackScene(this.recording, time, this.marks);
	}

	drawBeside() {
		if (this.isVeiled) this.logs.showGiven(this.question);
		else this.logs.showScene(this.question, this.scene, this.playback.asks);
	}

	putWords() {
		this.stage.nameButtons();
		for (const button of this.stage.buttons.values()) {
			// a node can be read here, but not pressed
			button.disabled = true;
			button.ariaHasPopup = null;
		}
		this.stage.element.toggleAttribute("data-rests", !this.playing);
		if (!this.isVeiled && !this.playing) this.ended();
	}
}
