// SPDX-License-Identifier: Apache-2.0
// The help, with all keys; and what a new cluster shall be.
import { el } from "../../parts/dom.js";
import { GROUPS } from "../../parts/kinds.js";
import { markerSign } from "../../parts/shapes.js";
import { keyList, textButton } from "../../parts/widgets.js";
import { inLanguage, say } from "../../parts/words.js";
import { Dialog } from "./dialog.js";
import { allMeanings } from "./glossary.js";

const SIZES = [3, 5, 7];
const OPTIONS = ["pre-vote", "check-quorum"];
const FIRST_SEED = 132; // with it the first election goes as one explains it
const SHOWN_KINDS = ["vote", "app", "beat", "prevote", "snap", "prop", "read", "transfer"];
const SIGN = 24;

const HELP_KEYS = [
	["space", "time stands, goes on", "时间停止、继续"],
	["← →", "one event back, on; with a node in focus: to the next node", "上一个、下一个事件；焦点在节点上时：下一个节点"],
	["[  ]", "slower, faster", "更慢、更快"],
	["End", "back to now", "回到现在"],
	["1 … 9", "choose a node; Enter opens what can be done with it", "选择节点；回车打开可做的操作"],
	["↑ ↓", "with a node in focus: its links; c cuts or mends one", "焦点在节点上时：它的链路；c 断开或恢复"],
	["s  p  e", "the node in focus: stop or start, pause or go on, let its clock run out", "焦点节点：停止或启动、暂停或继续、让它的时钟走完"],
	["w  r", "write, read at it", "在该节点写入、读取"],
	["o  i  k  x", "let it lead, cut it off, take a snapshot, remove it", "让它当 leader、隔离、做快照、移除"],
	["W  +  h", "write to the leader, add a node, mend all links", "向 leader 写入、添加节点、恢复所有链路"],
	["m", "the messages on their way: lose, delay, once more, now", "途中的消息：丢失、延迟、再来一次、立即到达"],
	["z  Z", "undo, redo", "撤销、重做"],
	["v", "the whole run as a timeline, with what raft.c said", "整个运行的时间线，包括 raft.c 的日志"],
	["S  P  F", "a split vote, a partition, Figure 8 of the paper", "选票分散、网络分区、论文图 8"],
	["L  n", "only nodes, logs and what is said, for a lecture; what the leader knows of the logs", "只显示节点、日志和说明，用于讲课；leader 对各日志的了解"],
	["t  l  ?", "dark or light; 中文; this help", "深色或浅色；English；本帮助"],
];

const EXPLAINED = [
	["Each circle is a computer. All of them keep the same list of what was written, their log: the cells below. So that they agree, one of them leads, and the others follow.",
		"每个圆是一台计算机。它们保存同一份写入记录，即日志：下面的方格。为了一致，其中一个领导，其他跟随。"],
	["The ring around a follower is its clock. Each word of the leader winds it up again. If it runs out, the node asks the others for their votes, and a new term begins. Who gets more than half of the votes leads.",
		"follower 周围的圆环是它的时钟。leader 的每条消息都会重新上满它。时钟走完时，该节点请求其他节点投票，新的任期开始。得到过半数选票的节点成为 leader。"],
	["A cell with a dashed frame may still be lost. When a leader knows that more than half of the nodes have an entry of its own term, that one and all before it are committed, for good: their frames are solid, and a green line says which of them a node has carried out. The colour and the number are the term in which an entry was made.",
		"虚线框的方格仍可能丢失。当 leader 得知过半数的节点拥有它自己任期的某个日志项时，该项及之前的所有项就永久提交了：边框变为实线，绿线表示节点已经执行到哪里。颜色和数字是产生该日志项的任期。"],
	["Drag a line across the stage: it cuts all links that it crosses.", "在舞台上划一条线：它会切断所经过的所有链路。"],
];

export class Guide extends Dialog {
	constructor(game) {
		super(game, "guide");
		Object.assign(this, { size: 5, options: new Set() });
	}

	openHelp() {
		const { colours } = this.game;
		this.show("help", textButton("tour", () => this.takeTour(), { class: "text-button main", id: "help-tour" }), el("div", { class: "reading" }, ...EXPLAINED.map((text) => el("p", {}, inLanguage(text)))),
			el("ul", { class: "kinds" }, ...GROUPS.map(({ id }, group) => SHOWN_KINDS.includes(id) && el("li", {}, markerSign(colours, { group }, SIGN, 7), say(`kind-${id}`)))),
			keyList(HELP_KEYS),
			el("h3", {}, say("words")), el("dl", { class: "words" }, ...allMeanings().map(({ name, why }) => el("div", {}, el("dt", {}, name), el("dd", {}, why)))));
	}

	takeTour() {
		this.element.close();
		this.game.tour.open();
	}

	openNew() {
		const choice = (type, name, value, text, checked) => el("label", {}, el("input", { type, name, value, checked }), el("span", {}, text));
		const form = el("form", { method: "dialog" },
			el("fieldset", {}, el("legend", {}, say("how-many")), ...SIZES.map((size) => choice("radio", "size", size, String(size), size === this.size))),
			el("fieldset", { class: "options" }, el("legend", {}, say("options")), ...OPTIONS.map((option) => choice("checkbox", "option", option, say(`option-${option}`), this.options.has(option)))),
			el("button", { type: "submit", class: "text-button main", id: "begin" }, say("begin")));
		form.addEventListener("submit", () => {
			const data = new FormData(form);
			this.size = Number(data.get("size"));
			this.options = new Set(data.getAll("option"));
			this.game.begin(this.text(1 + Math.floor(Math.random() * 1e6)));
		});
		this.show("new", form);
	}

	// A run that has not begun yet.
	text(seed = FIRST_SEED) {
		return [`set voters ${this.size}`, "set spares 2", "set election-tick 6", "set heartbeat-tick 2", ...[...this.options].map((option) => `set ${option} 1`), `set seed ${seed}`, "live", ""].join("\n");
	}
}
