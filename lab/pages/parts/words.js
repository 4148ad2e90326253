// SPDX-License-Identifier: Apache-2.0
// The one table of words, in English and Chinese, and the language of the page. It begins with the timeline's words, which other
// pages use too; they add their own with learnWords(). {0} and {1} stand for values.
import { outerRoot } from "./dom.js";

const WORDS = {
	"viewer": ["RaftLab timeline", "RaftLab 时间线"],
	"language": ["中文", "English"],
	"language-label": ["切换为中文", "Switch to English"],
	"to-dark": ["Dark colours", "深色"],
	"to-light": ["Light colours", "浅色"],
	"help": ["Help", "帮助"],
	"close": ["Close", "关闭"],
	"copy": ["Copy", "复制"],
	"copied": ["Copied", "已复制"],
	"not-copied": ["Could not copy", "无法复制"],
	"seed": ["seed {0}", "种子 {0}"],
	"count-nodes": ["{0} nodes", "{0} 个节点"],
	"count-events": ["{0} events", "{0} 个事件"],
	"options": ["Options", "选项"],

	"broken": ["Property broken", "性质被破坏"],
	"promise": ["Raft’s promise", "Raft 的承诺"],
	"happened": ["In this run", "在此运行中"],
	"where": ["event {0}, tick {1}", "事件 {0}，时刻 {1}"],
	"jump-failure": ["Go to where it broke", "跳到出错之处"],
	"it-broke-here": ["it broke here", "在此出错"],
	"left-path": ["first difference", "开始不同"],
	"jump-left": ["Go to the first difference", "跳到开始不同之处"],
	"reference": ["Reference", "参考"],
	"yours": ["Yours", "你的"],
	"mistake-in": ["The mistake is in", "错误在"],
	"no-failure": ["No property was broken", "没有性质被破坏"],
	"explanation": ["How it happened", "来龙去脉"],
	"explanation-good": ["The story", "经过"],
	"explanation-leaders": ["Leaders", "历任领导者"],
	"about": ["Points to notice", "看点"],
	"replay": ["Play it again", "重放此运行"],

	"diagram": ["Space-time diagram", "时空图"],
	"diagram-hint": ["Space-time diagram: time from left to right, one lane for each node. Arrow keys step through the events; the event at the cursor is read out. Press ? for all keys.",
		"时空图：时间从左到右，每个节点一行。用方向键逐个查看事件，光标处的事件会被读出。按 ? 查看全部按键。"],
	"whole-run": ["whole run", "整个运行"],
	"slider": ["Moment of the run", "运行中的时刻"],
	"first": ["First event (Home)", "第一个事件 (Home)"],
	"last": ["Last event (End)", "最后一个事件 (End)"],
	"back": ["Previous event (←)", "上一个事件 (←)"],
	"next": ["Next event (→)", "下一个事件 (→)"],
	"play": ["Play (space)", "播放 (空格)"],
	"pause": ["Stop (space)", "停止 (空格)"],
	"zoom-in": ["Zoom in (+)", "放大 (+)"],
	"zoom-out": ["Zoom out (−)", "缩小 (−)"],
	"fit": ["Show the whole run (0)", "显示整个运行 (0)"],
	"axis-time": ["by time", "按时间"],
	"axis-event": ["by event", "按事件"],
	"axis-label": ["Spacing of the events: {0} (x)", "事件间距：{0} (x)"],
	"time-in-ticks": ["ticks", "时刻"],
	"tick-at": ["tick {0}", "时刻 {0}"],
	"network": ["network", "网络"],
	"clients": ["clients", "客户端"],
	"node": ["node", "节点"],
	"cut": ["cut", "断开"],
	"term": ["term", "任期"],
	"T": ["T", "T"],
	"counted": ["Messages are counted here; zoom in to see each one", "此处只显示消息数量；放大可看到每一条"],
	"of-node": ["node {0} only", "仅节点 {0}"],

	"now": ["At the cursor", "光标处"],
	"changes": ["Changes", "变化"],
	"log-lines": ["Log lines of raft", "raft 的日志"],
	"sends": ["Sends", "发送"],
	"handled-in": ["Handled in", "处理函数"],
	"note": ["note", "注记"],
	"nearby": ["Nearby events", "附近的事件"],

	"nodes": ["The nodes at the cursor", "光标处的各节点"],
	"col-node": ["Node", "节点"],
	"col-term": ["Term", "任期"],
	"col-vote": ["Vote", "投票"],
	"col-lead": ["Leader", "领导者"],
	"col-commit": ["Commit", "提交"],
	"col-applied": ["Applied", "应用"],
	"col-clock": ["Clock", "时钟"],
	"clock-title": ["Election clock: {0} of {1} ticks", "选举时钟：{0} / {1}"],
	"earlier": ["earlier entries are not shown", "更早的日志条目未显示"],
	"outside": ["no member", "非成员"],
	"learner": ["learner", "learner"],
	"key-uncommitted": ["not known to be committed", "尚不知是否提交"],
	"key-committed": ["committed", "已提交"],
	"key-unstable": ["not on disk yet", "尚未落盘"],
	"key-compacted": ["in the snapshot", "在快照中"],
	"key-empty": ["a new leader’s first entry", "新领导者的第一个条目"],
	"key-empty-why": ["Each new leader begins with an empty entry. When that entry is committed, so are all entries before it.", "每个新领导者先写入一个空日志条目。它提交时，之前的日志条目也随之提交。"],
	"logs": ["The logs of all nodes, index by index", "所有节点的日志，按索引对齐"],
	"log-index": ["index", "索引"],
	"log-empty": ["empty", "空"],
	"log-comma": [", ", "，"],
	"log-holds": ["{0}: {1}", "{0}：{1}"],

	"legend": ["Legend: click to hide or show", "图例：点击可隐藏或显示"],
	"legend-role": ["Roles", "角色"],
	"legend-kind": ["Messages", "消息"],
	"legend-delivery": ["Delivery", "送达情况"],
	"legend-mark": ["At the nodes", "节点处"],
	"show-all": ["Show all", "全部显示"],
	"role-F": ["follower", "跟随者"],
	"role-P": ["pre-candidate", "预候选人"],
	"role-C": ["candidate", "候选人"],
	"role-L": ["leader", "领导者"],
	"role--": ["down", "宕机"],
	"kind-app": ["append", "追加"],
	"kind-beat": ["heartbeat", "心跳"],
	"kind-vote": ["vote", "投票"],
	"kind-prevote": ["pre-vote", "pre-vote"],
	"kind-snap": ["snapshot", "快照"],
	"kind-read": ["read index", "读索引"],
	"kind-prop": ["proposal", "提议"],
	"kind-transfer": ["transfer", "移交"],
	"kind-other": ["other", "其他"],
	"delivery-arrived": ["arrived", "到达"],
	"delivery-lost": ["lost", "丢失"],
	"delivery-cut": ["link was cut", "链路断开"],
	"delivery-down": ["receiver down", "接收者宕机"],
	"delivery-onway": ["on its way", "仍在途中"],
	"delivery-copy": ["copy", "副本"],
	"mark-vote": ["vote for", "投票给"],
	"mark-commit": ["commit", "提交"],
	"mark-note": ["your note", "你的注记"],
	"mark-client": ["calls", "客户端操作"],
	"mark-tick": ["events", "事件"],

	"no-source": ["This event has no source line", "此事件没有对应的源代码行"],
	"source": ["Source", "源代码"],

	"bad-run": ["This page has no run that can be shown", "此页面没有可显示的运行"],
	"bad-run-why": ["The run in this page can't be read: {0}.", "无法读取此页面中的运行：{0}。"],
	"bad-run-do": ["Write the page again, for example with: build/sim --seed 17 --trace run.html", "请重新生成此页面，例如：build/sim --seed 17 --trace run.html"],
	"nothing": ["Nothing happened in this run.", "此运行中什么也没有发生。"],
};

