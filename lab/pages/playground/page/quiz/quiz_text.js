// SPDX-License-Identifier: Apache-2.0
// Puts a question into the lab's words. The pool has the names of the paper's figure 2, as the exam
// sheets need them.
import { languageName, say } from "../../../parts/words.js";

// Replacements, in order. In a message, @ stands for its receiver.
const LAB_WORDS = {
	en: [
		[
			/RequestVote from node (\d): term (\d+), lastLogIndex (\d+), lastLogTerm (\d+)/,
			"$1 → @: Vote for me in term $2? My log ends at index $3, term $4",
		],
		[
			/AppendEntries from node (\d): term (\d+), prevLogIndex (\d+), prevLogTerm (\d+), entries (\[.*?\])/,
			"$1 → @ in term $2: Append $5 after index $3, term $4",
		],
		[
			/InstallSnapshot from node (\d): term (\d+), lastIncludedIndex (\d+), lastIncludedTerm (\d+)/,
			"$1 → @ in term $2: Take my snapshot. It ends at index $3, term $4",
		],
		[/(?<=→.*), leaderCommit/, ". My commit index is"],
		[/(?<=^\(\d\) )Node (\d) replies: term (\d+),/, "$1 → @ in term $2:"],
		[/(?<=→.*)success through index/, "Got it, up to index"],
		[/(?<=→.*)failure at prevLogIndex (\d+)/, "My log does not match at index $1"],
		[/(?<=→.*)vote granted/, "Yes, you have my vote"],
		[/(?<=→.*)vote refused/, "No"],
		[/were a success through index/, "were “Got it”, up to index"],
		[
			/All nodes use C_old,new throughout: C_old=\{(.*?)\}, C_new=\{(.*?)\}/,
			"All nodes stay in the joint configuration of old voters $1 and new voters $2",
		],
		[/C_(old|new)/g, "the $1 group"],
		[/non-voting member/, "learner"],
		[/votedFor (?=node \d|nobody)/g, "voted for "],
		[/(?<=’s |'s )votedFor/g, "vote"],
		[/votedFor/g, "the vote"],
		[/(?<=request's )leaderCommit/g, "commit index"],
		[/leaderCommit(?= in \()/g, "the commit index"],
		[/leaderCommit/g, "the leader's commit index"],
		[/(?<=so |lower |change )(commit|match)Index/g, "the $1 index"],
		[/(commit|match)Index/g, "$1 index"],
		[/lastLog(Index|Term)/g, (_, field) => `the last ${field.toLowerCase()}`],
		[
			/prevLogIndex (\d+), prevLogTerm (\d+), entries (\[.*?\])/g,
			"append $3 after index $1, term $2",
		],
		[/prevLog(Index|Term)/g, (_, field) => `the previous entry's ${field.toLowerCase()}`],
		[/RequestVote/g, "vote request"],
		[/AppendEntries/g, "a MsgApp"],
		[/(?<=^|[.?] )(the|match) (?=.*\.$)/g, (word) => word[0].toUpperCase() + word.slice(1)],
	],
	zh: [
		[
			/节点 (\d) 发来 RequestVote：任期 (\d+)，lastLogIndex (\d+)，lastLogTerm (\d+)/,
			"$1 → @：任期 $2 投我吗？我的日志止于索引 $3（任期 $4）",
		],
		[
			/节点 (\d) 发来 AppendEntries：任期 (\d+)，prevLogIndex (\d+)，prevLogTerm (\d+)，entries (\[.*?\])/,
			"$1 → @，任期 $2：在索引 $3（任期 $4）之后追加 $5",
		],
		[
			/节点 (\d) 发来 InstallSnapshot：任期 (\d+)，lastIncludedIndex (\d+)，lastIncludedTerm (\d+)/,
			"$1 → @，任期 $2：请安装快照，它止于索引 $3（任期 $4）",
		],
		[/(?<=→.*)，leaderCommit/, "。我的提交索引是"],
		[/(?<=^\(\d\) )节点 (\d) 响应：任期 (\d+)，/, "$1 → @，任期 $2："],
		[/(?<=→.*)在 prevLogIndex (\d+) 处失败/, "我的日志在索引 $1 处不匹配"],
		[/ ?C_old,new：C_old=\{(.*?)\}，C_new=\{(.*?)\}/, "：旧成员 $1，新成员 $2"],
		[/ ?C_old ?/g, "旧成员"],
		[/ ?C_new ?/g, "新成员"],
		[/没有投票权的成员/, " learner"],
		[/votedFor 为空/g, "没有投票"],
		[/votedFor 为/g, "投票给了"],
		[
			/prevLogIndex (\d+)，prevLogTerm (\d+)，entries (\[.*?\])/g,
			"在索引 $1（任期 $2）之后追加 $3",
		],
		[/(?<=\) 中的) leaderCommit /, "提交索引"],
		...Object.entries({
			votedFor: "投票",
			leaderCommit: "领导者的提交索引",
			commitIndex: "提交索引",
			matchIndex: "匹配索引",
			lastLogIndex: "末尾索引",
			lastLogTerm: "末尾任期",
			prevLogIndex: "前一条目的索引",
			prevLogTerm: "前一条目的任期",
			RequestVote: "投票请求",
		}).map(([name, word]) => [new RegExp(` ?${name}(?: (?!\\d))?`, "g"), word]),
		[/AppendEntries/g, "MsgApp"],
	],
};

// The sentences about the number of nodes and about the role and term of one. On a slide, the
// picture replaces them.
const PICTURED = {
	en: [
		[/^\d nodes\. /, ""],
		[
			/Node (\d) is [a-z ]+ in term \d+\. No node has a higher term/,
			"No node has a higher term than node $1",
		],
		[/(?<=Node \d) is [a-z ]+ in term \d+:/, " has"],
		[/Node \d is [a-z ]+ in term \d+\. ?/, ""],
	],
	zh: [
		[/^共 \d 个节点。/, ""],
		[/(节点 \d) 是任期 \d+ 的...。没有节点的任期比它高/, "没有节点的任期比$1 高"],
		[/(?<=节点 \d) 是任期 \d+ 的...，/, "："],
		[/节点 \d 是任期 \d+ 的...。/, ""],
	],
};

// The conventions of the pool, by their first words, and the keys of their short forms. The table
// has its own caption.
const CONVENTIONS = {
	"Nodes follow": "",
	"Tables and": "",
	"Reads are": "ask-reads",
	"If a write": "ask-writes",
};

// A numbered event that is a single message. The groups are its number and its sender.
const MESSAGE_EVENT = /^\((\d)\) (?:\w+ from node|Node(?= \d (?:replies|acknowledges))) (\d)/;

function rewritten(text, rules) {
	let result = text;
	for (const [pattern, replacement] of rules[languageName()]) {
		result = result.replace(pattern, replacement);
	}
	return result;
}

const isEvent = ({ en }) => /^\(\d\)/.test(en);

// The id of the node that a question describes, or NaN.
export const subjectOf = ({ situation }) =>
	Number(/Node (\d) is [a-z ]+ in term/.exec(situation[0].en)?.[1]);

// The id of the node that is cut off from the beginning, or NaN.
export const isolatedOf = ({ situation }) =>
	Number(/Node (\d) is cut off from all/.exec(situation[0].en)?.[1]);

// A text of the question, in the page's language.
export const labText = (question, words) =>
	rewritten(words[languageName()], LAB_WORDS).replace("→ @", `→ ${subjectOf(question)}`);

// The numbered events that are single messages to the subject: [{ number, from }].
export function messagesOf({ situation }) {
	return situation.flatMap(({ en }) => {
		const [, number, from] = MESSAGE_EVENT.exec(en) ?? [];
		return number ? [{ number, from: Number(from) }] : [];
	});
}

// A convention in its short form, if it has one, or "" if the page leaves it out.
function conventionText(question, words) {
	for (const [start, key] of Object.entries(CONVENTIONS)) {
		if (words.en.startsWith(start)) return key ? say(key) : "";
	}
	return labText(question, words);
}

// The situation: { facts, pictured, events, notes }. pictured has only the facts that the picture
// does not show.
export function situationText(question) {
	const { situation, conventions } = question;
	const inLabWords = (words) => labText(question, words);
	const sentences = situation.filter((words) => !isEvent(words));
	const facts = sentences.map(inLabWords).join(" ");
	const notes = conventions.map((words) => conventionText(question, words));
	return {
		facts,
		pictured: rewritten(facts, PICTURED),
		events: situation.filter(isEvent).map(inLabWords),
		notes: notes.filter(Boolean),
	};
}
