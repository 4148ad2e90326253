// SPDX-License-Identifier: Apache-2.0
// The layout of the stage: the nodes on a ring, and the links between them.

const WIDEST = 1.8; // the ring's greatest ratio of width to height
const TALLEST = 1.3; // its greatest ratio of height to width
const HALF_CLIENT_PX = 17; // half the height of the client on a low stage
const LOW_STAGE_PX = 320;
const NARROW_STAGE_PX = 420; // smaller nodes then leave room for arrows
const TINY_STAGE_PX = 240;
const LOW_RING_RADIUS_PX = 140; // a low ring is this wide, so that its words stay apart
const VOTES_AND_WORD_PX = 72; // half the width of three votes, plus half the width of a role
const MOVING = 450; // milliseconds that nodes take to make room

// Half the height of a vote above a candidate.
export const ballotSize = (r) => Math.max(9.5, r * 0.26);

// The distance from a node's edge to the middle of the word below it.
export const captionDrop = (r) => Math.max(24, r * 0.46 + 6);

// The point [x, y] at a share of a line.
export const pointOn = ({ x1, y1, x2, y2 }, share) => [
	x1 + (x2 - x1) * share,
	y1 + (y2 - y1) * share,
];

export class Ring {
	constructor() {
		this.spots = new Map(); // place of the node -> { x, y, from, to, since }
		this.order = [];
		this.leastWord = 0; // pixels: the least font size of captions and labels, on a projector
		this.keepsWords = false;
	}

	// The font size of the word below a node.
	get captionSize() {
		return Math.max(11, this.leastWord, Math.round(this.r * 0.3));
	}

	// places lists the visible nodes, clockwise from the top.
	// Returns: whether the layout has changed.
	layOut(width, height, places, still) {
		const key = [width, height, this.leastWord, this.keepsWords, ...places].join();
		if (this.key === key) return false;
		const appears = !this.key || this.width !== width || this.height !== height || still;
		this.key = key;
		this.width = width;
		this.height = height;
		this.order = places;

		const size = Math.min(width, height);
		const isCrowded = places.length > 5 || (this.keepsWords && size < NARROW_STAGE_PX);
		let share = isCrowded ? 0.082 : 0.1;
		if (this.keepsWords && places.length === 1) share = 0.2;
		const fitting = width < TINY_STAGE_PX ? 3 : 5; // nodes of the usual size, on a low stage
		const least = this.#isLow && places.length > fitting ? 16 : 21;
		this.r = Math.max(least, Math.min(76, size * share));
		const ellipse = this.#ellipse();
		// The client is in the middle of the ring, or beside a single node.
		const aside = places.length === 1 ? Math.min(width / 2 - 34, 3.2 * this.r) : 0;
		this.middle = { x: ellipse.x - aside, y: ellipse.y };
		if (!aside) {
			// On a low stage, the client makes room for the word below the top node.
			const drop = Math.max(0, this.#marginBelow + HALF_CLIENT_PX - ellipse.radiusY);
			const reachesBottom = drop + HALF_CLIENT_PX + this.r > ellipse.radiusY;
			if (places.length === 4 && reachesBottom) this.middle.x -= ellipse.radiusX / 2;
			else this.middle.y += drop;
		}
		this.#placeNodes(ellipse, appears);
		return true;
	}

	get #isLow() {
		return this.keepsWords && this.height < LOW_STAGE_PX;
	}

	// Whether a candidate's votes fit above it. On a low stage, a neighbour's word may be there.
	fitsVotesAbove(spot) {
		const { r } = this;
		const needed = this.#marginBelow + 2.3 * ballotSize(r) + this.ballotGap + r;
		const isInTheWay = ({ x, y }) => {
			const isAbove = y < spot.y - r && y > spot.y - needed;
			return isAbove && Math.abs(x - spot.x) < VOTES_AND_WORD_PX;
		};
		return !this.#isLow || ![...this.spots.values()].some(isInTheWay);
	}

	// The distance from a candidate's edge to its votes. On a low stage, they cover its timer.
	get ballotGap() {
		return this.#isLow ? 4 : 20;
	}