const LANGUAGES = ["en", "zh"];
const TAGS = ["en", "zh-CN"];
let language = /^zh\b/i.test(outerRoot?.lang || navigator.language || "") ? 1 : 0;
let preferred = {};
let areNodesServers = false;

export function languageName() {
	return LANGUAGES[language];
}

// Switches to the language of that name, or keeps the present one, and marks the document with it.
export function speak(name = languageName()) {
	language = Math.max(0, LANGUAGES.indexOf(name));
	document.documentElement.lang = TAGS[language];
}

export function switchLanguage() {
	speak(LANGUAGES[1 - language]);
}

// Adds words, or replaces them.
export function learnWords(more) {
	Object.assign(WORDS, more);
}

// Puts these words before the usual ones, until the next call.
export function preferWords(words) {
	preferred = words;
}

// Makes all texts say "server" for "node", or ends that.
export function callNodesServers(does) {
	areNodesServers = does;
}

function withWordForNode(text) {
	if (!areNodesServers) return text;
	return text
		.replace(/\bnode(?=s?\b)/g, "server")
		.replace(/\bNode(?=s?\b)/g, "Server")
		.replaceAll("节点", "服务器");
}

// The text of a key. Pass the values in order, or by name in one object.
export function say(key, ...values) {
	const words = preferred[key] ?? WORDS[key];
	const [first] = values;
	const named = first?.constructor === Object ? first : values;
	if (!words) return key;
	return withWordForNode(words[language]).replace(/\{(\w+)\}/g, (_, k) => String(named[k]));
}

// Picks the page's language from { en, zh }, as a run has it, or from [en, zh].
export function inLanguage(texts) {
	const text = texts[language] || texts[LANGUAGES[language]] || texts.en;
	return typeof text === "string" ? withWordForNode(text) : text;
}
