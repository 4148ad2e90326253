// SPDX-License-Identifier: Apache-2.0
// Predict, then watch: the stage plays a run up to a moment that decides something, and the page
// asks what will happen. After the choice the rest of the run plays, and the page gives the reason.
//
// The questions cover the playground and have their own stage, so its headline, event log and
// timeline can't give an answer away, and its run waits unchanged. They always run on the finished
// raft.c.
import { el, iconButton } from "../../parts/dom.js";
import { toggleTheme, watchTheme } from "../../parts/theme.js";
import { hasModifier, pageHeader, textButton, Toast } from "../../parts/widgets.js";
import { languageName, say } from "../../parts/words.js";
import { Engine } from "../../stage/engine.js";
import { outerSite, readAddress, writeAddress } from "./address.js";
import { finishedModule, hasBugs } from "./bugs.js";
import { playbackOf } from "./quiz_playback.js";
import { QuizPlayer } from "./quiz_player.js";
import { QuizPool } from "./quiz_pool.js";
import { labText, situationText } from "./quiz_text.js";
import "./quiz_words.js";

const OPTION_KEYS = "ABCD";
// The ways to lay out a question on a projector: [the text's percentage of the width, the scale of
// its words]. A long question takes room from the stage. Words shrink only in an unusual window, or
// for a teacher's own longer question.
const PROJECTIONS = [
	[52, 1.3],
	[52, 1.15],
	[52, 1],
	[56, 1],
	[60, 1],
	...[0.92, 0.84, 0.76, 0.68].map((scale) => [60, scale]),
];

export class Quiz {
	// phase is "asks", then "plays", then "tells". chosen is the chosen option, or null. more is
	// the phase of the "And if ...?": "", then "asked", then "answered".
	constructor(game) {
		Object.assign(this, {
			game,
			question: null,
			phase: "asks",
			chosen: null,
			topic: "",
			right: 0,
			tried: 0,
		});
		this.player = new QuizPlayer(() => this.explain());
		this.toast = new Toast(5000);
		this.toast.element.id = "quiz-toast";
		this.element = el("dialog", { class: "quiz", id: "quiz", onclose: () => this.closed() });
		addEventListener("keydown", (event) => this.keyDown(event), true);
		addEventListener("resize", () => this.element.open && this.fit());
		watchTheme(() => this.element.open && this.player.recolour());
	}

	// wanted is the name of a question, a kind, a topic, or "". Returns whether the page has
	// questions.
	async open(wanted = "") {
		const { game, element } = this;
		const packed = document.getElementById("questions").textContent;
		if (!hasBugs || !packed) {
			game.toast.show(say("ask-none"));
			return false;
		}
		this.pool ??= await QuizPool.load(packed);
		this.engine ??= await Engine.load(await finishedModule());
		const { pool } = this;
		const question = pool.named(wanted);
		const kind = wanted.replace(/-\d+$/, "");
		if (question?.topic !== this.topic)
		// Back stays within the topic
		{
			this.topic = pool.topics.includes(wanted) ? wanted : "";
		}
		if (!element.open) {
			game.tour.close();
			game.hold("quiz", true);
			game.share.forget();
			// outside of the playground, whose explanations of words would give hints
			document.body.append(element);
			element.showModal();
		}
		this.build();
		if (question) {
			this.ask(question);
		} else {
			this.next(
				[wanted, kind, ""].find((group) => pool.has(group)),
				null,
			);
		}
		if (!question && !pool.has(wanted)) this.toast.show(say("ask-unknown", wanted));
		return true;
	}

	closed() {
		const { game } = this;
		if (this.element.open)
		// it was opened again before the event arrived
		{
			return;
		}
		this.player.scene = null; // stops its frames
		game.hold("quiz", false);
		if (readAddress().ask === null) return;
		writeAddress();
		if (game.done.length) game.share.remember();
	}

	// ---- the phases

	ask(question) {
		Object.assign(this, { question, phase: "asks", chosen: null, more: "" });
		writeAddress(`ask=${question.name}`);
		this.player.begin(question, playbackOf(this.engine, question));
		this.draw();
		for (const scrolled of [this.element, this.words]) scrolled.scrollTo(0, 0);
	}

	// option is null if the user only wants to watch.
	choose(option) {
		if (this.phase !== "asks" || option === undefined) return;
		Object.assign(this, { phase: "plays", chosen: option });
		this.pool.answer(this.question);
		this.player.playAnswer();
		this.draw();
	}

	explain() {
		if (this.phase !== "plays") return;
		this.phase = "tells";
		if (this.chosen) {
			this.tried++;
			this.right += Number(this.chosen.is_right);
		}
		this.draw();
	}

