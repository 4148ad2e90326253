/* SPDX-License-Identifier: Apache-2.0 */
#include "server/test/faults/recorder/recorder.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/queue.h>

#include "raft/raft_internal.h"
#include "raft/raftpb/raftpb.h"
#include "server/base/util.h"
#include "server/rafthttp/rafthttp.h"

enum { TICKS_PER_NOTE = 10 };

/* In server/simulation/disk.c. NULL outside the simulation. */
void simulation_note(const void *data, size_t len) __attribute__((weak));

struct node {
	LIST_ENTRY(node) link;
	struct raft_rawnode *rn;
	uint64_t group, ticks;
	raft_index bootstrapped; /* the number of bootstrap entries that this process has made */
	raft_index last_change;  /* the last one that it has applied */

	/* As of the last notes. */
	bool has_resumed;
	enum raft_state state;
	raft_term term;
	raft_index members_index;
};

/* It needs no lock, because the simulation runs one thread at a time. */
static LIST_HEAD(, node) nodes;

/* Returns: NULL if this process does not record. */
static struct node *node_of(const struct raft_rawnode *rn)
{
	for (struct node *n = LIST_FIRST(&nodes); n; n = LIST_NEXT(n, link))
		if (n->rn == rn)
			return n;
	return NULL;
}

/* --- changes in the log ----------------------------------------------------------------------- */

struct search {
	const struct raft_conf_change_v2 *wanted; /* NULL: any change */
	unsigned count;
	raft_index first;
};

static bool has_change(const struct raft_entry *e, const struct raft_conf_change_v2 *wanted)
{
	struct raft_conf_change_v2 cc;

	if (e->type == RAFT_ENTRY_NORMAL)
		return false;
	if (!wanted)
		return true;
	if (raftpb_entry_conf_change_decode(e, &cc) != RAFT_OK)
		return false;
	assert(cc.changes_len == 1 && wanted->changes_len == 1); /* no server makes joint changes */
	bool is_same = cc.changes->type == wanted->changes->type &&
		       cc.changes->node_id == wanted->changes->node_id;
	raftpb_conf_change_v2_free(&cc);
	return is_same;
}

static bool search_page(void *arg, const struct raft_entry *ents, size_t len)
{
	struct search *s = arg;

	for (size_t i = 0; i < len; i++) {
		if (!has_change(&ents[i], s->wanted))
			continue;
		s->count++;
		if (!s->first)
			s->first = ents[i].index;
	}
	return true;
}

static struct search changes_after(
	struct raft_log *log, raft_index after, const struct raft_conf_change_v2 *wanted)
{
	struct search s = {.wanted = wanted};
	raft_index first = RAFT_MAX(after + 1, raft_log_first_index(log));

	raft_log_scan(log, first, raft_log_last_index(log) + 1, RAFT_NO_LIMIT, search_page, &s);
	return s;
}

/* --- notes ------------------------------------------------------------------------------------ */

static void add_number(struct strbuf *b, const char *name, unsigned long long value)
{
	strbuf_printf(b, ",\"%s\":%llu", name, value);
}

static void add_ids(struct strbuf *b, const char *name, const struct raft_ids *ids)
{
	strbuf_printf(b, ",\"%s\":[", name);
	for (uint32_t i = 0; i < ids->len; i++)
		strbuf_printf(b, "%s%llu", i ? "," : "", ids->id[i]);
	strbuf_puts(b, "]");
}

static struct strbuf begin_note(const char *event, uint64_t group, raft_id node)
{
	struct strbuf b = {0};

	strbuf_printf(&b, "{\"event\":\"%s\"", event);
	add_number(&b, "group", group);
	add_number(&b, "node", node);
	return b;
}

static void end_note(struct strbuf *b)
{
	strbuf_puts(b, "}");
	simulation_note(b->data, b->len);
	strbuf_free(b);
}

static void note_state(const struct node *n, const char *event)
{
	struct raft *r = n->rn->raft;
	struct raft_log *log = &r->raft_log;
	struct strbuf b = begin_note(event, n->group, r->id);

	add_number(&b, "term", r->term);
	add_number(&b, "vote", r->vote);
	add_number(&b, "index", raft_log_last_index(log));
	add_number(&b, "commit", log->committed);
	add_number(&b, "uncommitted_changes", changes_after(log, log->committed, NULL).count);
	add_number(&b, "can_campaign", raft_promotable(r));
	add_number(&b, "commit_in_votes", n->rn->commit_in_votes);
	add_number(&b, "step_down_on_removal", r->step_down_on_removal);
	end_note(&b);
}

static void note_members(const struct node *n, const char *event, raft_index index)
{
	struct strbuf b = begin_note(event, n->group, n->rn->raft->id);
	struct raft_conf_state cs;

	tracker_conf_state(&n->rn->raft->trk, &cs);
	add_number(&b, "index", index);
	add_ids(&b, "voters", &cs.voters);
	add_ids(&b, "learners", &cs.learners);
	end_note(&b);
}

void recorder_note_sent(uint64_t group, const struct raft_message *m)
{
	bool is_vote = m->type == MSG_VOTE || m->type == MSG_VOTE_RESP;

	if (m->reject || (!is_vote && m->type != MSG_APP_RESP))
		return;
	struct strbuf b = begin_note(is_vote ? "vote" : "acknowledge", group, m->from);
	add_number(&b, "term", m->term);
	if (is_vote)
		add_number(&b, "vote", m->type == MSG_VOTE ? m->from : m->to);
	else
		add_number(&b, "index", m->index);
	end_note(&b);
}

