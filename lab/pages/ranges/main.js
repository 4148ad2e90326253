// SPDX-License-Identifier: Apache-2.0
// The page /lab of bin/raftstore: polls /ranges.json, and shows the answers.
import { el, pointIn, refill, setText } from "../parts/dom.js";
import { readColours, stillness, toggleTheme, watchTheme } from "../parts/theme.js";
import { pageHeader, pageTools, watchKeys } from "../parts/widgets.js";
import { say, speak, switchLanguage } from "../parts/words.js";
import { Chart } from "./chart.js";
import { describePart, headline, sizeText, EventLog } from "./summary.js";
import { View } from "./view.js";
import "./ranges_words.js";

// Times in milliseconds. A large answer is work for the node, so the pause grows with its size.
const PAUSE = 400;
const PAUSE_PER_BYTE = 0.002;
const PAUSE_HIDDEN = 10000;
const LATE = 3000;
const GIVE_UP = 30000;
const SLIDE = 350;

const CHART_PAGES = 20; // PageDown crosses the chart in this many steps

const COMMANDS = {
	"try-write": `for i in {1..500}; do bin/etcdctl --endpoints ${location.origin} put $RANDOM $(seq -s, 40); done`,
	"try-kill": "kill -9 PID",
	"try-replace":
		"bin/raftstore --name d --replaces c --initial-cluster a=URL,b=URL,d=URL --listen-client-urls URL",
};

const lane = (kind, title, note) =>
	el("li", { class: kind }, el("div", {}, el("b", {}, title), el("small", {}, note)));

function nodeLane({ name, state, hue, leads }) {
	const note = state === "up" ? say("node-up", leads.toLocaleString("en")) : say("role--");
	const item = lane(`node ${state}`, name, note);
	item.style.setProperty("--hue", `var(--kind-${hue})`);
	return item;
}

function chartKey() {
	const words = ["role-L", "role-F", "learner", "asleep"];
	const items = words.map((word) => el("span", { class: word }, say(word)));
	return el("p", { class: "key" }, items);
}

function commandHints() {
	const items = Object.entries(COMMANDS).map(([word, command]) =>
		el("li", {}, say(word), el("code", {}, command)),
	);
	return el("ol", { class: "try" }, items);
}

function eventLogItem([tone, time, text]) {
	return el("li", { class: tone }, el("time", {}, time), el("span", {}, text));
}

// Returns the node's view, if it answers, and the pause until the next request.
async function askNode() {
	try {
		const answer = await fetch("ranges.json", { signal: AbortSignal.timeout(GIVE_UP) });
		const text = await answer.text();
		return { view: new View(JSON.parse(text)), pause: PAUSE + PAUSE_PER_BYTE * text.length };
	} catch {
		return { pause: 2 * PAUSE };
	}
}

class Page {
	eventLog = new EventLog();
	slideEnds = 0; // the time at which the cuts reach their new places
	chosen = null; // the first key of the part under the pointer or the focus

	build() {
		const focused = document.activeElement;
		focused?.blur(); // now, because the canvas draws when it loses the focus

		this.headline = el("section", { class: "headline" }, el("h2", { role: "status" }), el("p"));
		this.lanes = el("ul", { class: "lanes" });
		this.canvas = this.makeCanvas();
		this.details = el("p", { class: "details" });
		this.lines = el("ol", { id: "event-log", "aria-label": say("event-log"), tabindex: "0" });
		const below = el("div", { class: "below" }, this.details, chartKey());
		this.main = el("main", { hidden: true }, this.lanes, this.canvas, below);

		document.title = `RaftLab · ${say("page-name")}`;
		speak();
		const tools = pageTools(() => this.changeLanguage());
		document.body.replaceChildren(
			pageHeader("page-name", el("div", { class: "tools" }, tools)),
			this.headline,
			this.main,
			el("footer", {}, this.lines, commandHints()),
		);

		this.show();
		document.getElementById(focused?.id)?.focus();
	}

	makeCanvas() {
		const point = (event) => {
			const share = pointIn(this.canvas, event).x / this.canvas.clientWidth;
			this.choose(Math.floor(share * this.view.parts.length));
		};
		return el("canvas", {
			id: "chart",
			role: "slider",
			tabindex: "0",
			"aria-label": say("page-name"),
			"aria-valuemin": "1",
			onpointermove: point,
			onpointerdown: point,
			onfocus: () => {
				if (this.chosen === null) this.choose(0);
			},
			onblur: () => this.choose(null),
			onpointerleave: () => {
				if (document.activeElement !== this.canvas) this.choose(null);
			},
		});
	}

	changeLanguage() {
		switchLanguage();
		this.build();
	}

