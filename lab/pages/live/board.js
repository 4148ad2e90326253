// SPDX-License-Identifier: Apache-2.0
// The list of members, with their logs one below the other, index by index, as in the paper's
// figures.
import { el, refill, setText } from "../parts/dom.js";
import { say } from "../parts/words.js";
import { TERM_COLOURS } from "../parts/kinds.js";
import { entryLines, entryText } from "./entry.js";
import { nameOf } from "./live_words.js";

const ENTRY_WIDTH = 5.8; // at least

// The names without their common prefix: "infra0" becomes 0.
function shortNames(members) {
	const names = members.map(nameOf);
	let same = 0;
	while (
		names.length > 1 &&
		names.every((n) => n.length > same + 1 && n[same] === names[0][same])
	) {
		same++;
	}
	return names.map((n) => n.slice(same, same + 2));
}

function termAt(log, index) {
	let term = 0;
	for (const [first, its] of log) if (first <= index) term = its;
	return term;
}

function roleText({ state, member }) {
	if (!state && member.view !== "away") return say("unknown");
	return !state || state.role === "-"
		? say("gone")
		: `${say(`role-${state.role}`)}${member.learner ? ` (${say("learner")})` : ""}`;
}

function cell(index, state, entries) {
	const term = termAt(state.log, index);
	const committed = index <= state.commit;
	const applied = index <= state.applied;
	const entry = entries.at(index, term);
	const title = say(
		"cell",
		index,
		term,
		say(applied ? "key-applied" : committed ? "key-committed" : "key-uncommitted"),
		entry ? entryText(entry) : "",
	);
	return el(
		"span",
		{
			class: `cell term-${term % TERM_COLOURS}${committed ? " committed" : ""}${applied ? " applied" : ""}`,
			title: title.replace(/[:：]\s*$/, ""),
		},
		el("span", { class: "its-term" }, String(term)),
		el("span", { class: "entry" }, ...(entry ? entryLines(entry) : [])),
	);
}

function cells(state, low, high, entries) {
	return Array.from({ length: high - low + 1 }, (_, k) => {
		const index = low + k;
		const begins = Math.max(state.first, state.log[0]?.[0] ?? Infinity);
		if (index > state.last) return el("span", { class: "cell none" });
		return index < begins
			? el("span", { class: "cell compacted" })
			: cell(index, state, entries);
	});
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
		return Math.max(
			4,
			Math.floor(
				(this.logs.clientWidth - (this.narrow ? 3.9 : 0.8) * unit) / (ENTRY_WIDTH * unit),
			),
		);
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
		const short = shortNames(all.map(({ member }) => member));
		const high = Math.max(1, ...all.map(({ state }) => state?.last ?? 0));
		const low = Math.max(1, high - this.capacity(unit) + 1);
		refill(this.indexes, `${low} ${high}`, () =>
			Array.from({ length: high - low + 1 }, (_, k) => el("span", {}, String(low + k))),
		);
		all.forEach((one, i) => {
			this.updateWho(rows[i], one, entries, short[i]);
			this.updateLog(rows[i], one, entries, short[i], low, high);
		});
	}

	updateWho(row, { member, state }, entries, short) {
		const role = state?.role ?? "-";
		const text = roleText({ member, state });
		refill(row.who, [short, member.name, text, state?.term, member.view].join(), () => [
			el("span", { class: `badge role-${role === "-" ? "down" : role}` }, short),
			el(
				"span",
				{ class: "what" },
				el("span", { class: "role" }, text),
				state &&
					role !== "-" &&
					el("span", { class: "term" }, `${say("term")} ${state.term}`),
				member.view === "none" && el("small", {}, say("inferred")),
			),
		]);
		row.lane.classList.toggle("is-down", role === "-");
		const last = state?.log && entries.at(state.last, termAt(state.log, state.last));
		const words =
			state && role !== "-"
				? say(
						"member-says",
						nameOf(member),
						text,
						state.term,
						state.last,
						state.commit,
						state.applied ?? "?",
					) + (last ? ` ${say("last-entry", entryText(last))}` : "")
				: `${nameOf(member)}: ${text}`;
		setText(row.words, words);
	}

	updateLog(row, { state }, entries, short, low, high) {
		if (!state?.log) {
			refill(row.log, "", () => []);
			return;
		}
		const { role, last, commit, applied, first, log } = state;
		row.log.classList.toggle("is-down", role === "-");
		const known = Array.from({ length: high - low + 1 }, (_, k) =>
			entries.at(low + k, termAt(log, low + k)) ? 1 : 0,
		);
		refill(
			row.log,
			[
				role,
				last,
				commit,
				applied,
				first,
				log.join(),
				low,
				high,
				short,
				known.join(""),
			].join(),
			() => [
				el("span", { class: `badge role-${role === "-" ? "down" : role}` }, short),
				el("span", { class: "cells" }, cells(state, low, high, entries)),
				el("span", { class: "numbers" }, say("committed-to", commit)),
			],
		);
	}
}
