// SPDX-License-Identifier: Apache-2.0
// The player of a simulated cluster on the stage. Time runs, is stopped, or moves event by event.
// After the last recorded event, the cluster continues to run.
import { Player } from "../parts/player.js";
import { languageName } from "../parts/words.js";
import { stillness } from "../parts/theme.js";
import { Cluster } from "./cluster.js";
import { Pace } from "./pace.js";
import { Scene } from "./scene.js";

const GLIDE = 260; // milliseconds for a step of one event, forward or back
const STILL_STEP = 900; // milliseconds between events with reduced motion

// A subclass provides stage and colours, and these methods: drawBeside(isNew), putWords(), and the
// callbacks of Cluster, which are begun(recording), grown(recording, update) and showFault(fault).
export class ClusterPlayer extends Player {
	constructor(engine) {
		super();
		this.flying = [];
		this.steps = []; // the step of one event that is being animated, if any
		this.stepped = 0; // the real time of the last step with reduced motion
		this.halt = Infinity; // the moment at which time stops
		this.pace = new Pace();
		this.cluster = new Cluster(engine, {
			begun: (recording) => this.begun(recording),
			grown: (recording, update) => this.grown(recording, update),
			fault: (fault) => this.showFault(fault),
		});
	}

	get now() {
		return this.cluster.now;
	}

	get recording() {
		return this.cluster.recording;
	}

	// Time is also stopped if no node runs and no message is in flight.
	get stands() {
		if (super.stands) return true;
		if (this.time < this.now) return false;
		const { scene } = this;
		const isRunning = scene.nodes.some((node) => node.isSeen && node.isUp && !node.isPaused);
		return !isRunning && !this.flying.length && !scene.lost(1).length;
	}

	seek(time) {
		super.seek(time);
		this.steps = [];
	}

	// Moves one event forward or back.
	step(way) {
		const from = this.steps[0]?.to ?? this.time;
		this.playing = false;
		const to = way > 0 ? this.#reachNextEvent(from) : this.#previousEventTime(from);
		this.steps = [{ from: this.time, to, since: performance.now() }];
		this.frames.wake();
	}

	// Returns the time of the next event. After the last recorded event, the cluster runs one more.
	#reachNextEvent(from) {
		const recorded = this.recording.run.times.find((time) => time > from);
		if (recorded !== undefined) return recorded;
		this.runNextEvent();
		return this.now;
	}

	runNextEvent() {
		this.cluster.step();
	}

	#previousEventTime(from) {
		return this.recording.run.times.findLast((time) => time < from) ?? 0;
	}

	move(real, passed) {
		const [step] = this.steps;
		if (step) {
			const share = stillness.matches ? 1 : Math.min(1, (real - step.since) / GLIDE);
			this.time = step.from + (step.to - step.from) * share;
			if (share === 1) this.steps = [];
		} else if (!this.stands) {
			if (stillness.matches) this.moveStill(real);
			else this.moveTo(this.time + this.pace.pass(passed, this.scene, this.flying));
		}
	}

	// Runs the cluster until that moment. Returns: the moment that was reached.
	advance(time) {
		this.cluster.advance(time);
		return time;
	}

	moveTo(later) {
		let time = Math.min(later, this.halt);
		if (time > this.now) time = this.advance(time);
		this.time = this.cluster.broken ? Math.min(time, this.now) : time;
		this.playing &&= this.time < this.halt;
	}

	// With reduced motion, messages are not animated. Each event is shown for a while instead.
	moveStill(real) {
		if (real - this.stepped < STILL_STEP / this.pace.speed) return;
		this.stepped = real;
		const { run } = this.recording;
		const next = run.times.findIndex((time, e) => time > this.time && !run.quiet[e]);
		this.moveTo(next < 0 ? this.time + run.tick / 2 : run.times[next]);
	}

	sceneAt(time) {
		return new Scene(this.recording, time);
	}

	frame(real) {
		// without a scene, the page is not ready yet
		return this.scene ? super.frame(real) : Infinity;
	}

	draw() {
		const { stands } = this;
		const key = [
			stands,
			this.time,
			this.recording.version,
			this.now,
			this.colours.panel,
			languageName(),
			this.stage.cacheKey,
		].join();
		const isNew = this.shown !== key || this.stage.moves;
		if (isNew) {
			this.shown = key;
			this.scene = this.sceneAt(this.time);
			this.flying = this.stage.draw(this.scene, this.colours, stillness.matches, stands);
		}
		this.drawBeside(isNew);

		const goesOn = this.stage.moves || this.steps.length > 0 || !stands;
		if (!goesOn) return Infinity;
		if (stillness.matches && !this.steps.length) return STILL_STEP / this.pace.speed;
		return 0;
	}

	// Shows a cluster that is not running yet.
	show(recording) {
		this.cluster.recording = recording;
		this.scene = new Scene(recording, 0);
		this.flying = [];
		this.hold("first", true);
		this.frame(performance.now());
	}
}
