// SPDX-License-Identifier: Apache-2.0
// The help with all keys, and the dialog for a new cluster.
import { el } from "../../../parts/dom.js";
import { GROUPS } from "../../../parts/kinds.js";
import { markerSign } from "../../../parts/shapes.js";
import { keyList, textButton } from "../../../parts/widgets.js";
import { inLanguage, say } from "../../../parts/words.js";
import { Dialog } from "../dialog.js";
import { allMeanings } from "./glossary.js";

const SIZES = [3, 5, 7];
const OPTIONS = ["pre-vote", "check-quorum"];
const FIRST_SEED = 132; // this seed gives a textbook first election
const SHOWN_KINDS = ["vote", "app", "beat", "prevote", "snap", "prop", "read", "transfer"];
const SIGN = 24; // pixels of a message's marker in the legend
const RANDOM_SEEDS = 1e6;

const HELP_KEYS = [
	["space", "stop time, continue", "时间停止、继续"],
	[
		"← →",
		"one event back, forward; with a node in focus: the next node",
		"上一个、下一个事件；焦点在节点上时：下一个节点",
	],
	["[  ]", "slower, faster", "更慢、更快"],
	["End", "back to now", "回到现在"],
	["1 … 9", "choose a node; Enter opens its menu", "选择节点；回车打开它的菜单"],
	[
		"↑ ↓",
		"with a node in focus: its links; c cuts or heals a link",
		"焦点在节点上时：它的链路；c 断开或恢复",
	],
	[
		"s  p  e",
		"the node in focus: stop or start, pause or resume, let its timer expire",
		"焦点节点：停止或启动、暂停或继续、让它的计时器到时",
	],
	["w  r", "write, read at that node", "在该节点写入、读取"],
	[
		"o  i  k  x",
		"let it lead, cut it off, take a snapshot, remove it",
		"让它当领导者、隔离、做快照、移除",
	],
	[
		"W  +  h",
		"write to the leader, add a node, heal all links",
		"向领导者写入、添加节点、恢复所有链路",
	],
	[
		"m",
		"the messages on their way: lose, delay, repeat, deliver now",
		"途中的消息：丢失、延迟、重复、立即到达",
	],
	["d", "details: the timeline, the events, the whole logs", "详情：时间线、事件、完整的日志"],
	["z  Z", "undo, redo", "撤销、重做"],
	[
		"v",
		"the whole run as a timeline, with the log lines of raft.c",
		"整个运行的时间线，包括 raft.c 的日志",
	],
	["S  P  F", "a split vote, a partition, Figure 8 of the paper", "选票分散、网络分区、论文图 8"],
	["Q", "questions: predict, then watch", "题目：先预测，再观看"],
	[
		"L  n",
		"only nodes, logs and the headline, for a lecture; the leader’s view of the logs",
		"只显示节点、日志和说明，用于讲课；领导者对各日志的了解",
	],
	["t  l  ?", "dark or light; 中文; this help", "深色或浅色；English；本帮助"],
];

const EXPLAINED = [
	[
		"Each circle is a computer, called a node. All nodes keep the same list of writes, their log: the cells below. One node leads and the others follow, so that they agree.",
		"每个圆是一台计算机，称为节点。所有节点保存同一份写入记录，即日志：下面的方格。为了保持一致，一个节点当领导者，其他节点跟随。",
	],
	[
		"The ring around a follower is its election timer. Each message from the leader restarts it. If the timer expires, the node starts a new term and asks the others for their votes. With more than half of the votes, it becomes the leader.",
		"跟随者周围的圆环是它的选举计时器。领导者的每条消息都会重置它。计时器到时，节点就开启新的任期，请求其他节点投票。得到过半数的选票，它就成为领导者。",
	],
	[
		"An entry has a dashed frame until a leader knows that it is committed. When a leader knows that more than half of the nodes have an entry of its own term, that entry and all earlier ones are committed. Their cells become solid.",
		"领导者得知某个日志条目已提交之前，该条目的边框是虚线。当领导者得知过半数的节点拥有它自己任期的某个条目时，该条目及之前的所有条目就提交了，方格变为实心。",
	],
	[
		"Drag a line across the picture to cut all links that it crosses.",
		"在图上划一条线，可以切断它经过的所有链路。",
	],
];

function messageKindsLegend(colours) {
	const list = el("ul", { class: "kinds" });
	for (const [group, { id }] of GROUPS.entries()) {
		if (!SHOWN_KINDS.includes(id)) continue;
		list.append(el("li", {}, markerSign(colours, { group }, SIGN, 7), say(`kind-${id}`)));
	}
	return list;
}

export class Guide extends Dialog {
	constructor(game) {
		super(game, "guide");
		this.size = 5;
		this.options = new Set();
	}

	openHelp() {
		const tour = textButton("tour", () => this.takeTour(), {
			class: "text-button main",
			id: "help-tour",
		});
		const paragraphs = EXPLAINED.map((text) => el("p", {}, inLanguage(text)));
		const meanings = allMeanings().map(({ name, definition }) =>
			el("div", {}, el("dt", {}, name), el("dd", {}, definition)),
		);
		this.show(
			"help",
			tour,
			el("div", { class: "reading" }, paragraphs),
			messageKindsLegend(this.game.colours),
			el("p", {}, say("keys-in-picture")),
			keyList(HELP_KEYS),
			el("h3", {}, say("words")),
			el("dl", { class: "words" }, meanings),
		);
	}

	takeTour() {
		this.element.close();
		this.game.tour.open();
	}

	openNew() {
		const choice = (type, name, value, text, checked) =>
			el("label", {}, el("input", { type, name, value, checked }), el("span", {}, text));
		const sizes = SIZES.map((size) =>
			choice("radio", "size", size, String(size), size === this.size),
		);
		const options = OPTIONS.map((option) =>
			choice("checkbox", "option", option, say(`option-${option}`), this.options.has(option)),
		);
		const form = el(
			"form",
			{ method: "dialog" },
			el("fieldset", {}, el("legend", {}, say("how-many")), sizes),
			el("fieldset", { class: "options" }, el("legend", {}, say("options")), options),
			el("button", { type: "submit", class: "text-button main", id: "begin" }, say("begin")),
		);

		form.addEventListener("submit", async () => {
			const data = new FormData(form);
			this.size = Number(data.get("size"));
			this.options = new Set(data.getAll("option"));
			const seed = 1 + Math.floor(Math.random() * RANDOM_SEEDS);
			await this.game.begin(this.text(seed));
			this.game.remember();
		});
		this.show("new", form);
	}

	// Returns the text of a new run.
	text(seed = FIRST_SEED) {
		return [
			`set voters ${this.size}`,
			"set spares 2",
			"set election-tick 6",
			"set heartbeat-tick 2",
			...[...this.options].map((option) => `set ${option} 1`),
			`set seed ${seed}`,
			"live",
			"",
		].join("\n");
	}
}