/* A snapshot and a bootstrap replace the members before they count as applied. */
static raft_index members_index(const struct node *n)
{
	const struct raft_log *log = &n->rn->raft->raft_log;
	raft_index replaced = RAFT_MAX(raft_log_first_index(log) - 1, n->bootstrapped);

	return RAFT_MAX(log->applied, replaced);
}

/* Notes what has changed since the last call. */
static void observe(struct node *n)
{
	const struct raft *r = n->rn->raft;
	bool has_new_role = r->state != n->state || r->term != n->term;
	raft_index index = members_index(n);

	if (has_new_role && r->state != RAFT_STATE_FOLLOWER)
		note_state(n, r->state == RAFT_STATE_LEADER ? "lead" : "campaign");
	if (index != n->members_index)
		note_members(n, "members", index);
	n->state = r->state;
	n->term = r->term;
	n->members_index = index;
}

/* --- the wrapped functions -------------------------------------------------------------------- */

WRAPPER(raft_rawnode_new);
enum raft_error wrap_raft_rawnode_new(const struct raft_config *c, struct raft_rawnode **rn)
{
	enum raft_error err = real_raft_rawnode_new(c, rn);

	if (err || !simulation_note || !getenv("RECORD_RAFT"))
		return err;
	struct node *n = xcalloc(1, sizeof *n);
	n->rn = *rn;
	n->group = recorder_group_of(c);
	LIST_INSERT_HEAD(&nodes, n, link);
	note_state(n, "start");
	return RAFT_OK;
}

WRAPPER(raft_rawnode_free);
void wrap_raft_rawnode_free(struct raft_rawnode *rn)
{
	struct node *n = node_of(rn);

	if (n)
		LIST_REMOVE(n, link);
	free(n);
	real_raft_rawnode_free(rn);
}

WRAPPER(raft_rawnode_bootstrap);
enum raft_error wrap_raft_rawnode_bootstrap(
	struct raft_rawnode *rn, const struct raft_peer *peers, size_t len)
{
	struct node *n = node_of(rn);
	enum raft_error err = real_raft_rawnode_bootstrap(rn, peers, len);

	if (n && !err) {
		n->bootstrapped = len;
		note_members(n, "bootstrap", len);
	}
	return err;
}

/* libraft recovers from a torn write in its first tick or step. n may be NULL. */
static void note_resumed(struct node *n)
{
	if (!n || n->has_resumed)
		return;
	n->has_resumed = true;
	note_state(n, "resume");
}

WRAPPER(raft_rawnode_step);
enum raft_error wrap_raft_rawnode_step(struct raft_rawnode *rn, struct raft_message *m)
{
	struct node *n = node_of(rn);

	if (n && m->type == MSG_SNAP && m->snapshot)
		note_members(n, "snapshot", m->snapshot->metadata.index);
	enum raft_error err = real_raft_rawnode_step(rn, m);
	note_resumed(n);
	return err;
}

WRAPPER(raft_rawnode_tick);
void wrap_raft_rawnode_tick(struct raft_rawnode *rn)
{
	struct node *n = node_of(rn);

	real_raft_rawnode_tick(rn);
	note_resumed(n);
	/* A node may skip its election timeout if it competes with nobody. */
	if (!n || !raft_promotable(rn->raft) || tracker_is_singleton(&rn->raft->trk))
		return;
	n->ticks++;
	if (n->ticks % TICKS_PER_NOTE == 0) {
		struct strbuf b = begin_note("ticks", n->group, rn->raft->id);
		end_note(&b);
	}
}

WRAPPER(raft_rawnode_ready);
const struct raft_ready *wrap_raft_rawnode_ready(struct raft_rawnode *rn)
{
	struct node *n = node_of(rn);

	if (n)
		observe(n);
	return real_raft_rawnode_ready(rn);
}

WRAPPER(raft_rawnode_apply_conf_change);
void wrap_raft_rawnode_apply_conf_change(
	struct raft_rawnode *rn, const struct raft_conf_change_v2 *cc, struct raft_conf_state *cs)
{
	struct node *n = node_of(rn);
	struct raft_log *log = &rn->raft->raft_log;

	real_raft_rawnode_apply_conf_change(rn, cc, cs);
	if (!n)
		return;
	n->last_change = changes_after(log, RAFT_MAX(log->applied, n->last_change), cc).first;
	note_members(n, "change", n->last_change);
}

WRAPPER(kill);
int wrap_kill(pid_t pid, int number)
{
	const struct node *n = LIST_FIRST(&nodes);

	if (n && number == SIGTERM) {
		struct strbuf b = begin_note("stop", n->group, n->rn->raft->id);
		end_note(&b);
	}
	return real_kill(pid, number);
}

WRAPPER(rafthttp_send);
void wrap_rafthttp_send(struct rafthttp *t, struct raft_messages *ms)
{
	for (uint32_t i = 0; i < ms->len && !LIST_EMPTY(&nodes); i++)
		recorder_unpack(&ms->v[i]);
	real_rafthttp_send(t, ms);
}
