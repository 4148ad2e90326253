// SPDX-License-Identifier: Apache-2.0
// Checks that every headline of the page is true: node headlines.mjs FOLDER RAFT.wasm RUNS
// (module_test.py starts it). FOLDER has the page's files. Clusters run with random interventions.
// Each headline is compared with the nodes' states, logs and messages, and each prediction with the
// later events. It prints a line for each false headline, and then the totals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , folder, module, runs] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(join(folder, "lab/pages", name)));
const { Engine, Refusal } = await load("stage/engine.js");
const { Recording } = await load("stage/recording.js");
const { Scene } = await load("stage/scene.js");
const { summarize } = await load("stage/summary.js");
const { ARRIVED } = await load("parts/kinds.js");
const { learnWords } = await load("parts/words.js");

// A headline is checked by its key and its values, so these replace the words.
const keys = readFileSync(join(folder, "lab/pages/stage/stage_words.js"), "utf8")
	.match(/"summary-[\w-]+"(?=: \[)/g)
	.map((key) => JSON.parse(key));
for (const key of keys) {
	const text = `${key}|{0}|{1}|{2}|{3}`;
	learnWords({ [key]: [text, text] });
}
learnWords({
	comma: [" ", " "],
	and: [" ", " "],
	"change-+": ["+{0}", ""],
	"change-~": ["~{0}", ""],
	"change--": ["-{0}", ""],
});

const TICK = 1000;
const STEP = 250;
const END = 120 * TICK;
const FOUNDERS = [1, 2, 3, 4, 5];
const SPARE = 6;
const numbers = (text) => text.split(" ").map(Number);

// ---- the facts, from the record

class History {
	constructor(recording, time, next) {
		const { run } = recording;
		this.run = run;
		this.recording = recording;
		this.time = time;
		this.next = next; // the moment of the player's next action
		this.event = run.times.findLastIndex((t) => t <= time);
		this.nodes = run.ids.map((id, place) => ({ id, place, ...run.viewAt(place, this.event) }));
		this.voters = this.nodes.filter(({ id }) => this.members.includes(id));
	}

	get members() {
		return this.nodes.reduce((a, b) => (b.applied > a.applied ? b : a)).conf.v;
	}

	node(id) {
		return this.nodes.find((node) => node.id === Number(id));
	}

	isMajority(nodes) {
		return 2 * nodes.filter(({ id }) => this.members.includes(id)).length > this.members.length;
	}

	log({ place }) {
		return this.run.cellsAt(place, this.event, 0, Infinity);
	}

	has(node, index, term) {
		return node.first > index || this.log(node).get(index)?.[0] === term;
	}

	// Returns the node's latest entry with that label: { index, term }, or undefined.
	entry(node, wanted) {
		const latestFirst = [...this.log(node)].sort(([a], [b]) => b - a);
		for (const [index, [term, label]] of latestFirst) {
			if (label === wanted) return { index, term };
		}
		return undefined;
	}

	isCut(from, to) {
		const changesLink = ({ k, p, n }) => ["cut", "heal"].includes(k) && p === from && n === to;
		const last = this.run.events.findLast((event, e) => e <= this.event && changesLink(event));
		return last?.k === "cut";
	}

	isPaused({ id }) {
		return this.recording.isPaused(id, this.time);
	}

	// Tests the changes between now and the player's next action.
	later(what) {
		const { run } = this;
		for (let e = this.event + 1; e < run.count && run.times[e] < this.next; e++) {
			if (what(run.after[e], run.previous[e], run.ids[run.place[e]], e)) return true;
		}
		return false;
	}

	// Whether the first voter whose timer expires asks for votes, unless the player acts before
	// that.
	firstAsks() {
		const { run } = this;
		for (let e = this.event + 1; e < run.count && run.times[e] < this.next; e++) {
			if (run.events[e].k !== "tick") continue;
			const before = run.previous[e];
			const timesOut = "FPC".includes(before.role) && before.e + 1 >= before.et;
			const isVoter = this.voters.some(({ place }) => place === run.place[e]);
			if (timesOut && isVoter) {
				return run.after[e].role !== "F" && run.after[e].e === 0;
			}
		}
		return true;
	}

	// Whether a message from one to the other has arrived within so many ticks, or does so within a
	// few more.
	heard(from, to, ticks, more = 0) {
		const { ids, messages } = this.run;
		const earliest = this.time - ticks * TICK;
		const latest = this.time + more * TICK;
		return messages.some((m) => {
			if (ids[m.from] !== from || ids[m.to] !== to) return false;
			return m.delivery === ARRIVED && earliest < m.arrived && m.arrived <= latest;
		});
	}
}

const leads = (history, id, term) =>
	history.node(id).role === "L" && history.node(id).term === Number(term);
const isCandidate = (history, id, term) =>
	history.node(id).role === "C" && history.node(id).term === Number(term);
const isPreCandidate = (history, id) => history.node(id).role === "P";
const newestLeader = (history) =>
	history.nodes.filter(({ role }) => role === "L").reduce((a, b) => (b.term > a.term ? b : a));
const isUp = ({ role }) => role !== "-";
const hasLeader = (history) => history.nodes.some(({ role }) => role === "L");
const leaderEntry = (history, label) => history.entry(newestLeader(history), label);
const isUncommitted = (history, label) =>
	leaderEntry(history, label).index > newestLeader(history).commit;
const isQuorum = (history, needed, all) =>
	Number(all) === history.members.length && Number(needed) === Math.floor(all / 2) + 1;

// Whether the wanted node, or else any node, becomes the leader before the player's next action.
function wins(history, wanted) {
	return history.later((view, before, id) => {
		if (wanted && id !== wanted) return false;
		return view.role === "L" && before.role !== "L";
	});
}

function isAway(history, id) {
	const node = history.node(id);
	if (!isUp(node) || history.isPaused(node)) return true;
	const leader = newestLeader(history);
	return history.isCut(node.id, leader.id) || history.isCut(leader.id, node.id);
}

// Whether a node has received a certain message from a majority of its voters, between `since` and
// the end of an event that may change the voters. The node itself counts.
function hasReceived({ run }, { place }, since, until, what) {
	const senders = new Set([run.ids[place]]);
	for (const m of run.messages) {
		if (m.to !== place || m.delivery !== ARRIVED || m.x.reject) continue;
		if (since < m.end && m.end <= until && what(m)) senders.add(run.ids[m.from]);
	}
	return [until - 1, until].some((e) => {
		const voters = run.viewAt(place, e).conf.v;
		return 2 * voters.filter((id) => senders.has(id)).length > voters.length;
	});
}

// A leader has the votes of a majority of the voters that it knew.
function wasElected(history, leader, needed, all) {
	const { from } = history.run.bands[leader.place].findLast((band) => band.from <= history.event);
	const voters = history.run.previous[from].conf.v;
	if (all !== voters.length || needed !== Math.floor(all / 2) + 1) return false;
	const isVote = (m) => m.type === "MsgVoteResp" && m.term === leader.term;
	return hasReceived(history, leader, 0, from, isVote);
}

// A pre-candidate begins a new term when more than half say yes, and no sooner.
function campaignsOnQuorum(history, node) {
	const isRequest = (m) => m.from === node.place && m.type === "MsgPreVote";
	const isPreVote = (m) => m.type === "MsgPreVoteResp" && m.term >= node.term;
	const hasQuorum = (e) => {
		const request = history.run.messages.findLast((m) => isRequest(m) && m.sentEvent <= e);
		return hasReceived(history, node, request.sentEvent, e, isPreVote);
	};
	const campaignsEarly = (view, before, id, e) => {
		const campaigns = before.role === "P" && view.role === "C" && view.term === node.term + 1;
		return id === node.id && campaigns && !hasQuorum(e);
	};
	return !hasQuorum(history.event) && !history.later(campaignsEarly);
}

// A leader commits an entry when it knows that more than half have it, and no sooner.
function commitsOnQuorum(history, leader, index) {
	const since = history.run.bands[leader.place].findLast(
		(band) => band.from <= history.event,
	).from;
	const acknowledges = (m) =>
		m.type === "MsgAppResp" && m.term === leader.term && m.x.index >= index;
	const isWrong = (view, before, id, e) => {
		const isSameLeader = id === leader.id && view.role === "L" && view.term === leader.term;
		if (!isSameLeader || before.commit >= index) return false;
		const commits = view.commit >= index;
		return commits !== hasReceived(history, leader, since, e, acknowledges);
	};
	return !history.later(isWrong);
}

// More than half of the voters have the entry that a leader committed last. These are the voters at
// that time, because the entry may change the members.
function gotCommitted(history, leader) {
	const { event, commit } = history.run.commits.findLast(
		(one) => one.place === leader.place && one.event <= history.event,
	);
	const [term] = history.log(leader).get(commit);
	return [history.run.previous[event], history.run.after[event]].some(({ conf }) => {
		const holders = conf.v.filter((id) => history.has(history.node(id), commit, term));
		return 2 * holders.length > conf.v.length;
	});
}

// For each sentence's key, a check that it is true. It gets the history and the sentence's values.
// The check of a "why" finds the key and the values of its headline in history.title.
const TRUE = {
	// a spare node knows no members yet
	"summary-dark": (history) => !history.nodes.some((node) => isUp(node) && node.conf.v.length),
	"summary-dark-why": (history) => history.nodes.some((node) => !isUp(node)),
	"summary-begin": (history) =>
		!history.run.bands.flat().some((band) => band.role === "L" && band.from <= history.event),
	"summary-nobody": (history) => !hasLeader(history),
	"summary-begin-why": (history) => history.firstAsks(),
	"summary-lost": (history, id) => !isUp(history.node(id)) && !hasLeader(history),
	"summary-lost-why": (history) =>
		history.firstAsks() &&
		!history.later(
			(view, before, id, e) => id === Number(history.title[1]) && history.run.sentBy.has(e),
		),
	"summary-few": (history) => !wins(history),
	"summary-few-why": isQuorum,
	"summary-stands": isCandidate,
	"summary-stands-again": isCandidate,
	"summary-stands-now": isCandidate,
	"summary-stands-why": (history, yes, needed, all) =>
		Number(yes) < needed && Number(all) === history.node(history.title[1]).conf.v.length,
	"summary-stands-vain": (history) => !wins(history, Number(history.title[1])),
	"summary-stands-deaf": (history, id, term) =>
		leads(history, id, term) &&
		history.nodes.some(
			(node) => node.term > term && history.heard(Number(id), node.id, 2 * node.et + 2),
		),
	"summary-asks": isPreCandidate,
	"summary-asks-again": isPreCandidate,
	"summary-asks-now": isPreCandidate,
	"summary-asks-why": (history, yes, needed) => Number(yes) < needed,
	"summary-both-ask": (history, ids) => numbers(ids).every((id) => history.node(id).role === "P"),
	"summary-both-ask-why": (history) =>
		numbers(history.title[1]).every((id) => campaignsOnQuorum(history, history.node(id))),
	"summary-rivals": (history, ids) => {
		const { term } = history.node(numbers(ids)[0]);
		return numbers(ids).every((id) => isCandidate(history, id, term));
	},
	"summary-rivals-why": (history, term) =>
		history.firstAsks() &&
		numbers(history.title[1]).every(
			(id) => history.node(id).term === Number(term) && history.node(id).vote === id,
		),
	"summary-elected": leads,
	"summary-elected-why": (history, needed, all) =>
		wasElected(history, newestLeader(history), Number(needed), Number(all)),
	"summary-leads": leads,
	"summary-leads-why": (history) => {
		const graceTicks = 3;
		if (history.next < history.time + graceTicks * TICK) return true;
		const followers = history.voters.filter(({ role }) => role !== "L");
		const leader = newestLeader(history);
		return followers.every(({ id, et }) => history.heard(leader.id, id, et + 1, graceTicks));
	},
	"summary-single-why": (history) => history.members.length === 1,
	"summary-without": isAway,
	"summary-without-more": (history, ids) =>
		numbers(ids).length > 1 && numbers(ids).every((id) => isAway(history, id)),
	"summary-unheard": (history, id) =>
		history.node(id).lead !== newestLeader(history).id && !isAway(history, id),
	"summary-ahead": (history, id, term, old) =>
		history.node(id).term === Number(term) &&
		newestLeader(history).term === Number(old) &&
		Number(old) < Number(term),
	"summary-paused": (history, id) =>
		history.isPaused(history.node(id)) && history.node(id).role === "L",
	"summary-paused-why": (history) =>
		!history.later(
			(view, before, id, e) => id === newestLeader(history).id && history.run.sentBy.has(e),
		),
	"summary-two": (history, a, termA, b, termB) =>
		leads(history, a, termA) && leads(history, b, termB) && Number(termA) < Number(termB),
	"summary-two-why": (history, ahead, all, term) => {
		const informed = history.nodes.filter((node) => node.term >= term);
		return history.isMajority(informed) && informed.length >= ahead;
	},
	"summary-alone": (history, id) => history.node(id).role === "L",
	"summary-alone-why": (history) => {
		const leader = newestLeader(history);
		return !history.later((view, before, id) => {
			const isSameLeader = id === leader.id && view.role === "L" && view.term === leader.term;
			return isSameLeader && view.commit > leader.last;
		});
	},
	"summary-write": (history, label) =>
		isUncommitted(history, label) &&
		leaderEntry(history, label).term === newestLeader(history).term,
	"summary-write-why": (history) =>
		commitsOnQuorum(
			history,
			newestLeader(history),
			leaderEntry(history, history.title[1]).index,
		),
	"summary-inherited": isUncommitted,
	"summary-change": isUncommitted,
	"summary-changed": (history, label) =>
		leaderEntry(history, label).index <= newestLeader(history).applied,
	"summary-changed-why": isQuorum,
	"summary-inherited-change": isUncommitted,
	"summary-inherited-why": (history, old, term) =>
		Number(old) < Number(term) && newestLeader(history).term === Number(term),
	"summary-done": (history, label) => !isUncommitted(history, label),
	"summary-done-why": (history) => gotCommitted(history, newestLeader(history)),
	"summary-gone": (history, id, labels) =>
		labels.split(" ").every((label) => !history.entry(history.node(id), label)),
	"summary-gone-why": (history, ...values) => {
		const lost = history.title[2].split(" ");
		const confirmed = history.run.ops.filter((op) => op.kind === "put" && op.ret >= 0);
		return values.length > 0 && !confirmed.some((op) => lost.includes(`${op.key}=${op.value}`));
	},
};

// A solid frame in the picture is final: no node ever commits another entry at that index.
function framesHold(history, scene, kept) {
	for (const node of history.nodes) {
		for (const [index, [term]] of history.log(node)) {
			if (index <= node.commit || scene.isCommitted(index, term)) {
				kept[index] ??= term;
				if (kept[index] !== term) return false;
			} else if (kept[index] === term) {
				return false; // the entry is known to be committed, but is drawn as uncommitted
			}
		}
	}
	return true;
}

// ---- the players

// Returns a function that draws a number below its argument, from a linear congruential generator.
function random(seed) {
	let state = seed;
	return (below) => {
		state = (Math.imul(state, 1103515245) + 12345) >>> 0;
		return (state >>> 16) % below;
	};
}

function action(chance, count) {
	const a = 1 + chance(5);
	const b = 1 + ((a + chance(4)) % 5);
	const sign = ["+", "~", "-"][chance(3)];
	const changeSpare = `change ${a} ${sign}${SPARE}`;
	const peersOf = (id) => FOUNDERS.filter((peer) => peer !== id);
	const isolate = peersOf(a).flatMap((peer) => [`cut ${a}->${peer}`, `cut ${peer}->${a}`]);
	const healAll = FOUNDERS.flatMap((id) => peersOf(id).map((peer) => `heal ${id}->${peer}`));

	// An action that is listed several times is more likely.
	const actions = [
		[`crash ${a}`],
		[`restart ${a}`],
		[`restart ${a}`],
		[`cut ${a}->${b}`],
		[`cut ${a}->${b}`, `cut ${b}->${a}`],
		[`heal ${a}->${b}`, `heal ${b}->${a}`],
		[`put ${a} a=${count}`],
		[`put ${a} a=${count}`],
		[`put ${a} a=${count}`],
		[`campaign ${a}`],
		[`pause ${a}`],
		[`resume ${a}`],
		[`resume ${a}`],
		[changeSpare],
		[changeSpare],
		[`change ${a} -${b}`],
		[`compact ${a}`],
		[`transfer ${a} ${b}`],
		isolate,
		healAll,
	];
	return actions[chance(actions.length)];
}

// Returns whether the engine has accepted the line.
function tryLine(engine, line) {
	try {
		engine.intervene(line);
		return true;
	} catch (error) {
		if (!(error instanceof Refusal)) throw error;
		return false;
	}
}

async function play(seed, wasm) {
	const chance = random(seed);
	const engine = await Engine.load(wasm);
	const actionTimes = [];
	let text = `set voters 5\nset spares 2\nset election-tick 5\nset seed ${seed}\n`;
	if (seed % 3 === 0) text += "set pre-vote 1\n";
	engine.begin(text);

	const recording = new Recording(engine.takeUpdate(), engine.text());
	for (let time = STEP; time < END; time += STEP) {
		engine.advance(time);
		const acts = chance(8 + (seed % 20)) === 0;
		const count = acts ? 1 + chance(3) : 0; // several at the same moment, too
		for (let i = 0; i < count; i++) {
			for (const line of action(chance, time / STEP)) {
				const isAccepted = tryLine(engine, line);
				if (isAccepted) actionTimes.push(time);
			}
		}
		recording.add(engine.takeUpdate());
	}
	recording.readActions(engine.text());
	return { recording, actionTimes };
}

// ---- checking

const wasm = readFileSync(module);
const seen = new Set();
let told = 0;
let wrong = 0;
for (let seed = 1; seed <= Number(runs); seed++) {
	const { recording, actionTimes } = await play(seed, wasm);
	const kept = [];
	for (let time = STEP + 1; time < END; time += STEP) {
		const scene = new Scene(recording, time);
		const nextAction = actionTimes.find((at) => at > time) ?? END;
		const history = new History(recording, time, nextAction);
		const { title, reason } = summarize(scene);
		history.title = title.split("|");

		const lies = [];
		for (const sentence of [title, reason].filter(Boolean)) {
			const [key, ...values] = sentence.split("|");
			seen.add(key);
			if (!TRUE[key]?.(history, ...values)) lies.push(sentence);
		}
		if (!framesHold(history, scene, kept)) lies.push("a frame");

		told++;
		wrong += lies.length;
		for (const lie of lies) {
			const nodes = history.nodes
				.map(({ id, role, term }) => `${id}${role}${term}`)
				.join(" ");
			console.log(`run ${seed}, ${time / TICK} ticks: ${lie}   (${title}; ${nodes})`);
		}
	}
}
console.log(JSON.stringify({ told, wrong, kinds: [...seen].sort() }));
