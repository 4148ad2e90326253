// SPDX-License-Identifier: Apache-2.0
// The list of members, with their logs one below the other, index by index, as in the paper's
// figures.
import { el, refill, setText } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { TERM_COLOURS } from "../parts/kinds.js";
import { entryLines, entryText } from "./entry.js";
import { nameOf } from "./live_words.js";

const ENTRY_WIDTH = 5.8; // the least width of a cell, in units of the font size
const FEWEST_ENTRIES = 4;

// The names without their common prefix: "infra0" becomes 0.
function shortNames(members) {
	const names = members.map(nameOf);
	const isCommon = (at) =>
		names.every((name) => name.length > at + 1 && name[at] === names[0][at]);

	let prefix = 0;
	while (names.length > 1 && isCommon(prefix)) prefix++;
	return names.map((name) => name.slice(prefix, prefix + 2));
}

// log has [first index, term] for each term.
function termAt(log, index) {
	const found = log.findLast(([first]) => first <= index);
	return found ? found[1] : 0;
}

function roleText({ state, member }) {
	if (!state && member.view !== "away") return say("unknown");
	if (!state || state.role === "-") return say("gone");
	const role = say(`role-${state.role}`);
	return member.learner ? `${role} (${say("learner")})` : role;
}

function memberBadge(role, shortName) {
	const name = role === "-" ? "down" : role;
	return el("span", { class: `badge role-${name}` }, shortName);
}

// Describes a member for screen readers.
function memberSentence({ member, state }, entries) {
	const name = nameOf(member);
	const role = roleText({ member, state });
	if (!state || state.role === "-") return `${name}: ${role}`;

	const { term, last, commit, applied, log } = state;
	const sentence = say("member-says", name, role, term, last, commit, applied ?? "?");
	const entry = log ? entries.at(last, termAt(log, last)) : null;
	if (!entry) return sentence;
	return `${sentence} ${say("last-entry", entryText(entry))}`;
}

function entryStateText(index, { applied, commit }) {
	if (index <= applied) return say("key-applied");
	return say(index <= commit ? "key-committed" : "key-uncommitted");
}

function cell(index, state, entries) {
	const firstKnown = Math.max(state.first, state.log[0]?.[0] ?? Infinity);
	if (index > state.last) return el("span", { class: "cell none" });
	if (index < firstKnown) return el("span", { class: "cell compacted" });

	const term = termAt(state.log, index);
	const classes = ["cell", `term-${term % TERM_COLOURS}`];
	if (index <= state.commit) classes.push("committed");
	if (index <= state.applied) classes.push("applied");

	const entry = entries.at(index, term);
	const content = entry ? entryText(entry) : "";
	const title = say("cell", index, term, entryStateText(index, state), content);
	return el(
		"span",
		{ class: classes.join(" "), title: title.replace(/[:：]\s*$/, "") },
		el("span", { class: "its-term" }, String(term)),
		el("span", { class: "entry" }, entry ? entryLines(entry) : []),
	);
}

export class Board {
	constructor() {
		this.lanes = el("ul", { class: "lanes", "aria-label": say("members") });
		this.indexes = el("div", { class: "indexes", "aria-hidden": "true" });
		this.logs = el("ul", { class: "logs", "aria-hidden": "true" });
		this.rows = new Map();
	}

	row(id) {
		if (!this.rows.has(id)) {
			const who = el("div", { class: "who", "aria-hidden": "true" });
			const words = el("p", { class: "unseen" });
			this.rows.set(id, {
				who,
				words,
				lane: el("li", { class: "lane" }, words, who),
				log: el("li", { class: "log" }),
			});
		}
		return this.rows.get(id);
	}

	// Returns how many entries fit.
	capacity(unit) {
		const margin = this.narrow ? 3.9 : 0.8;
		const room = this.logs.clientWidth - margin * unit;
		return Math.max(FEWEST_ENTRIES, Math.floor(room / (ENTRY_WIDTH * unit)));
	}

	update(all, entries, unit) {
		const rows = all.map(({ member }) => this.row(member.id));
		const order = all.map(({ member }) => member.id).join();
		if (this.order !== order) {
			this.order = order;
			this.lanes.replaceChildren(...rows.map((r) => r.lane));
			this.logs.replaceChildren(...rows.map((r) => r.log));
		}
		this.logs.classList.toggle("many", all.length > 6);

		const high = Math.max(1, ...all.map(({ state }) => state?.last ?? 0));
		const low = Math.max(1, high - this.capacity(unit) + 1);
		const indexes = Array.from({ length: high - low + 1 }, (_, k) => low + k);
		refill(this.indexes, `${low} ${high}`, () => indexes.map((i) => el("span", {}, String(i))));

		const short = shortNames(all.map(({ member }) => member));
		all.forEach((one, i) => {
			this.updateWho(rows[i], one, entries, short[i]);
			this.updateLog(rows[i], one, entries, short[i], indexes);
		});
	}

	updateWho(row, { member, state }, entries, short) {
		const role = state?.role ?? "-";
		const text = roleText({ member, state });
		const key = [short, member.name, text, state?.term, member.view].join();
		refill(row.who, key, () => {
			const what = el("span", { class: "what" }, el("span", { class: "role" }, text));
			if (role !== "-") {
				what.append(el("span", { class: "term" }, `${say("term")} ${state.term}`));
			}
			if (member.view === "none") what.append(el("small", {}, say("inferred")));
			return [memberBadge(role, short), what];
		});
		row.lane.classList.toggle("is-down", role === "-");
		setText(row.words, memberSentence({ member, state }, entries));
	}

	updateLog(row, { state }, entries, short, indexes) {
		if (!state?.log) {
			refill(row.log, "", () => []);
			return;
		}
		const { role, last, commit, applied, first, log } = state;
		row.log.classList.toggle("is-down", role === "-");

		const known = indexes.map((i) => (entries.at(i, termAt(log, i)) ? "1" : "0")).join("");
		const range = [indexes[0], indexes.at(-1)];
		const key = [role, last, commit, applied, first, log, range, short, known].join();
		refill(row.log, key, () => {
			const cells = indexes.map((index) => cell(index, state, entries));
			return [
				memberBadge(role, short),
				el("span", { class: "cells" }, cells),
				el("span", { class: "numbers" }, say("committed-to", commit)),
			];
		});
	}
}
