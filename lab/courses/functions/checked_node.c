/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/courses/functions/checked_node.h"

#include "lab/labkit/labkit.h"
#include "raft/extra/multi.h"
#include "raft/simulation/disk.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { READS_MAX = 2 };

/* The work of a Ready. It is read from the node's memory, so it relies on no student's function. */
struct work {
	struct raft_hard_state hs;
	raft_index old_commit;       /* on the disk, before the work */
	raft_index first, last;      /* of the log; a snapshot ends at first - 1 */
	struct raft_entries log;     /* from first to last */
	raft_index apply_to;         /* the store gets at least to this index */
	size_t messages;             /* to other nodes */
	raft_index reads[READS_MAX]; /* the index of each read that still waits, or 0 */
};

struct checked_node {
	struct raft_group group; /* must be first */
	struct raft_multi multi;
	struct raft_neighbour neighbours[2];
	struct raft_disk disk;
	raft_index applied;

	struct work work;
	bool is_in_round; /* raft_multi_work() does the work */
	bool needs_sync;  /* a save in this round has asked for a sync */
	size_t sent;      /* messages */
	unsigned calls;   /* of callbacks, during this work */
	const char *call; /* the name of the latest */
};

/* REQUIRE fails the test in a callback. `seen` continues the words "call 2, ops->save,". */
#define REQUIRE(n, cond, expected, seen)                                                           \
	LAB_EXPECT(cond, (runner_note_callers(), (expected)),                                      \
		SAY("call %u, ops->%s, %s", "第 %u 次调用（ops->%s）%s", (n)->calls, (n)->call,    \
			(seen)))

static struct checked_node *begin_call(struct raft_app *a, const char *name)
{
	struct checked_node *n = (struct checked_node *)a;

	n->calls++;
	n->call = name;
	return n;
}

/* --- the disk after a power failure ----------------------------------------------------------- */

/* own_entry returns the entry that the node has in its memory, or NULL. */
static const struct raft_entry *own_entry(const struct work *w, raft_index index)
{
	return index >= w->first && index <= w->last ? &w->log.v[index - w->first] : NULL;
}

static bool is_own(const struct work *w, const struct raft_entry *e)
{
	const struct raft_entry *own = own_entry(w, e->index);

	if (!own || own->term != e->term || own->type != e->type || own->len != e->len)
		return false;
	return e->len == 0 || memcmp(own->data, e->data, e->len) == 0;
}

static raft_index last_on(const struct raft_memory_storage *disk)
{
	return disk->ents.v[0].index + disk->ents.len - 1;
}

/* agrees_up_to returns the index up to which a disk has the node's log. */
static raft_index agrees_up_to(const struct work *w, const struct raft_memory_storage *disk)
{
	raft_index compacted = disk->ents.v[0].index;
	raft_index index = RAFT_MAX(compacted, RAFT_MIN(w->old_commit, last_on(disk)));

	while (index < last_on(disk) && is_own(w, &disk->ents.v[index + 1 - compacted]))
		index++;
	return index;
}

/* log_lacks names the first part of the log up to index that is not on a disk, or returns NULL.
 * The node may have acknowledged an index, and then cut its log for a later leader. */
static const char *log_lacks(
	const struct work *w, const struct raft_memory_storage *disk, raft_index index)
{
	raft_index next = agrees_up_to(w, disk) + 1;

	if (next > RAFT_MIN(index, w->last))
		return NULL;
	if (next < w->first)
		return SAY("the snapshot", "快照");
	return SAY("entry %llu of term %llu", "日志条目 %llu（任期 %llu）", next,
		own_entry(w, next)->term);
}

/* state_lacks names the term or vote that a hard state lacks, or returns NULL. A node never votes
 * in an earlier term, so a later term keeps every vote. */
static const char *state_lacks(struct raft_hard_state hs, raft_term term, raft_id vote)
{
	bool has_vote = hs.term > term || (hs.term == term && hs.vote == vote);

	if (vote != RAFT_NONE && !has_vote)
		return SAY("its vote for node %llu in term %llu",
			"投给节点 %llu 的选票（任期 %llu）", vote, term);
	return hs.term < term ? SAY("its term %llu", "任期 %llu", term) : NULL;
}

