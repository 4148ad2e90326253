// SPDX-License-Identifier: Apache-2.0
// The page /lab: receives the members' events, and shows them.
import { el, refill } from "../parts/dom.js";
import { pageHeader, pageTools, showPlaying, timeButtons, watchKeys } from "../parts/widgets.js";
import { say, speak, switchLanguage, languageName } from "../parts/words.js";
import { readColours, stillness, toggleTheme, watchTheme } from "../parts/theme.js";
import { Board } from "./board.js";
import { Feed } from "./feed.js";
import { Film, placeAt } from "./film.js";
import { markerKey, Picture } from "./picture.js";
import { askForUser } from "./sign_in.js";
import { nameOf, sayWith } from "./live_words.js";
import { storyLine, survey, tell } from "./tell.js";

const STORY = 40; // lines that are kept
const WORDS_EVERY = 120; // milliseconds; the picture moves with each frame
const BACK = 1000; // milliseconds that an arrow key moves

class Page {
	constructor() {
		this.story = [];
		this.film = new Film((change) => {
			const line = storyLine(this.film, change);
			if (line)
				this.story.splice(placeAt(this.story, change.x) + 1, 0, { ...line, change, x: change.x });
			this.story.splice(0, this.story.length - STORY);
		});
		this.feed = new Feed({
			begin: () => {
				this.lost = false;
				this.film.connected(performance.now());
			},
			line: (line) => this.film.take(line, performance.now()),
			end: (url) => this.ended(url),
			refused: (why) => {
				this.lost = false;
				return askForUser(this.feed, why);
			},
		});
		this.held = 0; // the moment at which the picture is paused; 0 while it runs
		this.worded = 0;
	}

	// The member that the page asked has stopped answering, so the events that it forwarded stop too.
	ended(url) {
		const asked = this.film.list().find((m) => (url ? m.urls.includes(url) : m.id === this.first));
		this.lost = true;
		if (asked)
			this.film.lose(asked, performance.now());
		this.feed.others = this.film.list().flatMap((m) => m.urls);
	}

	build() {
		this.title = el("h2");
		this.text = el("p", { class: "why" });
		this.headline = el("section", { class: "headline", role: "status", "aria-live": "polite" }, this.title, this.text);
		this.board = new Board();
		this.canvas = el("canvas", { role: "img", "aria-label": say("picture") });
		this.picture = new Picture(this.canvas);
		this.lines = el("ol", { class: "story", "aria-label": say("told"), tabindex: "0" });
		const buttons = timeButtons((way) => this.step(way * BACK), () => this.hold());
		this.holdButton = buttons.querySelector("#play");
		showPlaying(this.holdButton, !this.held);
		this.heldText = el("span", { class: "held" });
		this.key = el("div", { class: "key", "aria-hidden": "true" });
		document.title = say("live");
		speak();
		document.body.replaceChildren(el("div", { class: "page" },
			pageHeader("live-name", el("div", { class: "tools" }, pageTools(() => this.changeLanguage()))),
			this.headline,
			el("main", {}, el("div", { class: "stage" }, this.board.lanes, this.canvas),
				el("div", { class: "log-side" }, this.board.indexes, this.board.logs)),
			el("div", { class: "controls" }, buttons, this.heldText),
			el("footer", {}, this.lines, el("div", { class: "foot" }, this.key, el("p", { class: "keys" }, say("keys"))))));
		this.recolour();
	}

	recolour() {
		this.colours = readColours();
		this.key.replaceChildren(...markerKey(this.colours));
	}

	changeLanguage() {
		switchLanguage();
		for (const line of this.story)
			Object.assign(line, storyLine(this.film, line.change));
		this.build();
	}

	hold(moment = this.held ? 0 : performance.now()) {
		this.held = moment;
		showPlaying(this.holdButton, !moment);
	}

	step(by) {
		const now = performance.now(), moment = (this.held || now) + by;
		this.hold(moment >= now ? 0 : moment);
	}

	// --- each frame -----------------------------------------------------------------------------

	frame() {
		const now = performance.now(), moment = this.held || now;
		this.film.advance(now);
		this.first ||= this.film.settings.self;
		const due = now - this.worded > WORDS_EVERY;
		if (due) {
			this.worded = now;
			this.putWords(moment, now);
		}
		if (due || !stillness.matches) {
			this.picture.fit([...this.board.lanes.children], this.unit);
			this.picture.draw(this.film, this.colours, moment);
		}
	}

	putWords(moment, now) {
		this.unit = parseFloat(getComputedStyle(this.headline).fontSize);
		this.board.narrow = getComputedStyle(this.board.indexes).display === "none";
		const { all, gone } = survey(this.film, moment);
		this.board.update(all, this.film.entries, this.unit);
		const { tone, title, text } = this.lost && !this.film.list().some((m) => !m.gone) ? this.tellLost() : tell(this.film, moment);
		this.say(this.title, title);
		this.say(this.text, text);
		this.headline.dataset.tone = tone;
		const more = this.film.countMore(moment);
		this.heldText.textContent = [this.held && say("held", Math.round((now - this.held) / 1000)), more && say("more", more),
			this.film.missed && say("missed", this.film.missed)].filter(Boolean).join(" · ");
		this.putStory(moment, tone === "good" && all.length > 2 && !gone.length);
	}

	tellLost() {
		const links = this.film.list().flatMap((m) => m.urls.map((url) => [el("a", { href: `${url}/lab` }, nameOf(m)), " "])).flat();
		return { tone: "bad", title: sayWith("lost"), text: [...sayWith("lost-why"), ...links] };
	}

	// Updates the text only if it has changed, so that screen readers read it once.
	say(element, parts) {
		const text = parts.map((p) => p.textContent ?? p).join("");
		if (element.textContent !== text)
			element.replaceChildren(...parts);
	}

	// mayTry: the cluster can survive the loss of its leader.
	putStory(moment, mayTry) {
		const told = this.story.filter((line) => line.x <= moment).reverse(), key = `${told.length} ${told[0]?.x} ${languageName()} ${mayTry}`;
		const item = ({ tone, parts, x }) => el("li", { "data-tone": tone },
			el("time", {}, new Date(performance.timeOrigin + x).toTimeString().slice(0, 8)), el("span", {}, ...parts.map((p) => p.cloneNode?.(true) ?? p)));
		refill(this.lines, key, () => (told.length || !mayTry ? told.map(item) : [el("li", {}, say("try"))]));
	}

	start() {
		watchTheme(() => this.recolour());
		this.build();
		watchKeys({
			" ": () => this.hold(), ArrowLeft: () => this.step(-BACK), ArrowRight: () => this.step(BACK), End: () => this.hold(0),
			t: toggleTheme, l: () => this.changeLanguage(),
		}, ({ target, key }) => target.closest?.(key === " " ? "input, button, dialog" : "input, dialog"));
		this.feed.run();
		const next = () => {
			this.frame();
			requestAnimationFrame(next);
		};
		next();
	}
}

new Page().start();
