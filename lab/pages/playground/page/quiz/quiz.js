// SPDX-License-Identifier: Apache-2.0
// Predict, then watch: the stage plays a run up to a moment that decides something, and the page
// asks what will happen. After the choice the rest of the run plays, and the page gives the reason.
//
// The questions cover the playground and have their own stage, so its headline, event log and
// timeline can't give an answer away, and its run waits unchanged. They always run on the finished
// raft.c.
import { el, iconButton, keep, kept } from "../../../parts/dom.js";
import { toggleTheme, watchTheme } from "../../../parts/theme.js";
import {
	hasModifier,
	missesPicture,
	pageHeader,
	textButton,
	Toast,
} from "../../../parts/widgets.js";
import { languageName, say } from "../../../parts/words.js";
import { Engine } from "../../../stage/engine.js";
import { outerSite, readAddress, writeAddress } from "../sharing/address.js";
import { finishedModule, hasBugs } from "../code/bugs.js";
import { playbackOf } from "./quiz_playback.js";
import { QuizPlayer } from "./quiz_player.js";
import { QuizPool } from "./quiz_pool.js";
import { labText, situationText } from "./quiz_text.js";
import "./quiz_words.js";

const OPTION_KEYS = ["A", "B", "C", "D"];
const KEPT_ROUND = "raftlab-playground-quiz"; // the topic and the score, until the tab is closed
const QUIZ_TOAST_MS = 5000;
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

// The text begins with the event's number, such as "(1)".
function quizEventLine(text) {
	const number = text.slice(0, "(1)".length);
	// An index or a term stays on one line with its value.
	const rest = text.slice(number.length).replace(/(?<=index|term|索引|任期) (?=\d)/g, "\u00a0");
	return el("p", { class: "quiz-event" }, el("b", {}, number), rest);
}

// Whether a key of one character is meant for the question. That has the focus on its title, on its
// verdict, on its follow-up or on an option. Language and colours need the focus in the picture.
function isForQuestion({ key, target }) {
	if (key === "l" || key === "t") return false;
	return Boolean(target.closest?.('.quiz-words [tabindex="-1"], .quiz-options, .quiz-more'));
}

export class Quiz {
	// phase is "asks", then "plays", then "tells". chosen is the chosen option, or null. more is
	// the phase of the "And if ...?": "", then "asked", then "answered".
	constructor(game) {
		this.game = game;
		this.question = null;
		this.phase = "asks";
		this.chosen = null;
		const round = new URLSearchParams(kept(KEPT_ROUND, "sessionStorage"));
		this.topic = round.get("topic") ?? "";
		this.right = Number(round.get("right"));
		this.tried = Number(round.get("tried"));
		this.player = new QuizPlayer(() => this.explain());
		this.toast = new Toast(QUIZ_TOAST_MS);
		this.toast.element.id = "quiz-toast";
		this.element = el("dialog", { class: "quiz", id: "quiz", onclose: () => this.closed() });

		addEventListener("keydown", (event) => this.keyDown(event), true);
		addEventListener("resize", () => {
			if (this.element.open) this.fit();
		});
		watchTheme(() => {
			if (this.element.open) this.player.recolour();
		});
	}

	// names is the name of a question, a kind, a topic, or "". The end of a course names several
	// kinds, with commas. Returns whether the page has questions.
	async open(names = "") {
		const [wanted, ...further] = names.split(",");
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
		this.further = further.filter((kind) => pool.has(kind));
		this.isOfCourse = Boolean(outerSite) && further.length > 0;
		// A reload, or the browser's Back to an earlier question, keeps the topic.
		if (question?.topic !== this.topic) this.topic = pool.topics.includes(wanted) ? wanted : "";

		if (!element.open) {
			game.tour.close();
			game.hold("quiz", true);
			game.share.forget();
			// The dialog is outside the playground, whose explanations of words would give hints.
			document.body.append(element);
			element.showModal();
		}
		this.build();

		if (question) {
			this.ask(question);
		} else {
			const kind = wanted.replace(/-\d+$/, "");
			const group = [wanted, kind, ""].find((name) => pool.has(name));
			this.next(group, null);
			if (!pool.has(wanted)) this.toast.show(say("ask-unknown", wanted));
		}
		return true;
	}

	closed() {
		const { game } = this;
		if (this.element.open) return; // it was opened again before the event arrived
		this.player.scene = null; // stops its frames
		game.hold("quiz", false);
		if (readAddress().ask === null) return;
		writeAddress();
		if (game.done.length) game.share.remember();
	}

	// ---- the phases

