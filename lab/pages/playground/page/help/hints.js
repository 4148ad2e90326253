// SPDX-License-Identifier: Apache-2.0
// Hints for first-time visitors: one thing to try at a time. A hint disappears when the player has
// followed it.
import { el, icon, keepNames, keptNames, setText } from "../../../parts/dom.js";
import { say } from "../../../parts/words.js";

const KEPT = "raftlab-playground-hints";
const SETTLED = 2.5; // ticks with a leader before the first hint

// Each hint has:
//
//	when(scene)   whether the player can try it now
//	node(scene)   the node to try it on, if any
//	did           matches the lines that follow the hint
const HINTS = [
	{
		name: "stop",
		when: ({ leader }) => leader,
		node: ({ leader }) => leader.place,
		did: /^crash/,
	},
	{ name: "write", when: ({ leader }) => leader, did: /^put/ },
	{
		name: "start",
		when: ({ nodes }) => nodes.some((node) => node.isMember && !node.isUp),
		node: ({ nodes }) => nodes.find((node) => node.isMember && !node.isUp).place,
		did: /^restart/,
	},
	{ name: "knife", when: ({ leader, cut }) => leader && !cut.size, did: /^cut/ },
	{
		name: "heal",
		when: ({ cut, leader, oldLeaders }) => cut.size && (leader || oldLeaders.length),
		did: /^heal/,
	},
	{ name: "past", when: ({ time }) => time > 30000, did: /^past/ },
	{ name: "message", when: ({ leader }) => leader, did: /^(lose|delay|again|now)/ },
	{
		name: "missions",
		when: ({ leader }) => leader && document.querySelector("[data-mission]"),
		did: /^mission/,
	},
];

export class Hints {
	constructor() {
		this.text = el("span");
		const closeProps = {
			type: "button",
			"aria-label": say("hint-close"),
			title: say("hint-close"),
			onclick: () => this.dismiss(),
		};
		this.element = el(
			"p",
			{ class: "hint", id: "hint", hidden: true, "data-above": true },
			this.text,
			el("button", closeProps, icon("close")),
		);
		this.done = keptNames(KEPT);
	}

	dismiss() {
		if (this.now) this.done.add(this.now.name);
		keepNames(KEPT, this.done);
	}

	// Records that a line was executed.
	did(line) {
		for (const hint of HINTS) {
			if (hint.did.test(line)) this.done.add(hint.name);
		}
		keepNames(KEPT, this.done);
	}

	// Returns the node that the hint refers to, or undefined. quiet: the player has something else
	// to read now.
	update(scene, quiet) {
		const since = scene.leader ? scene.ticksSince(scene.since(scene.leader)) : 0;
		const next = HINTS.find((hint) => !this.done.has(hint.name) && hint.when(scene));
		// A new hint would distract from an election, or from its result.
		const isTense = scene.leader ? next !== this.now && since < SETTLED : scene.canElect;
		if (quiet || !next || isTense) {
			this.element.hidden = true;
			return undefined;
		}

		this.now = next;
		setText(this.text, say(`hint-${next.name}`));
		this.element.hidden = false;
		return next.node?.(scene);
	}
}
