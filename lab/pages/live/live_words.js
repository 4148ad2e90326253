// SPDX-License-Identifier: Apache-2.0
// The texts of /lab, in English and Chinese. They add to the words of the timeline. {0} and {1} stand for values.
import { learnWords, say } from "../parts/words.js";
import { el } from "../parts/dom.js";

learnWords({
	"live-name": ["Live", "实况"],
	"live": ["RaftLab live", "RaftLab 实况"],
	"event-log": ["Events so far", "经过"],
	"try": ["Stop the leader, and watch the others elect a new one.", "停掉领导者，看其他成员如何选出新的领导者。"],
	"members": ["Members and their logs", "成员及其日志"],
	"picture": ["Messages between the members, as they happen. The sentence above and the list of members say the same in words.",
		"成员之间的实时消息。上方的句子和成员列表用文字说明同样的内容。"],
	"keys": ["space: hold the picture  ← →: back, forward  t: colours  l: 中文", "空格：暂停  ← →：后退、前进  t：颜色  l：English"],
	"step-back": ["One second back (←)", "后退一秒 (←)"],
	"step-on": ["One second forward (→)", "前进一秒 (→)"],
	"pause": ["Hold the picture (space)", "暂停 (空格)"],
	"play": ["Continue live (space)", "继续实况 (空格)"],
	"held": ["held, {0} s ago", "已暂停，{0} 秒前"],
	"slow-motion": ["slow motion", "慢动作"],
	"more": ["{0} more messages a second are not drawn", "另有每秒 {0} 条消息未画出"],
	"missed": ["{0} events came too fast and are not shown", "{0} 个事件来得太快，未显示"],
	"answer": ["hollow: an answer", "空心：答复"],

	"waiting": ["Waiting for the first members", "等待第一批成员"],
	"lost": ["No member answers", "没有成员应答"],
	"lost-why": ["The page continues as soon as a member answers. If not, open it at another member: ", "一旦有成员应答，页面就会继续。否则请在另一成员处打开："],
	"leads": ["{0} leads", "{0} 是领导者"],
	"leads-all": ["All members follow it, and are up to date.", "所有成员都跟随，日志没有落后。"],
	"leads-not-all": ["{0} not following it yet.", "{0} 还没有跟随它。"],
	"leads-alone": ["It is the only member.", "它是唯一的成员。"],
	"leads-without": ["No contact with {0}. {1} of {2} members are enough to continue.", "与 {0} 失联。{2} 个成员中有 {1} 个，足以继续。"],
	"leads-behind": ["{0} behind. {1} sends the missing entries.", "{0} 落后。{1} 正在发送所缺的日志条目。"],
	"believes": ["{0} believes that it leads", "{0} 认为自己是领导者"],
	"leads-few": ["A write needs {0}.", "写入需要 {0} 个。"],
	"is": ["{0} is", "{0}"],
	"are": ["{0} are", "{0}"],
	"stands": ["{0} wants to lead", "{0} 想成为领导者"],
	"stands-why": ["It asks for votes in term {0}, and has {1} of the {2} it needs.", "它在任期 {0} 请求投票，需要 {2} 票，已有 {1} 票。"],
	"asks": ["{0} asks who would vote for it", "{0} 询问谁会投票给它"],
	"asks-why": ["So far {0} would. When {1} would, it starts an election in a new term.", "目前有 {0} 个。达到 {1} 个，它就开启新任期并参选。"],
	"nobody": ["Nobody leads", "没有领导者"],
	"nobody-lost": ["No contact with the leader, {0}. If the others miss its heartbeats, too, one of them will soon ask for votes.",
		"与领导者 {0} 失联。如果其他成员也收不到它的心跳，很快就会有成员请求投票。"],
	"nobody-yet": ["Soon the timer of a member will expire, and it will ask for votes.", "很快会有一个成员的计时器到时，它会请求投票。"],
	"few": ["Too few members in contact", "联系得上的成员太少"],
	"few-why": ["An election needs {0}.", "选出领导者需要 {0} 个。"],
	"few-reached": ["This page looks through {0}, and has contact with {1} of {2} members.", "此页面通过 {0} 观察，{2} 个成员中只联系得上 {1} 个。"],
	"few-others": ["The others may be stopped, or may continue on their own. Look there: {0}", "其他成员可能已停止，也可能在自行继续。可以到那里查看：{0}"],
	"through": ["seen through {0}", "通过 {0} 观察"],

	"logged-leads": ["{0} leads in term {1}", "{0} 在任期 {1} 成为领导者"],
	"logged-stands": ["{0} asks for votes in term {1}", "{0} 在任期 {1} 请求投票"],
	"logged-asks": ["{0} asks who would vote for it", "{0} 询问谁会投票给它"],
	"logged-votes": ["{0} votes for {1} in term {2}", "{0} 在任期 {2} 投票给 {1}"],
	"logged-down": ["{0} steps down", "{0} 不再是领导者"],
	"logged-gone": ["no contact with {0}", "与 {0} 失联"],
	"logged-back": ["contact with {0} again", "与 {0} 恢复联系"],
	"logged-snapshot": ["{0} gets a snapshot: the log does not go back far enough", "{0} 得到快照：日志已不够长"],

	"gone": ["no contact", "失联"],
	"unknown": ["no contact yet", "尚无消息"],
	"inferred": ["seen by the others", "由其他成员所见"],
	"committed-to": ["committed to {0}", "已提交到 {0}"],
	"member-says": ["{0}: {1}, term {2}. Log up to {3}, committed up to {4}, applied up to {5}.", "{0}：{1}，任期 {2}。日志到 {3}，已提交到 {4}，已应用到 {5}。"],
	"last-entry": ["Last entry: {0}.", "最后一项：{0}。"],

	"deletes": ["del {0}", "删除 {0}"],
	"does-txn": ["transaction", "事务"],
	"does-lease": ["lease", "租约"],
	"does-compact": ["compaction", "压缩"],
	"does-member": ["member", "成员"],
	"does-cluster": ["cluster", "集群"],
	"does-users": ["users", "用户"],
	"does-alarm": ["alarm", "警报"],
	"bytes": ["{0} bytes", "{0} 字节"],

	"missing-clock": ["There is no leader, but nobody asks for votes: the timer does not run, or nothing happens when it expires.",
		"没有领导者，却无人请求投票：计时器没有走，或到时后什么也没发生。"],
	"missing-request": ["{0} would get the votes, but does not ask for them.", "{0} 能得到选票，却没有请求。"],
	"missing-candidate": ["{0} asks for votes, but has not become a candidate.", "{0} 请求投票，却没有成为候选人。"],
	"missing-grant": ["{0} asks for votes, and nobody answers.", "{0} 请求投票，却无人应答。"],
	"missing-win": ["{0} has the votes it needs, and still does not lead.", "{0} 已得到所需选票，却仍未成为领导者。"],
	"missing-send": ["{0} has new entries, and does not send them.", "{0} 有新的日志条目，却没有发送。"],
	"missing-follow": ["{0} sends entries, but nobody accepts them.", "{0} 发送了日志条目，却没有成员接受。"],
	"missing-commit": ["{0} knows that the others have the entries, and does not commit them.", "{0} 知道其他成员已有这些日志条目，却没有提交。"],
	"missing-step": ["That is the job of {0} in raft/raft.c.", "这由 raft/raft.c 中的 {0} 负责。"],
	"missing-steps": ["That is the job of {0} or {1} in raft/raft.c.", "这由 raft/raft.c 中的 {0} 或 {1} 负责。"],
	"missing-empty": ["Still empty: {0}.", "仍为空白：{0}。"],
	"missing-tool": ["./raftLab_test.sh tells you more.", "./raftLab_test.sh 会告诉你更多。"],

	"users": ["Authentication is on", "已启用身份认证"],
	"users-why": ["Only a user with the role root may watch.", "只有具有 root 角色的用户可以观看。"],
	"user": ["User", "用户"],
	"password": ["Password", "密码"],
	"sign-in": ["Watch", "观看"],
	"sign-in-failed": ["Sign-in failed: {0}", "登录失败：{0}"],
});

// Returns a text in which the members' names are highlighted elements.
export function sayWith(key, ...values) {
	const marks = values.map((value, i) => (value instanceof Node || Array.isArray(value) ? `\u0001${i}\u0001` : value));
	return say(key, ...marks).split("\u0001").map((part, i) => (i % 2 ? values[Number(part)] : part)).flat();
}

export function nameOf(member) {
	return member.name || member.id.slice(0, 4);
}

export function named(member) {
	return el("b", { class: "name" }, nameOf(member));
}

// Lists the members' names without a final "and", which differs between languages.
export function namedAll(members) {
	return members.flatMap((m, i) => (i ? [", ", named(m)] : [named(m)]));
}

// Links to the members' own pages.
export function linksTo(members) {
	const link = (member, url) => el("a", { href: `${url}/lab` }, nameOf(member));
	const links = members.flatMap((member) => member.urls.map((url) => link(member, url)));
	return links.flatMap((one, i) => (i ? [", ", one] : [one]));
}
