// SPDX-License-Identifier: Apache-2.0
// The layout of the stage: the nodes on a ring, and the links between them.

const WIDEST = 1.8; // the ring's greatest ratio of width to height
const TALLEST = 1.3; // its greatest ratio of height to width
const MOVING = 450; // milliseconds that nodes take to make room

// Half the height of a vote above a candidate.
export const ballotSize = (r) => Math.max(9, r * 0.26);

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
	}

	// The font size of the word below a node.
	get captionSize() {
		return Math.max(11, this.leastWord, Math.round(this.r * 0.3));
	}

	// places lists the visible nodes, clockwise from the top.
	layOut(width, height, places, still) {
		const key = [width, height, this.leastWord, ...places].join();
		if (this.key === key) return false;
		const appears = !this.key || this.width !== width || this.height !== height || still;
		const now = performance.now();
		Object.assign(this, { key, width, height, order: places });
		const size = Math.min(width, height);
		this.r = Math.max(21, Math.min(76, size * (places.length > 5 ? 0.082 : 0.1)));
		const above = this.r + 24 + 2.3 * ballotSize(this.r);
		const below = this.r + captionDrop(this.r) + this.captionSize;
		const beside = Math.max(this.r + 16, 2.8 * this.leastWord);
		const high = Math.max(40, (height - above - below) / 2);
		// With an odd number of nodes, no node is at the very bottom. The ring is shifted so that
		// the nodes are centred.
		const lowest = Math.max(
			...places.map((_, i) => -Math.cos((2 * Math.PI * i) / places.length)),
			0.01,
		);
		const space = (high * 2) / (1 + lowest);
		const wide = Math.min(width / 2 - beside, space * WIDEST);
		const tall = places.length > 1 ? Math.min(space, wide * TALLEST) : 0;
		const middle = above + tall + ((space - tall) * (1 + lowest)) / 2;
		// for the client
		this.middle = {
			x: width / 2 - (places.length === 1 ? Math.min(width / 2 - 34, 3.2 * this.r) : 0),
			y: middle,
		};
		const old = this.spots;
		this.spots = new Map(
			places.map((place, i) => {
				const angle = (2 * Math.PI * i) / places.length;
				const to = {
					x: width / 2 + wide * Math.sin(angle),
					y: middle - tall * Math.cos(angle),
				};
				const from = old.get(place) ?? to;
				return [
					place,
					appears
						? { ...to, from: to, to, since: -Infinity }
						: { x: from.x, y: from.y, from: { x: from.x, y: from.y }, to, since: now },
				];
			}),
		);
		return true;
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
		return (
			this.order.find(
				(place) =>
					Math.hypot(this.spots.get(place).x - x, this.spots.get(place).y - y) <=
					this.r + near,
			) ?? -1
		);
	}

	linkAt(x, y, near) {
		let best = null;
		let least = near;
		for (const [a, b] of this.links()) {
			const { x1, y1, x2, y2, ux, uy } = this.line(a, b);
			const along = (x - x1) * ux + (y - y1) * uy;
			const beside = Math.abs((y - y1) * ux - (x - x1) * uy);
			if (along >= 0 && along <= Math.hypot(x2 - x1, y2 - y1) && beside < least) {
				least = beside;
				best = [a, b];
			}
		}
		return best;
	}

	// The links that a stroke crosses: [{ a, b, share }]. share is the fraction of the way from a
	// to b.
	crossed(points) {
		return this.links().flatMap(([a, b]) => {
			const { x1, y1, x2, y2 } = this.line(a, b);
			for (let i = 1; i < points.length; i++) {
				const share = meet(x1, y1, x2, y2, points[i - 1], points[i]);
				if (share !== null) return [{ a, b, share }];
			}
			return [];
		});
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
	return share >= 0 && share <= 1 && other >= 0 && other <= 1 ? share : null;
}
