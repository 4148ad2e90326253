// SPDX-License-Identifier: Apache-2.0
// Plays each mission as its hints say, with a person's delays. Then it plays other ways, and makes
// the usual mistakes. module_test.py starts it:
//
//	node missions.mjs FOLDER RAFT.wasm MISSIONS.json SEEDS
//
// It prints a line for each way that loses with a seed, and then the totals.
import { readFileSync } from "node:fs";
import { load, MissionPlayer } from "./mission_player.mjs";

const [, , , finishedModule, missionsFile, seeds] = process.argv;
const { Engine } = await load("stage/engine.js");

// A person's delays in seconds. Time does not run while a menu is open.
const READING = [1, 20];
const MOVING = [0.3, 8];
const LONGEST_WAIT_S = 120;
const OTHER_WAY_EVERY = 5; // each other way gets a fifth of the seeds

// A player looks for a bug before asking for hints, and so another node may lead.
const AFTER_AN_ELECTION = "1 Stop it; until Node [2-5]: leader; 1 Start it; hints 0-";

// Other ways that must win. "hints 3" stands for the first three moves of the hints, and "hints 3-"
// for the others. A move after "at once" has no delay.
const OTHER_WAYS = {
	"chosen-leader": [
		"1-3 Cut 1 → 3 only",
		"1-2 Cut; until Another node was elected.*Undo; Undo; Continue; hints 0-",
	],
	standstill: ["1 Stop it; 2 Stop it; Write"],
	"split-vote": ["2 Let its timer expire; until had a winner.*Undo; Undo; hints 1-"],
	"two-leaders": [
		"hints 2; at once Heal all",
		"2 Let its timer expire; until stepped down too soon.*Undo; Undo; Continue; hints 0-",
	],
	"lost-write": ["Write; until can't vanish.*Undo; Undo; Continue; hints 0-"],
	unheard: [
		"hints 2; Continue; until has its answer.*Undo; Undo; hints 2-",
		"Stop time; Write; 1 Cut it off; Continue; until time stops; Continue; " +
			"until may still answer; 1 Stop it",
		"Stop time; 1 Cut it off; Write; Continue; until will not take effect.*Undo; Undo; " +
			"Undo; Continue; hints 0-",
	],
	"longer-log": ["Heal all; until no longer the longest.*Undo; Undo; Continue; hints 0-"],
	"far-behind": [
		"3 Cut it off; Write; until a=1 ✓; 1 Take a snapshot; Heal all",
		"hints 4; 2 Let it lead; until Node 2: leader; 3 Start it; " +
			"until needed no snapshot.*Undo; Undo; 2 Take a snapshot; 3 Start it; Continue",
	],
	"new-member": [
		"4 Make it a member; until vote too soon.*Undo; Write; Undo; Continue; hints 0-",
		"2 Remove it; until healthy node.*Undo; Undo; Continue; hints 0-",
	],
	"old-news": ["hints 4; 1 Resume it; until has stepped down.*Undo; Undo; hints 5-"],
	"figure-8": [
		"hints 5; Write; hints 5-",
		"hints 11; Continue; until lost too soon.*Undo; Undo; hints 11-",
		"hints 21; Continue; until can't get lost any more.*Undo; 1 Stop it; Undo; hints 21-",
	],
	"bug-4": [AFTER_AN_ELECTION],
	"bug-5": [AFTER_AN_ELECTION],
	"bug-6": [AFTER_AN_ELECTION],
	"bug-7": [AFTER_AN_ELECTION],
	"bug-8": [AFTER_AN_ELECTION, "hints 7; Continue; until lost too soon.*Undo; Undo; hints 7-"],
};

// The lesson, as the last picture must show it.
const LAST_PICTURES = {
	"lost-write": /^Node 1 loses a=1/,
	"longer-log": /is “no”.*Node 1: follower/s,
	"old-news": /^A client has read a=1, which is stale.*holds a=2.*^a=1 ✓/ms,
	"figure-8": /it is lost.*Node 5: leader, term \d+, last index 4, commit index 4/s,
	"bug-1": /voted twice.*overwrite/,
	"bug-3": /an entry that it lacks/,
	"bug-5": /older term.*overwrite/,
	"bug-7": /^A client has read a=1/,
};

// Returns a function that chooses a number from a range (Park and Miller's generator).
function randomFrom(seed) {
	const MODULUS = 2 ** 31 - 1;
	let state = (seed * 2654435761) % MODULUS;
	return ([least, most]) => {
		state = (state * 48271) % MODULUS;
		return least + ((most - least) * state) / MODULUS;
	};
}

function movesOf(way, hinted) {
	return way.split("; ").flatMap((move) => {
		const [, count, isRest] = /^hints (\d+)(-?)$/.exec(move) ?? [];
		if (!count) return [move];
		return isRest ? hinted.slice(count) : hinted.slice(0, count);
	});
}

function make(player, move, delay) {
	const [, word, rest] = /^(until |wait |at once )?(.*)$/.exec(move);
	if (word === "until ") {
		const pattern = new RegExp(rest);
		player.wait(LONGEST_WAIT_S, () => pattern.test(player.shown));
		if (!pattern.test(player.shown)) throw new Error("the page does not show that");
	} else if (word === "wait ") {
		player.wait(Number(rest));
	} else {
		if (word !== "at once ") player.wait(delay);
		player.press(rest);
	}
}

// Returns what went wrong, or "".
function play(player, moves, seed) {
	const random = randomFrom(seed);
	player.wait(random(READING));
	for (const move of moves) {
		try {
			make(player, move, random(MOVING));
			if (move === "Start again") player.wait(random(READING));
		} catch (error) {
			return `"${move}": ${error.message}`;
		}
	}
	player.wait(LONGEST_WAIT_S);

	const { done, name } = player.attempt.state;
	if (!done) return "the mission is not won";
	const showsLesson = LAST_PICTURES[name]?.test(player.shown) ?? true;
	return showsLesson ? "" : "the last picture does not show the lesson";
}

// Plays a way with so many seeds, and prints its first fault. Returns how many seeds have won.
function countWins(engine, mission, way, count) {
	const faults = [];
	for (let seed = 1; seed <= count; seed++) {
		const player = new MissionPlayer(engine, mission);
		const fault = play(player, movesOf(way, mission.moves), seed);
		if (fault) faults.push(`seed ${seed}: ${fault}: ${player.shown.replaceAll("\n", " | ")}`);
	}
	if (faults.length) console.log(`${mission.name} (${way}) loses ${faults.length}; ${faults[0]}`);
	return count - faults.length;
}

const finished = await Engine.load(readFileSync(finishedModule));
const won = { byHints: 0, otherwise: 0 };
for (const mission of JSON.parse(readFileSync(missionsFile, "utf8"))) {
	const engine = mission.module ? await Engine.load(readFileSync(mission.module)) : finished;
	won.byHints += countWins(engine, mission, "hints 0-", Number(seeds));
	for (const way of OTHER_WAYS[mission.name] ?? []) {
		won.otherwise += countWins(engine, mission, way, Math.ceil(seeds / OTHER_WAY_EVERY));
	}
}
console.log(JSON.stringify(won));
