// SPDX-License-Identifier: Apache-2.0
// Draws the verdict on a step, in the grader's words.
import { quietButton } from "../redraw.js";
import { drawSentence } from "./sentence.js";
import { sign } from "./signs.js";
import { stepperButton } from "../stepper/stepper.js";
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

// Rows of the grader's explanation are [label, text]. A row without a label is the output of a
// program.
function rows(pairs, labels) {
	if (!pairs.length) return null;
	const items = pairs.map(([label, text]) => {
		if (!label) return el("pre", {}, text);
		const content = labels[label] === "printed" ? text : drawSentence(text);
		return el("div", { class: labels[label] }, el("dt", {}, label), el("dd", {}, content));
	});
	return el("dl", {}, items);
}

// The report on one run of a tester, and the button for its timeline.
function drawRunReport(page, { text, timeline }, isFailure, fold) {
	const report = el("pre", { class: "run-report", tabindex: 0 }, text);
	const content = [isFailure ? report : fold("run", [say("one-run")], report)];
	if (timeline) {
		const show = () => page.showTimeline(timeline);
		content.push(quietButton("timeline", say("run-timeline"), show));
	}
	return content;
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

	const { labels } = page.course;
	const { says = [], story: explanation } = progress.foundOf(step);
	const awaitsWords = status === "failed" && !says.length && page.lab.busy;
	if (awaitsWords && !explanation) return false;

	const question = says.find(([label]) => labels[label] === "think");
	const folded = says.filter(([label]) => label && !labels[label]);
	const first = says.filter((row) => row !== question && !folded.includes(row));

	const kind = progress.shapeOf(step);
	const title = say(status === "failed" ? "not-right" : status);
	const card = el(
		"section",
		{ class: `step-verdict ${kind}` },
		el("h2", {}, sign(kind, { isOld }), el("span", {}, title)),
		isOld && el("p", { class: "since" }, say("old-verdict")),
		rows(first, labels),
		question && el("p", { class: "question" }, drawSentence(question[1])),
		stepThrough,
	);
	if (isOld) card.classList.add("old");
	if (explanation) card.append(...drawRunReport(page, explanation, kind === "failed", fold));
	if (folded.length) card.append(fold("more", [say("more-of-test")], rows(folded, labels)));
	return card;
}

function testShape({ result }, isBegun) {
	if (result === "passed") return "passed";
	return result === "missing" || !isBegun ? "open" : "failed";
}

function testDetail({ result, message, rule }) {
	if (result === "missing") return ""; // the verdict names what is missing
	if (result !== "passed") return message;
	return rule ? `${say("warned")}: ${rule}` : "";
}

function testItem(test, isBegun, isOld) {
	const { name, title } = test;
	const kind = testShape(test, isBegun);
	const spoken = say(kind === "open" ? "not-begun" : kind);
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
