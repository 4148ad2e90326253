// SPDX-License-Identifier: Apache-2.0
// What the tour says, in English and Chinese. Of each step two texts: what happens, and what there is to know about it. Both are
// true from the step's beginning to its end, which lab/pages/playground/test/tour.mjs checks.
import { learnWords } from "../../parts/words.js";

export const TOUR_WORDS = {
	"tour": ["Raft in two minutes", "两分钟看懂 Raft"],
	"tour-offer": ["How do five computers agree, though any of them may break?", "五台计算机随时可能坏掉，它们怎样保持一致？"],
	"tour-offer-why": ["The tour shows it, step by step, in two minutes. You need to know nothing.", "跟着导览一步一步看，两分钟就好，不需要任何基础。"],
	"tour-take": ["Take the tour", "开始导览"],
	"tour-play": ["Just play", "直接玩"],
	"tour-next": ["Next", "下一步"],
	"tour-back": ["Back", "上一步"],
	"tour-leave": ["Leave the tour, and play on from here (Esc)", "离开导览，从这里接着玩 (Esc)"],
	"tour-step": ["Step {0} of {1}", "第 {0} 步，共 {1} 步"],
	"tour-play-on": ["Play on", "接着玩"],
	"tour-mission": ["First mission", "第一个任务"],
	"tour-stuck": ["The tour goes only as far as this raft.c does", "导览只能走到这个 raft.c 能到的地方"],

	"tour-alone": ["One computer keeps the data", "一台计算机保存数据"],
	"tour-alone-why": ["The coloured cells are its log: what clients have written, in order.", "彩色方格是它的日志：客户端按顺序写入的内容。"],
	"tour-gone": ["It breaks down: nobody can read or write", "它坏了：谁也无法读写"],
	"tour-gone-why": ["If its disk is broken, too, everything is lost.", "如果磁盘也坏了，一切就都丢了。"],
	"tour-several": ["So let there be five, which all keep the same log", "所以用五台，都保存同样的日志"],
	"tour-several-why": ["If one breaks down, the others still have it all. But who says what goes into the log, and in which order?", "坏了一台，其他的仍有全部内容。但日志里写什么、按什么顺序，由谁决定？"],
	"tour-clocks": ["One of them has to lead", "得有一个来领导"],
	"tour-clocks-why": ["The ring around each is its clock. Whose runs out first asks the others for their votes.", "每个节点周围的圆环是它的时钟。谁的先走完，谁就请其他节点投票。"],
	"tour-asks": ["Node {0}’s clock has run out: it asks for votes", "节点 {0} 的时钟走完了：它请求投票"],
	"tour-asks-why": ["Each node has one vote, and node {0} has given its own to itself. It needs {1} of {2}: more than half.", "每个节点有一票，节点 {0} 把自己的投给了自己。它需要 {2} 票中的 {1} 票，即过半数。"],
	"tour-leads": ["More than half have said yes: node {0} leads", "过半数的节点同意了：节点 {0} 成为 leader"],
	"tour-leads-why": ["Each election has a number, the term: this was term {1}. The leader tells the others at once.", "每次选举都有编号，叫任期：这是任期 {1}。leader 马上告诉其他节点。"],
	"tour-beats": ["Its heartbeats keep the others quiet", "它的心跳让其他节点保持安静"],
	"tour-beats-why": ["Each one winds up a clock again. If they stop, somebody will ask for votes.", "每次心跳都重新上满一个时钟。心跳一停，就会有节点请求投票。"],
	"tour-write": ["A client writes a=1, and the leader sends it to the others", "客户端写入 a=1，leader 把它发给其他节点"],
	"tour-write-why": ["It stands in the leader’s log already. The dashed frame says: this may still get lost.", "它已在 leader 的日志里。虚线框表示：它还可能丢失。"],
	"tour-copies": ["The others put it into their logs, and say so", "其他节点把它写进自己的日志，并作出回答"],
	"tour-copies-why": ["The leader counts them. It waits until it knows that more than half have it, itself among them.", "leader 在计数：它要等到得知过半数的节点（包括自己）拥有它。"],
	"tour-committed": ["More than half have it: it is committed, for good", "过半数的节点拥有它：它提交了，不会再丢失"],
	"tour-committed-why": ["Its frame is solid now, and the client hears that it is done. The leader tells the others, too.", "现在边框是实线，客户端也得知已完成。leader 还会告诉其他节点。"],
	"tour-breaks": ["Then the leader, node {0}, breaks down", "这时 leader 节点 {0} 坏了"],
	"tour-breaks-why": ["No heartbeats come any more, and the others’ clocks run down.", "再也没有心跳传来，其他节点的时钟一直在走。"],
	"tour-again": ["Node {0} is the first to ask for votes, in term {3}", "节点 {0} 最先请求投票，在任期 {3}"],
	"tour-again-why": ["It needs {1} votes again, more than half of all {2}: the broken one counts, too.", "它同样需要 {1} 票，即全部 {2} 票的过半数：坏掉的那个也算在内。"],
	"tour-next-leader": ["Node {0} leads now, and a=1 is still there", "现在节点 {0} 领导，而 a=1 仍在"],
	"tour-next-leader-why": ["That was no luck: more than half have what is committed, and they vote for nobody who lacks it.", "这不是运气：过半数的节点拥有已提交的内容，它们不会投票给缺少它的节点。"],
	"tour-returns": ["Node {0} is back, and does not lead any more", "节点 {0} 回来了，但不再是 leader"],
	"tour-returns-why": ["It hears of term {1}, follows node {2}, and gets what it has missed.", "它得知了任期 {1}，跟随节点 {2}，并补上错过的内容。"],
	"tour-yours": ["That is Raft. Now the cluster is yours", "这就是 Raft。现在集群交给你了"],
	"tour-yours-why": ["Stop a node, cut a link, lose a message: will they still agree?", "停掉节点、切断链路、丢掉消息：它们还能保持一致吗？"],
};

learnWords(TOUR_WORDS);
