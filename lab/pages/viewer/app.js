// SPDX-License-Identifier: Apache-2.0
// The viewer: the run, the current view of it, and the parts that show it. All changes go through
// here, and the parts are redrawn once before the next frame.
//
// A subclass puts the parts into a page: main.js, and the site's run_timeline.js. It has
// arrangeParts(), switchLanguage(), and scroller, the element that scrolls the parts.
import { el } from "../parts/dom.js";
import { say, languageName } from "../parts/words.js";
import { readColours, stillness } from "../parts/theme.js";
import { Axis } from "./axis.js";
import { View } from "./view.js";
import { Clients } from "./lanes.js";
import { Density } from "./density.js";
import { Diagram } from "./diagram.js";
import { Overview } from "./overview.js";
import { Explanation } from "./explanation.js";
import { Now } from "./now.js";
import { Nodes } from "./nodes.js";
import { Legend } from "./legend.js";
import { Source } from "./source.js";
import { Help } from "./help.js";
import { Callout } from "./callout.js";
import { Toolbar } from "./toolbar.js";
import { watchPointer } from "./pointer.js";
import { Toast } from "../parts/widgets.js";
import { eventText, changeTexts, messageText, brokeText, leaderChanges } from "./describe.js";

const NEAR = { event: 18, time: 60 }; // pixels per position at which a moment can be read
const PLAY_MS = 350;
const TOAST_MS = 1800;
const SMALL_RUN_EVENTS = 400;
const ROOMY_WIDTH = 600; // pixels; enough to explain the failure in the picture
const CALLOUT_SPACE = 290; // pixels
const TIP_SPACE = 300; // pixels

export class App {
	constructor(run, root, axisMode = run.open.a) {
		this.run = run;
		this.root = root;
		this.cursor = 0; // the current event
		this.chosen = -1; // the place of the chosen node, or -1
		this.hidden = new Set(); // the keys of the legend's items that are switched off
		this.pointed = null; // see point()
		this.seen = []; // the numbers of the messages that are drawn
		this.view = new View();
		this.unexplained = !run.explanation.en.length;
		if (this.unexplained) run.explanation = leaderChanges(run);
		this.ofPlace = run.ids.map(() => null);
		this.useAxis(axisMode);
		this.sizes = new ResizeObserver(() => this.resized());
	}

	// ---- building

	build() {
		this.makeParts();
		this.arrangeParts();

		this.sizes.disconnect();
		this.sizes.observe(this.frame);
		watchPointer(this, this.canvas);
		this.recolour();
		this.resized();
	}