/* unsynced names the first of these things that a power failure would lose, or returns NULL. */
static const char *unsynced(
	const struct checked_node *n, raft_term term, raft_id vote, raft_index index)
{
	const char *lost = log_lacks(&n->work, n->disk.durable, index);

	return lost ? lost : state_lacks(n->disk.durable->hard_state, term, vote);
}

/* --- saving ----------------------------------------------------------------------------------- */

static void install(struct raft_app *a, struct raft_snapshot *snap)
{
	struct checked_node *n = begin_call(a, "install");

	REQUIRE(n, !raft_snapshot_empty(snap),
		SAY("ops->install is called only if the Ready has a snapshot",
			"只有 Ready 里有快照时才调用 ops->install"),
		SAY("gets no snapshot, which would crash bin/raftstore",
			"没有得到快照，这会使 bin/raftstore 崩溃"));
	if (raft_disk_install(&n->disk, snap))
		n->applied = snap->metadata.index;
}

static void check_entries(const struct checked_node *n, const struct raft_entry *ents, size_t len)
{
	for (size_t i = 0; i < len; i++)
		REQUIRE(n, is_own(&n->work, &ents[i]) && ents[i].index == ents[0].index + i,
			SAY("the Ready's entries are written as they are",
				"原样写入 Ready 的日志条目"),
			SAY("writes an entry %llu that the node's log does not have at this place",
				"写入的日志条目 %llu 与节点日志里这个位置的条目不同",
				ents[i].index));

	const char *gap = log_lacks(&n->work, n->disk.cached, ents[0].index - 1);
	REQUIRE(n, !gap,
		SAY("the snapshot and the entries are written in the order of the log",
			"快照和日志条目按日志的顺序写入"),
		SAY("writes entry %llu, but the disk lacks %s before it. If the power fails now, "
		    "the log has a gap",
			"写入日志条目 %llu，但磁盘上还没有它前面的%s。如果此时断电，日志就有缺口",
			ents[0].index, gap));
}

static void check_commit(const struct checked_node *n)
{
	const struct raft_memory_storage *disk = n->disk.cached;
	raft_index commit = disk->hard_state.commit;

	REQUIRE(n, commit <= n->work.hs.commit,
		SAY("the Ready's commit index is written: %llu", "写入 Ready 的提交索引：%llu",
			n->work.hs.commit),
		SAY("writes the commit index %llu", "写入提交索引 %llu", commit));

	const char *lacking = log_lacks(&n->work, disk, commit);
	const char *harm = WORDS("the node restarts, and applies a replaced entry as committed",
		"节点重启后会把一个已被替换的条目当作已提交的条目来应用");
	if (commit > last_on(disk))
		harm = WORDS("the node can never start again", "节点就再也无法启动");
	REQUIRE(n, !lacking,
		SAY("a commit index is written with the entries that it covers, or after them",
			"提交索引与它覆盖的日志条目一起写入，或者在它们之后写入"),
		SAY("writes the commit index %llu, but the disk lacks %s. Even an unsynced write may "
		    "reach the disk. If the power fails now, %s",
			"写入提交索引 %llu，但磁盘上还没有%s。没有同步的写入也可能到达磁盘。"
			"如果此时断电，%s",
			commit, lacking, harm));
}

static void save(struct raft_app *a, struct raft_hard_state hs, const struct raft_entry *ents,
	size_t len, bool sync)
{
	struct checked_node *n = begin_call(a, "save");
	const struct raft_memory_storage *disk = n->disk.cached;
	struct raft_hard_state old = disk->hard_state;
	raft_index old_index = agrees_up_to(&n->work, disk);

	if (len > 0)
		check_entries(n, ents, len);
	raft_disk_save(&n->disk, hs, ents, len, sync && !n->is_in_round);
	n->needs_sync |= sync;

	const char *removed = state_lacks(disk->hard_state, old.term, old.vote);
	if (!removed)
		removed = log_lacks(&n->work, disk, old_index);
	REQUIRE(n, !removed,
		SAY("a write keeps what the node has saved before", "写入不破坏节点先前保存的内容"),
		SAY("overwrites saved data. If the power fails now, the node loses %s",
			"覆盖了已保存的数据。如果此时断电，节点会丢失%s", removed));
	check_commit(n);
}

