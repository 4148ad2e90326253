// SPDX-License-Identifier: Apache-2.0
// The speed of time: slow enough to follow while an important message is on its way, and faster otherwise.

const FLIGHT = 1500; // milliseconds that a message which matters flies
const FIRST_FLIGHT = 2600; // until there has been a leader: one reads on top what is going on
const WAITING = 1.9, CALM = 0.9; // ticks a second: nobody leads, and nothing flies; there is a leader
const QUICKENS = 700; // milliseconds in which it gets faster again

export class Pace {
	constructor() {
		this.now = 0.6; // ticks a second
		this.speed = 1; // what the slider says
	}

	wanted(scene, flying) {
		const quickest = Math.min(...flying.filter(({ m }) => scene.matters(m)).map(({ m }) => Math.max(120, (m.arrived ?? m.due) - m.sent)));
		if (Number.isFinite(quickest))
			return quickest / (scene.run.bands.some((bands) => bands.some((band) => band.role === "L")) ? FLIGHT : FIRST_FLIGHT);
		return scene.leader || flying.length ? CALM : WAITING;
	}

	// How far time goes on in so many milliseconds: in thousandths of a tick.
	pass(milliseconds, scene, flying) {
		const wanted = this.wanted(scene, flying);
		this.now = Math.min(wanted, this.now + (wanted - this.now) * milliseconds / QUICKENS); // it slows down at once
		return this.now * this.speed * milliseconds;
	}
}
