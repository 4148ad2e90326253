// SPDX-License-Identifier: Apache-2.0
// The end of a course: the student's success, and the ways to go on.
import { hasPassed } from "../course/progress.js";
import { COURSES } from "../courses.js";
import { projectAddress } from "../header/project.js";
import { download, nameToHandIn } from "../saving/hand_in.js";
import { el } from "../../../parts/dom.js";
import { inLanguage, say } from "../../../parts/words.js";

// Kinds of lab/questions/compute/safety/.
const SAFETY_QUESTIONS = "#ask=safety-rule,safety-elected,safety-entry";

const way = (title, text, onclick) =>
	el("button", { "data-name": title, onclick }, el("b", {}, title), el("span", {}, text));

function wayToCourse(word, name) {
	const text = say(`${word}-text`, { name: inLanguage(COURSES[name].name) });
	return way(say(word), text, () => location.assign(`#course=${name}`));
}

// How the saved file becomes a server. The project's address need not be one that git can clone.
function wayToServer(page) {
	const href = projectAddress();
	if (!href || !COURSES[page.name].first) return null;

	const file = nameToHandIn(page);
	const commands = [
		"./raftLab_test.sh start my-server",
		"cd my-server",
		`cp ~/Downloads/${file} ${COURSES[page.name].paths[file]}`,
		"./build.sh && ./bin/etcd",
	];
	const project = el("a", { href, target: "_blank", rel: "noopener" }, say("server-project"));
	return el(
		"section",
		{ class: "to-server" },
		el("h2", {}, say("server-title")),
		el("p", {}, project, say("server-build", { file })),
		el("pre", {}, commands.join("\n")),
		el("p", {}, say("server-put")),
		el("pre", {}, "./bin/etcdctl put hello raft"),
	);
}

function hasPassedInAnyLanguage(name) {
	const variants = Object.keys(COURSES).filter((one) => COURSES[one].of === name);
	return variants.some(hasPassed);
}

// The name of the next course that the student has not passed, if there is one.
function nextCourse({ name, course, harm }) {
	const names = Object.keys(COURSES).filter((one) => !COURSES[one].binding);
	const nextInList = names.indexOf(COURSES[name].of ?? name) + 1;
	const start = names.includes(course.next) ? names.indexOf(course.next) : nextInList;
	// The tour lets beginners fix rules before the first course. Without storage, that course would
	// always look skipped.
	const storesPasses = hasPassed(name);
	const skipped = harm && storesPasses ? names.filter((one) => COURSES[one].first) : [];
	return [...skipped, ...names.slice(start)].find((one) => !hasPassedInAnyLanguage(one));
}

function waysOn(page) {
	const { course, nodes } = page;
	const kind = course.tested ? "file" : "server";
	const usual = page.say(`on-${kind}-text`, { file: nameToHandIn(page) });
	const handIn = course.finish ? inLanguage(course.finish.handIn) : usual;
	const ways = [way(say("download"), handIn, () => download(page)), wayToServer(page)];
	if (page.harm) {
		const openQuestions = () => location.assign(SAFETY_QUESTIONS);
		ways.push(way(say("on-safety"), say("on-safety-text"), openQuestions));
	}
	if (nodes) {
		const openMission = () => page.play(`mission=${course.mission}`);
		const openQuestions = () => location.assign("#ask");
		ways.push(way(say("on-missions"), say("on-missions-text"), openMission));
		ways.push(way(say("on-questions"), say("on-questions-text"), openQuestions));
	}

	return [...ways, ...waysToCourses(page)];
}

function waysToCourses(page) {
	const { course } = page;
	const ways = [];
	const following = nextCourse(page);
	const hasSequel = Object.hasOwn(COURSES, course.sequel);
	const offersSequel = hasSequel && !hasPassedInAnyLanguage(course.sequel);
	if (offersSequel) ways.push(wayToCourse("on-sequel", course.sequel));
	if (following && following !== course.sequel) ways.push(wayToCourse("on-course", following));
	return ways;
}

// The finish while optional steps are left. It offers nothing that would run their code.
function drawWithoutOptional(page, left) {
	const all = page.course.steps.length;
	const score = say("required-pass", { passed: all - left.length, all });
	const title = el("h1", { tabindex: -1 }, say("done-required"));
	const handIn = say("on-work-text", { file: nameToHandIn(page) });
	const ways = [
		way(say("download"), handIn, () => download(page)),
		way(say("on-optional"), inLanguage(left[0].title), () => page.choose(left[0].id)),
		...waysToCourses(page),
	];
	return [
		el("div", {}, el("p", { class: "where" }, score), title),
		el("p", {}, say(page.course.tested ? "optional-may-be-needed" : "optional-needed")),
		el("nav", { class: "ways-on", "aria-label": say("ways-on") }, ways),
	];
}

export function drawFinish(page) {
	const { course, nodes, progress } = page;
	if (progress.optionalLeft.length) return drawWithoutOptional(page, progress.optionalLeft);

	const score = el("p", { class: "where" }, say("all-pass", { all: course.steps.length }));
	const usual = say(course.tested ? "done-code" : "done");
	const title = el(
		"h1",
		{ tabindex: -1 },
		course.finish ? inLanguage(course.finish.title) : usual,
	);
	return [
		el("div", {}, score, title),
		page.harm && el("p", {}, say("harm-no-proof")),
		nodes && el("p", { class: "task" }, say("done-nodes")),
		el("nav", { class: "ways-on", "aria-label": say("ways-on") }, waysOn(page)),
	];
}
