// SPDX-License-Identifier: Apache-2.0
// The viewer: the run, the current view of it, and the parts that show it. All changes go through
// here, and the parts are redrawn once before the next frame.
import { el, icon, iconButton } from "../parts/dom.js";
import { say, speak, inLanguage, languageName, switchLanguage } from "../parts/words.js";
import { readColours, watchTheme, watchPrinting, stillness } from "../parts/theme.js";
import { Axis } from "./axis.js";
import { View } from "./view.js";
import { Clients } from "./lanes.js";
import { Density } from "./density.js";
import { Diagram, timeText } from "./diagram.js";
import { Overview } from "./overview.js";
import { Explanation } from "./explanation.js";
import { Now } from "./now.js";
import { Nodes } from "./nodes.js";
import { Legend } from "./legend.js";
import { Source } from "./source.js";
import { Help } from "./help.js";
import { Callout } from "./callout.js";
import { watchPointer } from "./pointer.js";
import { listenToKeys } from "./keys.js";
import { pageTools, Toast } from "../parts/widgets.js";
import { readHash, writeHash } from "./hash.js";
import { eventText, changeTexts, messageText, brokeText, leaderChanges } from "./describe.js";

const NEAR = { event: 18, time: 60 }; // pixels per position at which a moment can be read
const PLAY_MS = 350;

export class App {
	constructor(run, root) {
		Object.assign(this, {
			run,
			root,
			cursor: 0,
			chosen: -1,
			hidden: new Set(),
			pointed: null,
			seen: [],
			view: new View(),
		});
		this.unexplained = !run.explanation.en.length;
		if (this.unexplained) run.explanation = leaderChanges(run);
		this.ofPlace = run.ids.map(() => null);
		this.useAxis(readHash().a ?? run.open.a);
		watchTheme(() => this.recolour());
		watchPrinting(() => this.show());
		listenToKeys(this);
		this.sizes = new ResizeObserver(() => this.resized());
		addEventListener("hashchange", () => this.obeyHash());
	}

	// ---- building

	build() {
		const { run } = this;
		speak();
		document.title = inLanguage(run.title) || say("viewer");
		this.canvas = el("canvas", {
			class: "diagram",
			tabindex: "0",
			role: "img",
			"aria-label": say("diagram-hint"),
			"aria-describedby": "read-out",
			id: "diagram",
		});
		this.tip = el("div", { class: "tip", hidden: true, "aria-hidden": "true" });
		this.callout = new Callout(this);
		this.frame = el("div", { class: "frame" }, this.canvas, this.callout.element, this.tip);
		this.readOut = el("p", {
			class: "unseen",
			id: "read-out",
			role: "status",
			"aria-live": "polite",
		});
		this.toast = new Toast(1800);
		this.diagram = new Diagram(this, this.canvas, this.frame);
		this.source = new Source(this);
		this.overview = new Overview(this);
		this.explanation = new Explanation(this);
		this.now = new Now(this);
		this.nodes = new Nodes(this);
		this.legend = new Legend(this);
		this.help = new Help();
		this.root.replaceChildren(
			this.header(),
			el(
				"main",
				{},
				el("div", { class: "left" }, this.explanation.element, this.now.element),
				el(
					"section",
					{ class: "stage", "aria-label": say("diagram") },
					this.bar(),
					this.frame,
					this.overview.element,
				),
				this.legend.element,
				this.nodes.element,
			),
			this.source.element,
			this.help.element,
			this.readOut,
			this.toast.element,
		);
		this.sizes.disconnect();
		this.sizes.observe(this.frame);
		watchPointer(this, this.canvas);
		this.recolour();
		this.resized();
	}

	header() {
		const { run } = this;
		const options = run.options.filter(([, value]) => value !== "0" && value !== "");
		const facts = [
			say("count-nodes", run.ids.length),
			say("count-events", Math.max(0, run.count - 1).toLocaleString("en")),
			run.seed && say("seed", run.seed),
		].filter(Boolean);
		this.root.classList.toggle("many", run.ids.length > 5);
		return el(
			"header",
			{ class: "top" },
			el(
				"div",
				{ class: "titles" },
				el("h1", { title: inLanguage(run.title) }, inLanguage(run.title) || say("viewer")),
				el(
					"p",
					{ class: "facts" },
					...facts.map((fact) => el("span", {}, fact)),
					options.length > 0 &&
						el(
							"details",
							{ class: "options" },
							el("summary", {}, say("options")),
							el(
								"span",
								{ class: "option-list" },
								...options.map(([name, value]) =>
									el("code", {}, `${name}=${value}`),
								),
							),
						),
				),
			),
			el(
				"div",
				{ class: "tools" },
				pageTools(
					() => this.switchLanguage(),
					() => this.help.toggle(),
				),
			),
		);
	}