	ask(question) {
		this.question = question;
		this.phase = "asks";
		this.chosen = null;
		this.more = "";
		writeAddress(`ask=${question.name}`);
		this.#keepRound();
		this.player.begin(question, playbackOf(this.engine, question));
		this.draw();
		for (const scrolled of [this.element, this.words]) scrolled.scrollTo(0, 0);
	}

	// option is null if the user only wants to watch.
	choose(option) {
		if (this.phase !== "asks" || option === undefined) return;
		this.phase = "plays";
		this.chosen = option;
		this.pool.answer(this.question);
		this.player.playAnswer();
		this.draw();
	}

	explain() {
		if (this.phase !== "plays") return;
		this.phase = "tells";
		if (this.chosen) {
			this.tried++;
			if (this.chosen.is_right) this.right++;
			this.#keepRound();
		}
		this.draw();
	}

	#keepRound() {
		const { topic, right, tried } = this;
		keep(KEPT_ROUND, String(new URLSearchParams({ topic, right, tried })), "sessionStorage");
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
		} else if (this.#leadsBack) {
			outerSite.openFinish();
		} else {
			this.next(this.further.shift());
		}
	}

	get #leadsBack() {
		return this.isOfCourse && !this.further.length;
	}

	next(group = this.topic, last = this.question) {
		this.ask(this.pool.next(group, last));
	}

	// Goes on in the question's "And if ...?". A slide first asks it beside the situation, and then
	// answers it.
	followUp() {
		if (this.phase !== "tells" || !this.question.follow_up) return;
		const asksFirst = this.game.isLecture && !this.more;
		this.more = asksFirst ? "asked" : "answered";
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
		const wasInPicture = this.player.stage.element.contains(document.activeElement);
		this.game.switchLanguage();
		this.build();
		this.draw();
		if (wasInPicture) this.player.stage.element.focus();
	}

	switchLecture() {
		this.game.setLecture(!this.game.isLecture);
		this.draw();
	}

	// The function that a key calls, or undefined.
	#actionOfKey(key) {
		const option = OPTION_KEYS.indexOf(key.toUpperCase());
		if (option >= 0) return () => this.choose(this.question.options[option]);

		const goOn = () => this.goOn();
		const isNextSlide = key === " " || key === "PageDown"; // a remote sends PageDown
		if (this.game.isLecture && isNextSlide) return goOn;

		const actions = {
			Enter: goOn,
			ArrowRight: goOn,
			ArrowLeft: () => this.watchAgain(),
			i: () => this.followUp(),
			I: () => this.followUp(),
			n: () => this.next(),
			s: () => this.next(this.question.kind),
			L: () => this.switchLecture(),
			l: () => this.switchLanguage(),
			t: toggleTheme,
			Escape: () => this.element.close(),
		};
		return actions[key];
	}

	// While a question is open, the playground gets no keys.
	keyDown(event) {
		const { key, target } = event;
		if (!this.element.open) return;
		event.stopImmediatePropagation();
		const pressesButton = ["Enter", " "].includes(key) && target.closest?.("button");
		if (hasModifier(event) || target.closest?.("select") || pressesButton) return;
		if (missesPicture(event) && !isForQuestion(event)) return;

		const action = this.#actionOfKey(key);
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
		const content = [this.words, player.stage.element, player.logs.element];
		const body = el("div", { class: "quiz-body" }, content);
		this.element.replaceChildren(this.header(), body, this.toast.element);
	}

	#topicChooser() {
		const options = ["", ...this.pool.topics].map((value) =>
			el("option", { value, selected: value === this.topic }, say(`ask-topic-${value}`)),
		);
		const select = el("select", { id: "quiz-topic", "aria-label": say("ask-topic") }, options);
		select.addEventListener("change", () => {
			this.topic = select.value;
			this.further = [];
			this.isOfCourse = false;
			this.next();
			select.focus();
		});
		return el("span", { class: "whose" }, select);
	}

	header() {
		const language = {
			lang: languageName() === "zh" ? "en" : "zh-CN",
			"aria-label": say("language-label"),
		};
		const lecture = () =>
			iconButton("fit", say("ask-lecture"), () => this.switchLecture(), {
				id: "quiz-lecture",
			});
		const topic = this.#topicChooser();
		const leave = iconButton("close", say("ask-leave"), () => this.element.close(), {
			id: "quiz-leave",
		});

		if (outerSite) {
			// the site's header gets the buttons
			outerSite.showTools([this.score, topic, lecture(), leave]);
			const tools = el("div", { class: "tools" }, lecture());
			return el("header", { class: "top for-projector" }, tools);
		}
		const tools = [
			textButton("language", () => this.switchLanguage(), language),
			iconButton("theme", say("ask-colours"), toggleTheme),
			lecture(),
			leave,
		];
		return pageHeader("ask", topic, this.score, el("div", { class: "tools" }, tools));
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

		const options = question.options.map((option, i) => this.option(option, OPTION_KEYS[i]));
		const content = [this.situation(), title, el("ol", { class: "quiz-options" }, options)];
		if (isExplained && question.follow_up) content.push(this.andIf());
		if (isExplained) content.push(this.explanation());
		content.push(el("div", { class: "quiz-keys" }, verdict, this.buttons()));
		this.words.replaceChildren(...content);
		this.fit();

		let focused = title;
		if (more) focused = element.querySelector(".quiz-more > :last-child");
		else if (isExplained) focused = verdict;
		focused.focus({ preventScroll: true });
		for (const part of this.#partsToSee()) part.scrollIntoView({ block: "nearest" });
	}

	// A phone can't show both the stage and the reasons.
	#partsToSee() {
		if (this.phase === "plays") return [this.player.stage.element];
		if (this.more) return this.element.querySelectorAll(".quiz-more");
		return this.element.querySelectorAll(".quiz-options :is(.right, .wrong)");
	}

	situation() {
		const { facts, pictured, events, notes } = situationText(this.question);
		const shown = this.game.isLecture ? pictured : facts;
		return el(
			"div",
			{ class: "quiz-situation", id: "quiz-situation" },
			shown && el("p", {}, shown),
			events.length > 0 && el("p", { class: "quiz-note" }, say("ask-events")),
			events.map(quizEventLine),
			notes.map((text) => el("p", { class: "quiz-note quiz-convention" }, text)),
		);
	}

	// On a projector, chooses the first layout that needs no scrolling.
	fit() {
		if (!this.game.isLecture) return;
		const { element, words } = this;
		const logs = this.player.logs.element;
		for (const [width, scale] of PROJECTIONS) {
			element.style.setProperty("--words", `${width}%`);
			element.style.setProperty("--scale", Math.min(1, scale));
			element.style.setProperty("--growth", Math.max(1, scale));
			const wordsFit = words.scrollHeight <= words.clientHeight;
			const logsFit = logs.scrollWidth <= logs.clientWidth;
			if (wordsFit && logsFit) return;
		}
	}

	option(option, hotkey) {
		const button = el(
			"button",
			{ type: "button", disabled: this.phase !== "asks", onclick: () => this.choose(option) },
			el("kbd", {}, hotkey),
			el("span", {}, this.text(option.text)),
		);
		const isChosen = option === this.chosen;
		const isExplained = this.phase === "tells" && (option.is_right || isChosen);
		if (!isExplained) return el("li", { class: isChosen && "chosen" }, button);

		button.append(el("b", { "aria-hidden": "true" }, option.is_right ? "✓" : "✗"));
		const reason = el("p", {}, this.text(option.why));
		return el("li", { class: option.is_right ? "right" : "wrong" }, button, reason);
	}

	verdict() {
		const { chosen } = this;
		const { options } = this.question;
		const rightKey = OPTION_KEYS[options.findIndex((option) => option.is_right)];
		const chosenKey = OPTION_KEYS[options.indexOf(chosen)];

		let kind = "answer";
		if (chosen) kind = chosen.is_right ? "right" : "wrong";
		const text = say(`ask-${kind}`, rightKey, chosenKey);
		return el("p", { class: `quiz-verdict ${kind}`, tabindex: "-1" }, text);
	}

	explanation() {
		const title = el("h3", {}, say("ask-explanation"));
		const items = this.question.story.map((text) => el("li", {}, this.text(text)));
		return el("section", { class: "quiz-explanation" }, title, el("ol", {}, items));
	}

	andIf() {
		const { ask, answer } = this.question.follow_up;
		const isAnswered = this.more === "answered";
		const hidesQuestion = this.game.isLecture && !this.more;
		const label = hidesQuestion ? say("ask-more") : this.text(ask);
		const button = el(
			"button",
			{
				type: "button",
				id: "ask-more",
				disabled: isAnswered,
				onclick: () => this.followUp(),
			},
			el("kbd", {}, "I"),
			el("span", {}, label),
		);

		const section = el("section", { class: "quiz-more" }, button);
		if (isAnswered) section.append(el("p", { tabindex: "-1" }, this.text(answer)));
		return section;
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
			textButton(this.#leadsBack ? "ask-back" : "ask-next", () => this.goOn(), {
				id: "ask-next",
				class: "text-button main",
				title: "→",
			}),
		];
	}
}
