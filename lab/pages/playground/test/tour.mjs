// SPDX-License-Identifier: Apache-2.0
// Checks that each picture of the tour shows what its texts say, and nothing that the tour has not
// taught yet. module_test.py starts it:
//
//	node tour.mjs FOLDER RAFT.wasm
//
// FOLDER has the page's files. Each step is played as in the page, and its texts are compared with
// the nodes' states, logs and messages. It prints a line for each false text, and then the totals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";

const [, , folder, module] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(join(folder, "lab/pages", name)));
const { Engine } = await load("stage/engine.js");
const { Recording } = await load("stage/recording.js");
const { ARRIVED } = await load("parts/kinds.js");
const { STEPS, TourPlan } = await load("playground/page/tour/tour_plan.js");
const { TourScene } = await load("playground/page/tour/tour_scene.js");
const { TOUR_WORDS } = await load("playground/page/tour/tour_words.js");

// The picture at the end of each step, and the values in its texts.
//
//	roles    of nodes 1 to 5: follower, candidate, leader, or "-" for a failed node
//	logs     an entry in brackets is not committed
//	arrows   "5|1" does not arrive
const PICTURES = {
	single: { roles: "F", logs: "a=1 b=2" },
	gone: { roles: "-", logs: "a=1 b=2" },
	several: { roles: "-FFFF", logs: "a=1 b=2, a=1 b=2, a=1 b=2, a=1 b=2, a=1 b=2" },
	clocks: { roles: "FFFFF", expired: "3" },
	asks: {
		values: "3",
		roles: "FFCFF",
		arrows: "3>1 vote for me?, 3>2 vote for me?, 3>4 vote for me?, 3>5 vote for me?",
	},
	leads: { values: "3", roles: "FFLFF", arrows: "1>3 ✓ yes, 4>3 ✓ yes", votes: "1 3 4" },
	beats: { roles: "FFLFF", arrows: "3>1 heartbeat, 3>2 heartbeat, 3>4 heartbeat, 3>5 heartbeat" },
	write: { roles: "FFLFF", logs: ", , (a=1), , ", client: "a=1 …" },
	copies: {
		values: "1 2",
		roles: "FFLFF",
		logs: ", , (a=1), (a=1), (a=1)",
		arrows: "3>4 a=1, 3>5 a=1, 3|1, 3|2",
		client: "a=1 …",
	},
	committed: {
		roles: "FFLFF",
		logs: ", , a=1, a=1, a=1",
		arrows: "4>3 got it, 5>3 got it",
		client: "a=1 ✓",
	},
	breaks: { values: "1 2", roles: "FF-FF", logs: ", , a=1, a=1, a=1", expired: "1" },
	refused: {
		values: "1 4 5",
		roles: "CF-FF",
		logs: ", , a=1, a=1, a=1",
		arrows: "2>1 ✓ yes, 4>1 ✗ no, 5>1 ✗ no",
		votes: "1 2",
	},
	"next-leader": {
		values: "5",
		roles: "FF-FL",
		logs: "a=1, a=1, a=1, a=1, a=1",
		arrows: "5>1 a=1, 5>2 a=1",
	},
	returns: { values: "3 2 5 4", roles: "FFFFL", terms: "44244", logs: "a=1, a=1, a=1, a=1, a=1" },
	split: {
		values: "5",
		roles: "FFFFL",
		terms: "44444",
		side: "4 5",
		logs: "a=1, a=1, a=1, a=1, a=1",
		arrows: "5>4 heartbeat, 5|1, 5|2, 5|3",
	},
	minority: {
		values: "5",
		roles: "FFFFL",
		terms: "44444",
		side: "4 5",
		logs: "a=1, a=1, a=1, a=1 (a=2), a=1 (a=2)",
		arrows: "5>4 a=2",
		client: "a=2 …",
	},
	majority: {
		values: "2 5 5",
		roles: "FLFFL",
		terms: "55544",
		side: "4 5",
		logs: "a=1, a=1, a=1, a=1 (a=2), a=1 (a=2)",
		arrows: "1>2 ✓ yes, 3>2 ✓ yes",
		votes: "1 2 3",
	},
	two: {
		values: "2 5",
		roles: "FLFFL",
		terms: "55544",
		side: "4 5",
		logs: "a=1 a=3, a=1 a=3, a=1 a=3, a=1 (a=2), a=1 (a=2)",
		arrows: "2>1 a=3, 2>3 a=3",
		client: "a=3 ✓",
	},
	heals: {
		values: "5",
		roles: "FLFFF",
		terms: "55555",
		logs: "a=1 a=3, a=1 a=3, a=1 a=3, a=1 a=3, a=1 a=3",
		arrows: "2>4 a=3, 2>5 a=3",
	},
	yours: { roles: "FLFFF", terms: "55555", logs: "a=1 a=3, a=1 a=3, a=1 a=3, a=1 a=3, a=1 a=3" },
};

