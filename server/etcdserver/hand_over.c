/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/hand_over.h"

#include <assert.h>
#include <string.h>

#include "server/base/log.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/members/peers.h"
#include "server/etcdserver/raft_thread.h"
#include "server/etcdserver/thread_role.h"

/* In election timeouts. */
enum {
	STALL_TIMEOUTS = 2,    /* a leader's stall must last so long */
	HEALTHY_TIMEOUTS = 10, /* a follower answers if its last stall was so long ago */
};

static const char *const reasons[STALL_KINDS] = {
	[STALL_SAVE] = "it cannot write its WAL",
	[STALL_APPLY] = "it does not apply entries",
	[STALL_COMMIT] = "it cannot commit its database, and a member needs a snapshot",
};

static uint64_t election_ns(const struct raft_thread *t)
{
	return etcdserver_config(t->server)->election_ms * 1000000ull;
}

static bool has_id(const struct raft_ids *ids, raft_id id)
{
	for (uint32_t i = 0; i < ids->len; i++)
		if (ids->id[i] == id)
			return true;
	return false;
}

static void add_id(struct raft_ids *ids, raft_id id)
{
	if (ids->len < RAFT_MAX_MEMBERS && !has_id(ids, id))
		ids->id[ids->len++] = id;
}

/* --- probes ---------------------------------------------------------------------------------- */

/* The context of a probe and of its answers. Only the sender reads the id. */
struct probe {
	char magic[6];
	unsigned char needs_commits; /* the successor's database must work */
	unsigned char id[8];
};

static_assert(sizeof(struct probe) <= RAFT_CONTEXT_INLINE, "send_probe allocates nothing");

#define PROBE_MAGIC "probe"

static const struct probe *probe_of(const struct raft_message *m)
{
	return raft_context_data(&m->context);
}

static bool has_probe(const struct raft_message *m)
{
	return m->context.len == sizeof(struct probe) &&
	       memcmp(probe_of(m)->magic, PROBE_MAGIC, sizeof PROBE_MAGIC) == 0;
}

bool hand_over_is_probe(const struct raft_message *m)
{
	return m->type == MSG_HEARTBEAT && has_probe(m);
}

bool hand_over_is_answer(const struct raft_message *m)
{
	return m->type == MSG_HEARTBEAT_RESP && has_probe(m);
}

static bool has_stalled_lately(const struct raft_thread *t, enum stall_kind kind)
{
	uint64_t seen_ns = t->stalls.seen_ns[kind];

	return seen_ns && util_mono_ns() - seen_ns < HEALTHY_TIMEOUTS * election_ns(t);
}

bool hand_over_may_answer(const struct raft_thread *t, const struct raft_message *answer)
{
	assert(hand_over_is_answer(answer));
	if (probe_of(answer)->needs_commits && has_stalled_lately(t, STALL_COMMIT))
		return false;
	return !has_stalled_lately(t, STALL_SAVE) && !has_stalled_lately(t, STALL_APPLY);
}

void hand_over_count(struct hand_over *h, const struct raft_message *answer)
{
	assert(hand_over_is_answer(answer));
	if (memcmp(probe_of(answer)->id, &h->sent_ns, sizeof h->sent_ns) == 0)
		add_id(&h->answered, answer->from);
}

/* The commit index 0 changes nothing at a follower. */
static void send_probe(
	struct raft_thread *t, const struct raft_basic_status *st, raft_id to, enum stall_kind kind)
{
	struct probe probe = {PROBE_MAGIC, .needs_commits = kind == STALL_COMMIT};
	struct raft_message m = {
		.type = MSG_HEARTBEAT,
		.from = st->id,
		.to = to,
		.term = st->hard_state.term,
	};

	assert(st->soft_state.raft_state == RAFT_STATE_LEADER);
	memcpy(probe.id, &t->hand_over.sent_ns, sizeof probe.id);
	m.context.len = sizeof probe;
	memcpy(m.context.u.bytes, &probe, sizeof probe);
	peers_send(t->peers, &m);
}

/* --- the proof ------------------------------------------------------------------------------- */

/* The voters of the next election. The followers apply a committed change of members, even if the
 * leader can't. */
static struct raft_ids next_voters(const struct raft_thread *t, const struct raft_status *st)
{
	const struct log_end *end = &t->log_end;
	bool is_committed = end->change_index <= st->basic.hard_state.commit;
	bool changes = is_committed && end->change_index > st->basic.applied;
	bool removes = changes && end->change_type == RAFT_CONF_CHANGE_REMOVE_NODE;
	struct raft_ids voters = {0};

	for (uint32_t i = 0; i < st->config.voters.len; i++) {
		raft_id id = st->config.voters.id[i];
		if (!removes || id != end->change_member)
			add_id(&voters, id);
	}
	if (changes && end->change_type == RAFT_CONF_CHANGE_ADD_NODE)
		add_id(&voters, end->change_member);
	return voters;
}

