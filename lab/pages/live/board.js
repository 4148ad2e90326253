// SPDX-License-Identifier: Apache-2.0
// The list of members, with their logs one below the other, index by index, as in the paper's
// figures.
import { el, refill, setText } from "../parts/dom.js";
import { indexesFrom, logLegend, logTable, stylesIn } from "../parts/log_table.js";
import { shortNames } from "../parts/short_names.js";
import { say } from "../parts/words.js";
import { commandOf } from "./entry.js";
import { nameOf } from "./live_words.js";

// Widths, in units of the font size.
const ENTRY_WIDTH = 6.5; // the least for a cell
const LOG_HEAD_WIDTH = 5.2;
const FEWEST_ENTRIES = 3;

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
	const command = commandOf(entry) || say("key-empty");
	return `${sentence} ${say("last-entry", command)}`;
}

function memberEntry(state, index, entries) {
	if (!state?.log || index > state.last) return {};
	const firstKnown = Math.max(state.first, state.log[0]?.[0] ?? Infinity);
	if (index < firstKnown) return { isCompacted: true };

	const term = termAt(state.log, index);
	const line = entries.at(index, term);
	return { term, command: line && commandOf(line), isCommitted: index <= state.commit };
}

function memberLog({ state }, name, entries) {
	return {
		name,
		role: state?.role ?? "-",
		entryAt: (index) => memberEntry(state, index, entries),
		beside: state?.log && say("committed-to", state.commit),
	};
}

export class Board {
	constructor() {
		this.lanes = el("ul", { class: "lanes", "aria-label": say("members") });
		this.logs = el("div", { class: "log-side", "aria-hidden": "true" });
		this.legend = el("div", { class: "styles", "aria-hidden": "true" });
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
			});
		}
		return this.rows.get(id);
	}

	update(all, entries, unit) {
		const rows = all.map(({ member }) => this.row(member.id));
		const order = all.map(({ member }) => member.id).join();
		if (this.order !== order) {
			this.order = order;
			this.lanes.replaceChildren(...rows.map((r) => r.lane));
		}
		this.logs.classList.toggle("many", all.length > 6);

		const short = shortNames(all.map(({ member }) => nameOf(member)));
		all.forEach((one, i) => this.updateWho(rows[i], one, entries, short[i]));

		const logs = all.map((one, i) => memberLog(one, short[i], entries));
		const last = Math.max(1, ...all.map(({ state }) => state?.last ?? 0));
		this.updateLogs(logs, last, unit);
	}

	updateWho(row, { member, state }, entries, short) {
		const role = state?.role ?? "-";
		const text = roleText({ member, state });
		const key = [short, member.name, text, state?.term, member.view].join();
		refill(row.who, key, () => {
			const what = el("span", { class: "what" }, el("span", { class: "role" }, text));
			const name = nameOf(member);
			if (name !== short) {
				what.prepend(el("small", { class: "whole-name", title: name }, name));
			}
			if (role !== "-") {
				what.append(el("span", { class: "term" }, `${say("term")} ${state.term}`));
			}
			if (member.view === "none") what.append(el("small", {}, say("inferred")));
			return [memberBadge(role, short), what];
		});
		row.lane.classList.toggle("is-down", role === "-");
		setText(row.words, memberSentence({ member, state }, entries));
	}

	// Shows as many of the latest entries as fit.
	updateLogs(logs, last, unit) {
		const room = this.logs.clientWidth - LOG_HEAD_WIDTH * unit;
		const columns = Math.max(FEWEST_ENTRIES, Math.floor(room / (ENTRY_WIDTH * unit)));
		const indexes = indexesFrom(Math.max(1, last - columns + 1), last);
		const { style } = this.logs;
		style.setProperty("--beside", `${LOG_HEAD_WIDTH * unit}px`);
		style.setProperty("--wide", `${Math.floor(room / columns)}px`);
		style.setProperty("--rows", logs.length);

		const cells = logs.map((log) => indexes.map(log.entryAt));
		refill(this.logs, JSON.stringify([indexes, logs, cells]), () => [logTable(logs, indexes)]);

		const styles = [...new Set(["uncommitted", "committed", ...stylesIn(this.logs)])];
		refill(this.legend, styles.join(), () => [logLegend(styles)]);
	}
}
