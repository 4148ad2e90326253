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
const load = (name) => import(pathToFileURL(join(folder, "lab", name)));
const [{ Engine, Refusal }, { Recording }, { Scene }, { summarize }, { learnWords }] =
	await Promise.all(
		[
			"pages/stage/engine.js",
			"pages/stage/recording.js",
			"pages/stage/scene.js",
			"pages/stage/summary.js",
			"pages/parts/words.js",
		].map(load),
	);

// A headline is checked by its key and its values, so these replace the words.
const keys = readFileSync(join(folder, "lab/pages/stage/stage_words.js"), "utf8")
	.match(/"summary-[\w-]+"(?=: \[)/g)
	.map((key) => JSON.parse(key));
learnWords(
	Object.fromEntries(keys.map((key) => [key, [0, 1].map(() => `${key}|{0}|{1}|{2}|{3}`)])),
);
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
const numbers = (text) => text.split(" ").map(Number);

// ---- the facts, from the record

class History {
	constructor(recording, time, next) {
		const { run } = recording;
		// next: the moment of the player's next action
		Object.assign(this, { run, recording, time, next });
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

	// Returns the node's latest entry with that label: [index, [term, label]].
	entry(node, label) {
		return [...this.log(node)].sort(([a], [b]) => b - a).find(([, cell]) => cell[1] === label);
	}

	isCut(from, to) {
		const last = this.run.events.findLast(
			({ k, p, n }, e) =>
				e <= this.event && (k === "cut" || k === "heal") && p === from && n === to,
		);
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
			const before = run.previous[e];
			if (
				run.events[e].k === "tick" &&
				"FPC".includes(before.role) &&
				before.e + 1 >= before.et &&
				this.voters.some(({ place }) => place === run.place[e])
			) {
				return run.after[e].role !== "F" && run.after[e].e === 0;
			}
		}
		return true;
	}

	// Whether a message from one to the other has arrived within so many ticks, or does so within a
	// few more.
	heard(from, to, ticks, more = 0) {
		return this.run.messages.some(
			(m) =>
				this.run.ids[m.from] === from &&
				this.run.ids[m.to] === to &&
				m.delivery === 0 &&
				m.arrived <= this.time + more * TICK &&
				m.arrived > this.time - ticks * TICK,
		);
	}
}

const leads = (w, id, term) => w.node(id).role === "L" && w.node(id).term === Number(term);
const stands = (role) => (w, id, term) =>
	w.node(id).role === role && (role === "P" || w.node(id).term === Number(term));
const newest = (w) =>
	w.nodes.filter(({ role }) => role === "L").reduce((a, b) => (b.term > a.term ? b : a));
const wins = (w, wanted) =>
	w.later(
		(view, before, id) =>
			view.role === "L" && before.role !== "L" && (!wanted || id === wanted),
	);
const isAway = (w, id) =>
	!isUp(w.node(id)) ||
	w.isPaused(w.node(id)) ||
	w.isCut(Number(id), newest(w).id) ||
	w.isCut(newest(w).id, Number(id));
const isUp = ({ role }) => role !== "-";

// Whether a node has received a certain message from a majority of its voters, between `since` and
// the end of an event that may change the voters. The node itself counts.
function hasReceived({ run }, { place }, since, until, what) {
	const heard = run.messages.filter(
		(m) =>
			m.to === place &&
			m.delivery === 0 &&
			!m.x.reject &&
			m.end > since &&
			m.end <= until &&
			what(m),
	);
	const ids = [...new Set([place, ...heard.map((m) => m.from)])].map((from) => run.ids[from]);
	return [until - 1, until]
		.map((e) => run.viewAt(place, e))
		.some(({ conf: { v } }) => 2 * ids.filter((id) => v.includes(id)).length > v.length);
}

// A leader has the votes of a majority of the voters that it knew.
function wasElected(w, leader, needed, all) {
	const { from } = w.run.bands[leader.place].findLast((band) => band.from <= w.event);
	const { v } = w.run.previous[from].conf;
	return (
		all === v.length &&
		needed === Math.floor(all / 2) + 1 &&
		hasReceived(w, leader, 0, from, (m) => m.type === "MsgVoteResp" && m.term === leader.term)
	);
}

// A pre-candidate begins a new term when more than half say yes, and no sooner.
function campaignsOnQuorum(w, node) {
	const asked = (e) =>
		w.run.messages.findLast(
			(m) => m.from === node.place && m.type === "MsgPreVote" && m.sentEvent <= e,
		).sentEvent;
	const isSo = (e) =>
		hasReceived(
			w,
			node,
			asked(e),
			e,
			(m) => m.type === "MsgPreVoteResp" && m.term >= node.term,
		);
	return (
		!isSo(w.event) &&
		!w.later(
			(view, before, id, e) =>
				id === node.id &&
				before.role === "P" &&
				view.role === "C" &&
				view.term === node.term + 1 &&
				!isSo(e),
		)
	);
}

// A leader commits an entry when it knows that more than half have it, and no sooner.
function commitsOnQuorum(w, leader, index) {
	const since = w.run.bands[leader.place].findLast((band) => band.from <= w.event).from;
	const isSo = (e) =>
		hasReceived(
			w,
			leader,
			since,
			e,
			(m) => m.type === "MsgAppResp" && m.term === leader.term && m.x.index >= index,
		);
	return !w.later(
		(view, before, id, e) =>
			id === leader.id &&
			view.role === "L" &&
			view.term === leader.term &&
			before.commit < index &&
			view.commit >= index !== isSo(e),
	);
}

// More than half of the voters have the entry that a leader committed last. These are the voters at
// that time, because the entry may change the members.
function gotCommitted(w, leader) {
	const { event, commit } = w.run.commits.findLast(
		(one) => one.place === leader.place && one.event <= w.event,
	);
	const [term] = w.log(leader).get(commit);
	return [w.run.previous[event], w.run.after[event]].some(
		({ conf: { v } }) =>
			2 * v.filter((id) => w.has(w.node(id), commit, term)).length > v.length,
	);
}

// For each sentence's key, a check that it is true. The first value of a "why" may be about the
// headline's node: title.
const TRUE = {
	// a spare node knows no members yet
	"summary-dark": (w) => !w.nodes.some((node) => isUp(node) && node.conf.v.length),
	"summary-dark-why": (w) => w.nodes.some((node) => !isUp(node)),
	"summary-begin": (w) =>
		!w.run.bands.flat().some((band) => band.role === "L" && band.from <= w.event),
	"summary-nobody": (w) => !w.nodes.some(({ role }) => role === "L"),
	"summary-begin-why": (w) => w.firstAsks(),
	"summary-lost": (w, id) => !isUp(w.node(id)) && !w.nodes.some(({ role }) => role === "L"),
	"summary-lost-why": (w) =>
		w.firstAsks() &&
		!w.later((view, before, id, e) => id === Number(w.title[1]) && w.run.sentBy.has(e)),
	"summary-few": (w) => !wins(w),
	"summary-few-why": (w, needed, all) =>
		Number(all) === w.members.length && Number(needed) === Math.floor(all / 2) + 1,
	"summary-stands": stands("C"),
	"summary-stands-again": stands("C"),
	"summary-stands-now": stands("C"),
	"summary-stands-why": (w, yes, needed, all) =>
		Number(yes) < needed && Number(all) === w.node(w.title[1]).conf.v.length,
	"summary-stands-vain": (w) => !wins(w, Number(w.title[1])),
	"summary-stands-deaf": (w, id, term) =>
		leads(w, id, term) &&
		w.nodes.some((node) => node.term > term && w.heard(Number(id), node.id, 2 * node.et + 2)),
	"summary-asks": stands("P"),
	"summary-asks-again": stands("P"),
	"summary-asks-now": stands("P"),
	"summary-asks-why": (w, yes, needed) => Number(yes) < needed,
	"summary-both-ask": (w, ids) => numbers(ids).every((id) => w.node(id).role === "P"),
	"summary-both-ask-why": (w) =>
		numbers(w.title[1]).every((id) => campaignsOnQuorum(w, w.node(id))),
	"summary-rivals": (w, ids) =>
		numbers(ids).every(
			(id) => w.node(id).role === "C" && w.node(id).term === w.node(numbers(ids)[0]).term,
		),
	"summary-rivals-why": (w, term) =>
		w.firstAsks() &&
		numbers(w.title[1]).every(
			(id) => w.node(id).term === Number(term) && w.node(id).vote === id,
		),
	"summary-elected": leads,
	"summary-elected-why": (w, needed, all) =>
		wasElected(w, newest(w), Number(needed), Number(all)),
	"summary-leads": leads,
	"summary-leads-why": (w) =>
		w.voters.every(
			(node) =>
				node.role === "L" ||
				w.heard(newest(w).id, node.id, node.et + 1, 3) ||
				w.next < w.time + 3 * TICK,
		),
	"summary-single-why": (w) => w.members.length === 1,
	"summary-without": isAway,
	"summary-without-more": (w, ids) =>
		numbers(ids).length > 1 && numbers(ids).every((id) => isAway(w, id)),
	"summary-unheard": (w, id) => w.node(id).lead !== newest(w).id && !isAway(w, id),
	"summary-ahead": (w, id, term, old) =>
		w.node(id).term === Number(term) &&
		newest(w).term === Number(old) &&
		Number(old) < Number(term),
	"summary-paused": (w, id) => w.isPaused(w.node(id)) && w.node(id).role === "L",
	"summary-paused-why": (w) =>
		!w.later((view, before, id, e) => id === newest(w).id && w.run.sentBy.has(e)),
	"summary-two": (w, a, termA, b, termB) =>
		leads(w, a, termA) && leads(w, b, termB) && Number(termA) < Number(termB),
	"summary-two-why": (w, ahead, all, term) =>
		w.isMajority(w.nodes.filter((node) => node.term >= term)) &&
		w.nodes.filter((node) => node.term >= term).length >= ahead,
	"summary-alone": (w, id) => w.node(id).role === "L",
	"summary-alone-why": (w) =>
		!w.later(
			(view, before, id) =>
				id === newest(w).id &&
				view.role === "L" &&
				view.term === newest(w).term &&
				view.commit > newest(w).last,
		),
	"summary-write": (w, label) =>
		w.entry(newest(w), label)[0] > newest(w).commit &&
		w.entry(newest(w), label)[1][0] === newest(w).term,
	"summary-write-why": (w) => commitsOnQuorum(w, newest(w), w.entry(newest(w), w.title[1])[0]),
	"summary-inherited": (w, label) => w.entry(newest(w), label)[0] > newest(w).commit,
	"summary-change": (w, label) => w.entry(newest(w), label)[0] > newest(w).commit,
	"summary-changed": (w, label) => w.entry(newest(w), label)[0] <= newest(w).applied,
	"summary-changed-why": (w, needed, all) =>
		Number(all) === w.members.length && Number(needed) === Math.floor(all / 2) + 1,
	"summary-inherited-change": (w, label) => w.entry(newest(w), label)[0] > newest(w).commit,
	"summary-inherited-why": (w, old, term) =>
		Number(old) < Number(term) && newest(w).term === Number(term),
	"summary-done": (w, label) => w.entry(newest(w), label)[0] <= newest(w).commit,
	"summary-done-why": (w) => gotCommitted(w, newest(w)),
	"summary-gone": (w, id, labels) =>
		labels.split(" ").every((label) => !w.entry(w.node(id), label)),
	"summary-gone-why": (w, ...rest) =>
		rest.length > 0 &&
		!w.run.ops.some(
			(op) =>
				op.ret >= 0 &&
				op.kind === "put" &&
				w.title[2].split(" ").includes(`${op.key}=${op.value}`),
		),
};

// A solid frame in the picture is final: no node ever commits another entry at that index.
function framesHold(w, scene, kept) {
	for (const node of w.nodes) {
		for (const [index, [term]] of w.log(node)) {
			if (index <= node.commit || scene.isCommitted(index, term)) {
				if ((kept[index] ??= term) !== term) return false;
			} else if (kept[index] === term) {
				return false;
			}
		}
	} // it is known to be committed, and drawn as one that may be lost
	return true;
}

// ---- the players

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
	const new6 = `change ${a} ${["+", "~", "-"][chance(3)]}6`;
	return [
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
		[new6],
		[new6],
		[`change ${a} -${b}`],
		[`compact ${a}`],
		[`transfer ${a} ${b}`],
		[1, 2, 3, 4, 5].flatMap((other) =>
			other === a ? [] : [`cut ${a}->${other}`, `cut ${other}->${a}`],
		),
		[1, 2, 3, 4, 5].flatMap((one) =>
			[1, 2, 3, 4, 5]
				.filter((other) => other !== one)
				.map((other) => `heal ${one}->${other}`),
		),
	][chance(20)];
}

