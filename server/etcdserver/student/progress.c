/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/student/progress.h"

#include <assert.h>
#include <pthread.h>

#include "server/base/language.h"
#include "server/base/log_line.h"
#include "server/etcdserver/blanks.h"
#include "server/etcdserver/internal.h"
#include "server/etcdserver/student/folder.h"
#include "server/etcdserver/student/monitor.h"
#include "server/etcdserver/student/terminal.h"
#include "server/etcdserver/trace_entry.h"

enum {
	ROLES_MAX = 4,         /* lines about roles, until an entry is applied */
	BURST_MAX = 8,         /* writes that get a line each; later ones are counted */
	BURST_GAP_SECONDS = 1, /* so long without a write ends a burst */
	SUMMARY_SECONDS = 5,   /* between the summaries of one burst */
	STUCK_TIMEOUTS = 3,    /* election timeouts; raft's randomized timeout is below two */
};

/* How far an election has come. */
enum election { NOT_BEGUN, PRE_CANDIDATE, CANDIDATE, ELECTED };

static struct {
	struct raft_basic_status status; /* the last one that was printed */
	unsigned lines;                  /* since an entry was applied */
	enum election furthest;          /* since the node was last idle */
	raft_term led_term;              /* the last term in which this node was the leader */
} roles;

static struct {
	raft_index old_index; /* the log ended here at the start */
	unsigned printed;     /* in this burst; at most BURST_MAX */
	unsigned counted;     /* since the last summary */
	raft_term term;       /* of the last write */
	raft_index index;
	uint64_t last_ns, printed_ns;
	bool is_invited, is_refused;
	bool has_timeout;
	uint64_t next_timeout_ns; /* no earlier timeout is reported */
} writes;

/* A committed request that the store has refused. */
struct refusal {
	struct mail mail;
	raft_index index;
	const char *error;
};

static struct {
	pthread_mutex_t lock;
	struct msg_queue queue; /* in the order of the log; student_applied takes each one */
} refusals = {.lock = PTHREAD_MUTEX_INITIALIZER};

/* The ticks since the node was idle or applied an entry, by what it has waited for. */
static struct {
	uint64_t raft_ticks, disk_ticks;
	uint64_t max_ticks; /* after so many of one kind, the node is stuck */
} waited;

static raft_term term_at(const struct etcdserver *s, raft_index index)
{
	struct raft_storage *log = raft_memory_storage_base(s->raft.log.storage);
	raft_term term = 0;

	log->ops->term(log, index, &term);
	return term;
}

static raft_index last_saved(const struct etcdserver *s)
{
	struct raft_storage *log = raft_memory_storage_base(s->raft.log.storage);
	raft_index last = 0;

	log->ops->last_index(log, &last);
	return last;
}

void student_begin(struct etcdserver *s)
{
	assert(this_thread == THREAD_RAFT && terminal_is_on);
	writes.old_index = last_saved(s);
	waited.max_ticks = (uint64_t)STUCK_TIMEOUTS * (s->cfg->election_ms / s->cfg->heartbeat_ms);
	monitor_raft_thread();
}

/* --- writes ---------------------------------------------------------------------------------- */

static void print_summary(void)
{
	if (!writes.counted)
		return;
	terminal_print(TRANSLATED("... and %u more, up to entry %llu/%llu: all committed\n",
			       "……另有 %u 次写入，直到条目 %llu/%llu：都已提交\n"),
		writes.counted, writes.term, writes.index);
	writes.counted = 0;
	writes.printed_ns = util_mono_ns();
}

void student_refused(raft_index index, const char *error)
{
	struct refusal *r = xmalloc(sizeof *r);

	*r = (struct refusal){.index = index, .error = error};
	pthread_mutex_lock(&refusals.lock);
	msg_queue_push(&refusals.queue, &r->mail);
	pthread_mutex_unlock(&refusals.lock);
}

/* Returns: the store's error for this entry, or NULL. */
static const char *take_refusal(raft_index index)
{
	const char *error = NULL;

	pthread_mutex_lock(&refusals.lock);
	struct mail *first = refusals.queue.first;
	struct refusal *r = first ? container_of(first, struct refusal, mail) : NULL;
	if (r && r->index == index) {
		error = r->error;
		msg_queue_pop(&refusals.queue);
		free(r);
	}
	pthread_mutex_unlock(&refusals.lock);
	return error;
}

