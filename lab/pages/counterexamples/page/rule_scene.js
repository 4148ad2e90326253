// SPDX-License-Identifier: Apache-2.0
// A moment of a rule's run, as the stage draws it.
import { ARRIVED } from "../../parts/kinds.js";
import { say } from "../../parts/words.js";
import { Scene } from "../../stage/scene.js";

const TIMEOUT_SEEN = 800; // a node's timer runs down for so long before it becomes a candidate
const RESTING_LOSS_AGE = 0.45; // a still picture shows a lost message at this point of its fading

export class RuleScene extends Scene {
	// step is { from, to }. rests: time is stopped at the step's end. harm is the run's harm in the
	// last step, and otherwise null.
	constructor(recording, time, step, rests, harm) {
		super(recording, time);
		this.step = step;
		this.rests = rests;
		this.harm = harm;
	}

	// A still picture shows all messages of its step at once. On each link, the message that
	// arrives first is furthest ahead.
	flying() {
		if (!this.rests) return super.flying();
		const { from, to } = this.step;
		const all = this.run.messages
			.map((m, number) => ({ m, number }))
			.filter(({ m }) => m.delivery === ARRIVED && m.arrived > from && m.sent < to);
		return all.map((one) => {
			const link = all
				.filter(({ m }) => m.from === one.m.from && m.to === one.m.to)
				.sort((a, b) => b.m.arrived - a.m.arrived);
			if (link.length === 1) return { ...one, share: 0.5 };
			return { ...one, share: 0.2 + (0.6 * link.indexOf(one)) / (link.length - 1) };
		});
	}

	lost(ago) {
		if (!this.rests) return super.lost(ago);
		const { from, to } = this.step;
		return this.run.messages
			.map((m, number) => ({ m, number, age: RESTING_LOSS_AGE }))
			.filter(({ m }) => m.delivery !== ARRIVED && m.arrived > from && m.arrived <= to);
	}

	matters() {
		return true;
	}

	wordOf(m) {
		const { type, x } = m;
		const isForRead = this.run.ops.some(({ kind }) => kind === "get");
		if (type.startsWith("MsgHeartbeat") && isForRead) {
			return say(m.answer ? "says-yes" : "says-leading");
		}
		if (type === "MsgApp" && !x.n) return say("says-commit");
		if (type === "MsgAppResp" && x.reject) return say("says-mismatch");
		if (this.#isOvertakenByCopy(m)) return say("says-copy", super.wordOf(m));
		return super.wordOf(m);
	}

	#isOvertakenByCopy(m) {
		if (m.copy) return false;
		const copies = this.run.messages.filter((other) => other.copy);
		return copies.some((copy) => copy.sentEvent === m.sentEvent && copy.to === m.to);
	}

	clockLeft({ id }) {
		const campaigns = this.run.events.filter(({ k, n }) => k === "campaign" && n === id);
		const next = campaigns.find(({ t }) => t > this.time && t <= this.step.to);
		return next ? Math.min(1, (next.t - this.time) / TIMEOUT_SEEN) : 1;
	}

	// The value of a in the node's own applied log. Without a rule, it may differ from the
	// cluster's. A follower that has entries to apply shows none.
	valueOf({ place, view, isUp }) {
		const isCurrent = view.role === "L" || view.applied === view.last;
		if (!isUp || !isCurrent) return undefined;

		const cells = this.run.cellsAt(place, this.event, view.first, view.applied);
		for (let index = view.applied; index >= view.first; index--) {
			const [term, label] = cells.get(index) ?? [];
			if (label?.startsWith("a=")) return { term, label };
		}
		return undefined;
	}

	isTroubled(place) {
		return Boolean(this.harm?.nodes.includes(this.run.ids[place]));
	}

	// A node shows what its restart has lost. During an election, a follower shows its votes in
	// this term.
	caption(node) {
		const { view, place } = node;
		const last = this.run.place.lastIndexOf(place, this.event);
		if (this.run.events[last]?.k === "restart") {
			const { term, vote } = this.run.previous[last];
			if (view.term !== term) return { text: say("forgot-term", term), tone: "bad" };
			if (view.vote !== vote) return { text: say("forgot-vote", term), tone: "bad" };
		}

		const awaitsResult = view.role === "F" && view.vote && !view.lead;
		if (!awaitsResult) return super.caption(node);

		const own = this.run.votes.filter((one) => one.place === place && one.event <= this.event);
		const inTerm = own.filter(({ term }) => term === view.term);
		const candidates = [...new Set(inTerm.map(({ vote }) => vote))];
		return {
			text: say("voted-for", candidates.join(say("and"))),
			tone: candidates.length > 1 ? "bad" : "",
		};
	}

	// The clients are listed beside the stage, which leaves its middle to the labels of messages.
	client() {
		return null;
	}
}
