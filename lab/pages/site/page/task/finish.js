// SPDX-License-Identifier: Apache-2.0
// The end of a course: the student's success, and the ways to go on.
import { COURSES } from "../courses.js";
import { download } from "../saving/files.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, say } from "../../../parts/words.js";

const way = (title, text, onclick) =>
	el("button", { "data-name": title, onclick }, el("b", {}, title), el("span", {}, text));

export function drawFinish(page) {
	const { course, workspace, nodes } = page;
	const names = Object.keys(COURSES);
	const following = names[names.indexOf(page.name) + 1];
	const all = course.steps.length;
	const kind = course.tested ? "file" : "server";
	return [
		el(
			"div",
			{},
			el("p", { class: "where" }, say("all-pass", { all })),
			el("h1", { tabindex: -1 }, say(course.tested ? "done-code" : "done")),
		),
		nodes && el("p", { class: "task" }, say("done-nodes")),
		el(
			"nav",
			{ class: "ways-on", "aria-label": say("ways-on") },
			nodes &&
				way(say("on-missions"), say("on-missions-text"), () =>
					page.play(`mission=${course.mission}`),
				),
			nodes &&
				way(say("on-questions"), say("on-questions-text"), () => location.assign("#ask")),
			following &&
				way(
					say("on-course"),
					say("on-course-text", { name: inLanguage(COURSES[following].name) }),
					() => {
						location.hash = `course=${following}`;
					},
				),
			way(say(`on-${kind}`), page.say(`on-${kind}-text`), () =>
				workspace.names.forEach((name) => download(page, name)),
			),
		),
	];
}
