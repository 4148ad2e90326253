// SPDX-License-Identifier: Apache-2.0
// The buttons around the stage, which control time and the whole cluster.
import { el, iconButton } from "../../../parts/dom.js";
import { showPlaying, textButton, timeButtons } from "../../../parts/widgets.js";
import { say } from "../../../parts/words.js";

// The limits of the speed, as powers of two.
const SLOWEST = -4;
const QUICKEST = 3;

const wide = (id, word, key, action) =>
	textButton(word, action, { id, class: "text-button quiet", title: `${say(word)} (${key})` });

export class Controls {
	constructor(game) {
		this.game = game;
		this.#buildLectureButtons();
		this.#buildSliders();
		this.#buildTimeBar();
		this.#buildClusterTools();
	}

	// Lecture mode shows only nodes, logs and text. Two small buttons serve users without a
	// keyboard. The site's first picture has the one that stops time.
	#buildLectureButtons() {
		const { game } = this;
		this.playInLecture = iconButton("pause", say("pause"), () => game.play(), {
			id: "lecture-play",
		});
		const end = iconButton("close", say("lecture-end"), () => game.setLecture(false), {
			id: "lecture-end",
		});
		this.inLecture = el("div", { class: "in-lecture" }, this.playInLecture, end);
	}

	#buildSliders() {
		const { game } = this;
		this.slider = el("input", {
			type: "range",
			id: "time-slider",
			min: 0,
			max: 1000,
			step: 1,
			"aria-label": say("slider"),
			oninput: () => game.seek(Number(this.slider.value)),
		});
		this.clock = el("output", { class: "clock", id: "clock" });

		this.speed = el("input", {
			type: "range",
			id: "speed",
			min: SLOWEST,
			max: QUICKEST,
			step: 1,
			value: Math.log2(game.pace.speed),
			"aria-label": say("speed"),
			oninput: () => game.setSpeed(2 ** Number(this.speed.value)),
		});
		this.speedText = el("span", { class: "speed-text", "aria-hidden": "true" });
	}

	#buildTimeBar() {
		const { game } = this;
		const buttons = timeButtons(
			(way) => game.step(way),
			() => game.play(),
		);
		this.play = buttons.querySelector("#play");

		const speedName = el("span", {}, say("speed"));
		const chooseDemo = (event) => game.input.chooseDemo(event.currentTarget);
		const showTimeline = () => game.openTimeline();
		this.details = textButton("details", () => game.showDetails(!game.hasDetails), {
			id: "details",
			title: `${say("details-why")} (d)`,
		});
		this.element = el(
			"div",
			{ class: "controls", role: "toolbar", "aria-label": say("time") },
			buttons,
			el("div", { class: "group grows" }, this.slider, this.clock),
			el("label", { class: "group speed" }, speedName, this.speed, this.speedText),
			this.details,
			iconButton("fit", say("demos"), chooseDemo, { id: "demos", "aria-haspopup": "dialog" }),
			iconButton("axis", say("as-timeline"), showTimeline, { id: "as-timeline" }),
		);
	}

	#buildClusterTools() {
		const { game } = this;
		this.heal = wide("heal", "heal-all", "h", () => game.input.heal());
		this.undo = wide("undo", "undo", "z", () => game.undo());
		this.toolbar = el(
			"div",
			{
				class: "cluster-tools",
				role: "toolbar",
				"aria-label": say("cluster"),
				"data-above": true,
			},
			wide("write", "write", "W", () => game.input.write()),
			this.heal,
			wide("add", "add-node", "+", () => game.input.add()),
			wide("flying", "in-flight", "m", () => game.flyingList.open()),
			this.undo,
		);
	}

	update(scene) {
		const { game, slider } = this;
		const { now } = game;
		const speed = game.pace.speed;
		for (const button of [this.play, this.playInLecture]) showPlaying(button, game.playing);

		slider.max = String(Math.max(1, Math.ceil(now)));
		slider.value = String(Math.floor(scene.time));
		const percent = 100 * Math.min(1, scene.time / Math.max(1, now));
		slider.style.setProperty("--share", `${percent}%`);
		const text = say("tick-at", (scene.time / 1000).toFixed(1));
		if (this.clock.textContent !== text) {
			this.clock.textContent = text;
			slider.setAttribute("aria-valuetext", text);
		}

		this.speedText.textContent = speed < 1 ? `1/${1 / speed}×` : `${speed}×`;
		this.heal.disabled = !scene.cut.size;
		this.undo.disabled = !game.done.length;
	}
}
