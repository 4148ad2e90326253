// SPDX-License-Identifier: Apache-2.0
// The student's own five nodes, beside the editor. They run the raft.c that is being written.
//
//	nodes.js          asks for a module after each edit, and decides which run is shown
//	worker.js         compiles raft.c to that module when typing pauses
//	nodes_worker.js   runs the module in its own thread, so that no mistake in raft.c can freeze the page
//	nodes_runs.js     chooses the run: a calm one, or one that shows a mistake
//	nodes_player.js   plays the recorded run on the playground's stage
//	nodes_tell.js     chooses the headline
import { NodesPlayer } from "./nodes_player.js";

const isWrong = ({ status }) => status !== "passed" && status !== "not-filled";

export class Nodes {
	#lab; #course; #player;
	#text = null; // the editor's text
	#built = null; // the last text that compiled: { text, module, empty, traced }
	#worker = null; #isBusy = false;
	#checked = null; // the last verdict: { text, steps }
	#passed = null; // the step whose effect is played as soon as the editor's text runs
	#shown = ""; // the last run that began by itself, as JSON

	// lab is a Lab, and course has the course's texts. goTo(line) shows a line of raft.c, and choose(id) opens a step.
	constructor({ lab, course, goTo, choose }) {
		this.#lab = lab;
		this.#course = course;
		this.#player = new NodesPlayer(course.steps, {
			choose,
			show: (place) => {
				const step = course.steps.find(({ marker }) => marker === place.step);
				if (step)
					choose(step.id);
				goTo(this.#lineOf(place));
			},
			act: (run, lines) => this.#ask({ run, lines }),
			again: () => this.#ask({ isAgain: true }),
		});
		this.element = this.#player.element;
	}

	// Call this with the first text, and after each edit.
	written(text) {
		if (text === this.#text)
			return;
		this.#text = text;
		this.#passed = null;
		this.#lab.stage(text);
		this.#player.know({ wrong: this.#wrongStep(), isNew: text === this.#course.files["raft.c"] });
	}

	// Call this with each message of worker.js.
	hear({ staged, verdict, checked }) {
		if (verdict?.steps) {
			this.#checked = { text: checked, steps: verdict.steps };
			this.#player.know({ passed: verdict.steps.filter(({ status }) => status === "passed").map(({ id }) => id), wrong: this.#wrongStep() });
		}
		if (!staged)
			return;
		this.#player.know({ stale: staged.module || staged.error ? null : { line: staged.line }, error: staged.error });
		if (staged.module) {
			this.#built = staged;
			this.#ask({});
		}
	}

	// Call this after the language has changed.
	speak() {
		this.#player.build();
	}

	// Plays what a step has made possible. If several steps pass at once, the last one counts.
	passed(id) {
		this.#passed = id;
		if (this.#built?.text === this.#text)
			this.#ask({ isAgain: true });
	}

	celebrate() {
		this.passed(this.#course.steps.at(-1).id);
		this.#player.celebrate();
	}

	// The first step that the last check has found wrong, unless the text has changed since.
	#wrongStep() {
		const wrong = this.#checked?.text === this.#text && this.#checked.steps.find(isWrong);
		return wrong ? this.#course.steps.find(({ id }) => id === wrong.id) : null;
	}

	// The editor's line for { step, line }. After an edit, a line number may be out of date, so the step is used.
	#lineOf({ step, line, isCurrent }) {
		if (line && (isCurrent || !step || this.#built.text === this.#text))
			return line;
		const lines = this.#text.split("\n"), begin = lines.findIndex((text) => text.includes(`RaftLab ${step}:`));
		return lines.findIndex((text, i) => i >= begin && text.includes("*/")) + 2;
	}

	// Asks nodes_worker.js for a run. A thread that still works on an older request is replaced.
	#ask(request) {
		if (!this.#built)
			return;
		if (this.#isBusy || !this.#worker) {
			this.#worker?.terminate();
			this.#worker = new Worker("nodes_worker.js", { type: "module" });
		}
		const { text, module, empty } = this.#built;
		this.#isBusy = true;
		this.#worker.onerror = (event) => this.#take(request, text, { error: event.message ?? "nodes_worker.js" });
		this.#worker.onmessage = ({ data }) => this.#take(request, text, data);
		this.#worker.postMessage({ ...request, module, empty });
	}

	#take({ lines, isAgain }, text, film) {
		this.#isBusy = Boolean(film.error); // a thread that has failed is not used again
		this.#player.know({ error: film.error });
		if (film.error)
			return;
		if (film.fault && !this.#built.traced && text === this.#text) {
			this.#lab.stage(text, true); // to find the line
			if (!lines)
				return;
		}
		const passed = text === this.#text ? this.#passed : null, shown = lines ? this.#shown : JSON.stringify(film);
		if (lines)
			this.#player.goOn(film);
		else if (isAgain || passed || shown !== this.#shown) // an edit that changes nothing does not restart the nodes
			this.#player.begin(film, passed);
		this.#shown = shown;
		if (passed)
			this.#passed = null;
		this.element.dispatchEvent(new CustomEvent("nodes:run", { bubbles: true, detail: text }));
	}
}
