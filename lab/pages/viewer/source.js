// SPDX-License-Identifier: Apache-2.0
// A drawer with the compiled source. It opens at the line that logged, or at the function that
// handled the event.
import { cTokenPattern } from "../parts/c_tokens.js";
import { el } from "../parts/dom.js";
import { closeButton, copyButton } from "../parts/widgets.js";
import { say } from "../parts/words.js";

const MOST_SIGNATURE_LINES = 8;

// The functions of raft.c that handle each message and each event.
const BY_MESSAGE = {
	MsgApp: "raft_handle_append_entries",
	MsgAppResp: "step_leader_app_resp",
	MsgHeartbeat: "raft_handle_heartbeat",
	MsgHeartbeatResp: "step_leader_heartbeat_resp",
	MsgVote: "step_vote",
	MsgPreVote: "step_vote",
	MsgVoteResp: "step_candidate_vote_resp",
	MsgPreVoteResp: "step_candidate_vote_resp",
	MsgSnap: "raft_handle_snapshot",
	MsgSnapStatus: "step_leader_snap_status",
	MsgReadIndex: "step_leader_read_index",
	MsgReadIndexResp: "raft_step_follower",
	MsgProp: "step_leader_prop",
	MsgTimeoutNow: "raft_step_follower",
	MsgTransferLeader: "step_leader_transfer_leader",
	MsgUnreachable: "step_leader_unreachable",
};
const BY_EVENT = {
	start: "raft_new",
	restart: "raft_new",
	campaign: "raft_hup",
	beat: "raft_bcast_heartbeat",
	put: "step_leader_prop",
	get: "step_leader_read_index",
	change: "step_leader_prop",
	leave: "step_leader_prop",
	transfer: "step_leader_transfer_leader",
	forget: "step_follower_forget_leader",
	apply: "raft_applied_to",
	report: "step_leader_snap_status",
	unreachable: "step_leader_unreachable",
};

// A node that is not the leader handles messages for the leader in other functions.
function handlerInRole(name, role) {
	if (!name.startsWith("step_leader_") || role === "L") return name;
	if (role !== "F") return "raft_step_candidate";
	return name === "step_leader_prop" ? "step_follower_prop" : "raft_step_follower";
}

// The names of the functions that may handle event e, the most specific first.
function handlerNames(run, e) {
	const kind = run.events[e].k;
	const { role } = run.previous[e];
	if (kind === "tick") return [role === "L" ? "raft_tick_heartbeat" : "raft_tick_election"];

	const m = run.messageOf(e);
	const isDelivery = kind === "deliver" || kind === "copy";
	const names = [];
	if (isDelivery && m && role !== "-") {
		if (Object.hasOwn(BY_MESSAGE, m.type)) names.push(BY_MESSAGE[m.type]);
		names.push("raft_step");
	} else if (Object.hasOwn(BY_EVENT, kind)) {
		names.push(BY_EVENT[kind]);
	}
	return names.map((name) => handlerInRole(name, role));
}

// Returns the line of a function's definition (from 1), or 0. In a definition, the name is in a
// line that is not indented, and "{" comes before any ";". In Python, the name follows "def".
function lineOf(lines, name) {
	for (const [i, line] of lines.entries()) {
		const at = line.indexOf(`${name}(`);
		if (at < 0) continue;
		if (line.slice(0, at).trim() === "def") return i + 1;
		const isTopLevelCode = !/^[\s/#*]/.test(line);
		const endsLongerName = at > 0 && /\w/.test(line[at - 1]);
		if (!isTopLevelCode || endsLongerName) continue;

		const signature = lines.slice(i, i + MOST_SIGNATURE_LINES).join("\n");
		if (/^[^;]*\{/.test(signature.slice(at))) return i + 1;
	}
	return 0;
}

const C_KEYWORDS =
	"if|else|for|while|do|switch|case|default|break|continue|return|goto|static|const|struct|" +
	"enum|union|void|bool|int|unsigned|long|char|sizeof|true|false|NULL|nullptr|auto|constexpr|typeof";
const STRING_TOKEN = /(?<string>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')/;
const C_TOKENS = [cTokenPattern(), new RegExp(`\\b(?:${C_KEYWORDS})\\b`), /^#\w+/];
const PYTHON_KEYWORDS =
	"if|elif|else|for|while|break|continue|return|def|class|import|from|as|in|is|not|and|or|" +
	"assert|del|pass|raise|try|except|with|lambda|True|False|None";
const PYTHON_TOKENS = [
	/(?<comment>""".*?(?:"""|$)|#.*$)/,
	STRING_TOKEN,
	new RegExp(`\\b(?:${PYTHON_KEYWORDS})\\b`),
];

// A language's tokens, and the marks around a comment that may have several lines.
const anyToken = (tokens) => new RegExp(tokens.map((token) => token.source).join("|"), "g");
const C_SYNTAX = { pattern: anyToken(C_TOKENS), opening: "/*", closing: "*/" };
const PYTHON_SYNTAX = { pattern: anyToken(PYTHON_TOKENS), opening: '"""', closing: '"""' };

function tokenTag({ comment, string }) {
	if (comment) return "i";
	return string ? "s" : "b";
}

// Highlights the comments, strings and keywords of one line. Returns { parts, open }; open is true
// if the line ends inside a comment.
function paint(text, beginsInComment, { pattern, opening, closing }) {
	const parts = [];
	let at = 0;
	if (beginsInComment) {
		const end = text.indexOf(closing);
		at = end < 0 ? text.length : end + closing.length;
		parts.push(el("i", {}, text.slice(0, at)));
		if (end < 0) return { parts, open: true };
	}

	let open = false;
	pattern.lastIndex = at;
	for (let found = pattern.exec(text); found; found = pattern.exec(text)) {
		const [token] = found;
		if (found.groups.number) continue;
		parts.push(text.slice(at, found.index));
		parts.push(el(tokenTag(found.groups), {}, token));
		open = token.startsWith(opening) && !token.slice(opening.length).endsWith(closing);
		at = found.index + token.length;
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

	// Returns { name, line } of the function that handles an event, or null.
	handlerOf(e) {
		const { run } = this.app;
		const event = run.events[e];
		if (!event) return null;

		// If the writer of the run knew the function, its name is the event's text.
		const names = [event.x, ...handlerNames(run, e)].filter(Boolean);
		for (const name of names) {
			const line = this.functionLine(name);
			if (line) return { name, line };
		}
		return null;
	}

	// Returns a button that opens the drawer at a line, or plain text if the source has no such
	// line.
	link(line, text) {
		const { source } = this.app.run;
		if (!source || line < 1 || line > this.lines.length) {
			return line > 0 ? el("code", {}, text) : null;
		}
		const onclick = (event) => this.app.showLine(line, event.currentTarget);
		return el("button", { type: "button", class: "source-link", onclick }, text);
	}

	// from is the element that gets the focus back when the drawer closes.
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
		const syntax = /\.py$/.test(this.app.run.source.path) ? PYTHON_SYNTAX : C_SYNTAX;
		let isInComment = false;
		for (const [i, text] of this.lines.entries()) {
			const { parts, open } = paint(text, isInComment, syntax);
			isInComment = open;

			const number = el("span", { class: "number" }, String(i + 1));
			const code = el("span", { class: "text" }, parts);
			this.code.append(el("div", { class: "line" }, number, code));
		}
	}

	// Returns whether the drawer was open.
	close() {
		if (this.element.hidden) return false;
		this.element.hidden = true;
		if (this.from?.isConnected) this.from.focus();
		return true;
	}
}
