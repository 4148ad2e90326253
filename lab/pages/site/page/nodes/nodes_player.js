// SPDX-License-Identifier: Apache-2.0
// Plays a playback (nodes_runs.js) on the playground's stage, with a headline above it and controls
// below it.
import { el, icon, refill } from "../../../parts/dom.js";
import { readColours, stillness, watchTheme } from "../../../parts/theme.js";
import { say } from "../../../parts/words.js";
import { firstRecording } from "../../../stage/first.js";
import { Headline } from "../../../stage/headline.js";
import { Logs } from "../../../stage/logs.js";
import { ClusterPlayer } from "../../../stage/cluster_player.js";
import { Recording, stoppedAt } from "../../../stage/recording.js";
import { Scene } from "../../../stage/scene.js";
import { Stage } from "../../../stage/stage.js";
import { abilities, explanation } from "./nodes_below.js";
import { textOfRun, writeLine } from "./nodes_runs.js";
import { cueOf, headlineOf, noteOf } from "./nodes_summary.js";

const LEAST = 250; // pixels that the ring needs; a smaller stage is scaled down
const AHEAD = 15000; // thousandths of a tick before its end at which a playback is extended
// Thousandths of a tick: some ten minutes. Each extension runs the whole playback again.
const LONGEST = 600000;

function labelButton(button, word) {
	button.ariaLabel = say(word);
	button.title = say(word);
}

export class NodesPlayer extends ClusterPlayer {
	#steps;
	#on;
	#playback = null;
	#first = null; // the playback before the student's actions
	#resumes = false; // whether time runs when the next playback of this run arrives
	#cheer = null; // the effect of a step that has just passed (nodes_steps.js)
	#known = { passed: [], wrong: null, stale: null, error: "", isNew: true, isBehind: false };
	#celebrates = false; // whether confetti falls at the moment of #cheer

	// steps are those of the course.
	// on: { choose(id), show({ step, line }), act(run, line), extend(run), drop() }
	constructor(steps, on) {
		super(null);
		this.#steps = steps;
		this.#on = on;
		this.cluster.broken = true; // a playback is all there is: this thread has no engine
		this.element = el("div", { class: "nodes" });
		this.sizes = new ResizeObserver(() => this.#resized());
		const visibility = new IntersectionObserver((seen) => {
			this.hold("away", !seen.at(-1).isIntersecting);
		});
		visibility.observe(this.element);
		watchTheme(() => this.#resized());
		this.playing = false; // sleeping nodes are shown until a playback begins
		this.#load(firstRecording(textOfRun()), 0);
		this.build();
	}

	// Makes all elements, in the page's language.
	build() {
		this.headline = new Headline();
		this.headline.element.className = "nodes-headline";
		this.headline.spoken.className = "nodes-spoken";
		const showPlace = () => this.#on.show(this.summary.place);
		this.link = this.#button("link", showPlace, say("nodes-show"));
		this.headline.element.append(this.link);

		this.stage = new Stage(say("nodes-stage"), (place) =>
			this.#switchNode(this.scene.nodes[place]),
		);
		this.stage.element.className = "nodes-ring";
		this.logs = new Logs(() => this.frames.wake());
		this.viewport = el("div", { class: "nodes-viewport" }, this.stage.element);
		this.note = el("p", { class: "nodes-note" });
		this.below = el("div", { class: "nodes-below" });
		this.keys = this.#makeControls();
		this.toolbar = el("div", { class: "nodes-toolbar" }, ...Object.values(this.keys));

		const parts = [this.headline.element, this.viewport, this.note, this.below, this.toolbar];
		this.element.replaceChildren(
			el("div", { class: "nodes-parts" }, parts),
			this.headline.spoken,
		);

		this.sizes.disconnect();
		this.sizes.observe(this.viewport);
		this.sizes.observe(this.logs.scroll);
		this.#resized();
		this.putWords();
	}

	#button(kind, action, ...children) {
		const onclick = () => {
			action();
			this.frames.wake();
		};
		return el("button", { type: "button", class: `nodes-${kind}`, onclick }, ...children);
	}

	#makeControls() {
		const write = () => this.#act(writeLine(this.scene));
		const stopLeader = () => this.#switchNode(this.scene.leader);
		const keys = {
			back: this.#button("key", () => this.#stepTo(-1), icon("back")),
			play: this.#button("key", () => this.#switchPlaying()),
			next: this.#button("key", () => this.#stepTo(1), icon("next")),
			write: this.#button("action", write, icon("pen"), say("nodes-write")),
			stop: this.#button("action", stopLeader, icon("power"), say("nodes-stop")),
			again: this.#button("action", () => this.#again(), say("nodes-again")),
		};
		labelButton(keys.back, "nodes-back");
		labelButton(keys.next, "nodes-next");
		return keys;
	}