	bar() {
		this.playButton = iconButton("play", say("play"), () => this.play(), { id: "play" });
		this.counter = el("output", { class: "counter", id: "counter" });
		this.hint = el("span", { class: "hint", hidden: true }, say("counted"));
		this.axisButton = el(
			"button",
			{
				type: "button",
				class: "text-button with-icon",
				id: "axis",
				onclick: () => this.switchAxis(),
			},
			icon("axis"),
			el("span"),
		);
		return el(
			"div",
			{ class: "bar", role: "toolbar", "aria-label": say("diagram") },
			el(
				"div",
				{ class: "bar-group" },
				iconButton("first", say("first"), () => this.go(0), { id: "first" }),
				iconButton("back", say("back"), () => this.step(-1), { id: "back" }),
				this.playButton,
				iconButton("next", say("next"), () => this.step(1), { id: "next" }),
				iconButton("last", say("last"), () => this.go(this.run.count - 1), { id: "last" }),
			),
			this.counter,
			this.hint,
			el(
				"div",
				{ class: "bar-group end" },
				this.axisButton,
				iconButton("out", say("zoom-out"), () => this.zoom(1 / 1.6), { id: "zoom-out" }),
				iconButton("in", say("zoom-in"), () => this.zoom(1.6), { id: "zoom-in" }),
				iconButton("fit", say("fit"), () => this.fit(), { id: "fit" }),
			),
		);
	}

	// ---- the current view

	useAxis(mode) {
		this.axis = new Axis(this.run, mode);
		this.clients = new Clients(this.run, this.axis);
		this.density = new Density(this.run, this.axis);
		this.view.setAxis(this.axis);
		this.overview?.layOut();
	}

	// Shows the place that the address names, or else the run's own starting place. A small run is
	// shown whole.
	begin() {
		const { run, view } = this;
		const asked = readHash();
		view.fit();
		if (Number.isInteger(asked.e) && asked.e >= 0) {
			this.obeyHash();
			return;
		}
		this.go(run.open.e, { near: Boolean(run.failure) || run.count < 400 });
	}

	obeyHash() {
		const asked = readHash();
		if (asked.a && asked.a !== this.axis.mode) this.switchAxis();
		if (asked.z) this.view.scale = asked.z;
		if ("p" in asked) this.view.left = asked.p;
		this.view.clamp();
		if ("e" in asked) {
			this.go(Math.round(asked.e), { still: "p" in asked, near: !("z" in asked) });
		}
	}

	go(e, { near = false, still = false } = {}) {
		const { run, view, axis } = this;
		if (!run.count) return this.changed();
		this.cursor = Math.min(run.count - 1, Math.max(0, e));
		const at = axis.at[this.cursor];
		const least = Math.max(view.least, NEAR[axis.mode]);
		if (near && view.scale < least) {
			view.scale = least;
			// with room for the callout
			view.left = at - Math.min(view.width * 0.6, view.width - view.behind) / least;
		}
		if (!still) {
			view.clamp();
			view.reveal(at);
			this.diagram.revealEvent(this.cursor);
		}
		return this.changed();
	}

	step(way, important = false) {
		const { run, cursor, chosen } = this;
		for (let e = cursor + way; e >= 0 && e < run.count; e += way) {
			if ((chosen < 0 || run.place[e] === chosen) && (!important || run.important[e])) {
				return this.go(e);
			}
		}
		return this.stop();
	}

	stepFault(way) {
		for (let e = this.cursor + way; e >= 0 && e < this.run.count; e += way) {
			if (this.run.faults[e]) return this.go(e);
		}
		return undefined;
	}

	stepExplanation(way) {
		const lines = this.run.explanation[languageName()].map((line) => line.event);
		const next =
			way > 0
				? lines.find((e) => e > this.cursor)
				: lines.filter((e) => e < this.cursor).pop();
		if (next !== undefined) this.go(next, { near: true });
	}

	choose(place) {
		this.chosen = place === this.chosen ? -1 : place;
		this.changed();
	}

	chooseNext(way) {
		const n = this.run.ids.length;
		if (n) {
			this.choose(
				this.chosen < 0
					? way > 0
						? 0
						: n - 1
					: Math.min(n - 1, Math.max(0, this.chosen + way)),
			);
		}
	}

	toggle(key) {
		if (!this.hidden.delete(key)) this.hidden.add(key);
		this.diagram.layOut();
		this.changed();
	}

	showAll() {
		this.hidden.clear();
		this.diagram.layOut();
		this.changed();
	}

	zoom(factor) {
		const x = this.view.x(this.axis.at[this.cursor] ?? 0);
		this.view.zoomAt(x >= 0 && x <= this.view.width ? x : this.view.width / 2, factor);
		this.moved();
	}

	fit() {
		this.view.fit();
		this.moved();
	}

