// SPDX-License-Identifier: Apache-2.0
// The student's own five nodes, beside the editor. They run the raft.c that is being written.
//
//	nodes.js          asks for a module after each edit, and decides which run is shown
//	worker.js         compiles raft.c to that module when typing pauses
//	nodes_worker.js   runs the module in its own thread, so that raft.c can't freeze the page
//	nodes_runs.js     chooses the run: one without faults, or one that shows a mistake
//	nodes_player.js   plays the recorded run on the playground's stage
//	nodes_summary.js  chooses the headline
//	nodes_steps.js    finds the effect of a passed step in the run
import { NodesPlayer } from "./nodes_player.js";
import { CrashGuard } from "../saving/crash_guard.js";
import { lineOfOffset, openingMarker } from "../../../parts/markers.js";
import { say } from "../../../parts/words.js";

const isWrong = ({ status }) => status !== "passed" && status !== "not-filled";

// A thread of nodes_worker.js. It answers only its latest request: if it still works on an older
// one, it is replaced.
class Thread {
	#worker = null;
	#take;
	request = null; // the request that has no answer yet

	// take(playback) gets the answer.
	ask(request, take) {
		const answer = (playback) => {
			if (playback.error) this.cancel(); // a thread that has failed is not used again
			this.request = null;
			take(playback);
		};
		this.cancel();
		this.request = request;
		this.#take = take;
		this.#worker ??= new Worker("nodes_worker.js", { type: "module" });
		this.#worker.onerror = (event) => answer({ error: event.message ?? "nodes_worker.js" });
		this.#worker.onmessage = ({ data }) => answer(data);
		this.#worker.postMessage(request);
	}

	askAgain() {
		if (this.request) {
			this.ask(this.request, this.#take);
			return;
		}
		this.#worker?.terminate(); // an idle thread has the scripts of the older version
		this.#worker = null;
	}

	cancel() {
		if (!this.request) return;
		this.#worker.onerror = null;
		this.#worker.onmessage = null;
		this.#worker.terminate();
		this.#worker = null;
		this.request = null;
	}
}

export class Nodes {
	#lab;
	#course;
	#player;
	#text = null; // the editor's text
	#built = null; // the last text that compiled: { text, module, empty, traced }
	// New runs and the student's actions have a thread each, so that neither can displace the
	// other.
	#beginning = new Thread();
	#continuing = new Thread();
	#checked = null; // the last verdict: { text, steps }
	// { passed, celebrates }: the step whose effect is played as soon as the editor's text runs
	#passed = null;
	#shown = ""; // the last run that began by itself, as JSON
	#shownText = null; // the text that it ran
	#guard = new CrashGuard("localStorage");
	#shared = null; // { text, run } of a link: that text begins with that run

	// lab is a Lab, and course has the course's texts. goTo(line) shows a line of raft.c, and
	// choose(id) opens a step.
	constructor({ lab, course, goTo, choose }) {
		this.#lab = lab;
		this.#course = course;
		this.#player = new NodesPlayer(course.steps, {
			choose,
			show: (place) => {
				const step = course.steps.find(({ marker }) => marker === place.step);
				if (step) choose(step.id);
				goTo(this.#lineOf(place));
			},
			act: (run, line) => this.#act(run, line),
			extend: (run) => this.#extend(run),
			drop: () => this.#cancelContinuing(),
		});
		this.element = this.#player.element;
	}

	// Whether an earlier visit has ended while the nodes ran this text.
	hasCrashed(text) {
		return this.#guard.hasCrashed(text);
	}

	#endGuardIfIdle() {
		if (!this.#beginning.request && !this.#continuing.request) this.#guard.end();
	}

