// SPDX-License-Identifier: Apache-2.0
// The grader's thread. Python, clang and the tests run here one after the other, and need no shared
// memory.
//
// A check passes through these files:
//
//	page.js       the student presses Check
//	lab.js        posts the text to this thread, and gives the answer to the page
//	worker.js     hands the text to the grader
//	grader.js     calls check() in Python, and gives it a compiler and a test runner
//	in_page.py    asks for a program, runs its tests, and finds the wrong step, with lab/grader/
//	compiler.js   builds that program from the student's file and the precompiled tests
//	tests.js      runs each test in a separate instance (tester.js, if the course has a tester)
//
// A file in Python goes from grader.js to whole_file/in_python.py, and then to runners.js.
//
// The thread has the name of the course. Once it has started (startup.js), it sends {ready}.
// These are its requests and answers:
//
//	{check, lang, ids}    {known: step, wrong} as soon as a step has a result, and then {verdict}
//	{play, lang}          {played}
//	{written, lang}       {prepared} with the first error, when typing pauses; speeds up a check
//	{stage, traced}       {staged}, when the thread is idle (nodes.js)
//	{about, id, ticket}   {questions, ticket} (own_question.js)
//	{close}               none; it ends the thread, even while that starts
//
// A large course is checked in parts (../../in_parts.py), beginning with the request's step
// `first`. Then {interim} and {rest} come before the verdict, and an edit or {stop} ends the check
// with {stopped}. All of these repeat the request's {serial}.
import { COURSES } from "../courses.js";
import { DownloadError, startGrader } from "./startup.js";
import { REACHED_DELAY_MS } from "../editor/reached.js";

const PAUSE_MS = 400; // without typing
const GAP_MS = 5; // between two pieces of work, so that a request can arrive
const WAIT_MS = 25; // while other threads run the tests
const PIECE_MS = 100; // of a check

const [courseName, isAgain] = globalThis.name.split(" ");
const course = COURSES[courseName];

// Work that waits until the thread is idle, most urgent first. A chore may return a function that
// continues it.
const chores = { check: null, prepare: null, stage: null, unreached: null, warmUp: null };
let choreTimer = 0;
let running = null; // {text, serial, updates, rest, isWaiting} of the check that has not ended

const messageOf = (error) => String(error?.message ?? error);

function reportBroken(error) {
	postMessage({ broken: messageOf(error), isDownload: error instanceof DownloadError });
}

function doChore(name) {
	try {
		chores[name] = chores[name]();
	} catch {
		chores[name] = null; // a real request will report the error
	}
	doLater(running?.isWaiting ? WAIT_MS : GAP_MS);
}

// Does the next chore after a delay, unless a request has arrived by then.
function doLater(delay) {
	const name = Object.keys(chores).find((one) => chores[one]);
	clearTimeout(choreTimer);
	if (!name) return;
	choreTimer = setTimeout(() => doChore(name), name === "unreached" ? REACHED_DELAY_MS : delay);
}

// The chore that builds the module for the stage. A check can run between compiling and linking.
function stagingChore(grader, text, traced) {
	const fail = (error) => postMessage({ staged: { text, error: messageOf(error) } });
	const link = () => {
		try {
			const built = grader.stage(text, traced);
			postMessage({ staged: { text, traced, ...built } });
		} catch (error) {
			fail(error);
		}
	};
	return () => {
		try {
			grader.prepareStage(text, traced);
			return link;
		} catch (error) {
			fail(error);
			return null;
		}
	};
}

function beginCheck(grader, { check: text, lang, ids, first, isFull, harms, serial }) {
	endCheck();
	const updates = grader.checkInParts(text, lang, ids, first, isFull, harms);
	running = { text, serial, updates };
	chores.prepare = null;
	chores.check = goOn(grader);
}

function endCheck() {
	running?.updates.return();
	running = null;
	chores.check = null;
}

// Does a piece of the running check. Returns: the chore that continues it, or null.
function goOn(grader) {
	const { text, serial, updates } = running;
	const until = performance.now() + PIECE_MS;
	let update;
	do {
		update = updates.next().value;
		running.rest = update.rest ?? running.rest;
	} while (update.rest?.runs && performance.now() < until);
	running.isWaiting = Boolean(update.waiting);
	if (!update.waiting) postMessage({ ...update, rest: running.rest, checked: text, serial });
	if (!update.verdict) return () => goOnOrBreak(grader);

	endCheck();
	chores.unreached = () => postMessage({ unreached: grader.unreached(text, update.verdict) });
	return null;
}

function goOnOrBreak(grader) {
	try {
		return goOn(grader);
	} catch (error) {
		reportBroken(error);
		return null;
	}
}

// Drops the work that a request makes useless.
function dropOutdated({ written, check, stop }) {
	const isEdit = written !== undefined;
	chores.unreached = null;
	if (isEdit || check !== undefined) chores.warmUp = null; // these requests warm up, too
	if (!running) return;

	if (stop || (isEdit && written !== running.text)) {
		postMessage({ stopped: true, serial: running.serial });
		endCheck();
	}
}

function handleRequest(grader, request) {
	const { about, written, stage, play, lang } = request;
	if (about !== undefined) {
		postMessage({ questions: grader.ask(about, request.id), ticket: request.ticket });
		return;
	}

	dropOutdated(request);
	if (written !== undefined) {
		chores.prepare = () => {
			const firstError = grader.prepare(written, lang);
			postMessage({ prepared: { text: written, ...firstError } });
		};
	} else if (stage !== undefined) {
		if (course.playground.length) chores.stage = stagingChore(grader, stage, request.traced);
	} else if (play) {
		postMessage({ played: grader.play(play, lang) });
	} else if (!request.stop) {
		beginCheck(grader, request);
	}

	const isTyping = written !== undefined || stage !== undefined;
	doLater(isTyping ? PAUSE_MS : GAP_MS);
}

function reportReady(grader) {
	postMessage({ ready: true });
	chores.warmUp = () => grader.warmUp();
	doLater(PAUSE_MS);
}

const started = startGrader(course, isAgain);
started.then(reportReady).catch(reportBroken);

addEventListener("message", async ({ data }) => {
	if (data.close) globalThis.close();
	if (data.close || data.modules) return; // startGrader() takes the modules
	try {
		handleRequest(await started, data);
	} catch (error) {
		reportBroken(error);
	}
});