	// Does what the last button says. A lecturer needs only this.
	goOn() {
		if (this.phase === "asks") {
			this.choose(null);
		} else if (this.phase === "plays") {
			this.player.skip();
			this.explain();
		} else if (this.more === "asked") {
			this.followUp();
		} else {
			this.next();
		}
	}

	next(group = this.topic, last = this.question) {
		this.ask(this.pool.next(group, last));
	}

	// Goes on in the question's "And if ...?". A slide first asks it beside the situation, and then
	// answers it.
	followUp() {
		if (this.phase !== "tells" || !this.question.follow_up) return;
		this.more = this.more || !this.game.isLecture ? "answered" : "asked";
		this.player.begin(this.question, this.player.playback, true);
		this.draw();
	}

	watchAgain() {
		if (this.phase === "asks" || this.more === "asked") {
			this.player.begin(this.question, this.player.playback);
		} else {
			this.player.playAnswer();
		}
		this.player.stage.element.scrollIntoView({ block: "nearest" });
	}

	switchLanguage() {
		this.game.switchLanguage();
		this.build();
		this.draw();
	}

	switchLecture() {
		this.game.setLecture(!this.game.isLecture);
		this.draw();
	}

	// While a question is open, the playground gets no keys.
	keyDown(event) {
		const { key, target } = event;
		if (!this.element.open) return;
		event.stopImmediatePropagation();
		if (
			hasModifier(event) ||
			target.closest?.("select") ||
			(["Enter", " "].includes(key) && target.closest?.("button"))
		) {
			return;
		}
		const goOn = () => this.goOn();
		const hotkey = OPTION_KEYS.split("").indexOf(key.toUpperCase());
		const action =
			hotkey >= 0
				? () => this.choose(this.question.options[hotkey])
				: {
						// a presenter's remote sends PageDown
						Enter: goOn,
						ArrowRight: goOn,
						...(this.game.isLecture && { " ": goOn, PageDown: goOn }),
						ArrowLeft: () => this.watchAgain(),
						i: () => this.followUp(),
						n: () => this.next(),
						s: () => this.next(this.question.kind),
						L: () => this.switchLecture(),
						l: () => this.switchLanguage(),
						t: toggleTheme,
						Escape: () => this.element.close(),
					}[key];
		if (!action) return;
		event.preventDefault();
		if (!event.repeat) action();
	}

	// ---- drawing

	// Makes the parts that stay from question to question.
	build() {
		const { player } = this;
		player.build();
		this.score = el("span", { class: "quiz-score" });
		this.words = el("div", { class: "quiz-words" });
		this.element.ariaLabel = say("ask");
		this.element.replaceChildren(
			this.header(),
			el(
				"div",
				{ class: "quiz-body" },
				this.words,
				player.stage.element,
				player.logs.element,
			),
			this.toast.element,
		);
	}

	header() {
		const topics = el(
			"select",
			{
				id: "quiz-topic",
				"aria-label": say("ask-topic"),
				onchange: () => {
					this.topic = topics.value;
					this.next();
					topics.focus();
				},
			},
			["", ...this.pool.topics].map((value) =>
				el("option", { value, selected: value === this.topic }, say(`ask-topic-${value}`)),
			),
		);
		const language = {
			lang: languageName() === "zh" ? "en" : "zh-CN",
			"aria-label": say("language-label"),
		};
		const lecture = () =>
			iconButton("fit", say("ask-lecture"), () => this.switchLecture(), {
				id: "quiz-lecture",
			});
		const topic = el("span", { class: "whose" }, topics);
		const leave = iconButton("close", say("ask-leave"), () => this.element.close(), {
			id: "quiz-leave",
		});
		if (outerSite) {
			// the site's header gets the buttons
			outerSite.showTools([this.score, topic, lecture(), leave]);
			return el(
				"header",
				{ class: "top for-projector" },
				el("div", { class: "tools" }, lecture()),
			);
		}
		return pageHeader(
			"ask",
			topic,
			this.score,
			el(
				"div",
				{ class: "tools" },
				textButton("language", () => this.switchLanguage(), language),
				iconButton("theme", say("ask-colours"), toggleTheme),
				lecture(),
				leave,
			),
		);
	}

	text(words) {
		return labText(this.question, words);
	}

