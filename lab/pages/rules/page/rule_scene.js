// SPDX-License-Identifier: Apache-2.0
// A moment of a rule's run, as the stage draws it.
import { ARRIVED } from "../../parts/kinds.js";
import { say } from "../../parts/words.js";
import { Scene } from "../../stage/scene.js";

const TIMEOUT_SEEN = 800; // a node's timer runs down for so long before it becomes a candidate

export class RuleScene extends Scene {
	// step is { from, to }. rests: time stands at the step's end. harm is the run's harm, once it
	// is to be seen.
	constructor(recording, time, step, rests, harm) {
		super(recording, time);
		Object.assign(this, { step, rests, harm });
	}

	// A step that stands still shows all its messages at once: on each link, the first has come
	// furthest.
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
			return {
				...one,
				share: link.length > 1 ? 0.2 + (0.6 * link.indexOf(one)) / (link.length - 1) : 0.5,
			};
		});
	}

	lost(ago) {
		if (!this.rests) return super.lost(ago);
		const { from, to } = this.step;
		return this.run.messages
			.map((m, number) => ({ m, number, age: 0.45 }))
			.filter(({ m }) => m.delivery !== ARRIVED && m.arrived > from && m.arrived <= to);
	}

	matters() {
		return true;
	}

	wordOf(m) {
		const { type, x } = m;
		if (type.startsWith("MsgHeartbeat")) return say(m.answer ? "says-yes" : "says-leading");
		if (
			type === "MsgApp" &&
			!this.run.cellsAt(m.from, m.sentEvent, x.last, x.last).get(x.last)?.[1]
		) {
			return say(
				!x.n ? "says-commit" : x.n === 1 ? "says-entry" : "says-entries",
				x.index + 1,
				x.last,
			);
		}
		if (type === "MsgAppResp" && x.reject) return say("says-mismatch");
		const isLate =
			!m.copy &&
			this.run.messages.some(
				(other) => other.copy && other.sentEvent === m.sentEvent && other.to === m.to,
			);
		return isLate ? say("says-copy", super.wordOf(m)) : super.wordOf(m);
	}

	clockLeft({ id }) {
		const next = this.run.events.find(
			({ k, n, t }) => k === "campaign" && n === id && t > this.time && t <= this.step.to,
		);
		return next ? Math.min(1, (next.t - this.time) / TIMEOUT_SEEN) : 1;
	}

	// The last write in the node's own applied log. Without a rule, it may differ from the
	// cluster's. A follower that has entries to apply shows none.
	valueOf({ place, view, isUp }) {
		const cells =
			isUp && (view.role === "L" || view.applied === view.last)
				? [...this.run.cellsAt(place, this.event, view.first, view.applied)]
				: [];
		const [, [term, label]] = cells.sort(([a], [b]) => b - a).find(([, cell]) => cell[1]) ?? [
			0,
			[],
		];
		return label ? { term, label } : undefined;
	}

	isTroubled(place) {
		return Boolean(this.harm?.nodes.includes(this.run.ids[place]));
	}

	// A node shows what its restart has lost. During an election, a follower shows its votes in
	// this term.
	caption(node) {
		const { view, place } = node;
		const last = this.run.place.lastIndexOf(place, this.event);
		const disk = this.run.previous[last];
		if (
			this.run.events[last]?.k === "restart" &&
			(view.term !== disk.term || view.vote !== disk.vote)
		) {
			return {
				text: say(view.term === disk.term ? "forgot-vote" : "forgot-term", disk.term),
				tone: "bad",
			};
		}
		if (view.role !== "F" || !view.vote || view.lead) return super.caption(node);
		const votes = new Set(
			this.run.votes
				.filter(
					(one) =>
						one.place === place && one.term === view.term && one.event <= this.event,
				)
				.map(({ vote }) => vote),
		);
		return {
			text: say("voted-for", [...votes].join(say("and"))),
			tone: votes.size > 1 ? "bad" : "",
		};
	}

	// The clients are listed beside the stage, which leaves its middle to the labels of messages.
	client() {
		return null;
	}
}
