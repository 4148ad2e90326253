// SPDX-License-Identifier: Apache-2.0
// The help: keys, and how to read the picture.
import { el } from "../parts/dom.js";
import { closeButton, keyList } from "../parts/widgets.js";
import { inLanguage, say } from "../parts/words.js";

const KEYS = [
	[
		"← →",
		"previous, next event; if you chose a node, only its events",
		"上一个、下一个事件；若选定了节点，则只在该节点的事件间移动",
	],
	[
		"Shift ← →",
		"previous, next important event: role, commit, crash, cut, note, violation",
		"上一个、下一个重要事件：角色、提交、崩溃、断网、注记、违例",
	],
	[
		"n  N",
		"next, previous fault: lost message, cut, crash, violation",
		"到下一个、上一个故障：丢失、断网、崩溃、违例",
	],
	["j  k", "next, previous line of the story", "经过的下一行、上一行"],
	["f  p", "go to where it broke, to the first difference", "跳到出错之处、开始不同之处"],
	["Home  End", "first, last event", "第一个、最后一个事件"],
	["↑ ↓", "choose a node; Esc: none", "选择节点；Esc 取消"],
	["+  −  0", "zoom in, out; the whole run", "放大、缩小、整个运行"],
	["space", "play, stop", "播放、停止"],
	[
		"wheel",
		"zoom (with Ctrl, if the wheel scrolls). Drag to move",
		"缩放；若滚轮用于滚动，则按住 Ctrl。拖动可左右移动",
	],
	["x", "space the events by time, or evenly", "按时间或均匀排列事件"],
	["s", "show the source of the event", "打开相应源代码"],
	["t  l", "dark or light; 中文", "深色或浅色；English"],
	["?", "this help", "本帮助"],
];

const IN_DIAGRAM = [
	"Letters, digits and space act only while the diagram has the focus.",
	"字母、数字和空格只在时空图获得焦点时起作用。",
];

const READING = [
	[
		"Each lane is a node. Its band shows the role: grey and flat for a follower, hollow " +
			"orange for a pre-candidate, filled orange for a candidate, tall and blue for the " +
			"leader, hatched if the node is down. The text is the term.",
		"每一行是一个节点，色带表示角色：灰而扁为跟随者，空心橙为预候选人，实心橙为候选人，高而蓝为领导者，斜线为宕机。文字是任期。",
	],
	[
		"Each line is a message, from sending to arrival. The colour and shape of its " +
			"marker show its kind. A hollow marker is an answer, and a struck-through marker is " +
			"a refusal.",
		"每条线是一条消息，从发送到到达。标记的颜色与形状表示种类；空心为答复，带斜线为拒绝。",
	],
	[
		"A line that ends in a cross was lost on its way. Two bars at its start mean that " +
			"the link was cut. A struck-through ring means that the receiver was down. A dashed " +
			"line is a second copy, and a dotted line is still on its way.",
		"以叉结束的线表示消息在途中丢失。起点处的双杠表示链路断开。带斜线的圆圈表示接收者宕机。虚线是重复的副本，点线表示仍在途中。",
	],
	[
		"Below a band, a check mark with a number is a vote for that node. A small triangle " +
			"with a number is the node’s commit index. Flags above a band are your " +
			"notes, from {note}.",
		"色带下方，勾加数字表示投票给该节点；小三角加数字是节点的提交索引。色带上方的小旗是你用 {note} 写的注记。",
	],
	[
		"When you zoom out, bars count the messages. Bars above a lane count those that " +
			"reach the node, by kind. Bars below it count lost messages.",
		"缩小后改为计数：行上方的柱是到达该节点的消息（按种类），下方是丢失的消息。",
	],
];

export class Help {
	// path: the file that has run. Only the files of raft/ have RAFT_NOTE.
	constructor(path = "raft/raft.c") {
		const note = /(^|\/)raft(\.c|\/\w+\.c)$/.test(path) ? 'RAFT_NOTE(r, "…")' : 'annotate("…")';
		const header = el(
			"header",
			{},
			el("h2", { id: "help-title" }, say("help")),
			closeButton(() => this.element.close(), `${say("close")} (Esc)`),
		);
		const reading = READING.map((text) =>
			el("li", {}, inLanguage(text).replace("{note}", note)),
		);
		const body = el(
			"div",
			{ class: "help-body", tabindex: "0", "data-own-keys": true },
			el("ul", { class: "reading" }, reading),
			el("p", {}, inLanguage(IN_DIAGRAM)),
			keyList(KEYS),
		);

		this.element = el(
			"dialog",
			{ class: "help", "aria-labelledby": "help-title" },
			header,
			body,
		);
		this.element.addEventListener("click", (event) => {
			if (event.target === this.element) this.element.close();
		});
	}

	toggle() {
		if (this.element.open) this.element.close();
		else this.element.showModal();
	}
}