/* --- sending ---------------------------------------------------------------------------------- */

static void check_message(const struct checked_node *n, const struct raft_message *m)
{
	if (m->type == MSG_VOTE_RESP && !m->reject) {
		const char *lost = unsynced(n, m->term, m->to, 0);

		REQUIRE(n, !lost,
			SAY("a vote is synced to the disk before it is sent",
				"选票先同步到磁盘，然后才发出"),
			SAY("sends a vote. If the power fails now, the node loses %s. It can then "
			    "vote again, so there can be two leaders",
				"发出一张选票。如果此时断电，节点会丢失%s。之后它可以再次投票，"
				"于是可能出现两个领导者",
				lost));
	} else if (m->type == MSG_APP_RESP && !m->reject) {
		const char *lost = unsynced(n, m->term, RAFT_NONE, m->index);

		REQUIRE(n, !lost,
			SAY("an entry and the leader's term are synced before the entry is acknowledged",
				"日志条目和领导者的任期先同步到磁盘，然后才确认该条目"),
			SAY("acknowledges entry %llu. If the power fails now, the node loses %s, "
			    "although the leader counts on it",
				"确认了日志条目 %llu。如果此时断电，节点会丢失%s，而领导者正依赖它",
				m->index, lost));
	} else if (m->type == MSG_VOTE) {
		const char *lost = unsynced(n, m->term, CHECKED_ID, m->index);

		REQUIRE(n, !lost,
			SAY("a candidate syncs its term, its vote and its log before it asks for votes",
				"候选人先同步自己的任期、选票和日志，然后才请求投票"),
			SAY("asks for a vote. If the power fails now, the node loses %s. It can "
			    "campaign in this term again with another log, and win with the old votes",
				"请求投票。如果此时断电，节点会丢失%s。它可以带着另一份日志在这个任期"
				"再次发起选举，并靠先前的选票当选",
				lost));
	}
}

/* leave sends a message. A message that was sent before has become empty. */
static void leave(struct checked_node *n, struct raft_message *m)
{
	struct raft_message taken = raft_message_move(m);

	check_message(n, &taken);
	n->sent += taken.to != RAFT_NONE;
	raft_message_free(&taken);
}

static void send(struct raft_app *a, struct raft_message *m)
{
	struct checked_node *n = begin_call(a, "send");

	if (n->is_in_round)
		raft_multi_send(a, m);
	else
		leave(n, m);
}

/* --- applying and reading --------------------------------------------------------------------- */

static void take_in(struct checked_node *n, const struct raft_entry *e, bool is_change)
{
	bool is_committed = is_own(&n->work, e) && e->index <= n->work.hs.commit;
	REQUIRE(n, is_committed,
		SAY("only committed entries are applied", "只应用已提交的日志条目"),
		SAY("applies entry %llu, which is not among them",
			"应用了日志条目 %llu，它不在其中", e->index));

	const struct raft_memory_storage *disk = n->is_in_round ? n->disk.cached : n->disk.durable;
	const char *lost = log_lacks(&n->work, disk, e->index);
	REQUIRE(n, !lost,
		SAY("an entry is synced to the disk before it is applied",
			"日志条目先同步到磁盘，然后才应用"),
		SAY("applies entry %llu. If the power fails now, the node loses %s. A store that "
		    "keeps its data is then ahead of the log, and the node can't start",
			"应用了日志条目 %llu。如果此时断电，节点会丢失%s。若存储保留了数据，"
			"它就超前于日志，节点无法启动",
			e->index, lost));

	REQUIRE(n, e->index == n->applied + 1,
		SAY("entry %llu is applied next", "接下来应用日志条目 %llu", n->applied + 1),
		SAY("applies entry %llu", "应用了日志条目 %llu", e->index));
	REQUIRE(n, is_change == (e->type != RAFT_ENTRY_NORMAL),
		SAY("a change of members goes to ops->change, and any other entry to ops->apply",
			"成员变更交给 ops->change，其他日志条目交给 ops->apply"),
		SAY("gets entry %llu, of type %s", "得到日志条目 %llu，类型是 %s", e->index,
			raft_entry_type_name(e->type)));
	n->applied = e->index;
}