	#cancelContinuing() {
		this.#continuing.cancel();
		this.#endGuardIfIdle();
	}

	// Call this with the first text, and after each edit.
	written(text) {
		if (text === this.#text) return;
		this.#text = text;
		this.#passed = null;
		this.#lab.stage(text);
		this.#player.know({
			wrong: this.#wrongStep(),
			stale: null,
			isBehind: text !== this.#shownText,
			isNew: text === this.#course.files["raft.c"],
		});
	}

	// Call this with each message of worker.js.
	hear({ staged, verdict, checked }) {
		if (verdict?.steps) {
			this.#checked = { text: checked, steps: verdict.steps };
			this.#player.know({ wrong: this.#wrongStep() });
		}
		if (!staged) return;

		// An error in an older text may be mended by now.
		if (staged.text === this.#text) {
			const isCompileError = !staged.module && !staged.error;
			const stale = isCompileError ? { line: staged.line } : null;
			this.#player.know({ stale, error: staged.error });
		}
		if (staged.module) {
			this.#built = staged;
			this.#begin();
		}
	}

	// Call this with the ids of all steps that have passed, at first and after each change.
	know(passed) {
		this.#player.know({ passed });
	}

	// The run and the moment in view, { text, time }, or null while the nodes don't run the
	// editor's text.
	get run() {
		return this.#shownText === this.#text ? this.#player.inView : null;
	}

	// Makes the editor's present text begin with such a run, paused at its moment.
	replay(run) {
		this.#shared = { text: this.#text, run };
	}

	// Ends the threads that still work. Code from a link may be in a loop that counts no steps.
	end() {
		this.#beginning.cancel();
		this.#cancelContinuing();
	}

	// As Lab.loadAgain().
	loadAgain() {
		this.#beginning.askAgain();
		this.#continuing.askAgain();
	}

	// Call this after the language has changed.
	speak() {
		this.#player.build();
	}

	// Plays what a step has made possible. If several steps pass at once, the last one counts.
	passed(id, celebrates = false) {
		this.#passed = { passed: id, celebrates };
		this.#shown = "";
		if (this.#built?.text === this.#text) this.#begin();
	}

	// Plays the first write. Confetti falls when it is committed.
	celebrate() {
		const { steps } = this.#course;
		const step = steps.find(({ effect }) => effect === "commit") ?? steps.at(-1);
		this.passed(step.id, true);
	}

	// The first step that the last check has found wrong, unless the text has changed since.
	#wrongStep() {
		if (this.#checked?.text !== this.#text) return null;
		const wrong = this.#checked.steps.find(isWrong);
		return wrong ? this.#course.steps.find(({ id }) => id === wrong.id) : null;
	}

	// The editor's line for { step, line }. After an edit, a line number may be out of date, so the
	// step is used.
	#lineOf({ step, line, isCurrent }) {
		if (line && (isCurrent || !step || this.#built.text === this.#text)) return line;
		const opening = openingMarker(this.#text, step);
		return opening ? lineOfOffset(this.#text, opening.stop) + 1 : 1;
	}

	// Asks a thread for a playback of the last text that compiled, and calls take(playback, text)
	// with it.
	#ask(thread, request, take) {
		const { text, module, empty, traced } = this.#built;
		if (this.hasCrashed(text)) {
			this.#player.know({ error: say("nodes-crashed") });
			return;
		}
		this.#guard.begin(text);
		thread.ask({ ...request, module, empty }, (playback) => {
			this.#endGuardIfIdle();
			this.#player.know({ error: playback.error });
			const needsLine = playback.fault && !traced;
			if (needsLine && text === this.#text) this.#lab.stage(text, true);
			if (!playback.error) take(playback, text);
		});
	}

	#begin() {
		const { traced } = this.#built;
		const isOfLink = !this.#passed && this.#shared?.text === this.#built.text;
		const shared = isOfLink ? this.#shared.run : null;
		this.#ask(this.#beginning, { run: shared?.text }, (playback, text) => {
			const isCurrent = text === this.#text;
			const hasBetterPlayback = this.#passed || this.#shownText === this.#text;
			if (!isCurrent && hasBetterPlayback) return;

			// An edit that changes nothing does not restart the nodes.
			const shown = JSON.stringify(playback);
			if (shown !== this.#shown) {
				this.#cancelContinuing();
				if (shared) this.#player.begin(playback, { isStill: true, at: shared.time });
				else this.#player.begin(playback, this.#passed ?? {});
			}
			this.#shown = shown;
			this.#shownText = text;
			this.#passed = null;
			this.#player.know({ isBehind: !isCurrent });

			if (playback.fault && !traced) return; // the same run follows, with the fault's line
			const event = new CustomEvent("nodes:run", { bubbles: true, detail: text });
			this.element.dispatchEvent(event);
		});
	}

	// Continues a run with the student's action, and with earlier ones that have no playback yet.
	#act(run, line) {
		const pending = this.#continuing.request;
		const request = pending?.lines.length
			? { run: pending.run, lines: [...pending.lines, line] }
			: { run, lines: [line] };
		this.#ask(this.#continuing, request, (playback) => this.#player.goOn(playback));
	}

	#extend(run) {
		if (this.#continuing.request) return;
		const request = { run, lines: [] };
		this.#ask(this.#continuing, request, (playback) => this.#player.extend(playback));
	}
}
