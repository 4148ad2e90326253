// SPDX-License-Identifier: Apache-2.0
// The page /lab: receives the members' events, and shows them.
import { el, refill } from "../parts/dom.js";
import { Player, WORDS_EVERY_MS } from "../parts/player.js";
import { pageHeader, pageTools, showPlaying, timeButtons, watchKeys } from "../parts/widgets.js";
import { say, speak, switchLanguage, languageName } from "../parts/words.js";
import { readColours, stillness, toggleTheme, watchTheme } from "../parts/theme.js";
import { Board } from "./board.js";
import { Feed } from "./feed.js";
import { Playback, placeAt } from "./playback.js";
import { drawPicture, markerKey } from "./picture.js";
import { askForUser } from "./sign_in.js";
import { linksTo, nameOf, sayWith } from "./live_words.js";
import { eventLine, clusterAt, summarize } from "./summary.js";

const MOST_EVENTS = 40; // lines that are kept
const STEP_MS = 1000; // how far an arrow key moves

// The time is that of the member's own log. The playback shows an election later.
function eventLogItem({ tone, parts, change }) {
	const time = new Date(change.happened).toTimeString().slice(0, 8);
	const copies = parts.map((part) => (part instanceof Node ? part.cloneNode(true) : part));
	return el("li", { "data-tone": tone }, el("time", {}, time), el("span", {}, ...copies));
}

// Whether the focused element needs a key itself.
function controlTakesKey({ target, key }) {
	return target.closest?.(key === " " ? "input, button, dialog" : "input, dialog");
}

// Times are those of performance.now(). The events from before the page was opened have negative
// times.
class Page extends Player {
	constructor() {
		super(-Infinity);
		this.eventLog = [];
		this.playback = new Playback((change) => this.logChange(change));
		this.feed = new Feed({
			begin: () => {
				this.lost = false;
				this.playback.connected(performance.now());
			},
			line: (line) => this.playback.take(line, performance.now()),
			end: (url) => this.ended(url),
			refused: (reason) => {
				this.lost = false;
				return askForUser(this.feed, reason);
			},
		});
	}

	logChange(change) {
		const line = eventLine(this.playback, change);
		if (!line) return;

		const at = placeAt(this.eventLog, change.x) + 1;
		this.eventLog.splice(at, 0, { ...line, change, x: change.x });
		if (this.eventLog.length > MOST_EVENTS) this.eventLog.shift();
	}

	// The member that the page asked has stopped answering, so the events that it forwarded stop
	// too.
	ended(url) {
		const members = this.playback.list();
		const asked = members.find((m) => (url ? m.urls.includes(url) : m.id === this.first));
		this.lost = true;
		if (asked) this.playback.lose(asked, performance.now());
		this.feed.others = members.flatMap((m) => m.urls);
	}

	build() {
		document.title = say("live");
		speak();
		this.makeParts();
		this.arrangeParts();
		this.recolour();
		this.putWords();
	}

	makeParts() {
		this.title = el("h2");
		this.text = el("p", { class: "reason" });
		this.headline = el(
			"section",
			{ class: "headline", role: "status", "aria-live": "polite" },
			this.title,
			this.text,
		);
		this.board = new Board();
		this.canvas = el("canvas", { role: "img", "aria-label": say("picture") });
		this.lines = el("ol", {
			class: "event-log",
			"aria-label": say("event-log"),
			tabindex: "0",
		});

		const buttons = timeButtons(
			(way) => this.step(way),
			() => this.play(!this.playing),
		);
		this.playButton = buttons.querySelector("#play");
		showPlaying(this.playButton, this.playing);
		this.heldText = el("span", { class: "held" });
		this.controls = el("div", { class: "controls" }, buttons, this.heldText, this.board.legend);
		this.key = el("div", { class: "key", "aria-hidden": "true" });
	}