/* Returns: NULL for a new member that this leader does not know yet. */
static const struct raft_progress_status *progress_of(const struct raft_status *st, raft_id id)
{
	for (size_t i = 0; i < st->progress_len; i++)
		if (st->progress[i].id == id)
			return &st->progress[i];
	return NULL;
}

static bool needs_snapshot(const struct raft_thread *t, const struct raft_progress_status *pr)
{
	return pr->state == RAFT_PROGRESS_SNAPSHOT || pr->next <= t->log.compacted;
}

/* Returns: RAFT_NONE, unless the latest probe proves that an election will succeed. */
static raft_id find_successor(const struct raft_thread *t, const struct raft_status *st)
{
	const struct hand_over *h = &t->hand_over;
	struct raft_ids voters = next_voters(t, st);
	const struct raft_progress_status *best = NULL;
	uint32_t votes = 0;

	for (uint32_t i = 0; i < voters.len; i++) {
		if (!has_id(&h->answered, voters.id[i]))
			continue;
		const struct raft_progress_status *pr = progress_of(st, voters.id[i]);
		bool has_log = pr && pr->match >= h->last_index;
		if (has_log || !pr || needs_snapshot(t, pr))
			votes++;
		if (has_log && !pr->is_learner && (!best || pr->match > best->match))
			best = pr;
	}
	return best && votes > voters.len / 2 ? best->id : RAFT_NONE;
}

/* --- the rule -------------------------------------------------------------------------------- */

static bool has_stalled(const struct raft_thread *t, enum stall_kind kind)
{
	return t->stalls.lasts_ns[kind] >= STALL_TIMEOUTS * election_ns(t);
}

/* Returns: the first work that has stalled; STALL_KINDS if there is none. */
static enum stall_kind find_stall(const struct raft_thread *t)
{
	enum stall_kind kind = STALL_SAVE;

	while (kind < STALL_KINDS && !has_stalled(t, kind))
		kind++;
	return kind;
}

static bool snapshot_waits(const struct raft_thread *t, const struct raft_status *st)
{
	for (size_t i = 0; i < st->progress_len; i++) {
		const struct raft_progress_status *pr = &st->progress[i];
		if (pr->id != st->basic.id && pr->recent_active && needs_snapshot(t, pr))
			return true;
	}
	return false;
}

static void begin_probe(
	struct raft_thread *t, const struct raft_status *st, enum stall_kind kind, uint64_t now_ns)
{
	struct hand_over *h = &t->hand_over;
	struct raft_ids voters = next_voters(t, st);

	if (h->sent_ns && !h->logged_staying && voters.len > 1) {
		h->logged_staying = true;
		log_warn("this leader has stalled, but too few voters are healthy to elect another",
			LOG_STR("reason", reasons[kind]));
	}
	h->sent_ns = now_ns;
	h->last_index = t->log_end.last_index;
	h->answered.len = 0;
	for (uint32_t i = 0; i < voters.len; i++) {
		raft_id id = voters.id[i];
		if (id == st->basic.id)
			continue;
		if (!progress_of(st, id))
			peers_add_remote(t->peers, id, t->log_end.change_urls);
		send_probe(t, &st->basic, id, kind);
	}
}

static void advance(
	struct raft_thread *t, const struct raft_status *st, enum stall_kind kind, uint64_t now_ns)
{
	struct hand_over *h = &t->hand_over;

	if (!h->sent_ns || now_ns - h->sent_ns >= election_ns(t)) {
		begin_probe(t, st, kind, now_ns);
		return;
	}
	raft_id successor = find_successor(t, st);
	if (successor == RAFT_NONE)
		return;
	assert(successor != st->basic.id);
	log_warn("this leader has stalled; transferring leadership",
		LOG_STR("reason", reasons[kind]),
		LOG_DURATION("stalled-for", (int64_t)t->stalls.lasts_ns[kind]),
		LOG_ID("transferee-member-id", successor));
	h->sent_ns = 0;
	leadership_hand_over(t, successor);
}

void hand_over_tick(struct raft_thread *t, uint64_t now_ns)
{
	enum stall_kind kind = find_stall(t);
	struct raft_status st;

	assert(this_thread == THREAD_RAFT);
	if (kind == STALL_KINDS) {
		t->hand_over = (struct hand_over){0};
		return;
	}
	raft_rawnode_status(t->node, &st);
	bool leads = st.basic.soft_state.raft_state == RAFT_STATE_LEADER;
	bool does_harm = kind != STALL_COMMIT || snapshot_waits(t, &st);
	if (leads && does_harm && !st.basic.lead_transferee)
		advance(t, &st, kind, now_ns);
	raft_status_free(&st);
}
