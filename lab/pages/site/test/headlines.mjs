// SPDX-License-Identifier: Apache-2.0
// Compares the headlines of the student's nodes with the record of each run, for headlines_test.py.
//
//	node headlines.mjs PAGES CASES.json
import { appendFileSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

const [, , folder, file] = process.argv;
globalThis.navigator ??= { language: "en" };
const load = (name) => import(pathToFileURL(`${folder}/${name}.js`));
const [
	{ Engine },
	{ Recording, stoppedAt },
	{ Scene },
	{ firstPlayback, continuedPlayback },
	{ cueOf, headlineOf, noteOf },
] = await Promise.all(
	[
		"stage/engine",
		"stage/recording",
		"stage/scene",
		"site/page/nodes/nodes_runs",
		"site/page/nodes/nodes_summary",
	].map(load),
);
const STEP = 110; // thousandths of a tick

// The facts at a moment, from the record alone.
function factsAt({ run, event, nodes }, empty) {
	const node = (id) => nodes[id - 1].view;
	const ever = (is) => run.after.some(is);
	const sent = (type) =>
		run.messages.filter((m) => m.type === type && m.from !== m.to && m.sentEvent <= event);
	const answers = (id) =>
		sent("MsgVoteResp").filter((m) => m.to === id - 1 && m.term === node(id).term);
	const votes = (id) =>
		1 + answers(id).filter((m) => !m.x.reject && m.delivery === 0 && m.end <= event).length;
	const leader = nodes.find(({ view }) => view.role === "L")?.view;
	const write = (label) => run.ops.find((op) => `${op.key}=${op.value}` === label);
	return { run, event, nodes, empty, node, ever, sent, answers, votes, leader, write };
}

// Each sentence, and the condition under which it is true. A sentence that is not here counts as
// false.
const TRUE = [
	[/^(.* Step\d) is still empty|borrows (.*) until/, (f, a, b) => f.empty.includes(a ?? b)],
	[new RegExp("^Look at"), () => false], // nobody is blamed for right code
	[/^Nobody leads/, (f) => !f.leader],
	[/^The leader, node (\d), is down/, (f, id) => !f.leader && f.node(id).role === "-"],
	[/timer.* starts an election|another node will ask/, (f) => f.ever(({ role }) => role === "L")],
	[/^The timers run/, (f) => f.ever(({ e }) => e > 0)],
	[/^Node (\d)’s timer has expired, but nothing/, (f, id) => f.node(id).e >= f.node(id).et],
	[
		/^Node (\d) (?:wants an election|knows how)/,
		(f, id) =>
			f.node(id).role !== "L" &&
			f.run.events.some(
				({ k, n, l }, e) => e <= f.event && k === "tick" && n === +id && l?.length,
			),
	],
	[/asks nobody/, (f) => !f.sent("MsgVote").length],
	[
		/^Node (\d).* (?:asks for votes|tries again) in term (\d+)/,
		(f, id, term) => f.node(id).role === "C" && f.node(id).term === +term,
	],
	[/^Node (\d) asks for votes\./, (f, id) => f.node(id).role === "C"],
	[
		/^Nodes (\d).* (\d) ask for votes at the same time/,
		(f, a, b) =>
			f.node(a).role === "C" && f.node(b).role === "C" && f.node(a).term === f.node(b).term,
	],
	[/^Node (\d) asks for votes, but has not become/, (f, id) => f.node(id).role === "F"],
	[
		/^Node (\d) asks for votes, and nobody answers/,
		(f, id) => f.node(id).role === "C" && !f.answers(id).length,
	],
	[/^It has (\d) of the (\d) votes/, (f, has, needs) => has < needs && f.votes(f.id) === +has],
	[/^It has (\d) of 5 votes/, (f, has) => has >= 3 && f.votes(f.id) === +has],
	[/^Node (\d) has the votes/, (f, id) => f.node(id).role === "C" && f.votes(id) >= 3],
	[/^The nodes vote/, (f) => f.sent("MsgVoteResp").some((m) => !m.x.reject)],
	[/^Node (\d) leads/, (f, id) => f.node(id).role === "L"],
	[/^It got more than half/, (f) => f.votes(f.id) >= 3],
	[/^It has no contact with node (\d)/, (f, id) => f.node(id).role === "-"],
	[/^Node (\d) does not know that yet/, (f, id) => f.node(id).lead !== f.id],
	[
		/^Its heartbeats restart/,
		(f) => f.run.messages.some((m) => m.type === "MsgHeartbeatResp" && m.to === f.id - 1),
	],
	[
		/^Node (\d) has new entries/,
		(f, id) => f.node(id).role === "L" && f.node(id).last > f.node(id).commit,
	],
	[/does not send them$/, (f) => !f.sent("MsgApp").some((m) => m.x.last === f.leader.last)],
	[
		/not wait for its next heartbeat/,
		(f) => f.sent("MsgApp").some((m) => m.sentEvent === f.run.ops[0].call),
	],
	[
		/^Node (\d) sends (?:its )?entries/,
		(f, id) =>
			f.node(id).role === "L" && f.sent("MsgApp").some((m) => m.from === id - 1 && m.x.n),
	],
	[/nobody accepts|^It repeats them/, (f) => !f.sent("MsgAppResp").length],
	[/^The followers accept/, (f) => f.sent("MsgAppResp").some((m) => !m.x.reject)],
	[
		/^More than half have an entry, but node (\d)/,
		(f, id) => f.nodes.filter(({ view }) => view.last > f.node(id).commit).length >= 3,
	],
	[/^A write enters/, (f) => f.run.ops[0].call <= f.event],
	[
		/^A client writes (a=\d)|^(a=\d) is in the log, but not/,
		(f, a, b) => f.write(a ?? b).call <= f.event && f.leader.commit < f.leader.last,
	],
	[/^The client still waits/, (f) => f.leader.commit < f.leader.last],
	[
		/is committed (?:as soon as|together)/,
		(f) => f.ever(({ commit }) => commit >= f.leader.last),
	],
	[
		/^(a=\d) is committed/,
		(f, label) => f.write(label).ret >= 0 && f.write(label).ret <= f.event,
	],
	[
		/^More than half of the/,
		(f) => f.nodes.filter(({ view }) => view.last >= f.leader.commit).length >= 3,
	],
	// These describe Raft or the picture, and not the moment.
	[
		/^(The ring around|Each node has one vote|A candidate votes|Election Step4 calls|Its timer has expired|Stop the leader|The new entry has|Each follower stores)/,
		() => true,
	],
];

// Returns the false sentences of a playback. Each headline is also logged once.
function falseIn(playback, { name, steps, empty }, passed, since = 0) {
	const recording = new Recording(playback.update, playback.text);
	const { from, cheer } = cueOf(playback, recording.run, passed);
	const wrong = new Set();
	const known = {
		steps,
		cheer,
		passed: steps.filter(({ marker }) => !empty.includes(marker)).map(({ id }) => id),
		wrong: null,
	};
	let last = "";
	for (
		let time = since || (passed ? from : 0);
		time <=
		(passed ? Math.min(playback.update.now, (cheer?.time ?? 0) + 7000) : playback.update.now);
		time += STEP
	) {
		const scene = new Scene(recording, time);
		const { title, reason } = headlineOf(scene, playback, known);
		const facts = { ...factsAt(scene, empty), id: Number(/\d/.exec(title)) };
		for (const sentence of [title, reason].filter(Boolean)) {
			const checks = TRUE.filter(([pattern]) => pattern.test(sentence));
			if (
				!checks.length ||
				!checks.every(([pattern, holds]) =>
					holds(facts, ...pattern.exec(sentence).slice(1)),
				)
			) {
				wrong.add(sentence);
			}
		}
		if (process.env.HEADLINES && last !== title + reason) {
			appendFileSync(
				process.env.HEADLINES,
				`${name}, ${passed ?? (since ? "stopped" : "")} ${time / 1000}: ${title} | ${reason}\n`,
			);
		}
		last = title + reason;
	}
	const behind = { ...known, isBehind: true };
	const summary = headlineOf(new Scene(recording, playback.update.now), playback, behind);
	return [
		...wrong,
		...(summary.place || /Step/.test(summary.reason) || noteOf(playback, behind, summary)
			? ["an old run speaks about the editor's text"]
			: []),
	];
}

for (const one of JSON.parse(readFileSync(file, "utf8"))) {
	const { name, empty, steps, last } = one;
	const engine = await Engine.load(readFileSync(one.path));
	const playback = firstPlayback(engine, empty);
	const wrong = [];
	const end = new Scene(new Recording(playback.update, playback.text), playback.update.now);
	if (last) {
		const { title, reason } = headlineOf(end, playback, { steps });
		wrong.push(
			...(new RegExp(last).test(`${title} | ${reason}`) ? [] : [`${title} | ${reason}`]),
		);
	} else {
		for (const passed of [
			null,
			...steps.filter(({ marker }) => !empty.includes(marker)).map(({ id }) => id),
		]) {
			wrong.push(...falseIn(playback, one, passed));
		}
		if (end.leader) {
			wrong.push(
				...falseIn(
					continuedPlayback(engine, empty, stoppedAt(playback.text, end.time), [
						`crash ${end.leader.id}`,
					]),
					one,
					null,
					end.time,
				),
			);
		}
	}
	console.log(JSON.stringify({ name, wrong: [...new Set(wrong)].join("\n") }));
}
