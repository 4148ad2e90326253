// SPDX-License-Identifier: Apache-2.0
// The stage: draws a cluster at a moment. Over the picture lies a button for each node, for keys and screen
// readers, and for fingers.
//
// The stage draws a scene (scene.js), of which it uses
//
//	nodes                   by place: { id, name, place, view: { role, term }, isUp, isPaused, isSeen, isAsleep, votes }
//	isCut(a, b)             whether nothing gets from one place to another
//	flying(), lost(ticks)   messages on their way, and those that did not arrive
//	matters(m), wordOf(m)   which of them are worth a look, and what they say
//	clockLeft(node), beat(node), votesFor(node), electorate(node), valueOf(node), isTroubled(place)
//	caption(node)           the word below it: { text, tone }
//	describe(node)          all of that for somebody who can't see it
//	client()                { name, calls, state }, or null
import { el } from "../../timeline/viewer/dom.js";
import { fitCanvas } from "../../timeline/viewer/shapes.js";
import { drawConfetti } from "./confetti.js";
import { drawClient } from "./draw_client.js";
import { drawFlying, drawLost } from "./draw_messages.js";
import { drawNode } from "./draw_node.js";
import { Ring } from "./ring.js";

const LOST_SEEN = 0.9; // ticks
const SMALL = 260; // pixels of a stage that has room for the nodes alone
const EASE = 110; // milliseconds in which a clock is wound up again

export class Stage {
	// label: what a screen reader calls it; choose(place): what is to happen when a node's button is pressed.
	constructor(label, choose) {
		this.choose = choose;
		this.ring = new Ring();
		this.canvas = el("canvas", { "aria-hidden": "true" });
		this.element = el("div", { class: "stage", role: "group", "aria-label": label, id: "stage" }, this.canvas);
		this.buttons = new Map(); // place -> button
		this.scars = new Map(); // "a b" -> how far from a to b the knife went through
		this.eased = new Map();
		this.hits = []; // where messages are: { number, x, y }
		this.words = []; // where something is written beside them
		this.pointed = this.chosen = null; // { place }, { link: [a, b] } or { message }
		this.knife = null; // points of a stroke that is being drawn
	}

	resized() {
		this.width = this.element.clientWidth;
		this.height = this.element.clientHeight;
		this.isSmall = Math.min(this.width, this.height) < SMALL;
	}

	// What it shows beside the scene: as long as that and the scene are the same, and nothing moves, it need not be drawn.
	get look() {
		return JSON.stringify([this.width, this.height, this.pointed, this.chosen, this.hinted, this.celebrated, this.knife?.length]);
	}

	// What jumps is seen to move.
	ease(key, value) {
		const before = this.eased.get(key) ?? value, now = this.still || value < before ? value : before + (value - before) * Math.min(1, this.passed / EASE);
		this.eased.set(key, now);
		this.moves ||= value - now > 0.003;
		return now;
	}

	scarOf(a, b) {
		return a < b ? this.scars.get(`${a} ${b}`) ?? 0.5 : 1 - (this.scars.get(`${b} ${a}`) ?? 0.5);
	}

	// still: nothing is to move by itself; stands: time does not go on.
	draw(scene, colours, still, stands) {
		const now = performance.now();
		Object.assign(this, { scene, colours, still, rests: still || stands, passed: now - (this.drawn ?? now), drawn: now });
		const places = scene.nodes.filter((node) => node.isSeen).map((node) => node.place);
		const moved = this.ring.layOut(this.width, this.height, places, still);
		this.moves = this.ring.move(now);
		if (this.moves || moved)
			this.placeButtons();
		const c = fitCanvas(this.canvas, this.width, this.height);
		c.clearRect(0, 0, this.width, this.height);
		this.drawLinks(c);
		this.drawHint(c, now);
		this.words = [];
		const flying = scene.flying(), client = !this.isSmall && scene.client();
		for (const node of scene.nodes)
			drawNode(c, this, node);
		if (client)
			drawClient(c, this, client);
		drawLost(c, this, scene.lost(LOST_SEEN));
		drawFlying(c, this, flying);
		this.drawKnife(c);
		if (this.celebrated && (still || !drawConfetti(c, colours, this.width, this.height, now - this.celebrated)))
			this.celebrated = 0;
		this.moves ||= Boolean(this.celebrated || this.knife || (this.hinted !== undefined && !this.rests));
		return flying;
	}

	// ---- links

	drawLinks(c) {
		const { ring, scene, colours } = this, same = (link, a, b) => link && link[0] === a && link[1] === b;
		for (const [a, b] of ring.links()) {
			const there = !scene.isCut(a, b), back = !scene.isCut(b, a), line = ring.line(a, b);
			const looked = same(this.pointed?.link, a, b) || same(this.chosen?.link, a, b);
			c.strokeStyle = looked ? colours.accent : there && back ? colours.rule : colours.cut;
			c.lineWidth = looked ? 4 : 2;
			c.globalAlpha = there && back ? 1 : 0.75;
			if (there && back)
				this.drawPart(c, line, 0, 1);
			else
				this.drawCut(c, line, this.scarOf(a, b), there, back);
			c.globalAlpha = 1;
		}
	}