// The English and Chinese word for a feature. The step that first shows it must be the first to
// use the word.
const WORDS_OF_FEATURES = {
	logs: ["log", "日志"],
	names: ["node", "节点"],
	timers: ["timer", "计时器"],
	roles: ["candidate", "候选人"],
	ballots: ["more than half", "过半数"],
	heartbeats: ["heartbeat", "心跳"],
	client: ["client", "客户端"],
	commits: ["commit", "提交"],
	terms: ["term", "任期"],
	"entry-terms": ["each entry", "每个条目"],
	indexes: ["index", "索引"],
};

function logText(scene, node) {
	const entries = [1, 2, 3].map(scene.logOf(node).entryAt).filter(Boolean);
	const cells = entries.map(({ command, isCommitted }) =>
		isCommitted ? command : `(${command})`,
	);
	return cells.join(" ");
}

function arrowText(scene, m) {
	const [from, to] = [m.from, m.to].map((place) => scene.run.ids[place]);
	return m.delivery === ARRIVED ? `${from}>${to} ${scene.wordOf(m)}` : `${from}|${to}`;
}

// The picture of a scene, in the form of PICTURES.
function pictureOf(scene, values) {
	const { voters } = scene;
	const followers = voters.filter(({ view }) => view.role === "F");
	const expired = followers.filter((node) => scene.clockLeft(node) < 0.01);
	const arrows = scene.arrows().map((m) => arrowText(scene, m));
	const votes = voters.flatMap((node) => scene.ballotsOf(node)?.yes ?? []);
	const side = scene.sideOfSplit() ?? [];
	const fields = {
		values: values.join(" "),
		roles: voters.map(({ view }) => view.role).join(""),
		terms: scene.shows("terms") && voters.map(({ view }) => view.term).join(""),
		logs: scene.shows("logs") && voters.map((node) => logText(scene, node)).join(", "),
		expired: scene.shows("timers") && expired.map(({ id }) => id).join(" "),
		side: side.map((place) => scene.run.ids[place]).join(" "),
		arrows: arrows.sort().join(", "),
		votes: votes.sort().join(" "),
		client: scene.client()?.state,
	};
	return Object.fromEntries(Object.entries(fields).filter(([, value]) => value));
}

const engine = await Engine.load(readFileSync(module));
const plan = new TourPlan(engine);
let wrong = 0;
const taught = new Set();

function report(what) {
	wrong++;
	console.log(what);
}

function checkPicture(step) {
	const { name, text, ends, values } = step;
	engine.begin(text);
	const first = engine.takeUpdate();
	const recording = new Recording(first, text);
	engine.advance(ends);
	recording.add(engine.takeUpdate());

	const picture = pictureOf(new TourScene(recording, ends, step), values);
	if (!isDeepStrictEqual(picture, PICTURES[name])) report(`${name}: ${JSON.stringify(picture)}`);
}

function checkTeaching({ name, features }) {
	const added = features.filter((feature) => !taught.has(feature));
	if (added.length > 1) report(`${name}: ${added} are all new`);

	const text = [...TOUR_WORDS[`tour-${name}`], ...TOUR_WORDS[`tour-${name}-why`]].join(" ");
	for (const [feature, words] of Object.entries(WORDS_OF_FEATURES)) {
		if (taught.has(feature)) continue;
		const isShown = added.includes(feature);
		const misfits = words.filter((word) => text.toLowerCase().includes(word) !== isShown);
		if (misfits.length) report(`${name}: text and picture don't introduce ${misfits} together`);
	}
	for (const feature of added) taught.add(feature);
}

function checkPlaceholders({ name, values }) {
	const texts = [...TOUR_WORDS[`tour-${name}`], ...TOUR_WORDS[`tour-${name}-why`]];
	for (const text of texts) {
		for (const [, number] of text.matchAll(/\{(\d)\}/g)) {
			if (values[number] === undefined) report(`${name}: nothing stands for {${number}}`);
		}
	}
}

for (const { name } of STEPS) {
	const step = plan.find();
	if (!step) {
		report(`${name}: it does not come about`);
		break;
	}
	checkPicture(step);
	checkTeaching(step);
	checkPlaceholders(step);
}
console.log(JSON.stringify({ steps: plan.steps.length, wrong }));