	get index() {
		return this.chosen === null ? -1 : this.view.indexOf(this.chosen);
	}

	choose(index) {
		const parts = this.view?.parts;
		if (parts && index !== null) {
			const nearest = Math.max(0, Math.min(index, parts.length - 1));
			this.chosen = parts[nearest].start;
		} else {
			this.chosen = null;
		}
		this.draw();
	}

	// Moves the choice by so many parts. If no part is chosen, chooses the first.
	step(distance) {
		if (!this.view) return;
		this.choose(this.index < 0 ? 0 : this.index + distance);
	}

	stepPage(way) {
		if (this.view) this.step(way * Math.ceil(this.view.parts.length / CHART_PAGES));
	}

	summary() {
		if (this.lost) return { tone: "bad", title: say("lost"), text: say("lost-why") };
		if (!this.view) return { tone: "none", title: say("waiting"), text: "" };
		return headline(this.view);
	}

	showHeadline() {
		const { tone, title, text } = this.summary();
		this.headline.dataset.tone = tone;
		setText(this.headline.firstChild, title);
		setText(this.headline.lastChild, text);
	}

	showEventLog() {
		const events = this.eventLog.lines.map((line) => [
			line.tone,
			new Date(line.time).toTimeString().slice(0, 8),
			line.text(),
		]);
		refill(this.lines, JSON.stringify(events), () => {
			if (!events.length) return [el("li", {}, say("logged-nothing"))];
			return events.map(eventLogItem);
		});
	}

	show() {
		const { view, lost } = this;
		this.showHeadline();
		this.showEventLog();
		if (!view) return;

		this.main.hidden = false;
		this.main.className = lost ? "stale" : "";
		refill(this.lanes, JSON.stringify([view.limit, view.rows]), () => [
			lane("sizes", say("lane-size"), say("lane-limit", sizeText(view.limit))),
			lane("bar", say("page-name")),
			lane("keys", null, say("lane-keys")),
			...view.rows.map(nodeLane),
		]);
		this.draw();
	}

	// Describes the chosen part.
	showDetails() {
		const { view, index, canvas } = this;
		const isChosen = index >= 0;
		const facts = isChosen ? describePart(view, view.parts[index]) : [say("point")];
		const text = facts.join(" · ");
		refill(this.details, text, () =>
			facts.map((fact, i) => el(isChosen && i === 0 ? "b" : "span", {}, fact)),
		);

		canvas.ariaValueMax = view.parts.length;
		canvas.ariaValueNow = Math.max(index, 0) + 1;
		canvas.ariaValueText = text;
	}

	draw() {
		const { view, index, canvas } = this;
		if (!view) return;
		this.showDetails();

		const chart = new Chart(canvas, [...this.lanes.children], view, readColours());
		const note = chart.each > 1 ? say("lane-each", chart.each) : say("lane-bar");
		setText(this.lanes.querySelector(".bar small"), note);

		const slides = !stillness.matches && chart.each === 1;
		const remaining = slides ? Math.max(0, this.slideEnds - performance.now()) / SLIDE : 0;
		chart.draw(1 - remaining ** 3, index, Date.now());
		cancelAnimationFrame(this.frame);
		if (remaining > 0) this.frame = requestAnimationFrame(() => this.draw());
	}

	// Shows a new view. Without one, the last view stays, and the page says that it is old.
	take(view) {
		this.lost = !view;
		if (view && this.view) {
			this.eventLog.follow(this.view, view, Date.now());
			const cutsMove = view.parts.length !== this.view.parts.length;
			this.slideEnds = cutsMove ? performance.now() + SLIDE : 0;
		}
		this.view = view ?? this.view;
		this.show();
	}

	listenToKeys() {
		const actions = {
			t: toggleTheme,
			l: () => this.changeLanguage(),
			Escape: () => this.choose(null),
			ArrowLeft: () => this.step(-1),
			ArrowRight: () => this.step(1),
			Home: () => this.step(-Infinity),
			End: () => this.step(Infinity),
			PageUp: () => this.stepPage(-1),
			PageDown: () => this.stepPage(1),
		};
		const scrolls = ({ key, target }) => /^(Page|Home|End)/.test(key) && target !== this.canvas;
		watchKeys(actions, scrolls);
	}

	async run() {
		this.listenToKeys();
		watchTheme(() => this.draw());
		addEventListener("resize", () => this.draw());
		this.build();

		for (;;) {
			const late = setTimeout(() => this.take(), LATE);
			const { view, pause } = await askNode();
			clearTimeout(late);
			this.take(view);
			await new Promise((wake) => {
				document.onvisibilitychange = wake;
				setTimeout(wake, pause + (document.hidden ? PAUSE_HIDDEN : 0));
			});
		}
	}
}

new Page().run();