static void print_write(const struct raft_entry *e, const struct strbuf *request, const char *error)
{
	struct strbuf text = {0};
	bool is_own = e->term == roles.led_term;
	bool still_leads = is_own && e->term == roles.status.hard_state.term;

	writes.term = e->term;
	writes.index = e->index;
	writes.last_ns = util_mono_ns();
	if (writes.printed == BURST_MAX) {
		writes.counted++;
		return;
	}
	writes.printed++;
	writes.printed_ns = writes.last_ns;
	log_line_printable(&text, request->data, request->len);
	if (error)
		terminal_print(
			TRANSLATED(
				"%s: entry %llu/%llu is committed, but the store refuses it:\n    %s\n",
				"%s：条目 %llu/%llu 已提交，但被存储拒绝：\n    %s\n"),
			text.data, e->term, e->index, error);
	else
		terminal_print(
			TRANSLATED("%s: entry %llu/%llu is appended%s, committed%s and applied\n",
				"%s：条目 %llu/%llu 已追加%s、提交%s并应用\n"),
			text.data, e->term, e->index, is_own ? blanks_label("append") : "",
			still_leads ? blanks_label("commit") : "");
	strbuf_free(&text);
}

void student_applied(const struct raft_entries *entries)
{
	struct strbuf request = {0};

	for (uint32_t i = 0; i < entries->len; i++) {
		const struct raft_entry *e = &entries->v[i];
		const char *error = take_refusal(e->index);
		strbuf_clear(&request);
		if (e->index > writes.old_index && trace_entry_name(&request, e))
			print_write(e, &request, error);
	}
	strbuf_free(&request);
	roles.lines = 0;
	waited.raft_ticks = 0;
	waited.disk_ticks = 0;
}

void student_not_saved(void)
{
	writes.is_refused = true;
}

/* --- elections ------------------------------------------------------------------------------- */

static enum election election_of(const struct raft_basic_status *st)
{
	switch (st->soft_state.raft_state) {
	case RAFT_STATE_PRE_CANDIDATE:
		return PRE_CANDIDATE;
	case RAFT_STATE_CANDIDATE:
		return CANDIDATE;
	case RAFT_STATE_LEADER:
		return ELECTED;
	default:
		return NOT_BEGUN;
	}
}

/* The last state that the server has seen. A crash may come after further changes. */
static const char *last_seen(enum election election)
{
	switch (election) {
	case PRE_CANDIDATE:
		return TRANSLATED("The node was last seen as a pre-candidate.\n",
			"节点最后已知的角色是预候选人。\n");
	case CANDIDATE:
		return TRANSLATED("The node was last seen as a candidate.\n",
			"节点最后已知的角色是候选人。\n");
	case ELECTED:
		return TRANSLATED("The node was last seen as the leader.\n",
			"节点最后已知的角色是领导者。\n");
	default:
		return TRANSLATED("The node was last seen as a follower.\n",
			"节点最后已知的角色是跟随者。\n");
	}
}

static void print_role(const struct raft_basic_status *st)
{
	enum election election = election_of(st);
	raft_term term = st->hard_state.term;
	bool is_new =
		election != election_of(&roles.status) || term != roles.status.hard_state.term;
	bool follows = election == NOT_BEGUN && st->soft_state.lead;

	if (!is_new || (election < CANDIDATE && !follows) || roles.lines == ROLES_MAX)
		return;
	if (election == CANDIDATE && waited.raft_ticks >= waited.max_ticks)
		return; /* the advice stays last */
	roles.status = *st;
	roles.lines++;
	print_summary();
	if (election == CANDIDATE)
		terminal_print(TRANSLATED("became candidate at term %llu%s\n",
				       "在任期 %llu 成为候选人%s\n"),
			term, blanks_label("candidate"));
	else if (election == ELECTED)
		terminal_print(
			TRANSLATED("became leader at term %llu%s\n", "在任期 %llu 成为领导者%s\n"),
			term, blanks_label("win"));
	else
		terminal_print(
			TRANSLATED("became follower at term %llu\n", "在任期 %llu 成为跟随者\n"),
			term);
}

/* --- a node that is stuck -------------------------------------------------------------------- */

static const char *election_result(void)
{
	switch (roles.furthest) {
	case PRE_CANDIDATE:
		return TRANSLATED("began a pre-vote, but did not become a candidate",
			"发起了预投票，但没有成为候选人");
	case CANDIDATE:
		return TRANSLATED(
			"became a candidate, but not the leader", "成为了候选人，但没有成为领导者");
	case ELECTED:
		return TRANSLATED("entered the leader's state, but does not lead",
			"进入过领导者状态，但现在没有在领导");
	default:
		return TRANSLATED("is still a follower, and no election has begun",
			"仍是跟随者，选举还没有开始");
	}
}

