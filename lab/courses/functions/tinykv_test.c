/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tests of this course, under their names in TinyKV. Both sets derive from etcd's tests, and
 * most of those are already in raft/test/. Such a test is run from there as a test of the lab
 * (labkit.h): first with the reference, then with the student's functions. tinykv.md lists the
 * differences from TinyKV.
 */
#include "lab/labkit/labkit.h"
#include "raft/test/raft_testing.h"

/* NAMED is the test `as` of raft/test/ by another name, with a sentence on what happens in it. */
#define NAMED(name_, as, en, zh)                                                                   \
	LAB_TEST(name_)                                                                            \
	{                                                                                          \
		begin(SAY(en, zh));                                                                \
		runner_find(#as)->fn();                                                            \
	}

static const char *told;

/* A row of a table: the last one before a failure is the one that fails. */
static void on_case(const char *text)
{
	lab_about(lab_say("%s (%s)", told, text));
}

static void begin(const char *about)
{
	told = about;
	raft_testing_on_case = on_case;
	raft_testing_logger.level = lab_traced() ? RAFT_LOG_DEBUG : RAFT_LOG_NONE;
	lab_about(about);
}

/* --- 2AA: elections ------------------------------------------------------------------------- */

NAMED(TestLeaderElection2AA, leader_election,
	"Node 1 campaigns, in clusters in which more and more nodes are dead.",
	"节点 1 发起选举；各个集群里失效的节点越来越多。")
NAMED(TestLeaderCycle2AA, leader_cycle,
	"Nodes 1, 2 and 3 campaign one after the other; each becomes the only leader.",
	"节点 1、2、3 依次发起选举；每一个都成为唯一的领导者。")
NAMED(TestVoteFromAnyState2AA, vote_from_any_state,
	"A node of each role is asked for its vote in a later term: it grants it, and follows.",
	"各种角色的节点都在更高的任期被请求投票：它投赞成票，并成为跟随者。")
NAMED(TestSingleNodeCandidate2AA, single_node_candidate,
	"The only node of a cluster campaigns, and leads at once.",
	"集群里唯一的节点发起选举，立即成为领导者。")
NAMED(TestCandidateResetTermMessageType_MsgHeartbeat2AA, candidate_reset_term_msg_heartbeat,
	"Node 3 was cut off and has become a candidate; then it receives the leader's heartbeat.",
	"节点 3 曾被隔离，成了候选人；随后它收到领导者的心跳。")
NAMED(TestCandidateResetTermMessageType_MsgAppend2AA, candidate_reset_term_msg_app,
	"Node 3 was cut off and has become a candidate; then entries of the leader reach it.",
	"节点 3 曾被隔离，成了候选人；随后它收到领导者的日志条目。")
NAMED(TestDisruptiveFollower2AA, disruptive_follower,
	"Node 3 times out while a heartbeat is late. Its higher term deposes the leader.",
	"心跳迟到，节点 3 超时；它更高的任期使领导者下台。")
NAMED(TestRecvMessageType_MsgBeat2AA, recv_msg_beat,
	"A node of each role gets a MsgBeat; only a leader sends heartbeats.",
	"各种角色的节点都收到 MsgBeat；只有领导者由此发出心跳。")
NAMED(TestCampaignWhileLeader2AA, campaign_while_leader,
	"A leader is told to campaign, and stays the leader of the same term.",
	"领导者被要求发起选举；它保持原样，任期不变。")

LAB_TEST(TestSplitVote2AA)
{
	struct network *nt = new_network(NULL, NULL, NULL);
	struct raft *n1 = nt->peers[1], *n2 = nt->peers[2], *n3 = nt->peers[3];

	begin(SAY(
		"Nodes 2 and 3 campaign at the same time and split the votes; in the next round node 3 "
		"comes first.",
		"节点 2 和 3 同时发起选举，选票被瓜分；下一轮节点 3 先行一步。"));
	for (raft_id id = 1; id <= 3; id++)
		raft_become_follower(nt->peers[id], 1, RAFT_NONE);
	network_send(nt, msg_hup(1));
	EXPECT_EQ(RAFT_STATE_LEADER, n1->state);
	network_isolate(nt, 1);

	struct raft_message both[] = {msg_hup(2), msg_hup(3)};
	network_send_all(nt, both, 2);
	EXPECT_EQ(3, n2->term);
	EXPECT_EQ(3, n3->term);
	EXPECT_EQ(RAFT_STATE_CANDIDATE, n2->state);
	EXPECT_EQ(RAFT_STATE_CANDIDATE, n3->state);

	network_send(nt, msg_hup(3));
	EXPECT_EQ(4, n2->term);
	EXPECT_EQ(4, n3->term);
	EXPECT_EQ(RAFT_STATE_FOLLOWER, n2->state);
	EXPECT_EQ(RAFT_STATE_LEADER, n3->state);
}

NAMED(TestFollowerUpdateTermFromMessage2AA, follower_update_term_from_message,
	"A follower in term 1 gets a message of term 2.", "任期 1 的跟随者收到任期 2 的消息。")
NAMED(TestCandidateUpdateTermFromMessage2AA, candidate_update_term_from_message,
	"A candidate in term 1 gets a message of term 2.", "任期 1 的候选人收到任期 2 的消息。")
NAMED(TestLeaderUpdateTermFromMessage2AA, leader_update_term_from_message,
	"The leader of term 1 gets a message of term 2.", "任期 1 的领导者收到任期 2 的消息。")
NAMED(TestStartAsFollower2AA, start_as_follower, "A node starts.", "一个节点启动。")
NAMED(TestLeaderBcastBeat2AA, leader_bcast_beat,
	"The leader's heartbeat timeout is over: each of the others gets a plain heartbeat.",
	"领导者的心跳超时到了：其他每个节点都得到一个普通的心跳。")
NAMED(TestFollowerStartElection2AA, follower_start_election,
	"A follower receives no message for an election timeout.",
	"跟随者在整个选举超时里没有收到消息。")
NAMED(TestCandidateStartNewElection2AA, candidate_start_new_election,
	"A candidate gets no answer for an election timeout.",
	"候选人在整个选举超时里没有得到回答。")
NAMED(TestLeaderElectionInOneRoundRPC2AA, leader_election_in_one_round_rpc,
	"Node 1 asks for votes; some nodes grant them, some refuse, and some don't respond.",
	"节点 1 请求投票；有的赞成，有的反对，有的没有回答。")
NAMED(TestFollowerVote2AA, follower_vote,
	"A follower that has voted, or not, is asked for its vote in the same term.",
	"已经投过票或还没有投票的跟随者，在同一任期里被请求投票。")
NAMED(TestCandidateFallback2AA, candidate_fallback,
	"A candidate gets entries from the leader of its term, or of a later one.",
	"候选人收到本任期或更高任期的领导者发来的日志条目。")
NAMED(TestFollowerElectionTimeoutRandomized2AA, follower_election_timeout_randomized,
	"A follower times out hundreds of times: every timeout from 11 to 19 ticks must occur.",
	"跟随者超时几百次：11 到 19 个 tick 中的每一种都会出现。")
NAMED(TestCandidateElectionTimeoutRandomized2AA, candidate_election_timeout_randomized,
	"A candidate times out hundreds of times: every timeout from 11 to 19 ticks must occur.",
	"候选人超时几百次：11 到 19 个 tick 中的每一种都会出现。")
NAMED(TestFollowersElectionTimeoutNonconflict2AA, followers_election_timeout_nonconflict,
	"Five followers wait for their timeouts, a thousand times; two rarely time out together.",
	"五个跟随者等待超时，重复一千次；两个同时超时的情况应当很少。")
NAMED(TestCandidatesElectionTimeoutNonconflict2AA, candidates_election_timeout_nonconflict,
	"Five candidates wait for their timeouts, a thousand times; two rarely time out together.",
	"五个候选人等待超时，重复一千次；两个同时超时的情况应当很少。")

/* --- 2AB: replication ------------------------------------------------------------------------ */

NAMED(TestProgressLeader2AB, progress_leader,
	"The leader appends entries, and knows at once how far its own log goes.",
	"领导者写入日志条目，并且立即知道自己的日志到哪里。")
NAMED(TestLeaderElectionOverwriteNewerLogs2AB, leader_election_overwrite_newer_logs,
	"Node 1 wins although node 3 has an entry of a later term, which was never committed.",
	"节点 3 有一个任期更高、但从未提交的日志条目；节点 1 仍然当选。")
NAMED(TestLogReplication2AB, log_replication,
	"Entries are proposed, also after a change of the leader; all three nodes commit them.",
	"提议日志条目，其间换过一次领导者；三个节点都提交它们。")
NAMED(TestSingleNodeCommit2AB, single_node_commit, "The only node of a cluster commits alone.",
	"集群里唯一的节点独自提交。")
NAMED(TestCommitWithoutNewTermEntry2AB, commit_without_new_term_entry,
	"A leader that reaches one of four others proposes twice; then node 2 is elected.",
	"领导者只能联系到其他四个节点中的一个，它提议两次；随后节点 2 当选。")

LAB_TEST(TestCommitWithHeartbeat2AB)
{
	struct network *nt = new_network(NULL, NULL, NULL, NULL, NULL);
	const struct raft *n5 = nt->peers[5];

	begin(SAY(
		"Node 5 was cut off while two entries were committed; then a heartbeat reaches it.",
		"节点 5 被隔离时提交了两个日志条目；随后一个心跳到达它。"));
	network_send(nt, msg_hup(1));
	network_isolate(nt, 5);
	network_send(nt, msg_prop(1, "some data"));
	network_send(nt, msg_prop(1, "some data"));
	EXPECT_EQ(1, n5->raft_log.committed);

	network_recover(nt);
	network_send(nt, msg_beat(1));
	EXPECT_EQ(3, n5->raft_log.committed);
}

NAMED(TestDuelingCandidates2AB, dueling_candidates,
	"Node 3 could not reach the leader and campaigns in a later term, with a shorter log.",
	"节点 3 联系不到领导者，在更高的任期发起选举，而它的日志更短。")
NAMED(TestCandidateConcede2AB, candidate_concede,
	"Node 1 was a candidate while it was cut off; then it accepts the leader's log.",
	"节点 1 被隔离时是候选人；随后它接受领导者的日志。")
NAMED(TestOldMessages2AB, old_messages, "Entries from a former leader arrive late.",
	"早已下台的领导者发来的日志条目迟到了。")
NAMED(TestProposal2AB, proposal,
	"An entry is proposed, in clusters in which more and more nodes are dead.",
	"提议一个日志条目；各个集群里失效的节点越来越多。")
NAMED(TestHandleMessageType_MsgAppend2AB, handle_msg_app,
	"A follower whose log is 1/1 2/2 (term/index) gets matching and mismatching entries.",
	"跟随者的日志是 1/1 2/2（任期/索引）；它收到的日志条目有的接得上，有的接不上。")
NAMED(TestRecvMessageType_MsgRequestVote2AB, recv_msg_vote,
	"A node with two entries of term 2 is asked for its vote by nodes with all kinds of logs.",
	"有两个任期 2 日志条目的节点，被日志各不相同的节点请求投票。")
NAMED(TestAllServerStepdown2AB, all_server_stepdown,
	"A node of each role gets a vote request, then an append, of term 3.",
	"各种角色的节点先后收到任期 3 的投票请求和日志条目。")

/* A leader that was cut off has entries of its own: a heartbeat must not commit them. */
static void heartbeat_after(int lost, int committed)
{
	struct network *nt = new_network(NULL, NULL, NULL);
	struct raft *n1 = nt->peers[1], *n2 = nt->peers[2], *n3 = nt->peers[3];
	raft_index want = 2 + (raft_index)committed; /* each leader begins with an entry */

	TEST_CASE("%d lost, %d committed", lost, committed);
	network_send(nt, msg_hup(1));
	network_isolate(nt, 1);
	for (int i = 0; i < lost; i++)
		network_send(nt, msg_prop(1, NULL));
	EXPECT_EQ(1, n1->raft_log.committed);

	network_send(nt, msg_hup(2));
	for (int i = 0; i < committed; i++)
		network_send(nt, msg_prop(2, NULL));
	EXPECT_EQ(want, n2->raft_log.committed);
	EXPECT_EQ(want, n3->raft_log.committed);

	network_recover(nt);
	network_ignore(nt, MSG_APP);
	network_send(nt, msg_beat(2));
	EXPECT_EQ(1, n1->raft_log.committed);
}

LAB_TEST(TestHeartbeatUpdateCommit2AB)
{
	begin(SAY(
		"Node 1, a deposed leader, has entries that were never committed; the new leader's "
		"heartbeat reaches it, its entries do not.",
		"已下台的领导者节点 1 有一些从未提交的日志条目；新领导者的心跳到达了它，日志条目没有。"));
	heartbeat_after(1, 1);
	heartbeat_after(5, 3);
	heartbeat_after(5, 10);
}

NAMED(TestLeaderIncreaseNext2AB, leader_increase_next,
	"The leader has sent an entry, and knows which one follower 2 needs next.",
	"领导者发出了一个日志条目，知道跟随者 2 接下来需要哪一个。")
NAMED(TestLeaderStartReplication2AB, leader_start_replication,
	"An entry is proposed to the leader, which appends and sends it, and has not committed it yet.",
	"向领导者提议一个日志条目；它写入并发出，但还没有提交。")
NAMED(TestLeaderCommitEntry2AB, leader_commit_entry,
	"Both followers acknowledge an entry; the leader commits it, and tells them.",
	"两个跟随者都确认了一个日志条目；领导者提交它，并告诉大家。")
NAMED(TestLeaderAcknowledgeCommit2AB, leader_acknowledge_commit,
	"More and more followers acknowledge a new entry: a majority commits it.",
	"确认一个新日志条目的跟随者越来越多：过半数确认即提交。")
NAMED(TestLeaderCommitPrecedingEntries2AB, leader_commit_preceding_entries,
	"A new leader has entries of earlier terms, and commits them with its own.",
	"新领导者有更早任期的日志条目，随自己的日志条目一起提交。")
NAMED(TestFollowerCommitEntry2AB, follower_commit_entry,
	"A follower gets entries and the leader's commit index, and delivers the committed entries.",
	"跟随者收到日志条目和领导者的提交索引，交出可以应用的部分。")
NAMED(TestFollowerCheckMessageType_MsgAppend2AB, follower_check_msg_app,
	"A follower compares the entry before the new ones with its own log.",
	"跟随者把新日志条目的前一项与自己的日志比较。")
NAMED(TestFollowerAppendEntries2AB, follower_append_entries,
	"A follower whose log is 1/1 2/2 (term/index) gets entries that conflict with it, or that it already has.",
	"跟随者的日志是 1/1 2/2（任期/索引）；它收到的日志条目有的与之冲突，有的它已经有了。")
NAMED(TestLeaderSyncFollowerLog2AB, leader_sync_follower_log,
	"Figure 7 of the paper: the leader of term 8 brings six different logs in line with its own.",
	"论文图 7：任期 8 的领导者使六种不同的日志与自己一致。")
NAMED(TestVoteRequest2AB, vote_request,
	"A candidate with a log asks for votes, and sends the term and index of its last entry.",
	"有日志的候选人请求投票，并说明自己的日志止于哪一项。")
NAMED(TestVoter2AB, voter,
	"A node is asked for its vote by nodes whose logs are older, equal or newer.",
	"请求投票的节点，日志有的较旧，有的相同，有的较新。")
NAMED(TestLeaderOnlyCommitsLogFromCurrentTerm2AB, leader_only_commits_log_from_current_term,
	"A majority has entries of terms 1 and 2; the leader is in term 3 (figure 8 of the paper).",
	"过半数的节点有任期 1 和 2 的日志条目；领导者处在任期 3（论文图 8）。")

/* --- 2AC: RawNode ---------------------------------------------------------------------------- */

NAMED(TestRawNodeStart2AC, rawnode_start,
	"A RawNode of a cluster of one starts, campaigns, and commits an entry.",
	"单节点集群的 RawNode 启动、当选，并提交一个日志条目。")
NAMED(TestRawNodeRestart2AC, rawnode_restart,
	"A RawNode restarts: the first Ready has the committed entry, and there is no second one.",
	"RawNode 重新启动：第一个 Ready 有已提交的日志条目，此后不再有 Ready。")

/* --- 2C: snapshots --------------------------------------------------------------------------- */

NAMED(TestRestoreSnapshot2C, restore, "A node installs a snapshot that ends at the entry 11/11.",
	"节点接受一个止于日志条目 11/11 的快照。")
NAMED(TestRestoreIgnoreSnapshot2C, restore_ignore_snapshot,
	"A node receives a snapshot that is older than its commit index.",
	"收到的快照比节点已提交的内容更旧。")
NAMED(TestProvideSnap2C, provide_snap,
	"Follower 2 needs an entry that the leader's log no longer has.",
	"跟随者 2 需要的日志条目，领导者的日志里已经没有了。")
NAMED(TestRestoreFromSnapMsg2C, restore_from_snap_msg, "The leader of term 2 sends a snapshot.",
	"任期 2 的领导者发来带快照的消息。")

LAB_TEST(TestRestoreFromSnapWithOverlapingPeersMsg2C)
{
	struct raft_snapshot *s = new_test_snapshot(11, 11, with_peers(2, 3, 4));
	struct raft *sm = new_test_raft(2, 10, 1, new_test_memory_storage(with_peers(1, 2, 3)));

	begin(SAY(
		"Node 2 knows the members 1, 2 and 3; it receives a snapshot with the members 2, 3 and 4.",
		"节点 2 知道的成员是 1、2、3；收到的快照里是 2、3、4。"));
	raft_step_msg(
		sm, MSG(.type = MSG_SNAP, .from = 1, .term = 2, .snapshot = raft_snapshot_ref(s)));
	EXPECT_EQ(1, sm->lead);
	EXPECT_STR_EQ("[2 3 4]", voter_nodes(sm));
	EXPECT(!tracker_get(&sm->trk, 1));
}

NAMED(TestSlowNodeRestore2C, slow_node_restore,
	"Node 3 was cut off for a hundred entries, which the leader has compacted since.",
	"节点 3 被隔离期间错过了一百个日志条目，领导者此后已把它们压缩掉。")
NAMED(TestRawNodeRestartFromSnapshot2C, rawnode_restart_from_snapshot,
	"A RawNode restarts with a snapshot and one entry after it.",
	"RawNode 以一个快照和其后的一个日志条目重新启动。")

/* --- 3A: another leader, other members -------------------------------------------------------- */

NAMED(TestLeaderTransferToUpToDateNode3A, leader_transfer_to_up_to_date_node,
	"Node 1 transfers its leadership to node 2, whose log is complete; then node 2 transfers it back.",
	"节点 1 是领导者，被要求让日志完整的节点 2 来领导；然后再换回来。")
NAMED(TestLeaderTransferToUpToDateNodeFromFollower3A,
	leader_transfer_to_up_to_date_node_from_follower,
	"A request to make node 2 the leader arrives at node 2, which must forward it to the leader.",
	"要让节点 2 来领导，请求却发给了它自己：它必须转发给领导者。")
NAMED(TestLeaderTransferToSlowFollower3A, leader_transfer_to_slow_follower,
	"Node 3 should take over, but lacks an entry.", "要让节点 3 来领导，而它缺一个日志条目。")
/* TinyKV has no such test: one entry is all that its slow follower lacks. */
NAMED(TestLeaderTransferToVerySlowFollower3A, leader_transfer_waits_for_the_whole_log,
	"Node 2 should take over, but lacks two entries, which it acknowledges one by one.",
	"要让节点 2 来领导，而它缺两个日志条目，并且逐个确认。")
NAMED(TestLeaderTransferAfterSnapshot3A, leader_transfer_after_snapshot,
	"Node 3 should take over, but lacks entries that the leader has only in a snapshot.",
	"要让节点 3 来领导，而它缺的日志条目，领导者只在快照里还有。")
NAMED(TestLeaderTransferToSelf3A, leader_transfer_to_self,
	"Node 1 is asked to transfer its leadership to itself.",
	"节点 1 是领导者，被要求让节点 1 来领导。")
NAMED(TestLeaderTransferToNonExistingNode3A, leader_transfer_to_non_existing_node,
	"The leader is asked to transfer its leadership to node 4, which does not exist.",
	"领导者被要求让节点 4 来领导，而没有这个节点。")
NAMED(TestLeaderTransferReceiveHigherTermVote3A, leader_transfer_receive_higher_term_vote,
	"Node 3 should take over, but cannot be reached; meanwhile node 2 is elected.",
	"要让节点 3 来领导，但联系不到它；其间节点 2 当选。")
NAMED(TestLeaderTransferRemoveNode3A, leader_transfer_remove_node,
	"Node 3 should take over, but is removed first.",
	"要让节点 3 来领导，它还没有接手就被移除了。")
NAMED(TestLeaderTransferBack3A, leader_transfer_back,
	"Node 3 should take over, but cannot be reached; then node 1 is asked to stay the leader.",
	"要让节点 3 来领导，但联系不到它；随后又要节点 1 继续领导。")
NAMED(TestLeaderTransferSecondTransferToAnotherNode3A,
	leader_transfer_second_transfer_to_another_node,
	"Node 3 should take over, but cannot be reached; then node 2 should take over.",
	"要让节点 3 来领导，但联系不到它；随后改为节点 2。")
NAMED(TestTransferNonMember3A, transfer_non_member,
	"Node 1, which is no longer a member, is told to take over.",
	"节点 1 已不是成员，却被告知去接任领导者。")
NAMED(TestAddNode3A, add_node, "Node 2 joins a cluster of one.", "节点 2 加入单节点集群。")
NAMED(TestRemoveNode3A, remove_node,
	"One of two nodes is removed; removing the last one, too, must fail.",
	"移除两个节点中的一个；随后要移除最后一个，这是不允许的。")
NAMED(TestCommitAfterRemoveNode3A, commit_after_remove_node,
	"An entry waits for the second of two nodes; then that node is removed.",
	"一个日志条目在等两个节点中的第二个；随后那个节点被移除。")
NAMED(TestRawNodeProposeAndConfChange3A, rawnode_propose_and_conf_change,
	"A RawNode proposes a change of its members and applies it: one at once, or several by way of a "
	"joint configuration.",
	"RawNode 提议一次成员变更并应用它：一次一个，或者经过联合配置一次改几个。")
NAMED(TestRawNodeProposeAddDuplicateNode3A, rawnode_propose_add_duplicate_node,
	"A RawNode adds node 1 twice, then node 2.", "RawNode 两次添加节点 1，然后添加节点 2。")
