// SPDX-License-Identifier: Apache-2.0
// A moment of the tour. The picture has only the features that the tour has taught, and the
// messages of its step.
import { say } from "../../../parts/words.js";
import { WritesScene } from "./writes_scene.js";
import { endedSince } from "./tour_plan.js";

export class TourScene extends WritesScene {
	// step is { begins, ends, features, messages }, as TourPlan finds it.
	constructor(recording, time, step) {
		super(recording, time);
		this.step = step;
		this.features = step.features;
		this.rests = time >= step.ends;
		if (this.shows("roles")) return;
		for (const node of this.nodes) {
			if (node.isUp) node.view = { ...node.view, role: "F" };
		}
	}

	// ---- the nodes

	// A step that ends with an election keeps the winner's votes in sight. Refusals are arrows.
	ballotsOf(node) {
		if (!this.shows("ballots")) return null;
		const hasWon = node === this.leader && this.run.times[this.since(node)] === this.step.ends;
		if (hasWon) {
			return { yes: [node.id, ...this.arrows().map(({ from }) => this.run.ids[from])] };
		}
		const votes = super.ballotsOf(node);
		return votes && { yes: votes.yes };
	}

	beat(node) {
		return this.rests ? 1 : super.beat(node);
	}

	caption(node) {
		if (!node.isUp) return { text: say("tour-failed"), tone: "bad" };
		if (!this.shows("names")) return { text: say("tour-computer"), tone: "" };
		if (this.#hasOldTerm(node)) return { text: say("tour-old-term"), tone: "bad" };
		const needsNoWord = node.view.role === "F" || this.ballotsOf(node);
		return needsNoWord ? { text: "", tone: "" } : super.caption(node);
	}

	#hasOldTerm({ view }) {
		if (!this.shows("terms") || this.cut.size) return false;
		return view.term < this.leader?.view.term;
	}

	valueOf() {
		return undefined;
	}

	describe(node) {
		const facts = [`${say("node")} ${node.id}`];
		if (!node.isUp) facts.push(say("tour-failed"));
		else if (this.shows("roles")) facts.push(say(`role-${node.view.role}`));
		if (this.shows("terms")) facts.push(`${say("term")} ${node.view.term}`);
		return facts.join(", ");
	}

	// A still picture has an arrow for the request that began its step.
	client() {
		if (!this.shows("client")) return null;
		const client = super.client();
		const op = this.run.ops.at(-1);
		const hasAsked = op && this.run.times[op.call] >= this.step.begins;
		if (!hasAsked) return { ...client, calls: [] };
		if (!this.rests) return client;
		return { ...client, calls: [{ place: this.run.placeOf.get(op.node), isArrow: true }] };
	}

	// ---- the messages

	matters(m) {
		return this.step.messages.includes(m.type) && Boolean(this.wordOf(m));
	}

	// A message that was sent before the step flies its whole way during the step.
	flying() {
		if (this.rests) return [];
		const shown = super.flying().filter(({ m }) => this.matters(m));
		return shown.map((one) => {
			const { sent, arrived, due } = one.m;
			const start = Math.max(sent, this.step.begins);
			return { ...one, share: (this.time - start) / ((arrived ?? due) - start) };
		});
	}

	lost(ago) {
		if (this.rests) return [];
		return super.lost(ago).filter(({ m }) => this.matters(m) && m.arrived >= this.step.begins);
	}

	// The last message on each link.
	arrows() {
		if (!this.rests) return [];
		const { begins, messages } = this.step;
		const ended = endedSince(this, begins, messages.at(-1)).filter((m) => this.matters(m));
		return [...new Map(ended.map((m) => [`${m.from} ${m.to}`, m])).values()];
	}

	// No label speaks of entries that the logs leave out.
	wordOf(m) {
		const { type, x, from, sentEvent } = m;
		if (type === "MsgHeartbeat") return say("tour-heartbeat");
		if (type === "MsgVoteResp") return `${x.reject ? "✗" : "✓"} ${super.wordOf(m)}`;
		if (type !== "MsgApp" || !x.n) return super.wordOf(m);

		const cells = this.run.cellsAt(from, sentEvent, x.index + 1, x.last);
		const writes = [...cells.values()].map(([, label]) => label).filter(Boolean);
		return writes.length > 1 ? `… ${writes[0]}` : writes.join();
	}
}
