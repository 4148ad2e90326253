// SPDX-License-Identifier: Apache-2.0
// The stage draws a cluster at one moment. A button covers each node, for keyboards, screen readers
// and touch.
//
// The stage uses these parts of a scene (scene.js):
//
//	nodes                   by place: { id, name, place, view: { role, term }, isUp, isPaused,
//	                        isSeen, isAsleep, votes, halo }; halo may name the colour of a ring
//	isCut(a, b)             whether the link from one place to another is cut
//	sideOfSplit()           the places on one side of a split network, or null
//	shows(feature)          whether to draw "links", "names", "timers", "heartbeats" or "terms"
//	arrows()                the messages that a still picture draws from end to end
//	flying(), lost(ticks)   messages in flight, and messages that did not arrive
//	matters(m), wordOf(m)   whether a message is important, and its label
//	clockLeft(node), beat(node), ballotsOf(node), electorate(node), valueOf(node),
//	isTroubled(place)
//	twoLeaders()            the votes that have elected two leaders in one term, or null
//	caption(node)           the word below the node: { text, tone }
//	describe(node)          the node's state as text, for screen readers
//	client()                { name, calls, state, tone }, or null
import { el, setText } from "../parts/dom.js";
import { linePath, Pen } from "../parts/pen.js";
import { drawConfetti } from "./confetti.js";
import { drawClient } from "./draw_client.js";
import {
	drawArrowsAtRest,
	drawFlying,
	drawLost,
	drawSecondVote,
	drawWord,
} from "./draw_messages.js";
import { drawHalo, drawNode, drawNodeWords } from "./draw_node.js";
import { pictureInWords } from "./as_text.js";
import { pointOn, Ring } from "./ring.js";

const LOST_SEEN = 0.9; // ticks
const SMALL = 260; // pixels; a smaller stage shows little more than the nodes
const EASE = 110; // milliseconds in which a jump of a value is smoothed out
const HINT_PULSE_MS = 1600;
const LEAST_NODE_BUTTON_PX = 44; // large enough for a finger

export class Stage {
	// label is the stage's name for screen readers. choose(place) is called when a node's button is
	// pressed.
	constructor(label, choose) {
		this.choose = choose;
		this.ring = new Ring();
		this.canvas = el("canvas", { "aria-hidden": "true" });
		this.inWords = el("p", { class: "unseen stage-words" });
		this.element = el(
			"div",
			{ class: "stage", role: "group", "aria-label": label, id: "stage" },
			this.canvas,
			this.inWords,
		);
		this.buttons = new Map(); // place -> button
		this.scars = new Map(); // "a b" -> the position of the cut, as a fraction from a to b
		this.divider = null; // the ends of the line between the two sides of a split
		this.eased = new Map();
		this.hits = []; // positions of messages: { number, x, y }
		this.words = []; // areas of texts and signs, which no label may cover
		this.labels = []; // labels of messages, which are drawn last, into the room that is left
		this.pointed = null; // { place }, { link: [a, b] } or { message }
		this.chosen = null; // like pointed
		this.knife = null; // points of a stroke that is being drawn
	}

	// Lets the picture take the focus, in which keys of one character act (widgets.js).
	takeShortcuts() {
		this.element.tabIndex = 0;
		this.element.toggleAttribute("data-shortcuts", true);
	}

	resized() {
		this.width = this.element.clientWidth;
		this.height = this.element.clientHeight;
		this.scale = Number(this.element.style.scale || 1); // a page may shrink the whole stage
		this.isSmall = !this.ring.keepsWords && Math.min(this.width, this.height) < SMALL;
	}

	// A stage that a text explains keeps its words, votes and client at every size.
	keepWords(does) {
		this.ring.keepsWords = does;
		this.resized();
	}

	// The stage's own state. No new drawing is needed while this and the scene stay the same, and
	// nothing moves.
	get cacheKey() {
		return JSON.stringify([
			this.width,
			this.height,
			this.ring.leastWord,
			this.ring.keepsWords,
			this.pointed,
			this.chosen,
			this.hinted,
			this.celebrated,
			this.knife?.length,
		]);
	}

