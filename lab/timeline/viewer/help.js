// SPDX-License-Identifier: Apache-2.0
// The help: keys, and how to read the picture.
import { el } from "../../pages/parts/dom.js";
import { closeButton, keyList } from "../../pages/parts/widgets.js";
import { inLanguage, say } from "../../pages/parts/words.js";

const KEYS = [
	["← →", "one event back, on; of the chosen node only, if one is chosen", "上一个、下一个事件；若选定了节点，则只在该节点的事件间移动"],
	["Shift ← →", "to the next event of importance: role, commit, crash, cut, note, violation", "到下一个重要事件：角色、提交、崩溃、断网、注记、违例"],
	["n  N", "to the next, the last trouble: lost message, cut, crash, violation", "到下一个、上一个故障：丢失、断网、崩溃、违例"],
	["j  k", "next, last line of the story", "经过的下一行、上一行"],
	["f  p", "to where it broke, to where you left the path", "跳到出错之处、走偏之处"],
	["Home  End", "first, last event", "第一个、最后一个事件"],
	["↑ ↓", "choose a node; Esc: none", "选择节点；Esc 取消"],
	["+  −  0", "zoom in, out; the whole run", "放大、缩小、整个运行"],
	["space", "play, stop", "播放、停止"],
	["wheel", "zoom; where it scrolls, with Ctrl. Drag to move along", "缩放；若滚轮用于滚动，则按住 Ctrl。拖动可左右移动"],
	["x", "space the events by time, or evenly", "按时间或均匀排列事件"],
	["s", "source of what happened", "打开相应源代码"],
	["t  l", "dark or light; 中文", "深色或浅色；English"],
	["?", "this help", "本帮助"],
];

const READING = [
	["A lane is a node, its band what it is: grey and flat, a follower; hollow orange, a pre-candidate; filled orange, a candidate; tall and blue, the leader; hatched, down. The text is the term.",
		"每一行是一个节点，色带表示角色：灰而扁为 follower，空心橙为 pre-candidate，实心橙为 candidate，高而蓝为 leader，斜线为宕机。文字是任期。"],
	["A line is a message, from when it was sent to when it arrived. Colour and shape of its marker say of what kind it is; a hollow marker is an answer, a struck-through one a refusal.",
		"每条线是一条消息，从发送到到达。标记的颜色与形状表示种类；空心为答复，带斜线为拒绝。"],
	["Broken off with a cross: lost on its way. Stopped by two bars as it sets out: the link was cut. Up to a struck-through ring: its receiver was down. Dashed: a second copy. Dotted: still on its way.",
		"以叉断开：途中丢失。刚出发被双杠拦住：链路断开。止于带斜线的圆圈：接收者宕机。虚线：重复的副本。点线：仍在途中。"],
	["Below a band, a tick with a number is a vote and for whom; a small triangle with a number, up to where the node knows the log to be committed. Above it, flags are your RAFT_NOTE(r, \"…\") in raft.c.",
		"色带下方，勾加数字是投票及所投之人；小三角加数字是该节点所知的提交位置。上方的小旗是你在 raft.c 中写的 RAFT_NOTE(r, \"…\")。"],
	["Zoomed out, messages are counted: bars above a lane are those that reach the node, by kind; below it, those lost.",
		"缩小后改为计数：行上方的柱是到达该节点的消息（按种类），下方是丢失的消息。"],
	["In the logs, each cell is an entry with its term: its colour goes with the number. A dashed frame: not committed; a full one: committed; with a bar below: applied; dotted and pale: not on disk yet; hatched: only in the snapshot.",
		"日志中每格是一个日志项及其任期，颜色随任期变化。虚线框：未提交；实线框：已提交；下方有粗线：已应用；浅色点线框：尚未落盘；斜线：只在快照中。"],
];

export class Help {
	constructor() {
		this.element = el("dialog", { class: "help", "aria-labelledby": "help-title" },
			el("header", {}, el("h2", { id: "help-title" }, say("help")), closeButton(() => this.element.close(), `${say("close")} (Esc)`)),
			el("div", { class: "help-body", tabindex: "0", "data-own-keys": true },
				el("ul", { class: "reading" }, ...READING.map((text) => el("li", {}, inLanguage(text)))), keyList(KEYS)));
		this.element.addEventListener("click", (event) => {
			if (event.target === this.element)
				this.element.close();
		});
	}

	toggle() {
		if (this.element.open)
			this.element.close();
		else
			this.element.showModal();
	}
}