static void print_stuck(struct etcdserver *s)
{
	raft_index committed = s->committed;

	if (writes.is_refused)
		terminal_print(TRANSLATED(
			"A new entry can't be saved: its index or its term does not continue the log.\n",
			"新条目无法保存：它的索引或任期与日志接不上。\n"));
	else if (!s->leader)
		terminal_print(TRANSLATED("There is no leader: this node %s.\n",
				       "没有领导者：这个节点%s。\n"),
			election_result());
	else if (s->applied < committed)
		terminal_print(
			TRANSLATED(
				"The log is committed up to index %llu, but applied only up to %llu.\n",
				"日志已提交到索引 %llu，但只应用到了 %llu。\n"),
			committed, (raft_index)s->applied);
	else if (committed < last_saved(s))
		terminal_print(
			TRANSLATED(
				"Entry %llu/%llu is appended, but not committed: the commit index stays at %llu.\n",
				"条目 %llu/%llu 已追加，但没有提交：提交索引停在 %llu。\n"),
			term_at(s, committed + 1), committed + 1, committed);
	else
		terminal_print(
			TRANSLATED("There is a leader, but this node's log gets no new entry.\n",
				"已有领导者，但这个节点的日志没有得到新条目。\n"));

	if (s->joins || membership_size(&s->members) > 1)
		terminal_print(TRANSLATED(
			"A majority of the cluster's nodes must be running and connected. If they are:\n",
			"集群中必须有过半数的节点在运行，并且互相连通。如果已经如此：\n"));
	terminal_advise();
}

static void print_disk(void)
{
	terminal_print(TRANSLATED("The node waits for its disk, which may be slow or full.\n",
		"节点在等待磁盘：磁盘可能很慢，或者已满。\n"));
}

static void print_timeout(struct etcdserver *s)
{
	terminal_print(TRANSLATED("A request has timed out.\n", "一个请求超时了。\n"));
	if (waited.raft_ticks >= waited.max_ticks)
		print_stuck(s);
	else if (waited.disk_ticks >= waited.max_ticks)
		print_disk();
	else if (monitor_was_paused(s->request_timeout_ns))
		terminal_print(TRANSLATED(
			"The node was paused, as by gdb or Ctrl-Z. A write may still happen.\n",
			"节点刚才被暂停了（例如 gdb 或 Ctrl-Z）。写入仍有可能生效。\n"));
	else
		terminal_print(
			TRANSLATED("If that happens again, check your code: %s/raftLab_test.sh\n",
				"如果再次出现，请检查你的代码：%s/raftLab_test.sh\n"),
			folder_in_shell());
}

void student_timed_out(void)
{
	writes.has_timeout = util_mono_ns() >= writes.next_timeout_ns;
}

void student_observe(struct etcdserver *s)
{
	struct raft_basic_status st = raft_rawnode_basic_status(s->raft.node);
	enum election election = election_of(&st);

	monitor_set_stage(last_seen(election));
	if (election > roles.furthest)
		roles.furthest = election;
	if (election == ELECTED)
		roles.led_term = st.hard_state.term;
	print_role(&st);

	if (s->published && s->open && !writes.is_invited) {
		writes.is_invited = true;
		terminal_invite(s->cfg);
	}
	if (writes.has_timeout && !s->stopped) {
		writes.has_timeout = false;
		writes.next_timeout_ns = util_mono_ns() + SECOND_NS;
		print_timeout(s);
	}
	if (s->stopped)
		print_summary();
}

static bool waits_for_disk(const struct etcdserver *s)
{
	const struct stalls *st = &s->raft.stalls;

	return st->saves_ended < st->saves_begun || s->apply.busy_since_ns || s->database_full;
}

void student_tick(struct etcdserver *s)
{
	uint64_t now = util_mono_ns();

	if (now >= writes.last_ns + BURST_GAP_SECONDS * SECOND_NS)
		writes.printed = 0;
	if (!writes.printed || now >= writes.printed_ns + SUMMARY_SECONDS * SECOND_NS)
		print_summary();

	bool has_applied_all = !writes.is_refused && s->applied >= last_saved(s);
	if (waits_for_disk(s)) {
		waited.disk_ticks++;
		if (waited.disk_ticks == waited.max_ticks)
			print_disk();
		return;
	}
	waited.disk_ticks = 0;
	if (s->leader && s->published && has_applied_all) {
		waited.raft_ticks = 0;
		roles.furthest = NOT_BEGUN;
		return;
	}
	waited.raft_ticks++;
	if (waited.raft_ticks == waited.max_ticks)
		print_stuck(s);
}