	drawPart(c, { x1, y1, x2, y2 }, from, to) {
		c.beginPath();
		c.moveTo(x1 + (x2 - x1) * from, y1 + (y2 - y1) * from);
		c.lineTo(x1 + (x2 - x1) * to, y1 + (y2 - y1) * to);
		c.stroke();
	}

	// The ends of what was cut; an arrow says in which direction it still goes.
	drawCut(c, line, scar, there, back) {
		const { x1, y1, x2, y2, ux, uy } = line, gap = 13 / Math.max(40, Math.hypot(x2 - x1, y2 - y1));
		c.setLineDash([7, 5]);
		this.drawPart(c, line, 0, Math.max(0, scar - gap));
		this.drawPart(c, line, 1, Math.min(1, scar + gap));
		c.setLineDash([]);
		const x = x1 + (x2 - x1) * scar, y = y1 + (y2 - y1) * scar, way = there ? 1 : -1;
		c.lineWidth = 2.5;
		c.beginPath();
		if (there || back) {
			c.moveTo(x - (ux * 7 - uy * 6) * way, y - (uy * 7 + ux * 6) * way);
			c.lineTo(x + ux * 6 * way, y + uy * 6 * way);
			c.lineTo(x - (ux * 7 + uy * 6) * way, y - (uy * 7 - ux * 6) * way);
		} else {
			for (const side of [-1, 1]) {
				c.moveTo(x + ux * side * 4 - uy * 7, y + uy * side * 4 + ux * 7);
				c.lineTo(x + ux * side * 4 + uy * 7, y + uy * side * 4 - ux * 7);
			}
		}
		c.stroke();
	}

	drawKnife(c) {
		const { knife, colours, ring } = this;
		if (!knife)
			return;
		c.lineCap = c.lineJoin = "round";
		c.strokeStyle = colours.cut;
		for (const [width, alpha] of [[11, 0.2], [3, 1]]) {
			c.lineWidth = width;
			c.globalAlpha = alpha;
			c.beginPath();
			knife.forEach(({ x, y }, i) => (i ? c.lineTo(x, y) : c.moveTo(x, y)));
			c.stroke();
		}
		c.fillStyle = colours.cut;
		const cuts = ring.crossed(knife).map(({ a, b, share }) => {
			const { x1, y1, x2, y2 } = ring.line(a, b);
			return { x: x1 + (x2 - x1) * share, y: y1 + (y2 - y1) * share, r: 6 };
		});
		for (const { x, y, r } of [...cuts, { ...knife.at(-1), r: 8 }]) {
			c.beginPath();
			c.arc(x, y, r, 0, 2 * Math.PI);
			c.fill();
		}
		c.lineCap = "butt";
		c.lineJoin = "miter";
	}

	// The node that one is invited to try something with.
	drawHint(c, now) {
		const spot = this.ring.spots.get(this.hinted);
		if (!spot)
			return;
		const share = this.rests ? 0.4 : (now % 1600) / 1600;
		c.strokeStyle = this.colours.accent;
		c.lineWidth = 3;
		c.globalAlpha = 1 - share;
		c.beginPath();
		c.arc(spot.x, spot.y, this.ring.r + 13 + 16 * share, 0, 2 * Math.PI);
		c.stroke();
		c.globalAlpha = 1;
	}

	// ---- buttons

	placeButtons() {
		const { ring } = this, size = Math.max(44, 2 * ring.r + 14);
		for (const place of ring.order)
			if (!this.buttons.has(place)) {
				const button = el("button", { type: "button", class: "node", "data-place": place, "aria-haspopup": "dialog", onclick: () => this.choose(place) });
				this.buttons.set(place, button);
			}
		for (const [place, button] of this.buttons) {
			const spot = ring.spots.get(place);
			if (!spot) {
				button.remove();
				this.buttons.delete(place);
				continue;
			}
			button.style.width = button.style.height = `${size}px`;
			button.style.transform = `translate(${spot.x - size / 2}px, ${spot.y - size / 2}px)`;
		}
		const order = ring.order.map((place) => this.buttons.get(place));
		if (order.some((button, i) => this.element.children[i + 1] !== button))
			this.canvas.after(...order);
	}

	// What a screen reader says of each node; changed only when it is another text.
	nameButtons() {
		for (const [place, button] of this.buttons) {
			const text = this.scene.describe(this.scene.nodes[place]);
			if (button.getAttribute("aria-label") !== text)
				button.setAttribute("aria-label", text);
		}
	}

	// What is at a point: { message }, { place } or { link }; near: how far beside it one may point.
	at(x, y, near) {
		let best = null, least = near + 8;
		for (const hit of this.hits) {
			const away = Math.hypot(hit.x - x, hit.y - y);
			if (away < least) {
				least = away;
				best = { message: hit.number };
			}
		}
		if (best)
			return best;
		const place = this.ring.nodeAt(x, y, near);
		if (place >= 0)
			return { place };
		const link = this.ring.linkAt(x, y, near);
		return link && { link };
	}
}