async function play(seed, wasm) {
	const chance = random(seed);
	const engine = await Engine.load(wasm);
	const meddled = [];
	engine.begin(
		`set voters 5\nset spares 2\nset election-tick 5\nset seed ${seed}\n${seed % 3 ? "" : "set pre-vote 1\n"}`,
	);
	const recording = new Recording(engine.takeUpdate(), engine.text());
	for (let time = STEP; time < END; time += STEP) {
		engine.advance(time);
		for (let actions = chance(8 + (seed % 20)) ? 0 : 1 + chance(3); actions > 0; actions--)
		// several at the same moment, too
		{
			for (const line of action(chance, time / STEP)) {
				try {
					engine.intervene(line);
					meddled.push(time);
				} catch (error) {
					if (!(error instanceof Refusal)) throw error;
				}
			}
		}
		recording.add(engine.takeUpdate());
	}
	recording.readActions(engine.text());
	return { recording, meddled };
}

// ---- checking

const wasm = readFileSync(module);
const seen = new Set();
let told = 0;
let wrong = 0;
for (let seed = 1; seed <= Number(runs); seed++) {
	const { recording, meddled } = await play(seed, wasm);
	const kept = [];
	for (let time = STEP + 1; time < END; time += STEP) {
		const scene = new Scene(recording, time);
		const w = new History(recording, time, meddled.find((at) => at > time) ?? END);
		const { title, reason } = summarize(scene);
		w.title = title.split("|");
		const lies = [title, reason].filter(Boolean).filter((sentence) => {
			const [key, ...values] = sentence.split("|");
			seen.add(key);
			return !TRUE[key]?.(w, ...values);
		});
		if (!framesHold(w, scene, kept)) lies.push("a frame");
		told++;
		wrong += lies.length;
		for (const lie of lies) {
			console.log(
				`run ${seed}, ${time / TICK} ticks: ${lie}   (${title}; ${w.nodes.map((n) => `${n.id}${n.role}${n.term}`).join(" ")})`,
			);
		}
	}
}
console.log(JSON.stringify({ told, wrong, kinds: [...seen].sort() }));
