// SPDX-License-Identifier: Apache-2.0
// Controls which time of a growing run a page shows, and when the page is drawn.
import { Frames } from "./frames.js";
import { stillness } from "./theme.js";

export const WORDS_EVERY_MS = 120; // the picture moves with each frame
// a frame counts for no more than this, so that a hidden tab skips nothing
const LONGEST_FRAME_MS = 100;

// A subclass provides:
//
//	now                  the latest time of the run
//	move(real, passed)   sets this.time for a frame; real is the frame's timestamp, and passed
//	                     is the milliseconds since the last frame
//	draw()               draws the picture; returns the milliseconds until the next frame, or
//	                     Infinity if none is needed
//	putWords()           updates the texts
export class Player {
	constructor(earliest = 0) {
		this.earliest = earliest;
		this.time = 0;
		this.playing = true;
		this.holds = new Set();
		this.worded = -Infinity;
		this.frames = new Frames((real) => this.frame(real));
	}

	// Whether time is stopped: the player is paused or on hold.
	get stands() {
		return !this.playing || this.holds.size > 0;
	}

	// Stops time for a reason, such as an open menu, or ends that hold.
	hold(reason, is) {
		if (is) this.holds.add(reason);
		else this.holds.delete(reason);
		this.frames.wake();
	}

	// Shows a time of the run. If that time is in the past, the player pauses.
	seek(time) {
		this.playing &&= time >= this.now;
		this.time = Math.max(this.earliest, Math.min(this.now, Math.floor(time)));
		this.frames.wake();
	}

	// Returns: the milliseconds until the next frame, as draw() does.
	frame(real) {
		const passed = real - (this.last ?? real);
		this.move(real, Math.min(LONGEST_FRAME_MS, passed));
		const wait = this.draw();
		this.last = wait === Infinity ? undefined : real; // idle time does not count

		const isAnimated = wait <= 0 && !stillness.matches;
		if (!isAnimated || real - this.worded > WORDS_EVERY_MS) {
			this.worded = real;
			this.putWords();
		}
		return wait;
	}
}