	arrangeParts() {
		const tools = pageTools(() => this.changeLanguage());
		const stage = el("div", { class: "stage" }, this.board.lanes, this.canvas);
		const keys = el("p", { class: "keys" }, say("keys"));
		const page = el(
			"div",
			{ class: "page" },
			pageHeader("live-name", el("div", { class: "tools" }, tools)),
			this.headline,
			el("main", {}, stage, this.board.logs),
			this.controls,
			el("footer", {}, this.lines, el("div", { class: "foot" }, this.key, keys)),
		);
		document.body.replaceChildren(page);
	}

	recolour() {
		this.colours = readColours();
		this.key.replaceChildren(...markerKey(this.colours));
	}

	changeLanguage() {
		switchLanguage();
		for (const line of this.eventLog) {
			Object.assign(line, eventLine(this.playback, line.change));
		}
		this.build();
	}

	get now() {
		return performance.now();
	}

	// Playing continues at the present, not where it was paused.
	play(isPlaying) {
		this.playing = isPlaying;
		showPlaying(this.playButton, isPlaying);
		this.frames.wake();
	}

	step(way) {
		const time = this.time + way * STEP_MS;
		this.seek(time);
		this.play(time >= this.now);
	}

	// --- each frame -----------------------------------------------------------------------------

	move() {
		this.playback.advance(this.now);
		this.first ||= this.playback.settings.self;
		if (!this.stands) this.time = this.now;
	}

	// A paused page needs frames, too: it takes events, and shows for how long it has been paused.
	draw() {
		const rows = [...this.board.lanes.children];
		drawPicture(this.canvas, rows, this.unit, this.playback, this.colours, this.time);
		return this.stands || stillness.matches ? WORDS_EVERY_MS : 0;
	}

	putWords() {
		const { time } = this;
		this.unit = parseFloat(getComputedStyle(this.headline).fontSize);
		const { all, gone } = clusterAt(this.playback, time);
		this.board.update(all, this.playback.entries, this.unit);

		const isCutOff = this.lost && this.playback.list().every((member) => member.gone);
		const summary = isCutOff ? this.describeLost() : summarize(this.playback, time);
		const { tone, title, text } = summary;
		this.say(this.title, title);
		this.say(this.text, text);
		this.headline.dataset.tone = tone;

		this.heldText.textContent = this.remarks().join(" · ");
		const mayTry = tone === "good" && all.length > 2 && !gone.length;
		this.putEventLog(time, mayTry);
	}

	// The reasons why the picture is old or incomplete.
	remarks() {
		const { playback, time } = this;
		const remarks = [];
		if (playback.viewpoint && !this.lost) {
			remarks.push(say("through", nameOf(playback.viewpoint)));
		}
		if (!this.playing) remarks.push(say("held", Math.round((this.now - time) / 1000)));
		const more = playback.countMore(time);
		if (more) remarks.push(say("more", more));
		if (playback.missed) remarks.push(say("missed", playback.missed));
		return remarks;
	}

	describeLost() {
		const links = linksTo(this.playback.list());
		return { tone: "bad", title: sayWith("lost"), text: [...sayWith("lost-why"), ...links] };
	}

	// Updates the text only if it has changed, so that screen readers read it once.
	say(element, parts) {
		const text = parts.map((p) => p.textContent ?? p).join("");
		if (element.textContent !== text) element.replaceChildren(...parts);
	}

	// mayTry: the cluster can survive the loss of its leader.
	putEventLog(time, mayTry) {
		const shown = this.eventLog.filter((line) => line.x <= time).reverse();
		const key = `${shown.length} ${shown[0]?.x} ${languageName()} ${mayTry}`;
		refill(this.lines, key, () => {
			if (!shown.length && mayTry) return [el("li", {}, say("try"))];
			shown.sort((a, b) => b.change.happened - a.change.happened);
			return shown.map(eventLogItem);
		});
	}

	start() {
		watchTheme(() => this.recolour());
		this.build();

		const actions = {
			" ": () => this.play(!this.playing),
			ArrowLeft: () => this.step(-1),
			ArrowRight: () => this.step(1),
			End: () => this.play(true),
			t: toggleTheme,
			l: () => this.changeLanguage(),
		};
		watchKeys(actions, controlTakesKey);

		this.feed.run();
		this.frames.wake();
	}
}

new Page().start();
