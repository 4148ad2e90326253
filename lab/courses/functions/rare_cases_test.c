/* SPDX-License-Identifier: Apache-2.0 */
/* Cases that random runs don't reach: a storage that fails, limits, and unusual input. */
#include "lab/labkit/labkit.h"

/* --- a storage that fails --------------------------------------------------------------------- */

static struct raft_storage_ops failing_ops;
static enum raft_error storage_error;

static enum raft_error failing_initial_state(
	struct raft_storage *s, struct raft_hard_state *hs, struct raft_conf_state *cs)
{
	(void)s;
	*hs = (struct raft_hard_state){0};
	*cs = (struct raft_conf_state){0};
	return storage_error;
}

static enum raft_error failing_term(struct raft_storage *s, raft_index i, raft_term *term)
{
	(void)s;
	(void)i;
	*term = 0;
	return storage_error;
}

static enum raft_error failing_snapshot(struct raft_storage *s, struct raft_snapshot **snap)
{
	*snap = raft_snapshot_ref(((struct raft_memory_storage *)s)->snapshot);
	return storage_error;
}

static void state_is_unreadable(void)
{
	struct raft *r = lab_node(1, 3, 1, NULL, 0);
	struct raft_config c = lab_config;
	static struct raft *restarted;

	lab_about(SAY("A node restarts, and its storage's initial_state() returns an error.",
		"节点重新启动，存储的 initial_state() 返回错误。"));
	c.id = r->id;
	c.logger = r->logger;
	c.storage = r->raft_log.storage;
	raft_config_validate(&c);
	failing_ops = *c.storage->ops;
	failing_ops.initial_state = failing_initial_state;
	c.storage->ops = &failing_ops;
	storage_error = RAFT_ERR_MALFORMED;
	LAB_EXPECT(!LAB_TRY(r, "raft_new", restarted = raft_new(&c)) || !restarted,
		SAY("raft_panicf() stops the program", "raft_panicf() 终止程序"),
		SAY("the node starts without its term and vote, so it can vote twice",
			"节点丢了任期和选票却照常启动，因此可能投两次票"));
}

static void term_is_unreadable(void)
{
	struct raft *r = lab_node(1, 3, 1, (raft_term[]){1, 1}, 2);
	struct raft_log *l = &r->raft_log;
	raft_term term;

	failing_ops = *l->storage->ops;
	failing_ops.term = failing_term;
	l->storage->ops = &failing_ops;

	lab_about(SAY("The application compacts an entry just before the log reads its term.",
		"日志正要读取一个条目的任期，应用程序恰好把它压缩掉了。"));
	storage_error = RAFT_ERR_COMPACTED;
	LAB_EXPECT(raft_log_term(l, 1, &term) == RAFT_ERR_COMPACTED,
		SAY("raft_log_term() returns RAFT_ERR_COMPACTED",
			"raft_log_term() 返回 RAFT_ERR_COMPACTED"),
		SAY("it returns something else", "它返回别的值"));

	lab_about(SAY("The storage has an entry, but can't read its term.",
		"存储里有某个条目，却读不出它的任期。"));
	storage_error = RAFT_ERR_MALFORMED;
	LAB_EXPECT(!LAB_TRY(r, "raft_log_term", raft_log_term(l, 1, &term)),
		SAY("storage_failed() stops the program", "storage_failed() 终止程序"),
		SAY("raft_log_term() returns, so its caller sees a conflict, and may delete acknowledged entries",
			"raft_log_term() 返回了，调用者会以为有冲突，可能删除已经确认的条目"));
}

/* --- replication ------------------------------------------------------------------------------ */

/* new_leader returns node 1 of 3, which leads term 1 and has three entries. */
static struct raft *new_leader(const char *about)
{
	struct raft *r = lab_node(1, 3, 1, (raft_term[]){1, 1, 1}, 3);

	lab_be_leader(r);
	lab_about(about);
	return r;
}

static void leader_refuses_a_proposal(void)
{
	struct raft *r = new_leader(SAY("A leader drops a proposal, because it is handing over.",
		"领导者正在移交领导权，所以丢弃了一个提议。"));

	r->lead_transferee = 2;
	LAB_EXPECT(lab_propose(r, 1) == RAFT_ERR_PROPOSAL_DROPPED,
		SAY("raft_step() returns RAFT_ERR_PROPOSAL_DROPPED",
			"raft_step() 返回 RAFT_ERR_PROPOSAL_DROPPED"),
		SAY("it does not, so the client waits for a write that never happens",
			"它没有，于是客户端一直等待一次不会发生的写入"));
}

