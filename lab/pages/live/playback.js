// SPDX-License-Identifier: Apache-2.0
// The events of the cluster as a playback. Each event has a moment at which it is shown, in
// milliseconds of performance.now(). Usually that is shortly after it happened. But the messages of
// an election take less than a millisecond each, too short to see, so the playback slows them down.
// Later events of the same member play a little faster, until the member has caught up.
import { lastAtMost } from "../parts/sorted.js";
import { Entries } from "./entry.js";

const ROLE_OF = {
	StateFollower: "F",
	StatePreCandidate: "P",
	StateCandidate: "C",
	StateLeader: "L",
};
const INFERRED = { MsgPreVote: "P", MsgVote: "C", MsgApp: "L", MsgHeartbeat: "L" };
const SLOW = new Set([
	"MsgPreVote",
	"MsgPreVoteResp",
	"MsgVote",
	"MsgVoteResp",
	"MsgTimeoutNow",
	"MsgSnap",
]);

// Times are in milliseconds.
const DELAY = 350; // gives the lines of all members time to arrive before they are shown
const FLIGHT = 650; // how long a message flies in slow motion
const CATCH_UP = 3; // a member that is late plays this many times as fast
const MOST_LATE = 9000; // a member that is later than this gets no more slow motion
const CLOCK_JITTER = 5;
const ONE_CLOCK = 150; // clocks that differ by less count as equal
const SETTLED = 5000; // after this time, the difference between the clocks is known
const DRIFT = 0.02; // per line: how fast a member's clock may drift from ours
const KEPT = 150000; // milliseconds of the past that are kept
const MOST_WAITING = 2000; // events in a member's queue
const SILENCE = 1600; // a running member reports twice a second
const REORDER_MS = 300; // how long to wait if a message seems to arrive before it was sent

export const isSlow = (type) => SLOW.has(type);

// The position of the last item at or before x, or -1.
export const placeAt = (items, x) => lastAtMost(items, x, "x");

class Member {
	constructor(id) {
		this.id = id;
		this.name = "";
		this.urls = [];
		this.view = "live"; // "away" if it is unreachable, "none" if it reports no events
		this.learner = false;
		this.listed = false; // it is in the latest list of members
		this.gone = false;
		this.regained = 0; // the time of day at which contact with it was last restored
		this.clock = Infinity; // the offset from the member's time to ours
		this.read = 0; // the time of the last accepted line
		this.heard = 0; // when that line arrived
		this.queue = []; // events that have no moment yet
		this.last = { x: -Infinity, natural: -Infinity };
		this.states = []; // { x, role, term, ... }
		// { from, to, role, term }, as in the viewer's Run; the last one has no end: to is Infinity
		this.bands = [];
		this.votes = []; // { x, to }
	}

	at(x) {
		return this.states[placeAt(this.states, x)];
	}
}

export class Playback {
	// Calls onChange({ x, happened, member, before, state }) when a member's state changes, and
	// onChange({ x, happened, member, snapshot }) when it receives a snapshot.
	constructor(onChange) {
		this.onChange = onChange;
		this.members = new Map();
		this.settings = { self: "", heartbeat: 100, election: 1000 };
		this.entries = new Entries();
		this.messages = []; // { x, end, from, to, type, line }; end: when it was received
		this.open = new Map(); // messages that are not received yet
		this.slow = []; // { x, end }: where time is stretched
		this.begins = Infinity;
		this.clock = Infinity; // the smallest of the members' clock offsets
		this.settled = false;
		this.missed = 0;
		this.heard = 0; // when the latest line arrived
		this.happened = 0; // the member's time of day of the event that is being placed
	}

	member(id) {
		if (!this.members.has(id)) this.members.set(id, new Member(id));
		return this.members.get(id);
	}

	// Returns the cluster's members, sorted by name.
	list() {
		const label = (member) => member.name || member.id;
		const listed = [...this.members.values()].filter((member) => member.listed);
		return listed.sort((a, b) => label(a).localeCompare(label(b), "en", { numeric: true }));
	}

	// The member through which the page sees the cluster.
	get viewpoint() {
		return this.settings.self ? this.member(this.settings.self) : null;
	}

	// The offset from the cluster's time to ours, or 0 while it is unknown.
	get offset() {
		return Number.isFinite(this.clock) ? this.clock : 0;
	}

	// A new stream begins. It sends past events first.
	connected(now) {
		this.begins = now + REORDER_MS;
		for (const m of this.members.values()) m.heard &&= now;
	}

	// One line of /lab/events.
	take(line, now) {
		this.heard = now;
		if (line.members) this.takeMembers(line, now);
		else if (line.missed) this.missed += line.missed;
		else if (line.entry) this.entries.take(line);
		else if (line.at && line.id) this.takeEvent(line, now);
	}

