// SPDX-License-Identifier: Apache-2.0
// Plays one run of a rule, step by step: the stage, the tables beside it, the caption and the
// controls.
import { el, iconButton, refill, setText } from "../../parts/dom.js";
import { Player } from "../../parts/player.js";
import { readColours, stillness, watchTheme } from "../../parts/theme.js";
import { showPlaying, timeButtons } from "../../parts/widgets.js";
import { inLanguage, languageName, say } from "../../parts/words.js";
import { Stage } from "../../stage/stage.js";
import { ballotsOf, logsOf } from "./evidence.js";
import { RuleScene } from "./rule_scene.js";
import { timed } from "./timing.js";

// A stage that is only a picture.
class Picture extends Stage {
	placeButtons() {}
}

export class RulePlayer extends Player {
	// stepped(step) is called when the user chooses a step, and with undefined when the run plays
	// on by itself.
	constructor(stepped) {
		super();
		this.stepped = stepped;
		this.stage = new Picture("");
		this.stage.keepWords(true);
		this.colours = readColours();
		this.evidence = el("div", { class: "evidence" });
		this.caption = el("section", { class: "caption", id: "caption" });
		this.spoken = el("p", { class: "unseen", role: "status" }); // the caption, as one text
		this.stage.element.role = "img";
		this.stage.element.tabIndex = 0;

		const onResize = () => {
			this.stage.resized();
			this.frames.wake();
		};
		new ResizeObserver(onResize).observe(this.stage.element);

		watchTheme(() => {
			this.colours = readColours();
			this.frames.wake();
		});

		const holdIfAway = (seen) => this.hold("away", !seen.at(-1).isIntersecting);
		new IntersectionObserver(holdIfAway, { threshold: 0.5 }).observe(this.stage.element);
	}

	load(rule, isOn) {
		this.rule = rule;
		this.isOn = isOn;
		this.run = isOn ? rule.on : rule.off;

		const { steps, recording } = timed(this.run);
		this.steps = steps;
		this.recording = recording;
	}

	// The controls for the loaded run, in the page's language.
	controls() {
		const buttons = timeButtons(
			(way) => this.choose(this.step + way),
			() => this.toggle(),
		);
		const count = this.steps.length;
		this.playButton = buttons.querySelector("#play");
		this.playButton.ariaLabel = "";
		this.dots = this.steps.map((_, i) =>
			el("button", {
				type: "button",
				"aria-label": say("rule-step", i + 1, count),
				onclick: () => this.choose(i),
			}),
		);
		return [
			iconButton("first", say("rule-replay"), () => this.replay(), { id: "replay" }),
			buttons,
			el("div", { class: "dots" }, this.dots),
		];
	}

	get step() {
		return this.steps.findIndex(({ to }) => this.time <= to);
	}

	get isAtResult() {
		return this.step === this.steps.length - 1;
	}

	// Plays from the beginning of one step to the end of another. With reduced motion, each step is
	// a still picture.
	play(first, last = this.steps.length - 1) {
		this.time = this.steps[first].from;
		this.halt = this.steps[last].to;
		this.playing = true;
		this.last = undefined; // the time since the last frame does not count
		this.frames.wake();
	}

	// Shows the end of a step, and stays there.
	rest(step) {
		const nearest = Math.max(0, Math.min(this.steps.length - 1, step));
		this.time = this.steps[nearest].to;
		this.playing = false;
		this.frames.wake();
	}

	choose(step) {
		const isNext = step === this.step + 1 && step < this.steps.length;
		if (isNext && !stillness.matches) {
			this.play(step, step);
		} else {
			this.rest(step);
		}
		this.stepped(this.step);
	}

	replay() {
		this.play(0);
		this.stepped();
	}

	toggle() {
		if (this.playing) {
			this.playing = false;
			this.frames.wake();
		} else if (this.isAtResult) {
			this.replay();
		} else {
			this.playing = true;
			this.halt = this.steps.at(-1).to;
			this.frames.wake();
			this.stepped();
		}
	}

	move(real, passed) {
		if (this.stands) return;
		this.time = Math.min(this.halt, this.time + passed);
		this.playing = this.time < this.halt;
	}

	frame(real) {
		this.worded = -Infinity; // the words change with the picture
		if (!this.steps || !this.stage.element.isConnected) return Infinity;
		return super.frame(real);
	}

	draw() {
		const step = this.steps[this.step];
		const rests = stillness.matches || (!this.playing && this.time === step.to);
		const time = rests ? step.to : this.time;
		const harm = this.isAtResult ? this.run.harm : null;
		this.scene = new RuleScene(this.recording, time, step, rests, harm);

		if (this.stage.width) this.stage.draw(this.scene, this.colours, false, this.stands);
		return this.stands && !this.stage.moves ? Infinity : 0;
	}

	#captionParts() {
		const { rule, run, step } = this;
		const text = el("p", {}, inLanguage(run.captions[step]));
		if (!this.isAtResult) {
			return [el("h2", {}, say("rule-step", step + 1, this.steps.length)), text];
		}
		if (!run.harm) return [el("h2", {}, say("harm-none")), text];

		text.append(" ", el("span", { class: "promise" }, say("breaks", say(rule.promise))));
		return [el("h2", {}, say(`harm-${run.harm.kind}`)), text];
	}

	get #tone() {
		if (!this.isAtResult) return "";
		return this.run.harm ? "bad" : "good";
	}

	putWords() {
		const { rule, run, step, scene } = this;
		const key = [rule.name, this.isOn, step, languageName()].join();
		refill(this.evidence, `${key} ${scene.event}`, () =>
			run.ops.length ? logsOf(scene, rule) : ballotsOf(scene),
		);
		refill(this.caption, key, () => this.#captionParts());
		const sentences = [...this.caption.children].map((part) => part.textContent);
		setText(this.spoken, sentences.join(". "));

		this.caption.dataset.tone = this.#tone;
		document.body.dataset.result = this.#tone;
		this.evidence.dataset.nodes = scene.nodes.length;
		this.stage.element.ariaLabel = scene.nodes.map((node) => scene.describe(node)).join(". ");
		for (const [i, dot] of this.dots.entries()) {
			dot.ariaCurrent = i === step ? "step" : null;
		}
		showPlaying(this.playButton, this.playing);
	}
}