static void log_begins_after_a_snapshot(void)
{
	struct raft *r;
	struct raft_log l = {0};

	LAB_AS_REFERENCE(r = lab_node(1, 3, 1, (raft_term[]){1, 1, 1}, 3));
	struct raft_storage *storage = r->raft_log.storage;
	lab_about(SAY(
		"A log is loaded from a storage that has entry 3, and is compacted up to entry 2.",
		"从存储加载日志：其中有条目 3，并已压缩到条目 2。"));
	lab_compact((struct raft_memory_storage *)storage, 2, &(struct raft_conf_state){0});
	raft_log_init(&l, storage, r->logger, RAFT_NO_LIMIT);
	LAB_EXPECT(l.committed == 2 && l.applying == 2 && l.applied == 2,
		"committed 2, applying 2, applied 2",
		lab_say("committed %llu, applying %llu, applied %llu", l.committed, l.applying,
			l.applied));
	LAB_EXPECT(l.unstable.offset == 4 && l.unstable.offset_in_progress == 4,
		"unstable.offset 4, unstable.offset_in_progress 4",
		lab_say("unstable.offset %llu, unstable.offset_in_progress %llu", l.unstable.offset,
			l.unstable.offset_in_progress));
}

static void log_is_partly_applied(void)
{
	struct raft_log *l = &lab_node(1, 3, 1, (raft_term[]){1, 1, 1, 1}, 4)->raft_log;
	struct raft_entries next = {0};

	lab_about(SAY(
		"A log has committed 3 of 4 entries. The application is still applying the first.",
		"日志的 4 个条目中已提交 3 个。应用程序还在应用第一个。"));
	l->committed = 3;
	l->applying = 1;
	raft_log_next_committed_ents(l, true, &next);
	LAB_EXPECT(next.len == 2 && next.v[0].index == 2,
		SAY("the next entries to apply are [1/2 1/3]", "接下来要应用的条目是 [1/2 1/3]"),
		lab_entries(next.v, next.len));
}

static void window_is_full_of_bytes(void)
{
	struct raft *r = new_leader(SAY(
		"A leader may have two bytes in flight to node 2, and sends it two entries of one byte.",
		"领导者发往节点 2 的在途数据最多两个字节；它发出两个各一字节的条目。"));
	struct progress *pr = tracker_get(&r->trk, 2);

	pr->inflights.max_bytes = 2;
	lab_propose(r, 2);
	LAB_EXPECT(inflights_full(&pr->inflights),
		SAY("the progress of node 2 counts these bytes, so its inflights are full",
			"节点 2 的 progress 计入这些字节，它的 inflights 因此已满"),
		SAY("they are not full, so nothing limits the data for a slow follower",
			"没有满，于是发给慢跟随者的数据不受限制"));

	lab_about(SAY("The inflights of node 2 are full, and send_if_empty is false.",
		"节点 2 的 inflights 已满，send_if_empty 为 false。"));
	lab_propose(r, 1);
	lab_forget_messages(r);
	pr->msg_app_flow_paused = false;
	raft_maybe_send_append(r, 2, false);
	LAB_EXPECT(lab_count(r, MSG_APP, 2) == 0, SAY("no message", "没有消息"), lab_outbox(r));
}

static void hint_has_no_term(void)
{
	struct raft *r = new_leader(SAY(
		"Node 2 rejects the entries after index 3. Its hint is index 2, with log_term 0.",
		"节点 2 拒绝了索引 3 之后的条目。它的提示是索引 2，log_term 为 0。"));
	struct progress *pr = tracker_get(&r->trk, 2);
	struct raft_message rejection = {.type = MSG_APP_RESP, .from = 2, .to = 1, .term = 1};

	rejection.reject = true;
	rejection.index = 3;
	rejection.reject_hint = 2;
	pr->state = RAFT_PROGRESS_PROBE;
	lab_step(r, rejection);
	const struct raft_message *retry = LAB_SENT(r, MSG_APP, 2);
	LAB_EXPECT(retry->index == 2,
		SAY("the leader sends the entries after index 2", "领导者发送索引 2 之后的条目"),
		lab_message(retry));
}

static void snapshot_is_unreadable(void)
{
	static bool is_sent;
	struct raft *r =
		new_leader(SAY("Node 2 needs a snapshot, and the storage returns an error with it.",
			"节点 2 需要快照，而存储在给出快照时返回了错误。"));
	struct raft_storage *storage = r->raft_log.storage;
	struct progress *pr = tracker_get(&r->trk, 2);
	struct raft_conf_state members;

	tracker_conf_state(&r->trk, &members);
	lab_compact((struct raft_memory_storage *)storage, 2, &members);
	failing_ops = *storage->ops;
	failing_ops.snapshot = failing_snapshot;
	storage->ops = &failing_ops;
	storage_error = RAFT_ERR_MALFORMED;
	bool returns = LAB_TRY(
		r, "raft_maybe_send_snapshot", is_sent = raft_maybe_send_snapshot(r, 2, pr));
	LAB_EXPECT(!returns || !is_sent,
		SAY("the leader refuses or panics", "领导者拒绝或终止程序"),
		SAY("it sends a snapshot that may be damaged", "它发出了可能已损坏的快照"));
}

