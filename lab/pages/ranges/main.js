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

const COMMANDS = {
	"try-write": `for i in {1..500}; do bin/etcdctl --endpoints ${location.origin} put $RANDOM $(seq -s, 40); done`,
	"try-kill": "kill -9 PID",
	"try-replace":
		"bin/raftstore --name d --replaces c --initial-cluster a=URL,b=URL,d=URL --listen-client-urls URL",
};

const lane = (kind, title, note) =>
	el("li", { class: kind }, el("div", {}, el("b", {}, title), el("small", {}, note)));

function nodeLane({ name, state, hue, leads }) {
	const item = lane(
		`node ${state}`,
		name,
		state === "up" ? say("node-up", leads.toLocaleString("en")) : say("role--"),
	);
	item.style.setProperty("--hue", `var(--kind-${hue})`);
	return item;
}

// Returns the node's view, if it answers, and the pause until the next request.
async function askNode() {
	try {
		const text = await (
			await fetch("ranges.json", { signal: AbortSignal.timeout(GIVE_UP) })
		).text();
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
		const point = (event) =>
			this.choose(
				Math.floor(
					(pointIn(this.canvas, event).x / this.canvas.clientWidth) *
						this.view.parts.length,
				),
			);
		this.headline = el("section", { class: "headline" }, el("h2", { role: "status" }), el("p"));
		this.lanes = el("ul", { class: "lanes" });
		this.canvas = el("canvas", {
			id: "chart",
			role: "slider",
			tabindex: "0",
			"aria-label": say("page-name"),
			"aria-valuemin": "1",
			onpointermove: point,
			onpointerdown: point,
			onfocus: () => this.chosen ?? this.choose(0),
			onblur: () => this.choose(null),
			onpointerleave: () => document.activeElement === this.canvas || this.choose(null),
		});
		this.details = el("p", { class: "details" });
		this.lines = el("ol", { id: "event-log", "aria-label": say("event-log"), tabindex: "0" });
		const key = el(
			"p",
			{ class: "key" },
			["role-L", "role-F", "learner", "asleep"].map((word) =>
				el("span", { class: word }, say(word)),
			),
		);
		this.main = el(
			"main",
			{ hidden: true },
			this.lanes,
			this.canvas,
			el("div", { class: "below" }, this.details, key),
		);
		document.title = `RaftLab · ${say("page-name")}`;
		speak();
		const hints = Object.entries(COMMANDS).map(([word, command]) =>
			el("li", {}, say(word), el("code", {}, command)),
		);
		document.body.replaceChildren(
			pageHeader(
				"page-name",
				el(
					"div",
					{ class: "tools" },
					pageTools(() => this.changeLanguage()),
				),
			),
			this.headline,
			this.main,
			el("footer", {}, this.lines, el("ol", { class: "try" }, hints)),
		);
		this.show();
		document.getElementById(focused?.id)?.focus();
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
		this.chosen =
			parts && index !== null
				? parts[Math.max(0, Math.min(index, parts.length - 1))].start
				: null;
		this.draw();
	}

	show() {
		const { view, lost } = this;
		const [tone, ...texts] = lost
			? ["bad", say("lost"), say("lost-why")]
			: view
				? headline(view)
				: ["none", say("waiting"), ""];
		this.headline.dataset.tone = tone;
		texts.forEach((text, i) => setText(this.headline.children[i], text));
		const events = this.eventLog.lines.map((line) => [
			line.tone,
			new Date(line.time).toTimeString().slice(0, 8),
			line.text(),
		]);
		refill(this.lines, JSON.stringify(events), () =>
			events.length
				? events.map(([kind, time, text]) =>
						el("li", { class: kind }, el("time", {}, time), el("span", {}, text)),
					)
				: [el("li", {}, say("logged-nothing"))],
		);
		if (!view) return;
		Object.assign(this.main, { hidden: false, className: lost ? "stale" : "" });
		refill(this.lanes, JSON.stringify([view.limit, view.rows]), () => [
			lane("sizes", say("lane-size"), say("lane-limit", sizeText(view.limit))),
			lane("bar", say("page-name")),
			lane("keys", null, say("lane-keys")),
			...view.rows.map(nodeLane),
		]);
		this.draw();
	}

	draw() {
		const { view, index, canvas } = this;
		if (!view) return;
		const facts = index < 0 ? [say("point")] : describePart(view, view.parts[index]);
		const text = facts.join(" · ");
		refill(this.details, text, () =>
			facts.map((fact, i) => el(i || index < 0 ? "span" : "b", {}, fact)),
		);
		Object.assign(canvas, {
			ariaValueMax: view.parts.length,
			ariaValueNow: Math.max(index, 0) + 1,
			ariaValueText: text,
		});
		const chart = new Chart(canvas, [...this.lanes.children], view, readColours());
		const left =
			stillness.matches || chart.each > 1
				? 0
				: Math.max(0, this.slideEnds - performance.now()) / SLIDE;
		setText(
			this.lanes.querySelector(".bar small"),
			chart.each > 1 ? say("lane-each", chart.each) : say("lane-bar"),
		);
		chart.draw(1 - left ** 3, index, Date.now());
		cancelAnimationFrame(this.frame);
		if (left) this.frame = requestAnimationFrame(() => this.draw());
	}

	// Shows a new view. Without one, the last view stays, and the page says that it is old.
	take(view) {
		this.lost = !view;
		if (view && this.view) {
			this.eventLog.follow(this.view, view, Date.now());
			this.slideEnds =
				view.parts.length === this.view.parts.length ? 0 : performance.now() + SLIDE;
		}
		this.view = view ?? this.view;
		this.show();
	}

	async run() {
		const step = (by) => () =>
			this.view && this.choose(this.index < 0 ? 0 : this.index + by(this.view.parts.length));
		watchKeys(
			{
				t: toggleTheme,
				l: () => this.changeLanguage(),
				Escape: () => this.choose(null),
				ArrowLeft: step(() => -1),
				ArrowRight: step(() => 1),
				Home: step((n) => -n),
				End: step((n) => n),
				PageUp: step((n) => -Math.ceil(n / 20)),
				PageDown: step((n) => Math.ceil(n / 20)),
			},
			({ key, target }) => /^(Page|Home|End)/.test(key) && target !== this.canvas,
		);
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
