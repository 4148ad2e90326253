// SPDX-License-Identifier: Apache-2.0
// Checks that every sentence of the tour is true during its whole step. module_test.py starts it:
//
//	node tour.mjs FOLDER RAFT.wasm
//
// FOLDER has the page's files. Each step is played as in the page, and its texts are compared with
// the nodes' states, logs and messages. It prints a line for each false text, and then the totals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , folder, module] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(join(folder, "lab/pages", name)));
const { Engine } = await load("stage/engine.js");
const { Recording } = await load("stage/recording.js");
const { ARRIVED } = await load("parts/kinds.js");
const { STEPS, TourPlan } = await load("playground/page/tour/tour_plan.js");
const { TOUR_WORDS } = await load("playground/page/tour/tour_words.js");

const SAMPLES = 40; // in each step

// The cluster at a moment of a step, as the record has it.
class ClusterState {
	constructor(run, at, begin, ends) {
		const event = run.times.findLastIndex((time) => time <= at);
		this.run = run;
		this.at = at;
		this.begin = begin;
		this.ends = ends;
		this.event = event;
		this.nodes = run.ids.map((id, place) => ({ id, place, ...run.viewAt(place, event) }));
		this.voters = this.nodes.filter(({ id }) =>
			this.nodes.some((node) => node.conf.v.includes(id)),
		);
		this.leaders = this.nodes.filter(({ role }) => role === "L");
		this.up = this.voters.filter(({ role }) => role !== "-");
	}

	node(id) {
		return this.nodes.find((node) => node.id === Number(id));
	}

	hasRole(id, ...roles) {
		return roles.includes(this.node(id).role);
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
		const isInStep = ({ sent }) => this.begin <= sent && sent <= this.at;
		const hasArrived = (message) => message.delivery === ARRIVED && message.arrived <= this.at;
		const all = this.run.messages.filter(({ type }) => types.includes(type)).filter(isInStep);
		return arrived ? all.filter(hasArrived) : all;
	}

	isMajority(nodes) {
		return 2 * nodes.length > this.voters.length;
	}

	// The nodes that can exchange messages with this node, including itself.
	side(id) {
		const { place } = this.node(id);
		const cuts = this.run.everyCut.findLast((cut) => cut.from <= this.event)?.links ?? [];
		const ownCuts = cuts.filter((link) => link.includes(place));
		const isCutOff = (node) => ownCuts.some((link) => link.includes(node.place));
		return this.up.filter((node) => node.place === place || !isCutOff(node));
	}

	answeredWrites() {
		const isAnswered = ({ ret }) => ret >= 0 && ret <= this.event;
		return this.run.ops.filter((op) => op.kind === "put" && isAnswered(op));
	}

	// Whether a client has got the answer to its write of this value.
	isDone(value) {
		return this.answeredWrites().some((op) => String(op.value) === value);
	}

	// The nodes that have the leader's last entry.
	holders() {
		const { last } = this.leaders[0];
		return this.up.filter((node) => node.last >= last);
	}
}

const nobodyAsks = (state) => !state.sent(["MsgVote", "MsgPreVote"]).length;
const isStuck = (state, id) =>
	state.hasRole(id, "L") && state.node(id).commit < state.node(id).last && !state.isDone("2");
const needs = (state, needed, all) =>
	Number(all) === state.voters.length && Number(needed) === Math.floor(all / 2) + 1;