static void apply(struct raft_app *a, const struct raft_entry *e)
{
	take_in(begin_call(a, "apply"), e, false);
}

static void change(struct raft_app *a, const struct raft_entry *e)
{
	take_in(begin_call(a, "change"), e, true);
}

static void answer_read(struct raft_app *a, const struct raft_read_state *rs)
{
	struct checked_node *n = begin_call(a, "read");

	for (int i = 0; i < READS_MAX; i++)
		if (n->work.reads[i] == rs->index)
			n->work.reads[i] = 0;
}

/* --- the callbacks of a round (raft/extra/multi.h) -------------------------------------------- */

static void sync_if_needed(struct checked_node *n)
{
	if (n->needs_sync)
		raft_disk_sync(&n->disk);
	n->needs_sync = false;
}

static void sync_disk(struct raft_multi *m)
{
	sync_if_needed(begin_call(&m->groups->app, "sync"));
}

static void post(struct raft_multi *m, raft_id to, struct raft_envelope *envelopes, size_t len)
{
	struct checked_node *n = begin_call(&m->groups->app, "post");

	(void)to;
	for (size_t i = 0; i < len; i++)
		if (envelopes[i].m.type == MSG_VOTE)
			sync_if_needed(n);
	for (size_t i = 0; i < len; i++)
		leave(n, &envelopes[i].m);
}

static bool owes(struct raft_group *g)
{
	(void)g;
	return false;
}

/* --- the beginning and the end of the work ---------------------------------------------------- */

static void read_work(struct work *w, struct raft *r)
{
	w->hs = raft_hard_state(r);
	w->first = raft_log_first_index(&r->raft_log);
	w->last = raft_log_last_index(&r->raft_log);
	raft_log_all_entries(&r->raft_log, &w->log);

	/* A Ready with a snapshot leaves the committed entries to the next Ready. */
	w->apply_to = r->raft_log.unstable.snapshot ? w->first - 1 : w->hs.commit;

	w->messages = r->msgs.len;
	for (uint32_t i = 0; i < r->msgs_after_append.len; i++)
		w->messages += r->msgs_after_append.v[i].to != r->id;
	assert(r->read_states_len <= READS_MAX);
	for (uint32_t i = 0; i < r->read_states_len; i++)
		w->reads[i] = r->read_states[i].index;
}

static void begin_work(struct checked_node *n, bool is_in_round)
{
	n->work = (struct work){.old_commit = n->disk.cached->hard_state.commit};
	LAB_AS_REFERENCE(read_work(&n->work, n->group.app.rn->raft));
	n->is_in_round = is_in_round;
	n->needs_sync = false;
	n->sent = 0;
	n->calls = 0;
}

