// SPDX-License-Identifier: Apache-2.0
// The running cluster: an engine, its events so far, and its earlier versions for undo.
import { Fault, Refusal } from "./engine.js";
import { stoppedAt, Recording } from "./recording.js";

const MOST_UNDONE = 100; // actions that can be undone; each keeps the text of its run

export class Cluster {
	// on: { begun(recording), grown(recording, update), fault(fault) }
	constructor(engine, on) {
		this.engine = engine;
		this.on = on;
		this.now = 0;
		this.done = [];
		this.undone = [];
		this.broken = false;
	}

	// Starts a new run. If the text is wrong, throws a Refusal and keeps the old run.
	begin(text) {
		const before = this.recording && this.engine.text();
		let fault = null;
		try {
			this.engine.begin(text);
		} catch (error) {
			if (error instanceof Refusal && before) this.engine.begin(before);
			if (!(error instanceof Fault)) throw error;
			fault = error;
		}

		const update = this.engine.takeUpdate();
		this.recording = new Recording(update, this.engine.text());
		this.now = update.now;
		this.broken = Boolean(update.failure);
		this.on.begun(this.recording);
		this.on.grown(this.recording, update);
		this.stop(fault);
	}

	stop(fault) {
		if (!fault) return;
		this.broken = true;
		this.on.fault(fault);
	}

	take() {
		const update = this.engine.takeUpdate();
		this.now = update.now;
		this.broken = Boolean(update.failure);
		this.recording.add(update);
		this.on.grown(this.recording, update);
	}

	// The student's code may crash, or never return.
	#live(how) {
		let fault = null;
		try {
			how();
		} catch (error) {
			if (!(error instanceof Fault)) throw error;
			fault = error;
		}
		this.take();
		this.stop(fault);
	}

	// Returns the moment that was reached. mayStop: see Engine.advance().
	advance(time, mayStop = false) {
		const until = Math.floor(time);
		if (!this.broken) this.#live(() => this.engine.advance(until, mayStop));
		return this.now < until ? this.now : time;
	}

	step() {
		if (!this.broken) this.#live(() => this.engine.step());
	}

	// Executes these lines at a moment. If the moment is in the past, the run after it is
	// discarded.
	// Returns: the reason if no line could be executed, else "".
	intervene(lines, time) {
		const before = { text: this.engine.text(), time };
		const isPast = time < this.now;
		let reason = "";
		let hasExecuted = false;
		if (isPast) this.begin(stoppedAt(before.text, time));

		this.#live(() => {
			for (const line of lines) {
				try {
					this.engine.intervene(line);
					hasExecuted = true;
				} catch (error) {
					if (!(error instanceof Refusal)) throw error;
					reason = error.message;
				}
			}
		});
		this.recording.readActions(this.engine.text());

		if (!hasExecuted) {
			if (isPast && reason) this.begin(before.text);
			return reason;
		}
		this.done = [...this.done, before].slice(-MOST_UNDONE);
		this.undone = [];
		return "";
	}

	// Undoes or redoes the last action. Returns the moment of that action, or undefined if there is
	// none.
	undo(from = this.done, to = this.undone) {
		const old = from.pop();
		if (!old) return undefined;
		to.push({ text: this.engine.text(), time: old.time });
		this.begin(old.text);
		return Math.min(old.time, this.now);
	}

	redo() {
		return this.undo(this.undone, this.done);
	}
}