	switchAxis() {
		const { view } = this;
		const shown = view.width / view.scale / this.axis.end;
		this.useAxis(this.axis.mode === "time" ? "event" : "time");
		view.scale = view.width / (shown * this.axis.end);
		view.left = (this.axis.at[this.cursor] ?? 0) - view.width / view.scale / 2;
		view.clamp();
		this.changed();
	}

	switchLanguage() {
		switchLanguage();
		this.build();
		document.getElementById("language").focus();
	}

	openSource() {
		const line = this.run.events[this.cursor]?.l?.find?.(
			(l) => l[0] > 0 && l[0] <= this.source.lines.length,
		);
		const place = line ? line[0] : this.source.handlerOf(this.cursor)?.[1];
		if (place) this.source.open(place, document.activeElement);
		else this.toast.show(say("no-source"));
	}

	escape() {
		if (!this.source.close() && this.chosen >= 0) this.choose(this.chosen);
	}

	// ---- playing

	play() {
		if (this.playing) return this.stop();
		if (this.cursor === this.run.count - 1) this.go(0);
		this.playing = setInterval(() => this.step(1), stillness.matches ? 2 * PLAY_MS : PLAY_MS);
		return this.changed();
	}

	stop() {
		if (this.playing) {
			clearInterval(this.playing);
			this.playing = 0;
			this.changed();
		}
	}

	// ---- showing

	resized() {
		const { whole } = this.view;
		this.roomy = this.frame.clientWidth >= 600; // enough to explain the failure in the picture
		this.view.behind = this.run.failure && this.roomy ? 290 : 24;
		this.diagram.layOut(whole);
		if (this.run.count) this.diagram.revealEvent(this.cursor);
		this.overview.layOut();
		this.view.clamp();
		this.changed();
	}

	recolour() {
		this.colours = readColours();
		this.overview.made = null;
		this.legend.draw();
		this.changed();
	}

	// Called when only the visible range has changed.
	moved() {
		this.frameAsked ??= requestAnimationFrame(() => this.show());
	}

	changed() {
		this.stale = true;
		this.moved();
	}

	show() {
		this.frameAsked = null;
		this.diagram.draw();
		this.overview.draw();
		this.callout.place();
		this.hint.hidden = !this.crowded;
		if (this.stale) {
			this.stale = false;
			this.update();
		}
		clearTimeout(this.hashLater);
		document.documentElement.dataset.address = "behind";
		this.hashLater = setTimeout(() => {
			writeHash(this);
			delete document.documentElement.dataset.address;
		}, 400);
	}

	update() {
		const { run, cursor } = this;
		for (const part of [this.overview, this.explanation, this.now, this.nodes, this.legend]) {
			part.update();
		}
		const axis = say(`axis-${this.axis.mode}`);
		const playing = Boolean(this.playing);
		this.axisButton.lastChild.textContent = axis;
		this.axisButton.title = say("axis-label", axis);
		this.playButton.replaceChildren(icon(playing ? "pause" : "play"));
		this.playButton.setAttribute("aria-label", say(playing ? "pause" : "play"));
		this.counter.replaceChildren(
			el(
				"span",
				{},
				el("b", {}, String(run.count ? cursor : 0)),
				` / ${Math.max(0, run.count - 1)}`,
			),
			el("span", { class: "tick-at" }, say("tick-at", timeText(run, run.times[cursor] ?? 0))),
		);
		if (this.chosen >= 0) {
			this.counter.append(
				el("span", { class: "only" }, say("of-node", run.ids[this.chosen])),
			);
		}
		if (run.count) {
			this.readOut.textContent = [
				eventText(run, cursor),
				...changeTexts(run, cursor),
				...(run.left?.event === cursor ? [say("left-path")] : []),
				...(run.failure?.event === cursor
					? [`${say("it-broke-here")}: ${brokeText(run)}`]
					: []),
			].join(". ");
		} else {
			this.readOut.textContent = say("nothing");
		}
	}

	// Sets the thing under the mouse: {event, message?, op?} or null.
	point(found, x, y) {
		const same =
			found &&
			this.pointed &&
			found.event === this.pointed.event &&
			found.message === this.pointed.message;
		this.canvas.classList.toggle("on-something", Boolean(found));
		this.tip.hidden = !found;
		if (found) {
			if (!same) {
				this.tip.textContent =
					found.message !== undefined
						? messageText(this.run, this.run.messages[found.message])
						: eventText(this.run, found.event);
			}
			const right = x > this.lanes.width - 300;
			this.tip.style.left = right ? "" : `${x + 14}px`;
			this.tip.style.right = right ? `${this.lanes.width - x + 14}px` : "";
			this.tip.style.top = `${y + 16}px`;
		}
		if (!same && (found || this.pointed)) {
			this.pointed = found;
			this.moved();
		}
	}

	// The events of one node.
	eventsOf(place) {
		return (this.ofPlace[place] ??= Int32Array.from(this.run.place.keys()).filter(
			(e) => this.run.place[e] === place,
		));
	}
}