	// The distance from a node's centre to the end of the word below it.
	get #marginBelow() {
		return this.r + captionDrop(this.r) + this.captionSize;
	}

	#angleOf(position) {
		return (2 * Math.PI * position) / this.order.length;
	}

	// The centre and the radii of the ring. It leaves room for the words around the nodes.
	#ellipse() {
		const { r, width, height, order } = this;
		const above = r + this.ballotGap + 4 + 2.3 * ballotSize(r);
		const below = this.#marginBelow;
		const beside = Math.max(r + 16, 2.8 * this.leastWord);
		const high = Math.max(this.keepsWords ? 30 : 40, (height - above - below) / 2);

		// With an odd number of nodes, no node is at the very bottom. The ring is shifted so that
		// the nodes are centred.
		const depths = order.map((_, i) => -Math.cos(this.#angleOf(i)));
		const lowest = Math.max(...depths, 0.01);
		const space = (high * 2) / (1 + lowest);
		const widest = Math.max(space * WIDEST, this.keepsWords ? LOW_RING_RADIUS_PX : 0);
		const radiusX = Math.min(width / 2 - beside, widest);
		const radiusY = order.length > 1 ? Math.min(space, radiusX * TALLEST) : 0;
		const y = above + radiusY + ((space - radiusY) * (1 + lowest)) / 2;
		return { x: width / 2, y: order.length > 1 ? y : height / 2, radiusX, radiusY };
	}

	// The nodes appear at their new spots at once, or else move there from their old spots.
	#placeNodes(ellipse, appears) {
		const now = performance.now();
		const old = this.spots;
		this.spots = new Map();
		for (const [i, place] of this.order.entries()) {
			const angle = this.#angleOf(i);
			const to = {
				x: ellipse.x + ellipse.radiusX * Math.sin(angle),
				y: ellipse.y - ellipse.radiusY * Math.cos(angle),
			};
			if (appears) {
				this.spots.set(place, { ...to, from: to, to, since: -Infinity });
			} else {
				const { x, y } = old.get(place) ?? to;
				this.spots.set(place, { x, y, from: { x, y }, to, since: now });
			}
		}
	}

	// Moves nodes that make room for others. Returns: whether any node is moving.
	move(now) {
		let moves = false;
		for (const spot of this.spots.values()) {
			const share = Math.min(1, (now - spot.since) / MOVING);
			const eased = 1 - (1 - share) ** 3;
			moves ||= spot.x !== spot.to.x || spot.y !== spot.to.y;
			spot.x = spot.from.x + (spot.to.x - spot.from.x) * eased;
			spot.y = spot.from.y + (spot.to.y - spot.from.y) * eased;
		}
		return moves;
	}

	// The line from the edge of node a to the edge of node b, shifted `aside` pixels to the right
	// of that direction.
	line(a, b, aside = 0) {
		const from = this.spots.get(a);
		const to = this.spots.get(b);
		if (!from || !to) return null;
		const dx = to.x - from.x;
		const dy = to.y - from.y;
		const length = Math.hypot(dx, dy) || 1;
		const ux = dx / length;
		const uy = dy / length;
		const edge = this.r + 10;
		const x = -uy * aside;
		const y = ux * aside;
		return {
			x1: from.x + ux * edge + x,
			y1: from.y + uy * edge + y,
			x2: to.x - ux * edge + x,
			y2: to.y - uy * edge + y,
			ux,
			uy,
		};
	}

	// The two ends of a straight line that separates these places from the others. Returns null
	// if there is no room for such a line.
	divider(side) {
		const { order, spots, r } = this;
		const gaps = [];
		for (const [i, place] of order.entries()) {
			const next = order[(i + 1) % order.length];
			if (side.includes(place) === side.includes(next)) continue;
			gaps.push(pointOn(this.line(place, next), 0.5));
		}
		if (gaps.length !== 2 || order.length < 3) return null;

		const [[x1, y1], [x2, y2]] = gaps;
		const length = Math.hypot(x2 - x1, y2 - y1);
		const distance = ({ x, y }) =>
			Math.abs((x - x1) * (y2 - y1) - (y - y1) * (x2 - x1)) / length;
		if ([...spots.values()].some((spot) => distance(spot) < r + 8)) return null;

		const beyond = (1.8 * r) / length;
		const ends = [-beyond, 1 + beyond].map((share) => pointOn({ x1, y1, x2, y2 }, share));
		return ends.map(([x, y]) => ({ x, y }));
	}

	// The areas that the nodes cover.
	boxes() {
		const { r } = this;
		return this.order
			.map((place) => this.spots.get(place))
			.map(({ x, y }) => ({ left: x - r, top: y - r, width: 2 * r, height: 2 * r }));
	}

	// All pairs [a, b], each once.
	links() {
		const { order } = this;
		return order.flatMap((a, i) => order.slice(i + 1).map((b) => [a, b]));
	}

	nodeAt(x, y, near) {
		for (const place of this.order) {
			const spot = this.spots.get(place);
			if (Math.hypot(spot.x - x, spot.y - y) <= this.r + near) return place;
		}
		return -1;
	}

	linkAt(x, y, near) {
		let best = null;
		let least = near;
		for (const [a, b] of this.links()) {
			const { x1, y1, x2, y2, ux, uy } = this.line(a, b);
			const along = (x - x1) * ux + (y - y1) * uy;
			const beside = Math.abs((y - y1) * ux - (x - x1) * uy);
			const isBetweenEnds = along >= 0 && along <= Math.hypot(x2 - x1, y2 - y1);
			if (isBetweenEnds && beside < least) {
				least = beside;
				best = [a, b];
			}
		}
		return best;
	}

	// Where a stroke crosses a link, as a fraction of the way from a to b, or null.
	crossing(a, b, points) {
		const line = this.line(a, b);
		if (!line) return null;
		for (let i = 1; i < points.length; i++) {
			const share = meet(line.x1, line.y1, line.x2, line.y2, points[i - 1], points[i]);
			if (share !== null) return share;
		}
		return null;
	}

	// The links that a stroke crosses: [{ a, b, share }].
	crossed(points) {
		const all = this.links().map(([a, b]) => ({ a, b, share: this.crossing(a, b, points) }));
		return all.filter(({ share }) => share !== null);
	}
}

// Where the line from (x1, y1) to (x2, y2) crosses the line from p to q, as a fraction of the first
// line, or null.
function meet(x1, y1, x2, y2, p, q) {
	const dx = x2 - x1;
	const dy = y2 - y1;
	const ex = q.x - p.x;
	const ey = q.y - p.y;
	const across = dx * ey - dy * ex;
	if (!across) return null;
	const share = ((p.x - x1) * ey - (p.y - y1) * ex) / across;
	const other = ((p.x - x1) * dy - (p.y - y1) * dx) / across;
	const isOnBoth = share >= 0 && share <= 1 && other >= 0 && other <= 1;
	return isOnBoth ? share : null;
}