// For each step, checks that its texts are true at a moment, and that the described events have
// happened by its end.
const TRUE = {
	single: (state) =>
		state.up.length === 1 &&
		state.voters.length === 1 &&
		state.writes(state.up[0]) === "a=1 b=2",
	gone: (state) => state.voters.length === 1 && !state.up.length,
	several: (state) =>
		state.up.length === 5 && new Set(state.up.map((node) => state.writes(node))).size === 1,
	clocks: (state) => !state.leaders.length && nobodyAsks(state),
	asks: (state, id, needed, all) =>
		state.hasRole(id, "C") && state.node(id).vote === id && needs(state, needed, all),
	leads: (state, id, term) =>
		state.hasRole(id, "L") &&
		state.node(id).term === term &&
		state.isMajority(state.voters.filter((node) => node.vote === id)) &&
		state.sent(["MsgApp"]).length >= 4,
	beats: (state) => state.leaders.length === 1 && nobodyAsks(state),
	write(state) {
		const [leader] = state.leaders;
		const receivers = new Set(state.sent(["MsgApp"]).map(({ to }) => to));
		return (
			state.writes(leader) === "a=1" && leader.commit < leader.last && receivers.size === 4
		);
	},
	copies: (state) =>
		state.leaders[0].commit < state.leaders[0].last && state.holders().length > 1,
	committed: (state) =>
		state.leaders[0].commit === state.leaders[0].last && state.isMajority(state.holders()),
	breaks(state, id) {
		const own = state.run.messages.filter(({ from }) => state.run.ids[from] === id);
		const isHeard = own.some(({ arrived }) => arrived > state.begin && arrived <= state.at);
		return state.hasRole(id, "-") && !state.leaders.length && !isHeard;
	},
	again: (state, id, needed, all, term) =>
		state.hasRole(id, "C") &&
		state.node(id).term === term &&
		needs(state, needed, all) &&
		state.up.length === 4,
	"next-leader": (state, id) =>
		state.hasRole(id, "L") &&
		state.writes(state.node(id)) === "a=1" &&
		state.isMajority(state.voters.filter((node) => state.writes(node) === "a=1")),
	returns: (state, id, term, leader) =>
		state.hasRole(id, "F") && state.hasRole(leader, "L") && state.node(leader).term === term,
	split(state, id) {
		const minority = state.side(id);
		const sideSize = (node) => (minority.includes(node) ? 2 : 3);
		const isSplit = state.up.every((node) => state.side(node.id).length === sideSize(node));
		return state.hasRole(id, "L") && state.up.length === 5 && isSplit;
	},
	minority: (state, id) =>
		state.writes(state.node(id)) === "a=1 a=2" &&
		isStuck(state, id) &&
		state.up.every((node) => state.side(id).includes(node) || state.writes(node) === "a=1"),
	majority: (state, id, old) =>
		state.hasRole(id, "C", "L") &&
		state.side(id).length === 3 &&
		!state.side(id).includes(state.node(old)),
	two: (state, id, old) =>
		state.leaders.length === 2 &&
		state.hasRole(id, "L") &&
		state.writes(state.node(id)) === "a=1 a=3" &&
		isStuck(state, old),
	heals: (state, old) => state.side(old).length === 5 && !state.isDone("2"),
	yours: (state) => state.up.length === 5 && state.leaders.length === 1,
};

const AT_END = {
	// only a timeout starts a vote: see "asks"
	clocks: (state) => state.voters.some((node) => node.e + 1 >= node.et),
	beats(state) {
		const receivers = state.sent(["MsgHeartbeat"], { arrived: true }).map(({ to }) => to);
		return state.voters.every(({ role, place }) => role === "L" || receivers.includes(place));
	},
	copies(state) {
		const isNewAnswer = ({ type, sent }) => type === "MsgAppResp" && sent > state.begin - 1000;
		const senders = state.run.messages.filter(isNewAnswer).map(({ from }) => from);
		const hasAnswered = ({ role, place }) => role === "L" || senders.includes(place);
		return state.isMajority(state.holders()) && state.holders().every(hasAnswered);
	},
	committed: (state) =>
		state.answeredWrites().length > 0 &&
		state.up.every((node) => node.applied === state.leaders[0].commit),
	breaks: (state) => state.up.every(({ e }) => e > 0),
	returns: (state, id, term, leader) =>
		state.node(id).term === term &&
		state.node(id).lead === leader &&
		state.node(id).last === state.node(leader).last,
	minority: (state, id) => state.side(id).every((node) => state.writes(node) === "a=1 a=2"),
	majority: (state, id) => state.hasRole(id, "L"),
	two: (state) => state.isDone("3"),
	heals: (state, old, term) =>
		state.hasRole(old, "F") &&
		state.node(old).term === term &&
		state.up.every((node) => state.writes(node) === "a=1 a=3" && node.applied === node.last),
};

const engine = await Engine.load(readFileSync(module));
const plan = new TourPlan(engine);
let wrong = 0;
let looked = 0;

function report(what) {
	wrong++;
	console.log(what);
}

function checkSentences({ name, text, ends, values }) {
	engine.begin(text);
	const first = engine.takeUpdate();
	const recording = new Recording(first, text);
	engine.advance(ends);
	recording.add(engine.takeUpdate());

	for (let k = 0; k <= SAMPLES; k++) {
		const at = first.now + ((ends - first.now) * k) / SAMPLES;
		const state = new ClusterState(recording.run, at, first.now, ends);
		const checks = [TRUE[name]];
		if (k === SAMPLES && AT_END[name]) checks.push(AT_END[name]);
		looked++;
		if (checks.every((check) => check(state, ...values))) continue;

		const nodes = state.nodes.map(({ id, role, term }) => `${id}${role}${term}`).join(" ");
		report(`${name}, at ${at / 1000} ticks: ${nodes}`);
	}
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
	checkSentences(step);
	checkPlaceholders(step);
}
console.log(JSON.stringify({ steps: plan.steps.length, looked, wrong }));