	// Turns a jump of a value into a smooth movement.
	ease(key, value) {
		const before = this.eased.get(key) ?? value;
		const jumps = this.still || value < before;
		const share = Math.min(1, this.passed / EASE);
		const now = jumps ? value : before + (value - before) * share;
		this.eased.set(key, now);
		this.moves ||= value - now > 0.003;
		return now;
	}

	scarOf(a, b) {
		if (this.divider) return this.ring.crossing(a, b, this.divider) ?? 0.5;
		if (a < b) return this.scars.get(`${a} ${b}`) ?? 0.5;
		return 1 - (this.scars.get(`${b} ${a}`) ?? 0.5);
	}

	// still: animations are off. stands: time is stopped.
	draw(scene, colours, still, stands) {
		const now = performance.now();
		this.scene = scene;
		this.colours = colours;
		this.still = still;
		this.stands = stands;
		this.rests = still || stands;
		this.passed = now - (this.drawn ?? now);
		this.drawn = now;

		const places = scene.nodes.filter((node) => node.isSeen).map((node) => node.place);
		const moved = this.ring.layOut(this.width, this.height, places, still);
		this.moves = this.ring.move(now);
		if (this.moves || moved) this.placeButtons();

		const pen = new Pen(this.canvas, this.width, this.height, colours);
		const side = scene.sideOfSplit();
		this.divider = side && this.ring.divider(side);
		if (scene.shows("links")) this.drawLinks(pen);
		if (this.divider) this.#drawDivider(pen);
		this.drawHint(pen, now);
		const flying = scene.flying();
		this.#drawCluster(pen, flying);
		this.drawKnife(pen);
		this.#drawCelebration(pen, now);

		const hintPulses = this.hinted !== undefined && !this.rests;
		if (this.celebrated || this.knife || hintPulses) this.moves = true;
		return flying;
	}

	// Draws the nodes, the client and the messages, and then their words.
	#drawCluster(pen, flying) {
		const { scene } = this;
		this.words = [];
		this.labels = [];
		this.hits = [];
		this.twoLeaders = scene.twoLeaders();