	draw() {
		const { element, question, phase, more } = this;
		const isExplained = phase === "tells";
		const title = el(
			"h2",
			{ tabindex: "-1", "aria-describedby": "quiz-situation" },
			this.text(question.ask),
		);
		const verdict = isExplained && this.verdict();
		Object.assign(element.dataset, { phase, more, question: question.name });
		element.classList.toggle("projected", this.game.isLecture);
		this.score.textContent = this.tried ? say("ask-score", this.right, this.tried) : "";
		this.words.replaceChildren(
			this.situation(),
			title,
			el(
				"ol",
				{ class: "quiz-options" },
				question.options.map((option, i) => this.option(option, OPTION_KEYS[i])),
			),
			isExplained && question.follow_up ? this.andIf() : "",
			isExplained ? this.explanation() : "",
			el("div", { class: "quiz-keys" }, verdict, this.buttons()),
		);
		this.fit();
		(more ? element.querySelector(".quiz-more > :last-child") : verdict || title).focus({
			preventScroll: true,
		});
		// A phone does not show both the stage and the reasons.
		for (const shown of phase === "plays"
			? [this.player.stage.element]
			: element.querySelectorAll(more ? ".quiz-more" : ".quiz-options :is(.right, .wrong)")) {
			shown.scrollIntoView({ block: "nearest" });
		}
	}

	situation() {
		const { facts, pictured, events, notes } = situationText(this.question);
		const shown = this.game.isLecture ? pictured : facts;
		return el(
			"div",
			{ class: "quiz-situation", id: "quiz-situation" },
			shown && el("p", {}, shown),
			events.length > 0 && el("p", { class: "quiz-note" }, say("ask-events")),
			events.map((text) =>
				el(
					"p",
					{ class: "quiz-event" },
					el("b", {}, text.slice(0, 3)),
					text.slice(3).replace(/(?<=index|term|索引|任期) (?=\d)/g, "\u00a0"),
				),
			),
			notes.map((text) => el("p", { class: "quiz-note" }, text)),
		);
	}

	fit() {
		const {
			element,
			words,
			player: { logs },
		} = this;
		for (const [width, scale] of this.game.isLecture ? PROJECTIONS : []) {
			element.style.setProperty("--words", `${width}%`);
			element.style.setProperty("--scale", Math.min(1, scale));
			element.style.setProperty("--growth", Math.max(1, scale));
			if (
				words.scrollHeight <= words.clientHeight &&
				logs.element.scrollWidth <= logs.element.clientWidth
			) {
				return;
			}
		}
	}

	option(option, hotkey) {
		const isExplained = this.phase === "tells";
		const isChosen = option === this.chosen;
		const mark = isExplained && (option.is_right ? "right" : isChosen && "wrong");
		return el(
			"li",
			{ class: mark || (isChosen && "chosen") },
			el(
				"button",
				{
					type: "button",
					disabled: this.phase !== "asks",
					onclick: () => this.choose(option),
				},
				el("kbd", {}, hotkey),
				el("span", {}, this.text(option.text)),
				mark && el("b", { "aria-hidden": "true" }, option.is_right ? "✓" : "✗"),
			),
			mark && el("p", {}, this.text(option.why)),
		);
	}

	verdict() {
		const {
			question: { options },
			chosen,
		} = this;
		const hotkeys = [options.find((option) => option.is_right), chosen].map(
			(option) => OPTION_KEYS[options.indexOf(option)],
		);
		const kind = !chosen ? "answer" : chosen.is_right ? "right" : "wrong";
		return el(
			"p",
			{ class: `quiz-verdict ${kind}`, tabindex: "-1" },
			say(`ask-${kind}`, ...hotkeys),
		);
	}

	explanation() {
		return el(
			"section",
			{ class: "quiz-explanation" },
			el("h3", {}, say("ask-explanation")),
			el(
				"ol",
				{},
				this.question.story.map((text) => el("li", {}, this.text(text))),
			),
		);
	}

	andIf() {
		const {
			question: {
				follow_up: { ask, answer },
			},
			more,
		} = this;
		return el(
			"section",
			{ class: "quiz-more" },
			el(
				"button",
				{
					type: "button",
					id: "ask-more",
					disabled: more === "answered",
					onclick: () => this.followUp(),
				},
				el("kbd", {}, "I"),
				el("span", {}, more || !this.game.isLecture ? this.text(ask) : say("ask-more")),
			),
			more === "answered" && el("p", { tabindex: "-1" }, this.text(answer)),
		);
	}

	buttons() {
		const { phase } = this;
		const quiet = (word, title, onclick) =>
			textButton(word, onclick, { id: word, class: "text-button quiet", title });
		if (phase !== "tells") {
			return [quiet(phase === "asks" ? "ask-watch" : "ask-skip", "→", () => this.goOn())];
		}
		return [
			quiet("ask-again", "←", () => this.watchAgain()),
			quiet("ask-similar", "s", () => this.next(this.question.kind)),
			textButton("ask-next", () => this.goOn(), {
				id: "ask-next",
				class: "text-button main",
				title: "→",
			}),
		];
	}
}
