// SPDX-License-Identifier: Apache-2.0
// Checks that every sentence of the tour is true during its whole step: node tour.mjs FOLDER
// RAFT.wasm (module_test.py starts it). FOLDER has the page's files. Each step is played as in the
// page, and its texts are compared with the nodes' states, logs and messages. It prints a line for
// each false text, and then the totals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , folder, module] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(join(folder, "lab/pages", name)));
const [{ Engine }, { Recording }, { STEPS, TourPlan }, { TOUR_WORDS }] = await Promise.all(
	[
		"stage/engine.js",
		"stage/recording.js",
		"playground/page/tour_plan.js",
		"playground/page/tour_words.js",
	].map(load),
);

const SAMPLES = 40; // in each step

// The cluster at a moment of a step, as the record has it.
class ClusterState {
	constructor(run, at, begin, ends) {
		const event = run.times.findLastIndex((time) => time <= at);
		Object.assign(this, {
			run,
			at,
			begin,
			ends,
			event,
			nodes: run.ids.map((id, place) => ({ id, place, ...run.viewAt(place, event) })),
		});
		this.voters = this.nodes.filter(({ id }) =>
			this.nodes.some((node) => node.conf.v.includes(id)),
		);
		this.leaders = this.nodes.filter(({ role }) => role === "L");
		this.up = this.voters.filter(({ role }) => role !== "-");
	}

	node(id) {
		return this.nodes.find((node) => node.id === Number(id));
	}

	// The writes of clients in a node's log.
	writes({ place }) {
		return [...this.run.cellsAt(place, this.event, 0, Infinity)]
			.sort(([a], [b]) => a - b)
			.map(([, [, label]]) => label)
			.filter(Boolean)
			.join(" ");
	}

	// Returns the messages of these types that were sent in this step. arrived: only those that
	// have arrived.
	sent(types, { arrived = false } = {}) {
		return this.run.messages.filter(
			(m) =>
				types.includes(m.type) &&
				m.sent >= this.begin &&
				m.sent <= this.at &&
				(!arrived || (m.delivery === 0 && m.arrived <= this.at)),
		);
	}

	hasMore(nodes) {
		return 2 * nodes.length > this.voters.length;
	}

	// The nodes that can exchange messages with this node, including itself.
	side(id) {
		const { place } = this.node(id);
		const { links } = this.run.everyCut.findLast((cut) => cut.from <= this.event) ?? {
			links: [],
		};
		return this.up.filter(
			(node) =>
				!links.some(
					(link) =>
						node.place !== place && link.includes(place) && link.includes(node.place),
				),
		);
	}

	// Whether a client has got the answer to its write of this value.
	isDone(value) {
		return this.run.ops.some(
			(op) =>
				op.kind === "put" &&
				String(op.value) === value &&
				op.ret >= 0 &&
				op.ret <= this.event,
		);
	}

	// The nodes that have the leader's last entry.
	holders() {
		const { last } = this.leaders[0];
		return this.up.filter((node) => node.last >= last);
	}
}

const isAt =
	(state, ...roles) =>
	(id) =>
		roles.includes(state.node(id).role);
const nobodyAsks = (m) => !m.sent(["MsgVote", "MsgPreVote"]).length;
const isStuck = (m, id) =>
	isAt(m, "L")(id) && m.node(id).commit < m.node(id).last && !m.isDone("2");
const needs = (m, needed, all) =>
	Number(all) === m.voters.length && Number(needed) === Math.floor(all / 2) + 1;