/* --- members ---------------------------------------------------------------------------------- */

/* propose_change proposes a write, and then a change of members, in one message. */
static void propose_change(struct raft *r)
{
	struct raft_conf_change add = {.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 4};
	struct raft_message change = raft_conf_change_msg(&add);
	struct raft_message both = {.type = MSG_PROP, .from = 1};

	lab_push_letter(&both.entries, 'a');
	raft_entries_push(&both.entries, &change.entries.v[0]);
	lab_step(r, both);
}

static void change_follows_a_write(void)
{
	struct raft *r = new_leader(
		SAY("One proposal has a write (index 4) and a change of members (index 5).",
			"一个提议里有一次写入（索引 4）和一次成员变更（索引 5）。"));

	propose_change(r);
	LAB_EXPECT(r->pending_conf_index == 5,
		SAY("pending_conf_index is 5, so that no second change can overlap this one",
			"pending_conf_index 为 5，这样第二个变更就不会与它重叠"),
		lab_say("pending_conf_index %llu", r->pending_conf_index));

	lab_about(SAY("With disable_conf_change_validation, a second change follows at index 7.",
		"设置了 disable_conf_change_validation，第二个变更紧接着出现在索引 7。"));
	r->disable_conf_change_validation = true;
	propose_change(r);
	LAB_EXPECT(r->pending_conf_index == 7, SAY("it is allowed", "它被允许"),
		lab_say("pending_conf_index %llu", r->pending_conf_index));
}

static void change_is_malformed(void)
{
	struct raft *r = new_leader(
		SAY("A proposed change of members can't be decoded.", "提议的成员变更无法解码。"));
	struct raft_message m = {.type = MSG_PROP, .from = 1};

	lab_push_letter(&m.entries, 'a');
	m.entries.v[0].type = RAFT_ENTRY_CONF_CHANGE_V2;
	enum raft_error err = lab_step(r, m);
	LAB_EXPECT(err == RAFT_ERR_MALFORMED,
		SAY("raft_step() returns RAFT_ERR_MALFORMED",
			"raft_step() 返回 RAFT_ERR_MALFORMED"),
		SAY("it returns \"%s\"", "它返回“%s”", raft_strerror(err)));
}

static void transfer_outlasts_a_change(void)
{
	struct raft *r = new_leader(SAY("Node 4 joins while the leader hands over to node 2.",
		"领导者正把领导权移交给节点 2，这时节点 4 加入。"));
	struct raft_conf_change_single add = {.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 4};
	struct raft_conf_change_v2 cc = {.changes = &add, .changes_len = 1};
	struct raft_conf_state cs;

	r->lead_transferee = 2;
	raft_apply_conf_change(r, &cc, &cs);
	LAB_EXPECT(r->lead_transferee == 2,
		SAY("the transfer goes on, because node 2 is still a voter",
			"转移继续进行，因为节点 2 仍是投票者"),
		SAY("it is aborted", "它被中止了"));
}

static void read_is_forwarded_twice(void)
{
	struct raft *r = lab_node(1, 3, 1, NULL, 0);
	struct raft_message m = {.type = MSG_READ_INDEX, .from = 3, .to = 1};

	lab_about(SAY("Node 3 sends a read to node 1, but node 2 is the leader now.",
		"节点 3 把读请求发给节点 1，而现在的领导者是节点 2。"));
	r->lead = 2;
	lab_push_letter(&m.entries, 'a');
	lab_step(r, m);
	LAB_EXPECT(LAB_SENT(r, MSG_READ_INDEX, 2)->from == 3,
		SAY("node 3 stays the sender, so that it gets the answer",
			"发送者仍是节点 3，这样它才能得到回答"),
		lab_outbox(r));
}

LAB_TEST(TestRareCases2AA)
{
	leader_refuses_a_proposal();
	state_is_unreadable();
}

LAB_TEST(TestRareCases2AB)
{
	log_begins_after_a_snapshot();
	log_is_partly_applied();
	window_is_full_of_bytes();
	hint_has_no_term();
	term_is_unreadable();
}

LAB_TEST(TestRareCases2C)
{
	snapshot_is_unreadable();
}

LAB_TEST(TestRareCases3A)
{
	change_follows_a_write();
	change_is_malformed();
	transfer_outlasts_a_change();
	read_is_forwarded_twice();
}