	takeMembers(line, now) {
		this.settings = line;
		for (const m of this.members.values()) m.listed = false;
		for (const { id, name, learner, urls, view } of line.members) {
			const m = this.member(id);
			Object.assign(m, { listed: true, name, learner, urls, view });
			if (view === "away") this.lose(m, now);
		}
	}

	takeEvent(line, now) {
		const m = this.member(line.id);
		const at = line.at / 1000;
		if (line.at <= m.read) return; // another member has already reported it
		m.read = line.at;
		m.heard = now;
		if (m.gone) m.regained = now - this.offset;
		m.gone = false;
		m.clock = Math.min(m.clock + DRIFT, now - at);

		const before = this.clock;
		const present = [...this.members.values()].filter((other) => !other.gone);
		this.clock = Math.min(...present.map((other) => other.clock));
		if (before - this.clock > CLOCK_JITTER) {
			// These lines are old, and the delay of new lines is not known yet.
			this.begins = now + REORDER_MS;
		}

		m.queue.push({ line, at });
		// A hidden page draws no frames, so nothing else would empty the queue.
		if (m.queue.length > MOST_WAITING) this.advance(now);
	}

	// Marks a member that is unreachable or silent.
	lose(member, now) {
		if (member.gone) return;
		member.gone = true;
		const at = member.read ? member.read / 1000 + this.settings.heartbeat : now - this.offset;
		member.queue.push({ line: { gone: true }, at });
	}

	// Assigns a moment to each waiting event. Each member's events stay in order, and no message is
	// received before it is sent.
	advance(now) {
		if (now < this.begins) return;
		this.settled = now > this.begins + SETTLED;
		for (const m of this.list()) {
			// If the whole stream is silent, that says nothing about the members that it relays.
			const isSilent = m.view === "live" && m.heard && this.heard - m.heard > SILENCE;
			if (isSilent) this.lose(m, now);
		}
		for (let member = this.next(now); member; member = this.next(now)) {
			this.place(member, member.queue.shift());
		}
		this.forget(now - KEPT);
	}

	// Returns the member with the earliest event that is due, or null.
	next(now) {
		let best = null;
		let first = now - DELAY / 2;
		for (const m of this.members.values()) {
			const event = m.queue[0];
			if (!event) continue;
			const at = this.natural(m, event) - DELAY;
			if (at <= first && !this.isEarly(event, now - at)) {
				best = m;
				first = at;
			}
		}
		return best;
	}

	// The time of an event, on one clock for all members. Clocks that differ only a little count as
	// equal, because some lines take longer to arrive than others.
	alignedTime(member, event) {
		const ahead = member.clock - this.clock;
		const hasOwnClock = this.settled && Number.isFinite(ahead) && ahead > ONE_CLOCK;
		return hasOwnClock ? event.at + ahead : event.at;
	}

	// Returns the moment at which an event is shown if nothing delays it.
	natural(member, event) {
		return this.alignedTime(member, event) + this.offset + DELAY;
	}

	// Whether the receipt of a message should wait for the sender's report.
	isEarly({ line }, waited) {
		if (!isSlow(line.heard) || waited >= REORDER_MS) return false;
		const sender = this.member(line.from);
		if (sender.view !== "live" || sender.gone) return false;
		return !this.open.get(this.key(line))?.length;
	}

	// A key that is the same at a message's sender and receiver. (The snapshot that is sent may be
	// newer than the one that was requested.)
	key({ sent, heard, id, from, to, term, index = 0 }) {
		const type = sent ?? heard;
		const link = sent ? [id, to] : [from, id];
		return [...link, type, term, type === "MsgSnap" ? 0 : index].join();
	}

	// Assigns a moment to an event, and records the event.
	place(member, event) {
		const { line } = event;
		const alignedTime = this.alignedTime(member, event);
		const natural = this.natural(member, event);
		const { last } = member;
		const late = last.x - natural;
		const slow = isSlow(line.heard) && late < MOST_LATE;
		const sent = line.heard ? this.takeSent(line, alignedTime) : null;

		const isCatchingUp = late > 0 && late < MOST_LATE;
		const gap = isCatchingUp ? Math.max(0, natural - last.natural) / CATCH_UP : 0;
		let x = Math.max(natural, last.x + gap);
		if (sent) {
			x = Math.max(x, sent.x + (slow ? FLIGHT : 0));
		} else if (slow && this.member(line.from).view === "none") {
			x = Math.max(x, this.member(line.from).last.x + FLIGHT);
		}
		member.last = { x, natural };
		this.happened = event.at;

		if (line.gone) this.push(member, { term: 0, ...member.states.at(-1), x, role: "-" });
		else if (line.sent) this.send(line, x, alignedTime);
		else if (line.heard) this.hear(member, line, x, sent);
		else this.putState(member, line, x);
	}

	// Finds the sent message that was just received: the last one that matches. Earlier matches
	// were lost or not recorded.
	takeSent(line, alignedTime) {
		const matches = this.open.get(this.key(line)) ?? [];
		const at = matches.findLastIndex((m) => m.alignedTime <= alignedTime + CLOCK_JITTER);
		if (at < 0) return null;

		const message = matches[at];
		matches.splice(0, at + 1);
		return message;
	}