static void end_work(struct checked_node *n)
{
	struct work *w = &n->work;
	const char *lost = unsynced(n, w->hs.term, w->hs.vote, w->last);
	const struct raft_memory_storage *disk = n->disk.cached;
	raft_index commit = RAFT_MAX(disk->hard_state.commit, disk->snapshot->metadata.index);

	LAB_EXPECT(!lost,
		SAY("the Ready's snapshot, entries, term and vote are synced when the work ends",
			"工作结束时，Ready 的快照、日志条目、任期和选票都已同步到磁盘"),
		SAY("the work ends after call %u of ops. If the power fails now, the node loses %s, "
		    "which raft counts as saved",
			"工作在第 %u 次调用 ops 之后结束。如果此时断电，节点会丢失%s，"
			"而 raft 认为它已经保存",
			n->calls, lost));
	LAB_EXPECT(commit == w->hs.commit,
		SAY("the commit index %llu is written, so that the next sync keeps it",
			"写入提交索引 %llu，下一次同步就会保住它", w->hs.commit),
		SAY("the work ends after call %u of ops, with the commit index %llu on the disk. After "
		    "any restart, the node goes back to the store and the members of that index",
			"工作在第 %u 次调用 ops 之后结束，磁盘上的提交索引是 %llu。"
			"每次重启，节点都会退回到这个索引处的存储和成员",
			n->calls, commit));
	LAB_EXPECT(n->sent >= w->messages,
		SAY("all messages of the Ready are sent", "Ready 的所有消息都已发出"),
		SAY("%zu of %zu are sent", "%2$zu 条中发出了 %1$zu 条", n->sent, w->messages));
	LAB_EXPECT(n->applied >= w->apply_to,
		SAY("the store has applied the entries up to %llu", "存储已应用到日志条目 %llu",
			w->apply_to),
		SAY("it has applied the entries up to %llu", "它只应用到日志条目 %llu",
			n->applied));
	for (int i = 0; i < READS_MAX; i++)
		LAB_EXPECT(w->reads[i] == 0,
			SAY("ops->read gets each read of the Ready",
				"Ready 中的每次读取都交给 ops->read"),
			SAY("it does not get the read at index %llu",
				"索引为 %llu 的读取没有交给它", w->reads[i]));
	LAB_EXPECT(!n->group.app.rn->ready_is_out,
		SAY("the node knows that the Ready is done", "节点知道这个 Ready 已经完成"),
		SAY("it still waits for raft_rawnode_advance()",
			"它还在等待 raft_rawnode_advance()"));
	raft_entries_free(&w->log);
}

void checked_node_handle_ready(struct checked_node *n)
{
	begin_work(n, false);
	raft_app_handle_ready(&n->group.app);
	end_work(n);
}

void checked_node_run_round(struct checked_node *n)
{
	begin_work(n, true);
	raft_multi_touch(&n->group);
	raft_multi_work(&n->multi);
	end_work(n);
}

/* --- setup ------------------------------------------------------------------------------------ */

static void fill_disk(struct raft_disk *disk)
{
	const struct raft_conf_state members = {.voters = {.len = 3, .id = {1, 2, 3}}};
	const struct raft_entry ents[] = {
		{.term = 1, .index = 2}, {.term = 1, .index = 3}, {.term = 1, .index = 4}};

	raft_disk_init(disk, NULL);
	raft_disk_bootstrap(disk, &members, NULL);
	raft_disk_save(disk, (struct raft_hard_state){.term = 2, .commit = 2}, ents, 3, true);
}

struct checked_node *checked_node_new(void)
{
	static const struct raft_app_ops app_ops = {
		.install = install,
		.save = save,
		.send = send,
		.apply = apply,
		.change = change,
		.read = answer_read,
	};
	static const struct raft_multi_ops ops = {.sync = sync_disk, .post = post, .owes = owes};
	static struct raft_logger silent = {.level = RAFT_LOG_NONE};
	struct checked_node *n = raft_calloc(1, sizeof(*n));
	struct raft_config c = lab_config;

	fill_disk(&n->disk);
	n->applied = n->disk.cached->hard_state.commit;
	c.id = CHECKED_ID;
	c.storage = raft_memory_storage_base(n->disk.cached);
	c.applied = n->applied;
	c.logger = &silent;
	LAB_AS_REFERENCE(EXPECT(raft_rawnode_new(&c, &n->group.app.rn) == RAFT_OK));
	n->group.app.ops = &app_ops;

	n->neighbours[0] = (struct raft_neighbour){.id = 1, .alive = true};
	n->neighbours[1] = (struct raft_neighbour){.id = 3, .alive = true};
	n->multi = (struct raft_multi){
		.ops = &ops, .self = CHECKED_ID, .neighbours = n->neighbours, .neighbours_len = 2};
	raft_multi_add(&n->multi, &n->group);
	return n;
}

void checked_node_free(struct checked_node *n)
{
	raft_multi_free(&n->multi);
	raft_rawnode_free(n->group.app.rn);
	raft_disk_free(&n->disk);
	free(n);
}

struct raft_rawnode *checked_node_rawnode(const struct checked_node *n)
{
	return n->group.app.rn;
}
