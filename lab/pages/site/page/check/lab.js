// SPDX-License-Identifier: Apache-2.0
// The page's handle on the grader's thread (worker.js). The thread can be ended and replaced at any
// moment.
import { COURSES } from "../courses.js";
import { languageName } from "../../../parts/words.js";

const modules = new Map(); // clang and Python, as earlier threads have compiled them (worker.js)

export class Lab {
	#course;
	#worker = null;
	#wanted = null;
	#hear;
	#ended = false;
	#isLeft = false; // whether the student has gone to another course
	#checked = null; // the text of the check that has not ended
	#serial = 0; // the number of that check
	#fullText = null;
	isFull = false; // of the latest check
	harms; // in a course of rules: those that the student has seen (harm/lessons.js)
	#written = null; // the editor's text
	// From a check's first result to its end: {part, runs} that are left, or {part, failed}, or {}.
	rest = null;
	#unstaged = null; // the text that the stage waits for
	// By ticket: {request, resolve} of each ask() that has no answer yet.
	#asking = new Map();
	#tickets = 0;

	// course is the course's name. hear is called with each message from worker.js.
	constructor(course, hear) {
		this.#course = course;
		this.#hear = hear;
		this.ready = false;
		this.percent = 0;
	}

	// Whether the page waits for the playground, or for a check's first result.
	get busy() {
		return this.#wanted !== null;
	}

	// Whether a check runs, or the playground is being built.
	get isWorking() {
		return this.busy || this.rest !== null;
	}

	// Starts the thread, unless it runs.
	begin() {
		this.#isLeft = false;
		if (!this.#worker) this.#start();
	}

	#start() {
		this.#ended = false;
		this.#worker = new Worker("worker.js", {
			type: "module",
			name: modules.size ? `${this.#course} again` : this.#course,
		});
		this.#worker.onmessage = ({ data }) => this.#take(data);
		this.#worker.onerror = ({ message }) => {
			// If the thread's scripts don't arrive, the event has no message.
			this.#take({ broken: message ?? "worker.js", isDownload: !message });
		};
		if (modules.size) this.#worker.postMessage({ modules });
		if (this.#wanted) this.#worker.postMessage(this.#wanted);
		else if (this.#written !== null) this.written(this.#written);
		if (this.#unstaged !== null) this.stage(this.#unstaged);
		this.#asking.forEach(({ request }) => this.#worker.postMessage(request));
	}

	#take(data) {
		if (data.compiled) modules.set(data.compiled.hash, data.compiled.module);
		const isOfStoppedCheck = (data.serial ?? this.#serial) !== this.#serial;
		if (isOfStoppedCheck) return;

		this.#followCheck(data);
		if (data.total) this.percent = Math.floor((100 * data.loaded) / data.total);
		if (data.ready) {
			this.ready = true;
		}
		if (data.staged?.text === this.#unstaged) this.#unstaged = null;
		this.#asking.get(data.ticket)?.resolve(data.questions);
		this.#asking.delete(data.ticket);
		if (data.broken) this.end(); // after any such error, Python may be damaged
		this.#hear(data);
		if (this.#isLeft) this.leave();
	}

	#followCheck({ verdict, interim, rest, stopped, played, broken }) {
		if (interim || (rest && this.rest)) this.rest = rest ?? {};

		const hasEnded = verdict || stopped || broken;
		if (hasEnded) {
			this.rest = null;
			this.#checked = null;
		}
		if (hasEnded || interim || played) this.#wanted = null;
	}

	// A course that is checked in parts begins with the part of the step `first`.
	// A check of Python is a quick one, until a check of the same text has had isFull.
	check(text, lang, first = "", isFull = false) {
		if (isFull) this.#fullText = text;
		this.isFull = text === this.#fullText;
		this.#checked = text;
		this.rest = null;
		this.#serial++;
		const { harms } = this;
		this.#want({ check: text, lang, first, isFull: this.isFull, harms, serial: this.#serial });
	}

	// Reports an edited text, which may be checked soon.
	written(text) {
		this.#written = text;
		if (this.rest && text !== this.#checked) this.stop();
		this.#worker?.postMessage({ written: text, lang: languageName() });
	}

	// Asks for the module that runs this text on the stage (nodes.js). The thread builds it when it
	// is idle. A traced module can tell the line of a crash, and takes longer to build.
	stage(text, traced = false) {
		this.#unstaged = text;
		this.#worker?.postMessage({ stage: text, traced });
	}

	// Resolves to the questions about a step of this text, or to null if the thread ends first.
	ask(text, id) {
		if (this.#ended) this.#start();
		return new Promise((resolve) => {
			this.#tickets++;
			const request = { about: text, id, ticket: this.#tickets };
			this.#asking.set(request.ticket, { request, resolve });
			this.#worker?.postMessage(request);
		});
	}

	// The playground's page with this raft.c.
	play(text, lang) {
		this.#want({ play: text, lang });
	}

	#want(wanted) {
		this.#wanted = wanted;
		if (this.#ended) this.#start();
		else this.#worker?.postMessage(wanted);
	}

	// Chromium can crash the tab if terminate() hits a thread that is loading (packed.js). A thread
	// that is not ready runs no student's code, so it can be trusted to close itself.
	#terminate() {
		if (!this.#worker) return;
		this.#worker.onmessage = null;
		this.#worker.onerror = null;
		if (this.ready) this.#worker.terminate();
		else this.#worker.postMessage({ close: true });
		this.#worker = null;
		this.ready = false;
	}

	// Ends the thread at once. The next request starts another one.
	end() {
		this.#terminate();
		this.#asking.forEach(({ resolve }) => resolve(null));
		this.#asking.clear();
		this.#ended = true;
	}

	// Ends the thread as soon as it has done what the student has asked for.
	leave() {
		this.#isLeft = true;
		if (!this.isWorking && !this.#asking.size) this.end();
	}

	// Call this when a newer service worker has taken over. In Chromium, a thread that starts
	// during that change never gets its script, and reports no error. A thread that is still
	// loading would also mix the files of two versions.
	loadAgain() {
		if (this.ready) return;
		this.#terminate();
		this.#start();
	}

	// After a check's first result, the thread is known to answer soon, so it keeps its compiler.
	// For Python it always answers soon, because other threads run the tests.
	stop() {
		const answersSoon = this.rest || COURSES[this.#course].binding;
		this.#wanted = null;
		this.#checked = null;
		this.rest = null;
		this.#serial++;
		if (answersSoon) {
			this.#worker?.postMessage({ stop: true });
		} else if (this.#worker) {
			this.end();
			this.#start();
		}
	}
}
