// SPDX-License-Identifier: Apache-2.0
// The speed of time: slow enough to follow while an important message is on its way, and faster
// otherwise.

const FLIGHT = 1500; // milliseconds for the flight of an important message
const FIRST_FLIGHT = 2600; // the same before the first leader, so that you can read the headline
const LEAST_FLIGHT_MILLITICKS = 120; // a quicker message does not slow time down any further
const WAITING = 1.9; // ticks a second, with no leader and no message in flight
const STEADY = 0.9; // ticks a second otherwise
const QUICKENS = 700; // milliseconds that time takes to speed up again

export class Pace {
	constructor() {
		this.now = 0.6; // ticks a second
		this.speed = 1; // the slider's value
	}

	wanted(scene, flying) {
		const important = flying.filter(({ m }) => scene.matters(m));
		const durations = important.map(({ m }) => (m.arrived ?? m.due) - m.sent);
		const quickest = Math.max(LEAST_FLIGHT_MILLITICKS, Math.min(...durations));
		if (Number.isFinite(quickest)) {
			const hadLeader = scene.run.bands.some((bands) =>
				bands.some(({ role }) => role === "L"),
			);
			return quickest / (hadLeader ? FLIGHT : FIRST_FLIGHT);
		}
		return scene.leader || flying.length ? STEADY : WAITING;
	}

	// Converts real milliseconds to simulated time, in thousandths of a tick.
	pass(milliseconds, scene, flying) {
		const wanted = this.wanted(scene, flying);
		// slowing down is immediate
		this.now = Math.min(wanted, this.now + ((wanted - this.now) * milliseconds) / QUICKENS);
		return this.now * this.speed * milliseconds;
	}
}