		const client = !this.isSmall && scene.client();
		for (const node of scene.nodes) drawNode(pen, this, node);
		drawArrowsAtRest(pen, this, scene.arrows());
		if (client) drawClient(pen, this, client);
		if (this.twoLeaders) {
			// the other messages would only hide the cause
			drawSecondVote(pen, this, this.twoLeaders.again);
		} else {
			drawLost(pen, this, scene.lost(LOST_SEEN));
			drawFlying(pen, this, flying);
		}
		for (const node of scene.nodes) drawNodeWords(pen, this, node);
		for (const label of this.labels) drawWord(pen, this, label);
	}

	#drawCelebration(pen, now) {
		if (!this.celebrated) return;
		if (this.still) {
			this.celebrated = 0;
			return;
		}
		const isFalling = drawConfetti(pen, this.width, this.height, now - this.celebrated);
		if (!isFalling) this.celebrated = 0;
	}

	// ---- links

	drawLinks(pen) {
		const { ring, scene, colours } = this;
		const same = (link, a, b) => link && link[0] === a && link[1] === b;
		for (const [a, b] of ring.links()) {
			const there = !scene.isCut(a, b);
			const back = !scene.isCut(b, a);
			const line = ring.line(a, b);
			const selected = same(this.pointed?.link, a, b) || same(this.chosen?.link, a, b);
			const isWhole = there && back;
			let style = { stroke: colours.cut, width: 2 };
			if (isWhole) style = { stroke: colours.faint, width: 1 }; // a contrast of 3:1
			if (selected) style = { stroke: colours.accent, width: 4 };
			if (isWhole) {
				pen.line([pointOn(line, 0), pointOn(line, 1)], style);
				continue;
			}
			if (this.divider && !selected) {
				// A trace of the link remains, so that you can choose it and heal it.
				const trace = { stroke: colours.rule, width: 1.5, dash: [2, 6] };
				pen.line([pointOn(line, 0), pointOn(line, 1)], trace);
				continue;
			}

			let way = 0;
			if (there) way = 1;
			if (back) way = -1;
			this.drawCut(pen, line, this.scarOf(a, b), way, { ...style, alpha: 0.75 });
		}
	}

	#drawDivider(pen) {
		const points = this.divider.map(({ x, y }) => [x, y]);
		const width = Math.max(4, this.ring.r * 0.14);
		pen.line(points, { stroke: this.colours.cut, width, round: true });
	}

	// Draws a cut link. An arrow shows the direction that still works. way is 1 or -1 along the
	// line, or 0 for none.
	drawCut(pen, line, scar, way, style) {
		const { x1, y1, x2, y2, ux, uy } = line;
		const gap = 13 / Math.max(40, Math.hypot(x2 - x1, y2 - y1));
		const dashed = { ...style, dash: [7, 5] };
		pen.line([pointOn(line, 0), pointOn(line, Math.max(0, scar - gap))], dashed);
		pen.line([pointOn(line, 1), pointOn(line, Math.min(1, scar + gap))], dashed);

		const [x, y] = pointOn(line, scar);
		const at = (along, aside) => [x + ux * along - uy * aside, y + uy * along + ux * aside];
		const arrow = [at(-7 * way, -6), at(6 * way, 0), at(-7 * way, 6)];
		const bar = (along) => [at(along, 7), at(along, -7)];
		const sign = way ? [arrow] : [bar(-4), bar(4)];
		pen.path((c) => sign.forEach((points) => linePath(c, points)), { ...style, width: 2.5 });
	}

	drawKnife(pen) {
		const { knife, ring } = this;
		const colour = this.colours.cut;
		if (!knife) return;
		const points = knife.map(({ x, y }) => [x, y]);
		pen.line(points, { stroke: colour, width: 11, alpha: 0.2, round: true });
		pen.line(points, { stroke: colour, width: 3, round: true });
		for (const { a, b, share } of ring.crossed(knife)) {
			pen.circle(...pointOn(ring.line(a, b), share), 6, { fill: colour });
		}
		pen.circle(...points.at(-1), 8, { fill: colour });
	}

	// Highlights the node that the user is invited to try.
	drawHint(pen, now) {
		const spot = this.ring.spots.get(this.hinted);
		const share = this.rests ? 0.4 : (now % HINT_PULSE_MS) / HINT_PULSE_MS;
		if (spot) {
			drawHalo(pen, spot, this.ring.r + 13 + 16 * share, {
				stroke: this.colours.accent,
				width: 3,
				alpha: 1 - share,
			});
		}
	}

	// ---- buttons

	placeButtons() {
		const { ring } = this;
		const size = Math.max(LEAST_NODE_BUTTON_PX, 2 * ring.r + 14);
		for (const place of ring.order) {
			if (!this.buttons.has(place)) {
				const button = el("button", {
					type: "button",
					class: "node",
					"data-place": place,
					"aria-haspopup": "dialog",
					onclick: () => this.choose(place),
				});
				this.buttons.set(place, button);
			}
		}

		for (const [place, button] of this.buttons) {
			const spot = ring.spots.get(place);
			if (!spot) {
				button.remove();
				this.buttons.delete(place);
				continue;
			}
			button.style.width = `${size}px`;
			button.style.height = `${size}px`;
			button.style.transform = `translate(${spot.x - size / 2}px, ${spot.y - size / 2}px)`;
		}

		const order = ring.order.map((place) => this.buttons.get(place));
		if (order.some((button, i) => this.element.children[i + 1] !== button)) {
			this.canvas.after(...order);
		}
	}

	// Sets each node's text for screen readers, if it has changed.
	nameButtons() {
		if (!this.scene) return; // nothing was drawn yet
		setText(this.inWords, pictureInWords(this.scene, this.stands));
		for (const [place, button] of this.buttons) {
			const text = this.scene.describe(this.scene.nodes[place]);
			if (button.getAttribute("aria-label") !== text) button.setAttribute("aria-label", text);
		}
	}

	// The thing at a point: { message }, { place } or { link }. near is the tolerance.
	at(x, y, near) {
		let best = null;
		let least = near + 8;
		for (const hit of this.hits) {
			const away = Math.hypot(hit.x - x, hit.y - y);
			if (away < least) {
				least = away;
				best = { message: hit.number };
			}
		}
		if (best) return best;
		const place = this.ring.nodeAt(x, y, near);
		if (place >= 0) return { place };
		if (!this.scene.shows("links")) return null;
		const link = this.ring.linkAt(x, y, near);
		return link && { link };
	}
}
