// SPDX-License-Identifier: Apache-2.0
// The glossary of the page for beginners, in English and Chinese. Each item has the spellings of a word, its name
// first, and its meaning. A phrase comes before the words that it contains.

export const GLOSSARY = [
	[["Hard state", "持久状态"], ["The state that a node writes to disk before it answers, because it must never forget it: its term and its vote. etcd saves the commit index with them.",
		"节点绝不能忘记、回答之前必须先写入磁盘的状态：它的任期和投票。etcd 把提交索引也一并保存。"]],
	[["commit index", "提交索引"], ["All log entries up to this index are committed.", "到这个索引为止的日志条目都已提交。"]],
	[["committed|commits|commit", "提交"], ["An entry is committed when the leader that created it has stored it on more than half of the nodes, in the same term. All entries before it are then committed, too, and none can get lost. Only then does the client learn that its write is done.",
		"创建日志条目的领导者在同一任期内把它存到过半数的节点上，它就提交了。它之前的条目也随之提交，都不会再丢失。这时客户端才得知写入完成。"]],
	[["quorum|majority|more than half", "多数派|过半数"], ["More than half of the voters. Two such groups always share a node, so one group can’t decide anything without a node of the other.",
		"过半数有投票权的节点。任意两组这样的节点总有共同的节点，所以一组节点作任何决定，都有另一组的节点参与。"]],
	[["term|terms", "任期"], ["The number of an election. Each new election has a higher number. So a node can recognise old messages, and refuses those of a lower term.",
		"选举的编号，一次比一次高。节点由此认出旧消息，并拒绝任期较低的消息。"]],
	[["leader|leaders", "领导者|leader"], ["The node through which all writes go. It tells the others what is in the log.", "所有写入都要经过的节点。它告诉其他节点日志里有什么。"]],
	[["pre-candidate", "预候选人|pre-candidate"], ["A node that asks who would vote for it, before it starts a new term.", "开启新任期之前，先询问谁会投票给自己的节点。"]],
	[["candidate|candidates", "候选人|candidate"], ["A node that wants to lead, and asks the others for their votes.", "想成为领导者、正在请求其他节点投票的节点。"]],
	[["follower|followers", "跟随者|follower"], ["A node that accepts entries from the leader, and votes if a candidate asks.", "接受领导者的日志条目，并在候选人请求时投票的节点。"]],
	[["learner|learners", "learner"], ["A node that receives all data, but has no vote.", "接收全部数据，但没有投票权的节点。"]],
	[["heartbeat|heartbeats", "心跳"], ["A short message by which the leader shows that it is alive. It restarts the election timer of the receiver.", "领导者用来表明自己仍在运行的短消息。它会重置接收者的选举计时器。"]],
	[["snapshot|snapshots", "快照"], ["The data up to some entry. A snapshot replaces the log up to there, so that part of the log can be deleted.", "到某个日志条目为止的数据。快照代替此前的日志，所以那部分日志可以删除。"]],
	[["entry|entries", "日志条目|日志项"], ["One record in the log: a write, a change of the members, or the empty entry with which each leader begins.", "日志中的一条记录：一次写入、一次成员变更，或每个领导者上任时写下的空条目。"]],
	[["log|logs", "日志"], ["The sequence of all changes. Each node has a log, and Raft makes all logs the same. At first, this page shows only the writes of clients. “Details” shows etcd’s logs, which have more: they begin with the cluster’s members, and each new leader adds an empty entry, so that it can commit older ones.", "按顺序排列的全部变更。每个节点都有一份日志，Raft 使它们保持一致。本页起初只显示客户端的写入。“详情”显示 etcd 的日志，其中还有别的内容：开头记录集群的成员；每个新领导者还会追加一个空条目，以便提交更早的条目。"]],
	[["pre-vote", "pre-vote"], ["Before a node starts a new term, it asks whether it could win. So a node that was cut off does not disturb the others when it returns.",
		"节点开启新任期之前，先询问自己能否获胜。这样，被隔离过的节点回来时不会干扰其他节点。"]],
	[["check-quorum", "check-quorum"], ["A leader steps down if it has not heard from a majority of the nodes for a while.", "领导者如果一段时间内没有收到过半数节点的消息，就会退位。"]],
	[["vote|votes", "选票|投票"], ["Each node has one vote in each term. A candidate that gets more than half of all votes becomes the leader.", "每个节点在每个任期有一票。得到过半数选票的候选人成为领导者。"]],
	[["panic|panics", "panic"], ["raft has found an impossible state, and stops at once to avoid damage.", "raft 发现了不可能出现的状态，立即停止，以免造成损害。"]],
	[["invariant", "不变量"], ["A condition that must be true at all times.", "任何时候都必须成立的条件。"]],
	[["Ready", "Ready"], ["The work that raft gives to the program around it: entries to write to disk, messages to send, and entries to apply.",
		"raft 交给外围程序的工作：要写入磁盘的日志条目、要发送的消息，以及要应用的日志条目。"]],
	[["applied|applies|apply", "应用"], ["To apply a committed entry is to make its change to the data.", "应用已提交的日志条目，就是对数据执行其中的变更。"]],
	[["index", "索引"], ["The position of an entry in the log.", "日志条目在日志中的位置。"]],
	[["tick|ticks", "时刻"], ["The unit of time here: one step of a node’s clock.", "这里的时间单位：节点的时钟走一格。"]],
];

// The meaning of each type of message. The page puts sender and receiver in front of it, if they are known.
export const MESSAGES = {
	MsgVote: ["Will you vote for me?", "你投票给我吗？"],
	MsgVoteResp: ["Yes, I vote for you; or: no.", "好，我投给你；或者：不。"],
	MsgPreVote: ["Would you vote for me, if I asked?", "如果我请求投票，你会投给我吗？"],
	MsgPreVoteResp: ["Yes, I would; or: no.", "会；或者：不会。"],
	MsgApp: ["Append these entries to your log. Here is my commit index, too.", "把这些日志条目追加到你的日志里。同时附上我的提交索引。"],
	MsgAppResp: ["I have appended them; or: I lack entries before them.", "我已追加；或者：我缺少它们之前的日志条目。"],
	MsgHeartbeat: ["I am the leader, and I am alive.", "我是领导者，我仍在运行。"],
	MsgHeartbeatResp: ["I have received your heartbeat.", "我收到了你的心跳。"],
	MsgSnap: ["You are too far behind. Here is all the data at once.", "你落后太多了。这是全部数据。"],
	MsgTimeoutNow: ["Start an election now: you should be the next leader.", "马上发起选举：下一任领导者应该是你。"],
	MsgProp: ["A client wants to write this. You are the leader, so append it.", "有客户端要写入这个。你是领导者，请追加它。"],
	MsgReadIndex: ["Up to which index must I apply before I answer a read?", "我要应用到哪个索引，才能回答读请求？"],
	MsgReadIndexResp: ["Up to this index.", "到这个索引为止。"],
	MsgTransferLeader: ["Make this node the leader.", "让这个节点成为领导者。"],
};
