// SPDX-License-Identifier: Apache-2.0
// Decides from a run's record whether a sentence of a headline is true, for headlines.mjs.

const MAJORITY = 3; // of five nodes
const ARRIVED = 0; // as in lab/pages/parts/kinds.js

// The facts at a moment. A message names a node by its place, which is its id minus 1.
export class Facts {
	constructor({ run, event, nodes }, empty, title) {
		this.run = run;
		this.event = event;
		this.views = nodes.map((node) => node.view);
		this.leader = this.views.find(({ role }) => role === "L");
		this.empty = empty; // the steps that are not written
		this.id = Number(/\d/.exec(title)); // the node that "it" means in the title's reason
	}

	node(id) {
		return this.views[id - 1];
	}

	is(id, role) {
		return this.node(id).role === role;
	}

	// Whether any node's view passes the test at any time of the run.
	ever(test) {
		return this.run.after.some(test);
	}

	majority(test) {
		return this.views.filter(test).length >= MAJORITY;
	}

	sent(type) {
		const soFar = this.run.messages.filter((m) => m.sentEvent <= this.event);
		return soFar.filter((m) => m.type === type && m.from !== m.to);
	}

	answers(id) {
		const { term } = this.node(id);
		return this.sent("MsgVoteResp").filter((m) => m.to === id - 1 && m.term === term);
	}

	// A node's votes, including its own.
	votes(id) {
		const granted = this.answers(id).filter((m) => !m.x.reject);
		const received = granted.filter((m) => m.delivery === ARRIVED && m.end <= this.event);
		return 1 + received.length;
	}

	// Only a tick that reaches the timeout makes raft log a line.
	hasTimedOut(id) {
		const own = this.run.events.filter((event, e) => e <= this.event && event.n === id);
		return own.some((event) => event.k === "tick" && event.l?.length);
	}

	write(label) {
		return this.run.ops.find((op) => `${op.key}=${op.value}` === label);
	}
}

// Each sentence, and the condition under which it is true. A condition gets the facts and the
// pattern's groups. A sentence that is not here counts as false.
const CONDITIONS = [
	[/^(.* Step\d) is still empty|borrows (.*) until/, (f, a, b) => f.empty.includes(a ?? b)],
	[new RegExp("^Look at"), () => false], // nobody is blamed for right code

	// Timers
	[/^Nobody leads/, (f) => !f.leader],
	[/^The leader, node (\d), is down/, (f, id) => !f.leader && f.is(id, "-")],
	[/timer.* starts an election|another node will ask/, (f) => f.ever(({ role }) => role === "L")],
	[/^The timers run/, (f) => f.ever(({ e }) => e > 0)],
	[/^Node (\d)’s timer has expired, but nothing/, (f, id) => f.node(id).e >= f.node(id).et],
	[/^Node (\d) (?:wants an election|knows how)/, (f, id) => !f.is(id, "L") && f.hasTimedOut(id)],

	// Elections
	[/asks nobody/, (f) => !f.sent("MsgVote").length],
	[
		/^Node (\d).* (?:asks for votes|tries again) in term (\d+)/,
		(f, id, term) => f.is(id, "C") && f.node(id).term === term,
	],
	[/^Node (\d) asks for votes\./, (f, id) => f.is(id, "C")],
	[
		/^Nodes (\d).* (\d) ask for votes at the same time/,
		(f, a, b) => f.is(a, "C") && f.is(b, "C") && f.node(a).term === f.node(b).term,
	],
	[/^Node (\d) asks for votes, but has not become/, (f, id) => f.is(id, "F")],
	[
		/^Node (\d) asks for votes, and nobody answers/,
		(f, id) => f.is(id, "C") && !f.answers(id).length,
	],
	[/^It has (\d) of the (\d) votes/, (f, has, needs) => has < needs && f.votes(f.id) === has],
	[/^It has (\d) of 5 votes/, (f, has) => has >= MAJORITY && f.votes(f.id) === has],
	[/^Node (\d) has the votes/, (f, id) => f.is(id, "C") && f.votes(id) >= MAJORITY],
	[/^The nodes vote/, (f) => f.sent("MsgVoteResp").some((m) => !m.x.reject)],

	// The leader
	[/^Node (\d) leads/, (f, id) => f.is(id, "L")],
	[/^It got more than half/, (f) => f.votes(f.id) >= MAJORITY],
	[/^It has no contact with node (\d)/, (f, id) => f.is(id, "-")],
	[/^Node (\d) does not know that yet/, (f, id) => f.node(id).lead !== f.id],
	[
		/^Its heartbeats restart/,
		(f) => f.run.messages.some((m) => m.type === "MsgHeartbeatResp" && m.to === f.id - 1),
	],

	// Replication
	[/^Node (\d) has new entries/, (f, id) => f.is(id, "L") && f.node(id).last > f.node(id).commit],
	[/does not send them$/, (f) => !f.sent("MsgApp").some((m) => m.x.last === f.leader.last)],
	[
		/not wait for its next heartbeat/,
		(f) => f.sent("MsgApp").some((m) => m.sentEvent === f.run.ops[0].call),
	],
	[
		/^Node (\d) sends (?:its )?entries/,
		(f, id) => f.is(id, "L") && f.sent("MsgApp").some((m) => m.from === id - 1 && m.x.n),
	],
	[/nobody accepts|^It repeats them/, (f) => !f.sent("MsgAppResp").length],
	[/^The followers accept/, (f) => f.sent("MsgAppResp").some((m) => !m.x.reject)],
	[
		/^More than half have the leader’s new entry, but node (\d)/,
		(f, id) => f.majority(({ last }) => last > f.node(id).commit),
	],

	// A client's write
	[/^A write enters/, (f) => f.run.ops[0].call <= f.event],
	[
		/^A client writes (a=\d)|^(a=\d) is in the log, but not/,
		(f, a, b) => f.write(a ?? b).call <= f.event && f.leader.commit < f.leader.last,
	],
	[/^The client still waits/, (f) => f.leader.commit < f.leader.last],
	[/is committed (?:once|together)/, (f) => f.ever(({ commit }) => commit >= f.leader.last)],
	[
		/^(a=\d) is committed/,
		(f, label) => f.write(label).ret >= 0 && f.write(label).ret <= f.event,
	],
	[
		/^The leader that created it|^The entry can’t get lost/,
		(f) => f.majority(({ last }) => last >= f.leader.commit),
	],

	// These describe Raft or the picture, and not the moment.
	[
		/^(The ring around|Each node has one vote|A candidate votes|Election Step4 calls)/,
		() => true,
	],
	[/^(Its timer has expired|Stop the leader|The new entry has|Each follower stores)/, () => true],
];

const numberIfDigits = (group) => (/^\d+$/.test(group) ? Number(group) : group);

export function isTrue(sentence, facts) {
	let isKnown = false;
	for (const [pattern, holds] of CONDITIONS) {
		const match = pattern.exec(sentence);
		if (!match) continue;

		const groups = match.slice(1).map(numberIfDigits);
		if (!holds(facts, ...groups)) return false;
		isKnown = true;
	}
	return isKnown;
}
