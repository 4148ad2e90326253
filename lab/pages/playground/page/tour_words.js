// SPDX-License-Identifier: Apache-2.0
// The texts of the tour, in English and Chinese. Each step has a headline and an explanation. Both are true from the
// step's beginning to its end, which lab/pages/playground/test/tour.mjs checks.
import { learnWords } from "../../parts/words.js";

export const TOUR_WORDS = {
	"tour": ["Raft in two minutes", "两分钟看懂 Raft"],
	"tour-offer": ["How do five computers agree, if any of them can fail?", "五台计算机随时可能坏掉，它们怎样保持一致？"],
	"tour-offer-why": ["The tour shows you step by step, in two minutes. It is for beginners.", "跟着导览一步一步看，两分钟就好，不需要任何基础。"],
	"tour-take": ["Take the tour", "开始导览"],
	"tour-play": ["Just play", "直接玩"],
	"tour-next": ["Next", "下一步"],
	"tour-back": ["Back", "上一步"],
	"tour-leave": ["Leave the tour, and play on from here (Esc)", "离开导览，从这里接着玩 (Esc)"],
	"tour-step": ["Step {0} of {1}", "第 {0} 步，共 {1} 步"],
	"tour-play-on": ["Play on", "接着玩"],
	"tour-mission": ["First mission", "第一个任务"],
	"tour-stuck": ["With this raft.c, the tour ends here", "用这份 raft.c，导览只能到这里"],

	"tour-alone": ["One computer keeps the data", "一台计算机保存数据"],
	"tour-alone-why": ["The coloured cells are its log: the writes of clients, in order.", "彩色方格是它的日志：客户端按顺序写入的内容。"],
	"tour-gone": ["It breaks down: nobody can read or write", "它坏了：谁也无法读写"],
	"tour-gone-why": ["If its disk is broken, too, everything is lost.", "如果磁盘也坏了，一切就都丢了。"],
	"tour-several": ["So we use five computers, all with the same log", "所以用五台，都保存同样的日志"],
	"tour-several-why": ["If one fails, the others still have all data. But who decides what goes into the log, and in which order?", "坏了一台，其他的仍有全部内容。但日志里写什么、按什么顺序，由谁决定？"],
	"tour-clocks": ["One of them has to lead", "需要有一台来当领导者"],
	"tour-clocks-why": ["The ring around each node is its timer. The node whose timer expires first asks for votes.", "每个节点周围的圆环是它的计时器。最先到时的节点请求其他节点投票。"],
	"tour-asks": ["Node {0}’s timer has expired: it asks for votes", "节点 {0} 的计时器到时：它请求投票"],
	"tour-asks-why": ["Each node has one vote, and node {0} has voted for itself. It needs {1} of {2} votes: more than half.", "每个节点有一票，节点 {0} 把自己的投给了自己。它需要 {2} 票中的 {1} 票，即过半数。"],
	"tour-leads": ["More than half voted for node {0}: it leads", "过半数的节点同意了：节点 {0} 成为领导者"],
	"tour-leads-why": ["Each election has a number, the term: this was term {1}. The leader tells the others at once.", "每次选举都有编号，叫任期：这是任期 {1}。领导者马上告诉其他节点。"],
	"tour-beats": ["The leader’s heartbeats prevent new elections", "领导者用心跳阻止新的选举"],
	"tour-beats-why": ["Each heartbeat restarts a timer. If they stop, a node will ask for votes.", "每次心跳都会重置计时器。心跳一停，就会有节点请求投票。"],
	"tour-write": ["A client writes a=1, and the leader sends it to the others", "客户端写入 a=1，领导者把它发给其他节点"],
	"tour-write-why": ["The entry is in the leader’s log. Its dashed frame means that it may still get lost.", "这个日志条目已在领导者的日志里。虚线框表示它还可能丢失。"],
	"tour-copies": ["The others append the entry, and answer", "其他节点追加这个日志条目，并作出回答"],
	"tour-copies-why": ["The leader counts the answers. It waits until more than half have the entry, itself included.", "领导者统计回答，直到得知过半数的节点（包括自己）拥有它。"],
	"tour-committed": ["More than half have the entry: it is committed", "过半数的节点拥有它：它提交了，不会再丢失"],
	"tour-committed-why": ["Its frame is solid now: it can’t get lost. The leader tells the client and the other nodes.", "现在边框是实线：它不会再丢失。领导者通知客户端和其他节点。"],
	"tour-breaks": ["Then the leader, node {0}, breaks down", "这时领导者节点 {0} 坏了"],
	"tour-breaks-why": ["It sends no more heartbeats, so the timers of the others run down.", "它不再发送心跳，所以其他节点的计时器一直在走。"],
	"tour-again": ["Node {0} is the first to ask for votes, in term {3}", "节点 {0} 最先请求投票，在任期 {3}"],
	"tour-again-why": ["It needs {1} votes again, more than half of all {2}. The failed node counts, too.", "它同样需要 {1} 票，即全部 {2} 票的过半数：坏掉的那个也算在内。"],
	"tour-next-leader": ["Node {0} leads now, and it has a=1", "现在节点 {0} 是领导者，它有 a=1"],
	"tour-next-leader-why": ["That is no luck: more than half have each committed entry, and they never vote for a node without it.", "这不是运气：过半数的节点拥有已提交的内容，它们不会投票给缺少它的节点。"],
	"tour-returns": ["Node {0} is back, and does not lead any more", "节点 {0} 回来了，但不再是领导者"],
	"tour-returns-why": ["It learns of term {1}, follows node {2}, and receives the entries that it missed.", "它得知了任期 {1}，跟随节点 {2}，并补上错过的内容。"],
	"tour-yours": ["That is Raft. Now the cluster is yours", "这就是 Raft。现在集群交给你了"],
	"tour-yours-why": ["Stop a node, cut a link, lose a message: will they still agree?", "停掉节点、切断链路、丢掉消息：它们还能保持一致吗？"],
};

learnWords(TOUR_WORDS);