	makeParts() {
		this.canvas = el("canvas", {
			class: "diagram",
			tabindex: "0",
			role: "img",
			"aria-label": say("diagram-hint"),
			"aria-describedby": "read-out",
			id: "diagram",
			"data-shortcuts": true,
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

		this.toast = new Toast(TOAST_MS);
		this.toolbar = new Toolbar(this);
		this.diagram = new Diagram(this, this.canvas, this.frame);
		this.source = new Source(this);
		this.overview = new Overview(this);
		this.explanation = new Explanation(this);
		this.now = new Now(this);
		this.nodes = new Nodes(this);
		this.legend = new Legend(this);
		this.help = new Help(this.run.source?.path);
	}

	// The nodes' places, in the order of their table.
	get rowOrder() {
		return this.run.ids.map((_, place) => place);
	}

	// ---- the current view

	useAxis(mode) {
		this.axis = new Axis(this.run, mode);
		this.clients = new Clients(this.run, this.axis);
		this.density = new Density(this.run, this.axis);
		this.view.setAxis(this.axis);
		this.overview?.layOut();
	}

	// Shows the run's starting place. A large run without a failure is shown whole.
	begin() {
		const { run, view } = this;
		view.fit();
		this.go(run.open.e, { near: Boolean(run.failure) || run.count < SMALL_RUN_EVENTS });
	}

	// Moves the cursor to event e. near: zoom in until the event is readable. still: don't scroll.
	go(e, { near = false, still = false } = {}) {
		const { run, view, axis } = this;
		this.changed();
		if (!run.count) return;

		this.cursor = Math.min(run.count - 1, Math.max(0, e));
		const at = axis.at[this.cursor];
		const least = Math.max(view.least, NEAR[axis.mode]);
		if (near && view.scale < least) {
			view.scale = least;
			// Leave room for the callout.
			const x = Math.min(view.width * 0.6, view.width - view.behind);
			view.left = at - x / least;
		}
		if (!still) {
			view.clamp();
			view.reveal(at);
			this.diagram.revealEvent(this.cursor);
		}
	}

	// Goes to the next event (way is 1) or the previous one (-1).
	step(way, onlyImportant = false) {
		const { run, cursor, chosen } = this;
		for (let e = cursor + way; e >= 0 && e < run.count; e += way) {
			if (chosen >= 0 && run.place[e] !== chosen) continue;
			if (onlyImportant && !run.important[e]) continue;
			this.go(e);
			return;
		}
		this.stop();
	}

	stepFault(way) {
		for (let e = this.cursor + way; e >= 0 && e < this.run.count; e += way) {
			if (this.run.faults[e]) {
				this.go(e);
				return;
			}
		}
	}

	stepExplanation(way) {
		const { run, cursor } = this;
		const events = run.explanation[languageName()].map((line) => line.event);
		const next = way > 0 ? events.find((e) => e > cursor) : events.findLast((e) => e < cursor);
		if (next !== undefined) this.go(next, { near: true });
	}

	choose(place) {
		this.chosen = place === this.chosen ? -1 : place;
		this.changed();
	}

	chooseNext(way) {
		const last = this.run.ids.length - 1;
		if (last < 0) return;
		if (this.chosen < 0) this.choose(way > 0 ? 0 : last);
		else this.choose(Math.min(last, Math.max(0, this.chosen + way)));
	}

	toggle(key) {
		if (this.hidden.has(key)) this.hidden.delete(key);
		else this.hidden.add(key);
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
		const isCursorVisible = x >= 0 && x <= this.view.width;
		this.view.zoomAt(isCursorVisible ? x : this.view.width / 2, factor);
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

	// The function that has broken a test's rule, or that the failure names: {name, line} or null.
	// Any other failure may show in a function that is right.
	get suspect() {
		const { event, rule, detail } = this.run.failure;
		const handler = this.run.count ? this.source.handlerOf(event) : null;
		if (!handler) return null;
		return rule || detail.includes(handler.name) ? handler : null;
	}

	openSource() {
		const isInSource = (logged) => logged[0] > 0 && logged[0] <= this.source.lines.length;
		const logged = this.run.events[this.cursor]?.l?.find?.(isInSource);
		const line = logged ? logged[0] : this.source.handlerOf(this.cursor)?.line;
		if (line) this.showLine(line, document.activeElement);
		else this.toast.show(say("no-source"));
	}

	// from is the element that gets the focus back afterwards.
	showLine(line, from) {
		this.source.open(line, from);
	}

	escape() {
		const wasOpen = this.source.close();
		if (!wasOpen && this.chosen >= 0) this.choose(this.chosen);
	}

	// ---- playing

	play() {
		if (this.playing) {
			this.stop();
			return;
		}
		if (this.cursor === this.run.count - 1) this.go(0);
		this.playing = setInterval(() => this.step(1), stillness.matches ? 2 * PLAY_MS : PLAY_MS);
		this.changed();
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
		this.roomy = this.frame.clientWidth >= ROOMY_WIDTH;
		this.view.behind = this.run.failure && this.roomy ? CALLOUT_SPACE : 24;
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
		this.toolbar.hint.hidden = !this.crowded;
		if (this.stale) {
			this.stale = false;
			this.update();
		}
	}

	update() {
		this.overview.update();
		this.explanation.update();
		this.now.update();
		this.nodes.update();
		this.legend.update();
		this.toolbar.update();
		this.readOut.textContent = this.readOutText();
	}

	// Describes the event at the cursor for screen readers.
	readOutText() {
		const { run, cursor } = this;
		if (!run.count) return say("nothing");

		const sentences = [eventText(run, cursor), ...changeTexts(run, cursor)];
		if (run.left?.event === cursor) sentences.push(say("left-path"));
		if (run.failure?.event === cursor) {
			sentences.push(`${say("it-broke-here")}: ${brokeText(run)}`);
		}
		return sentences.join(". ");
	}

	// Sets the thing under the mouse: {event, message?, op?} or null.
	point(found, x, y) {
		this.canvas.classList.toggle("on-something", Boolean(found));
		this.tip.hidden = !found;
		if (found) this.placeTip(x, y);

		const { pointed } = this;
		const isSame = found?.event === pointed?.event && found?.message === pointed?.message;
		if (isSame) return;
		if (found) this.tip.textContent = this.tipText(found);
		this.pointed = found;
		this.moved();
	}

	tipText({ event, message }) {
		if (message === undefined) return eventText(this.run, event);
		return messageText(this.run, this.run.messages[message]);
	}

	placeTip(x, y) {
		const { style } = this.tip;
		const isNearRightEdge = x > this.lanes.width - TIP_SPACE;
		style.left = isNearRightEdge ? "" : `${x + 14}px`;
		style.right = isNearRightEdge ? `${this.lanes.width - x + 14}px` : "";
		style.top = `${y + 16}px`;
	}

	// The events of one node.
	eventsOf(place) {
		const places = this.run.place;
		this.ofPlace[place] ??= Int32Array.from(places.keys()).filter((e) => places[e] === place);
		return this.ofPlace[place];
	}
}