// For each step, checks that its texts are true at a moment, and that the described events have
// happened by its end.
const TRUE = {
	single: (m) => m.up.length === 1 && m.voters.length === 1 && m.writes(m.up[0]) === "a=1 b=2",
	gone: (m) => m.voters.length === 1 && !m.up.length,
	several: (m) => m.up.length === 5 && new Set(m.up.map((node) => m.writes(node))).size === 1,
	clocks: (m) => !m.leaders.length && nobodyAsks(m),
	asks: (m, id, needed, all) =>
		isAt(m, "C")(id) && m.node(id).vote === id && needs(m, needed, all),
	leads: (m, id, term) =>
		isAt(m, "L")(id) &&
		m.node(id).term === term &&
		m.hasMore(m.voters.filter((node) => node.vote === id)) &&
		m.sent(["MsgApp"]).length >= 4,
	beats: (m) => m.leaders.length === 1 && nobodyAsks(m),
	write: (m) =>
		m.writes(m.leaders[0]) === "a=1" &&
		m.leaders[0].commit < m.leaders[0].last &&
		new Set(m.sent(["MsgApp"]).map(({ to }) => to)).size === 4,
	copies: (m) => m.leaders[0].commit < m.leaders[0].last && m.holders().length > 1,
	committed: (m) => m.leaders[0].commit === m.leaders[0].last && m.hasMore(m.holders()),
	breaks: (m, id) =>
		isAt(m, "-")(id) &&
		!m.leaders.length &&
		!m.run.messages.some(
			(one) => m.run.ids[one.from] === id && one.arrived > m.begin && one.arrived <= m.at,
		),
	again: (m, id, needed, all, term) =>
		isAt(m, "C")(id) && m.node(id).term === term && needs(m, needed, all) && m.up.length === 4,
	"next-leader": (m, id) =>
		isAt(m, "L")(id) &&
		m.writes(m.node(id)) === "a=1" &&
		m.hasMore(m.voters.filter((node) => m.writes(node) === "a=1")),
	returns: (m, id, term, leader) =>
		isAt(m, "F")(id) && isAt(m, "L")(leader) && m.node(leader).term === term,
	split: (m, id) =>
		isAt(m, "L")(id) &&
		m.up.length === 5 &&
		m.up.every((node) => m.side(node.id).length === (m.side(id).includes(node) ? 2 : 3)),
	minority: (m, id) =>
		m.writes(m.node(id)) === "a=1 a=2" &&
		isStuck(m, id) &&
		m.up.every((node) => m.side(id).includes(node) || m.writes(node) === "a=1"),
	majority: (m, id, old) =>
		isAt(m, "C", "L")(id) && m.side(id).length === 3 && !m.side(id).includes(m.node(old)),
	two: (m, id, old) =>
		m.leaders.length === 2 &&
		isAt(m, "L")(id) &&
		m.writes(m.node(id)) === "a=1 a=3" &&
		isStuck(m, old),
	heals: (m, old) => m.side(old).length === 5 && !m.isDone("2"),
	yours: (m) => m.up.length === 5 && m.leaders.length === 1,
};
const AT_END = {
	// only a timeout starts a vote: see "asks"
	clocks: (m) => m.voters.some((node) => node.e + 1 >= node.et),
	beats: (m) =>
		m.voters.every(
			({ role, place }) =>
				role === "L" ||
				m.sent(["MsgHeartbeat"], { arrived: true }).some(({ to }) => to === place),
		),
	copies: (m) =>
		m.hasMore(m.holders()) &&
		m
			.holders()
			.every(
				({ role, place }) =>
					role === "L" ||
					m.run.messages.some(
						({ from, type, sent }) =>
							from === place && type === "MsgAppResp" && sent > m.begin - 1000,
					),
			),
	committed: (m) =>
		m.run.ops.some(({ kind, ret }) => kind === "put" && ret >= 0 && ret <= m.event) &&
		m.up.every((node) => node.applied === m.leaders[0].commit),
	breaks: (m) => m.up.every(({ e }) => e > 0),
	returns: (m, id, term, leader) =>
		m.node(id).term === term &&
		m.node(id).lead === leader &&
		m.node(id).last === m.node(leader).last,
	minority: (m, id) => m.side(id).every((node) => m.writes(node) === "a=1 a=2"),
	majority: (m, id) => isAt(m, "L")(id),
	two: (m) => m.isDone("3"),
	heals: (m, old, term) =>
		isAt(m, "F")(old) &&
		m.node(old).term === term &&
		m.up.every((node) => m.writes(node) === "a=1 a=3" && node.applied === node.last),
};

const engine = await Engine.load(readFileSync(module));
const plan = new TourPlan(engine);
let wrong = 0;
let looked = 0;

function say(what) {
	wrong++;
	console.log(what);
}

for (const { name } of STEPS) {
	const step = plan.find();
	if (!step) {
		say(`${name}: it does not come about`);
		break;
	}
	engine.begin(step.text);
	const first = engine.takeUpdate();
	const recording = new Recording(first, step.text);
	const { run } = recording;
	const length = step.ends - first.now;
	engine.advance(step.ends);
	recording.add(engine.takeUpdate());
	for (let k = 0; k <= SAMPLES; k++, looked++) {
		const state = new ClusterState(
			run,
			first.now + (length * k) / SAMPLES,
			first.now,
			step.ends,
		);
		if (
			!TRUE[name](state, ...step.values) ||
			(k === SAMPLES && AT_END[name]?.(state, ...step.values) === false)
		) {
			say(
				`${name}, at ${state.at / 1000} ticks: ${state.nodes.map((n) => `${n.id}${n.role}${n.term}`).join(" ")}`,
			);
		}
	}
	for (const text of [`tour-${name}`, `tour-${name}-why`].flatMap((key) => TOUR_WORDS[key])) {
		for (const [, value] of text.matchAll(/\{(\d)\}/g)) {
			if (step.values[value] === undefined) say(`${name}: nothing stands for {${value}}`);
		}
	}
}
console.log(JSON.stringify({ steps: plan.steps.length, looked, wrong }));
