// SPDX-License-Identifier: Apache-2.0
// Draws the verdict on a step, and the list of a part's tests.
import { prose, quietButton } from "../redraw.js";
import { drawCause, drawComparison, drawFacts, drawText } from "./card.js";
import { sign } from "./signs.js";
import { stepperButton } from "../stepper/stepper.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, say } from "../../../parts/words.js";

// The terminal's explanation, in a fold.
export function drawRaw({ raw }, fold, name = "more") {
	if (!raw) return null;
	return fold(name, [say("card-raw")], el("pre", { class: "raw", tabindex: 0 }, raw));
}

// text is the code that was checked.
function drawCard(page, { card, text }, stepThrough, fold) {
	const { question, timeline } = card;
	const showTimeline = () => page.showTimeline();
	const button = timeline
		? quietButton("timeline", say("run-timeline"), showTimeline)
		: stepThrough;
	return [
		...drawCause(card, (place) => page.showAsIn(text, place)),
		drawComparison(card),
		drawFacts(card),
		question.length > 0 && el("p", { class: "question" }, drawText(question)),
		el("div", { class: "card-foot" }, button, drawRaw(card, fold)),
	];
}

function titleOf(status, card, lesson) {
	if (lesson) return say("harm-passes", lesson.runs.toLocaleString("en"));
	if (status === "failed") return say("not-right");
	const hasWarning = status === "passed" && card?.cause.length;
	return say(hasWarning ? "passed-warned" : status);
}

// The card with a step's verdict, or false if there is nothing to say.
// fold(name, summary, content) makes a fold.
export function drawVerdict(page, step, fold) {
	const { progress } = page;
	const status = progress.statusOf(step);
	const isOld = progress.isOld(step);
	const stepThrough = stepperButton(page, step); // this also closes an outdated stepper
	const wasJustChecked = step === progress.checkedStep && !isOld;
	if (status === "not-checked") return false;
	if (status === "not-filled" && !wasJustChecked) return false;

	const { card } = progress.foundOf(step);
	const awaitsCard = status === "failed" && !card && page.lab.busy;
	if (awaitsCard) return false;

	const kind = progress.shapeOf(step);
	const lesson = kind === "passed" && page.harm?.lessons.of(step);
	const element = el(
		"section",
		{ class: `step-verdict ${kind}` },
		el("h2", {}, sign(kind, { isOld }), el("span", {}, titleOf(status, card, lesson))),
		isOld && el("p", { class: "since" }, say("old-verdict")),
		lesson && prose("reason", inLanguage(lesson.reason)),
		card && drawCard(page, { card, text: progress.verdictText }, stepThrough, fold),
	);
	element.classList.toggle("old", isOld);
	return element;
}

// The card of a file that does not compile, or null.
export function drawError(page, fold) {
	const { progress, course } = page;
	if (!progress.error) return null;
	const { isOld } = progress.error;
	const hasMarks = progress.having("open").length < course.steps.length;
	const ownFold = (name, ...rest) => fold(`error-${name}`, ...rest);
	return el(
		"section",
		{ class: `step-verdict failed uncompiled${isOld ? " old" : ""}` },
		el("h2", {}, sign("failed", { isOld }), el("span", {}, say("compile-error"))),
		(isOld || hasMarks) &&
			el("p", { class: "since" }, say(isOld ? "old-verdict" : "marks-kept")),
		drawCard(page, progress.error, null, ownFold),
	);
}

// A test has not ended yet, or it has stopped at a function that is not written.
const hasNoOutcome = (result) => result === "not-run" || result === "missing";

function testShape({ result }, isBegun) {
	if (result === "passed") return "passed";
	return hasNoOutcome(result) || !isBegun ? "open" : "failed";
}

function testDetail({ result, message, rule }) {
	if (hasNoOutcome(result)) return ""; // the verdict names what is missing
	if (result !== "passed") return message;
	return rule ? `${say("warned")}: ${rule}` : "";
}

function testItem(test, isBegun, isOld) {
	const { name, title } = test;
	const kind = testShape(test, isBegun);
	const openWord = test.result === "not-run" ? "not-run" : "not-begun";
	const spoken = say(kind === "open" ? openWord : kind);
	const detail = testDetail(test);

	const text = el("div", {}, el("span", { class: "unseen" }, `${spoken}: `), title || name);
	if (title) text.append(el("small", {}, name));
	if (detail) text.append(el("small", {}, detail));
	return el("li", {}, sign(kind, { isOld }), text);
}

// The list of a part's tests. If isBegun is false, tests that don't pass are open, and not red.
// isOld: they ran with an earlier text.
export function drawTests(tests, isBegun, isOld) {
	const items = tests.map((test) => testItem(test, isBegun, isOld));
	return el("ul", { class: "tests" }, items);
}