	send(line, x, alignedTime) {
		const message = {
			x,
			end: Infinity,
			from: line.id,
			to: line.to,
			type: line.sent,
			line,
			alignedTime,
		};
		const key = this.key(line);
		this.messages.push(message);
		if (!this.open.has(key)) this.open.set(key, []);
		this.open.get(key).push(message);

		const to = this.member(line.to);
		if (to.view === "none" && !to.gone) {
			// This member does not report the messages that it receives.
			message.end = x + (isSlow(line.sent) ? FLIGHT : 0);
			to.last = { x: message.end, natural: x };
		}
		if (line.sent === "MsgSnap") {
			this.onChange({ x, happened: this.happened, member: to, snapshot: true });
		}
	}

	hear(member, line, x, sent) {
		const from = this.member(line.from);
		const slow = isSlow(line.heard);
		if (sent) {
			sent.end = x;
		} else {
			// The sender has no page, or had too many events to report.
			this.messages.push({
				x: slow ? x - FLIGHT : x,
				end: x,
				from: line.from,
				to: member.id,
				type: line.heard,
				line,
			});
		}
		if (slow) this.stretch(sent ? sent.x : x - FLIGHT, x);
		if (from.view === "none") this.infer(from, line, x);
	}

	stretch(from, to) {
		const before = this.slow.at(-1);
		if (before && from <= before.end + FLIGHT) before.end = Math.max(before.end, to);
		else this.slow.push({ x: from, end: to });
	}

	// --- the states of members ------------------------------------------------------------------

	putState(member, line, x) {
		this.push(member, { ...line, x, role: ROLE_OF[line.state] ?? "F" });

		// A leader and its followers know about each other. Use that for members without a page.
		const shared = {
			x,
			vote: "0",
			term: line.term,
			first: line.first,
			log: line.log,
			inferred: true,
		};
		for (const [id, match, way, active] of line.followers ?? []) {
			const other = this.member(id);
			if (other.view === "none" && active) {
				this.push(other, {
					...shared,
					role: "F",
					lead: line.id,
					last: match,
					commit: Math.min(match, line.commit),
					way,
				});
			}
		}

		const leader = this.members.get(line.lead);
		if (leader && leader !== member && leader.view === "none") {
			this.push(leader, {
				...shared,
				role: "L",
				lead: line.lead,
				last: line.last,
				commit: line.commit,
			});
		}
	}

	// Infers the state of a member without a page from the messages that it sends to others.
	infer(member, { heard, term }, x) {
		const known = member.states.at(-1) ?? {
			role: "F",
			term: 0,
			vote: "0",
			lead: "0",
			log: [],
			first: 1,
			last: 0,
			commit: 0,
		};
		// The term in a pre-vote is not the sender's own.
		const ownTerm = heard.startsWith("MsgPreVote") ? known.term : Math.max(term, known.term);
		const becomesFollower = ownTerm > known.term || known.role === "-";
		const role = INFERRED[heard] ?? (becomesFollower ? "F" : known.role);
		if (role !== known.role || ownTerm !== known.term) {
			this.push(member, { ...known, x, role, term: ownTerm, inferred: true });
		}
	}

	push(member, state) {
		const before = member.states.at(-1);
		if (before && before.x > state.x) state.x = before.x;
		member.states.push(state);
		if (!before || before.role !== state.role || before.term !== state.term) {
			if (before) member.bands.at(-1).to = state.x;
			member.bands.push({ from: state.x, to: Infinity, role: state.role, term: state.term });
		}
		if (!before) return;

		const staysUp = before.role !== "-" && state.role !== "-";
		if (staysUp && before.vote !== state.vote) {
			member.votes.push({ x: state.x, to: state.vote });
		}
		// A member that was only cut off reports its events afterwards.
		const happened = before.role === "-" ? member.regained || this.happened : this.happened;
		this.onChange({ x: state.x, happened, member, before, state });
	}

	// Returns the number of messages in the second before x that members only counted.
	countMore(x) {
		let more = 0;
		for (const { states } of this.members.values()) {
			for (let k = placeAt(states, x); k >= 0 && states[k].x > x - 1000; k--) {
				more += states[k].more ?? 0;
			}
		}
		return more;
	}

	// Drops everything before x.
	forget(x) {
		const cut = (items, key = "x") => items.splice(0, Math.max(0, lastAtMost(items, x, key)));
		for (const m of this.members.values()) {
			cut(m.states);
			cut(m.bands, "from");
			cut(m.votes);
		}
		cut(this.messages);
		cut(this.slow);
		for (const [key, list] of this.open) {
			while (list.length && list[0].x < x) list.shift();
			if (!list.length) this.open.delete(key);
		}
	}
}
