// SPDX-License-Identifier: Apache-2.0
// Draws the verdict on a step, in the grader's words, and finds the lines that these words point
// to.
import { sign } from "./signs.js";
import { stepperButton } from "../stepper/stepper.js";
import { el } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

// Rows of the grader's explanation are [label, text]. A row without a label is the output of a
// program.
const rows = (pairs, labels) =>
	pairs.length > 0 &&
	el(
		"dl",
		{},
		pairs.map(([label, text]) =>
			label
				? el("div", { class: labels[label] }, el("dt", {}, label), el("dd", {}, text))
				: el("pre", {}, text),
		),
	);

// The card with a step's verdict, or false if there is nothing to say. fold(name, summary,
// ...content) makes a fold.
export function drawVerdict(page, step, fold) {
	const {
		progress,
		course: { labels },
	} = page;
	const status = progress.statusOf(step);
	const kind = progress.shapeOf(step);
	const { says = [], story: explanation } = progress.foundOf(step);
	const isOld = progress.isOld(step);
	const stepThrough = stepperButton(page, step);
	if (
		status === "not-checked" ||
		(status === "not-filled" && (isOld || step !== progress.checkedStep))
	) {
		return false;
	}
	const question = says.find(([label]) => labels[label] === "think");
	const first = says.filter((row) => row !== question && (!row[0] || labels[row[0]]));
	const more = says.filter(([label]) => label && !labels[label]);
	const report = explanation && el("pre", { class: "run-report", tabindex: 0 }, explanation.text);
	return el(
		"section",
		{ class: `step-verdict ${kind}${isOld ? " old" : ""}` },
		el(
			"h2",
			{},
			sign(kind, { isOld }),
			el("span", {}, say(status === "failed" ? "not-right" : status)),
		),
		isOld && el("p", { class: "since" }, say("old-verdict")),
		rows(first, labels),
		question && el("p", { class: "question" }, question[1]),
		stepThrough,
		report && (kind === "failed" ? report : fold("run", [say("one-run")], report)),
		explanation?.timeline &&
			el(
				"button",
				{
					class: "text-button quiet",
					"data-name": "timeline",
					onclick: () => page.showPage(explanation.timeline, say("run-timeline")),
				},
				say("run-timeline"),
			),
		more.length > 0 && fold("more", [say("more-of-test")], rows(more, labels)),
	);
}

// The list of a part's tests. If isBegun is false, tests that don't pass are open, and not red.
// isOld: they ran with an earlier text.
export function drawTests(tests, isBegun, isOld) {
	return el(
		"ul",
		{ class: "tests" },
		tests.map(({ name, title, result, message, rule }) => {
			const kind =
				result === "passed" ? result : result === "missing" || !isBegun ? "open" : "failed";
			const warning = rule && `${say("warned")}: ${rule}`;
			// the verdict names what is missing
			const more = result === "passed" ? warning : result !== "missing" && message;
			return el(
				"li",
				{},
				sign(kind, { isOld }),
				el(
					"div",
					{},
					el(
						"span",
						{ class: "unseen" },
						`${say(kind === "open" ? "not-begun" : kind)}: `,
					),
					title || name,
					title && el("small", {}, name),
					more && el("small", {}, more),
				),
			);
		}),
	);
}

// The first place in the student's files that a text names: {file, line, text}, or undefined.
function placeIn(text, names) {
	return [...text.matchAll(/(\w+\.c):(\d+)(?::\d+)?:? *(?:(?:fatal )?error: )?(.*)/g)]
		.map(([, file, line, rest]) => ({ file, line: Number(line), text: rest }))
		.find(({ file }) => names.includes(file));
}

// The notes for the editor: [{file, line, above, text, isWrong}]. Red notes stand where the grader
// sees the mistake. If the grader names no line, the note covers the whole step. After one missing
// brace, the compiler complains about lines that are right, so its errors count only if the grader
// repeats them.
export function notesOf({ progress, workspace }) {
	const { verdict } = progress;
	const errors = verdict.compiler.filter(({ severity }) => severity === "error");
	const ofStep = (step) => {
		const { says = [], failure, trace } = progress.foundOf(step);
		const place = workspace.placeOf(step);
		const words = says
			.filter(([label]) => !label)
			.map(([, text]) => text)
			.join("\n");
		const named = trace?.line
			? { file: place?.file, line: trace.line }
			: placeIn(failure?.place || words, workspace.names);
		const text = trace?.note
			? trace.note.replace(/^./, (first) => first.toUpperCase())
			: failure?.seen
				? say("seen-here", failure)
				: named?.text || words;
		const lines = place && workspace.linesOf(place);
		const isInside =
			named &&
			(!place ||
				(named.file === place.file &&
					named.line >= lines.first &&
					named.line <= lines.last));
		return isInside
			? { ...named, text }
			: place && {
					file: place.file,
					line: lines.cursor,
					above: lines.cursor - lines.begin,
					text,
				};
	};
	// The grader's words on the code outside the blanks are for a terminal, unless they are about
	// one line.
	const outside = placeIn(verdict.outside.join("\n"), workspace.names);
	const isOfLine = /^\S+:\d+: /m.test(verdict.outside.join("\n"));
	const wrong = [
		...progress.having("failed").map(ofStep),
		outside && workspace.lockKey && !isOfLine
			? { ...outside, text: say(workspace.damage ?? "outside-differs") }
			: outside,
	].filter(Boolean);
	const warnings = errors.length
		? []
		: verdict.compiler.map(({ file, line, message }) => ({ file, line, text: message }));
	const notes = [
		...wrong.map((note) => ({ ...note, text: note.text.split("\n")[0], isWrong: true })),
		...warnings,
	];
	return notes.filter(
		(note, i) =>
			notes.findIndex(({ file, line }) => file === note.file && line === note.line) === i,
	);
}

// The grey remark on a text that does not compile yet. If the compiler names a line outside the
// blanks, the remark goes to the chosen blank instead.
export function remarksOn(
	{ course, workspace, progress },
	{ file = workspace.names[0], line, message },
) {
	if (!line) return [];
	const holdsLine = (place) =>
		place?.file === file &&
		workspace.linesOf(place).first <= line &&
		line <= workspace.linesOf(place).last;
	const chosen = workspace.placeOf(progress.step);
	const isInside = course.steps.some((step) => holdsLine(workspace.placeOf(step)));
	// A student who writes whole functions may add helpers between them.
	return [
		isInside || !chosen || progress.step.file
			? { file, line, text: message ?? say("unfinished") }
			: { line: workspace.linesOf(chosen).cursor, text: say("unfinished-step", { line }) },
	];
}
