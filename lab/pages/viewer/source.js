// SPDX-License-Identifier: Apache-2.0
// A drawer with the compiled source. It opens at the line that logged, or at the function that
// handled the event.
import { el } from "../parts/dom.js";
import { closeButton, copyButton } from "../parts/widgets.js";
import { say } from "../parts/words.js";

const BY_MESSAGE = {
	MsgApp: ["raft_handle_append_entries"],
	MsgAppResp: ["step_leader_app_resp"],
	MsgHeartbeat: ["raft_handle_heartbeat"],
	MsgHeartbeatResp: ["step_leader_heartbeat_resp"],
	MsgVote: ["step_vote"],
	MsgPreVote: ["step_vote"],
	MsgVoteResp: ["step_candidate_vote_resp"],
	MsgPreVoteResp: ["step_candidate_vote_resp"],
	MsgSnap: ["raft_handle_snapshot"],
	MsgSnapStatus: ["step_leader_snap_status"],
	MsgReadIndex: ["step_leader_read_index"],
	MsgReadIndexResp: ["raft_step_follower"],
	MsgProp: ["step_leader_prop"],
	MsgTimeoutNow: ["raft_step_follower"],
	MsgTransferLeader: ["step_leader_transfer_leader"],
	MsgUnreachable: ["step_leader_unreachable"],
};
const BY_EVENT = {
	start: ["raft_new"],
	restart: ["raft_new"],
	campaign: ["raft_hup"],
	beat: ["raft_bcast_heartbeat"],
	put: ["step_leader_prop"],
	get: ["step_leader_read_index"],
	change: ["step_leader_prop"],
	leave: ["step_leader_prop"],
	transfer: ["step_leader_transfer_leader"],
	forget: ["step_follower_forget_leader"],
	apply: ["raft_applied_to"],
	report: ["step_leader_snap_status"],
	unreachable: ["step_leader_unreachable"],
};

// A node that is not the leader handles messages for the leader in other functions.
function actual(name, role) {
	if (!name.startsWith("step_leader_") || role === "L") return name;
	return role === "F"
		? name === "step_leader_prop"
			? "step_follower_prop"
			: "raft_step_follower"
		: "raft_step_candidate";
}

// Returns the line of a function's definition (from 1), or 0. In a definition, the name is in a
// line that is not indented, and "{" comes before any ";".
function lineOf(lines, name) {
	for (let i = 0; i < lines.length; i++) {
		const at = lines[i].indexOf(`${name}(`);
		if (at < 0 || /^[\s/#*]/.test(lines[i]) || (at > 0 && /\w/.test(lines[i][at - 1]))) {
			continue;
		}
		const body = lines
			.slice(i, i + 8)
			.join("\n")
			.slice(at)
			.search(/[{;]/);
		if (
			body >= 0 &&
			lines
				.slice(i, i + 8)
				.join("\n")
				.slice(at)[body] === "{"
		) {
			return i + 1;
		}
	}
	return 0;
}

const WORD =
	/(\/\*.*?(?:\*\/|$)|\/\/.*$)|("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|\b(if|else|for|while|do|switch|case|default|break|continue|return|goto|static|const|struct|enum|union|void|bool|int|unsigned|long|char|sizeof|true|false|NULL)\b|^(#\w+)/g;

// Highlights the comments, strings and keywords of one line. comment: the line begins inside a
// comment.
function paint(text, comment) {
	const parts = [];
	let at = 0;
	if (comment) {
		const end = text.indexOf("*/");
		at = end < 0 ? text.length : end + 2;
		parts.push(el("i", {}, text.slice(0, at)));
		if (end < 0) return { parts, open: true };
	}
	let open = false;
	WORD.lastIndex = at;
	for (let found = WORD.exec(text); found; found = WORD.exec(text)) {
		parts.push(text.slice(at, found.index));
		parts.push(
			found[1]
				? el("i", {}, found[0])
				: found[2]
					? el("s", {}, found[0])
					: el("b", {}, found[0]),
		);
		open = Boolean(found[1]?.startsWith("/*") && !found[1].endsWith("*/"));
		at = found.index + found[0].length;
		if (!found[0]) break;
	}
	parts.push(text.slice(at));
	return { parts, open };
}

export class Source {
	constructor(app) {
		this.app = app;
		const { source } = app.run;
		this.lines = source ? source.text.split("\n") : [];
		this.known = new Map();
		this.place = el("code", { class: "source-place" });
		this.code = el("div", {
			class: "code",
			tabindex: "0",
			role: "region",
			"aria-label": say("source"),
			"data-own-keys": true,
		});
		this.element = el(
			"aside",
			{ class: "drawer", hidden: true, "aria-label": say("source") },
			el(
				"header",
				{},
				this.place,
				copyButton(() => this.place.textContent, app.toast),
				closeButton(() => this.close(), `${say("close")} (Esc)`),
			),
			this.code,
		);
	}

	functionLine(name) {
		if (!this.known.has(name)) this.known.set(name, lineOf(this.lines, name));
		return this.known.get(name);
	}

	// [name, line] of the function that handles an event, or null.
	handlerOf(e) {
		const { run } = this.app;
		const event = run.events[e];
		const m = run.messageOf(e);
		if (!event) return null;
		const tick = run.previous[e].role === "L" ? "raft_tick_heartbeat" : "raft_tick_election";
		let names = BY_EVENT[event.k] ?? [];
		if (event.k === "tick") {
			names = [tick];
		} else if (
			(event.k === "deliver" || event.k === "copy") &&
			m &&
			run.previous[e].role !== "-"
		) {
			names = [...(Object.hasOwn(BY_MESSAGE, m.type) ? BY_MESSAGE[m.type] : []), "raft_step"];
		}
		// If the writer of the run knew the function, its name is the event's text.
		const name = [event.x, ...names.map((wanted) => actual(wanted, run.previous[e].role))].find(
			(wanted) => wanted && this.functionLine(wanted),
		);
		return name ? [name, this.functionLine(name)] : null;
	}

	// Returns a button that opens the drawer at a line, or plain text if the source has no such
	// line.
	link(line, text) {
		const { source } = this.app.run;
		if (!source || line < 1 || line > this.lines.length) {
			return line > 0 ? el("code", {}, text) : null;
		}
		return el(
			"button",
			{
				type: "button",
				class: "source-link",
				onclick: (event) => this.open(line, event.currentTarget),
			},
			text,
		);
	}

	open(line, from) {
		if (!this.code.firstChild) this.fill();
		this.from = from;
		this.element.hidden = false;
		this.code.querySelector(".at")?.classList.remove("at");
		const row = this.code.children[line - 1];
		row.classList.add("at");
		this.place.textContent = `${this.app.run.source.path}:${line}`;
		this.code.scrollTop = row.offsetTop - this.code.clientHeight / 3;
		this.code.scrollLeft = 0;
		this.code.focus({ preventScroll: true });
	}

	fill() {
		let comment = false;
		this.code.append(
			...this.lines.map((text, i) => {
				const { parts, open } = paint(text, comment);
				comment = open;
				return el(
					"div",
					{ class: "line" },
					el("span", { class: "number" }, String(i + 1)),
					el("span", { class: "text" }, ...parts),
				);
			}),
		);
	}

	close() {
		if (this.element.hidden) return false;
		this.element.hidden = true;
		if (this.from?.isConnected) this.from.focus();
		return true;
	}
}