	#resized() {
		const { clientWidth: width, clientHeight: height } = this.viewport;
		const side = Math.min(width, height); // 0 while the stage is hidden
		const scale = side > 0 ? Math.min(1, side / LEAST) : 1;
		const colours = readColours();
		Object.assign(this.stage.element.style, {
			width: `${width / scale}px`,
			height: `${height / scale}px`,
			scale,
		});
		this.colours = { ...colours, panel: colours.ground };
		this.stage.resized();
		this.logs.resized();
		this.shown = "";
		this.frames.wake();
	}

	// Takes facts from outside the playback:
	//
	//	passed   the ids of the steps that have passed
	//	wrong    the first step that failed a check of this text, or null
	//	stale    { line } if the editor's text does not compile, else null
	//	error    why the nodes could not be run
	//	isBehind whether the playback has run another text than the editor's
	//	isNew    whether the editor's text is the one that was handed out
	know(facts) {
		Object.assign(this.#known, facts);
		this.frames.wake();
	}

	// ---- playbacks

	#load(recording, end) {
		recording.maySleep = true;
		this.cluster.recording = recording;
		this.cluster.now = end;
		this.halt = end;
		this.shown = "";
		this.worded = -Infinity; // the next frame updates the texts
		this.time = Math.min(this.time, end);
		this.scene = new Scene(recording, this.time);
		this.frames.wake();
	}

	// Plays a playback from shortly before its first interesting moment. passed is the id of a step
	// to show off, or null. celebrates: confetti falls when that step shows. at replaces the first
	// moment.
	begin(
		playback,
		{ passed = null, celebrates = false, isStill = stillness.matches, at = null } = {},
	) {
		const recording = new Recording(playback.update, playback.text);
		const { from, still, cheer } = cueOf(playback, recording.run, passed, this.#steps);
		this.#playback = playback;
		this.#first = playback;
		this.#cheer = cheer;
		this.#celebrates = celebrates && !isStill;
		this.#resumes = false;
		this.time = at ?? (isStill ? still : from);
		this.#load(recording, playback.update.now);
		this.stage.eased.clear();
		this.playing = !isStill && this.#isAwake;
	}

	#change(playback) {
		this.#playback = playback;
		this.#load(new Recording(playback.update, playback.text), playback.update.now);
	}

	// Plays the playback of an action. It has the same past as the present playback.
	goOn(playback) {
		this.#cheer = null;
		this.#change(playback);
		this.playing = this.#resumes || !stillness.matches;
		this.#resumes = false;
	}

	// Takes a longer playback of the same run.
	extend(playback) {
		const { missing, settled } = this.#playback;
		this.#change({ ...playback, missing: missing ?? playback.missing, settled });
		this.playing ||= this.#resumes;
		this.#resumes = false;
	}

	get inView() {
		return { text: this.#playback.text, time: this.time };
	}

	get #isAwake() {
		return Boolean(this.#playback) && !this.#playback.empty.includes(this.#steps[0].marker);
	}

	get #canGrow() {
		if (!this.#isAwake || this.#known.error) return false;
		return !this.#endsBadly && this.halt < LONGEST;
	}

	get #endsBadly() {
		return Boolean(this.#playback?.fault || this.#playback?.update.failure);
	}

	get #isOver() {
		return this.time >= this.halt && !this.#canGrow;
	}

	// ---- what the student can do

	#act(line) {
		this.#resumes ||= this.playing;
		this.playing = false; // until the new playback arrives
		this.#on.act(stoppedAt(this.#playback.text, this.time), line);
	}

	#again() {
		this.#on.drop();
		this.begin(this.#first, { isStill: false });
	}

	#switchNode({ id, isUp, isAsleep }) {
		if (!this.#playback || isAsleep) return;
		this.#act(isUp ? `crash ${id}` : `restart ${id}`);
	}

	#switchPlaying() {
		this.#resumes = false;
		if (this.#isOver) this.#again();
		else this.playing = !this.playing;
	}

	// Goes to the previous or the next event that changes more than a timer.
	#stepTo(way) {
		const { times, quiet } = this.recording.run;
		const isAhead = (time, e) => !quiet[e] && (time - this.time) * way > 0;
		this.playing = false;
		if (way > 0) this.seek(times.find(isAhead) ?? this.halt);
		else this.seek(times.findLast(isAhead) ?? 0);
	}

	// ---- each frame

	frame(real) {
		if (this.stage.width) return super.frame(real);
		this.putWords(); // the stage is hidden
		return Infinity;
	}

	// Asks for more of the run before the playback ends. If the playback ends first, time waits for
	// the rest.
	moveTo(later) {
		super.moveTo(later);
		if (this.#celebrates && !this.#known.isBehind && this.time >= this.#cheer?.time) {
			this.#celebrates = false;
			this.stage.celebrated = performance.now();
		}
		if (this.time < this.halt - AHEAD || !this.#canGrow) return;
		this.#resumes = !this.playing;
		this.#on.extend(stoppedAt(this.#playback.text, this.halt));
	}

	drawBeside() {
		if (this.logs.element.isConnected) this.logs.draw(this.scene, false);
	}

	putWords() {
		const { scene } = this;
		const playback = this.#playback;
		const known = this.#known;
		const facts = { ...known, steps: this.#steps, cheer: this.#cheer };
		const summary = headlineOf(scene, playback, facts);
		this.summary = summary;
		this.headline.show(summary);
		// A screen reader gets the outcome of a run, and not each event.
		if (summary.isOutcome) this.headline.speakWhole(summary);
		this.link.hidden = !summary.place;

		if (this.stage.hinted !== summary.node) this.frames.wake();
		this.stage.hinted = summary.node;
		this.stage.nameButtons();
		for (const button of this.stage.buttons.values()) button.removeAttribute("aria-haspopup");
		this.element.classList.toggle("is-stale", Boolean(known.isBehind && playback));
		this.#putNote(noteOf(playback, known, summary));
		this.#putBelow(summary);
		this.#putControls();
	}

	#putControls() {
		const { scene, keys } = this;
		const playback = this.#playback;
		const isOver = this.#isOver;
		const word = this.playing ? "nodes-pause" : "nodes-play";
		const hasFailed = isOver && this.#endsBadly;
		const canAct = Boolean(scene.leader) && !hasFailed;
		refill(keys.play, word, () => [icon(this.playing ? "pause" : "play")]);
		labelButton(keys.play, word);
		this.toolbar.classList.toggle("is-asleep", !this.#isAwake);
		this.#offer(keys.stop, canAct);
		this.#offer(keys.write, canAct && !playback.empty.includes("Replication Step1"));
		this.#offer(keys.again, isOver && !canAct);
	}

	// Shows or hides a button. The focus stays among the controls.
	#offer(button, isShown) {
		if (!isShown && button === document.activeElement) this.keys.play.focus();
		button.hidden = !isShown;
	}

	#putNote(note) {
		this.note.hidden = !note;
		if (!note) return;
		refill(this.note, JSON.stringify(note), () => {
			if (!note.place) return [note.text, " "];
			const onclick = () => this.#on.show(note.place);
			const props = { type: "button", class: "nodes-link", onclick };
			return [note.text, " ", el("button", props, say("nodes-show"))];
		});
	}

	// Below the ring is the explanation of a failure, or the logs once they can have entries, or
	// else what the nodes can do.
	#putBelow({ hasExplanation }) {
		const { run } = this.recording;
		const { passed } = this.#known;
		const fresh = this.#cheer?.step.id;
		const put = (word, key, make) =>
			refill(this.below, `${word} ${key}`, () => [el("h3", {}, say(word)), make()]);
		if (hasExplanation) {
			const key = JSON.stringify(run.explanation.en);
			put("explanation", key, () => explanation(run, (time) => this.seek(time)));
		} else if (run.ops.length) {
			put("nodes-logs", "", () => this.logs.element);
		} else {
			const word = passed.length ? "nodes-can" : "nodes-will";
			put(word, [passed, fresh], () =>
				abilities(this.#steps, passed, fresh, this.#on.choose),
			);
		}
	}
}
