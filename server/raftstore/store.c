/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/store.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/raftstore/move.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/serve.h"
#include "server/raftstore/split.h"
#include "server/raftstore/store_internal.h"

/* --- parcels of other nodes ----------------------------------------------------------- */

/* Returns the replica that a message is for. The range may be unknown here: this node has not
 * applied its split yet, or is a new node. */
static struct replica *addressee(struct store *s, uint64_t id)
{
	struct replica *r = replica_get(s, id);

	if (!r->range.id && !r->group.app.rn && !r->strange)
		r->strange = true;
	return r;
}

/* Only leaders read. An older release may still forward a read, with a context that it has used
 * before. */
static bool is_forwarded_read(enum raft_message_type type)
{
	return type == MSG_READ_INDEX || type == MSG_READ_INDEX_RESP;
}

static void take_raft(struct store *s, raft_id from, const struct raft_entry *item)
{
	struct raft_envelope letter = {.rest = parcel_kind(item) == PARCEL_REST};

	if (!parcel_raft(item, &letter.m))
		return;
	struct replica *r = addressee(s, parcel_range(item));
	if (letter.m.from == from && letter.m.type == MSG_SNAP_STATUS)
		range_snapshot_missed(r, from);
	if (letter.m.from != from || raft_is_local_msg(letter.m.type) ||
		is_forwarded_read(letter.m.type))
		raft_message_free(&letter.m);
	else if (letter.m.type == MSG_SNAP)
		range_snapshot_receive(r, &letter.m);
	else
		raft_multi_receive(&r->group, &letter);
}

static void take_part(struct store *s, raft_id from, const struct raft_entry *item)
{
	Raftstore__Part *p = raftstore__part__unpack(NULL, item->len, item->data);

	if (p && !serve_part(s, from, p))
		serve_refuse(s, from, p->request);
	raftstore__part__free_unpacked(p, NULL);
}

static void take_answer(struct store *s, raft_id from, const struct raft_entry *item)
{
	Raftstore__Answer *a = raftstore__answer__unpack(NULL, item->len, item->data);

	if (a)
		questions_answered(s, from, a);
	raftstore__answer__free_unpacked(a, NULL);
}

static void take_parcel(struct store *s, struct raft_message *parcel)
{
	bool heard = nodes_heard(s, parcel);

	for (uint32_t i = 0; heard && i < parcel->entries.len; i++) {
		const struct raft_entry *item = &parcel->entries.v[i];
		if (parcel_kind(item) == PARCEL_PART)
			take_part(s, parcel->from, item);
		else if (parcel_kind(item) == PARCEL_ANSWER)
			take_answer(s, parcel->from, item);
		else if (parcel_kind(item) != PARCEL_ROSTER)
			take_raft(s, parcel->from, item);
	}
	raft_message_free(parcel);
}

/* --- waiting for the database --------------------------------------------------------- */

static void on_durable(void *arg)
{
	struct store *s = arg;

	mailbox_send(s->o->inbox, &s->durable_mail);
}

uint64_t store_want_durable(struct store *s)
{
	return ++s->durable_wanted;
}

static void ask_for_durable(struct store *s)
{
	if (s->durable_wanted == s->durable_asked || s->durable_asked != s->durable)
		return;
	s->durable_mail.kind = STORE_DURABLE;
	if (backend_when_durable(s->b, on_durable, s))
		s->durable_asked = s->durable_wanted;
}

void replica_arrive(struct replica *r)
{
	struct store *s = r->store;

	assert(!r->arrives);
	r->arrives = store_want_durable(s);
	r->paused = r->group.app.rn;
	r->group.app.rn = NULL;
	r->next_arriving = s->arriving;
	s->arriving = r;
}

static void arrive(struct replica *r)
{
	struct raft_envelope letter = {.m = raft_message_move(&r->arrival)};

	r->arrives = 0;
	if (letter.m.type != MSG_SNAP) {
		replica_start(r);
		return;
	}
	r->group.app.rn = r->paused;
	r->paused = NULL;
	raft_multi_receive(&r->group, &letter);
}

static void let_arrive(struct store *s)
{
	for (struct replica **at = &s->arriving; *at;) {
		struct replica *r = *at;
		if (r->arrives > s->durable) {
			at = &r->next_arriving;
			continue;
		}
		*at = r->next_arriving;
		arrive(r);
	}
}

/* --- mails and ticks ------------------------------------------------------------------ */

void store_take(struct store *s, struct mail *m)
{
	struct store_letter *letter;
	struct store_visit *visit;

	switch ((enum store_mail)m->kind) {
	case STORE_PARCEL:
		letter = container_of(m, struct store_letter, mail);
		take_parcel(s, &letter->m);
		free(letter);
		break;
	case STORE_NODE_ENDED:
		letter = container_of(m, struct store_letter, mail);
		nodes_ended(s, letter->m.from);
		free(letter);
		break;
	case STORE_NODE_MISSED:
		letter = container_of(m, struct store_letter, mail);
		nodes_missed(s, letter->m.from);
		free(letter);
		break;
	case STORE_FOREIGN:
		identity_note_mismatch(s);
		free(container_of(m, struct store_letter, mail));
		break;
	case STORE_CALL:
		requests_begin(s, container_of(m, struct rpc_call, mail), NULL);
		break;
	case STORE_VISIT:
		visit = container_of(m, struct store_visit, mail);
		visit->run(visit, s);
		break;
	case STORE_LOOK:
		look_end(container_of(m, struct look, mail));
		break;
	case STORE_DURABLE:
		s->durable = s->durable_asked;
		let_arrive(s);
		break;
	}
}

/* Starts the replicas of unknown ranges if this node lacks their keys. Each of them then gets a
 * snapshot. If another range here still has the keys, that range is behind, and the replica waits
 * for it. Usually the split in its log then creates the new range. */
static void look_at_strangers(struct store *s)
{
	s->counts.keys_missing = range_map_has_gap(&s->map);
	for (size_t i = 0; s->counts.keys_missing && i < s->n_replicas; i++) {
		struct replica *r = s->replicas[i];
		bool known = r->range.start.len;
		if (!r->strange || (known && range_map_find(&s->map, r->range.start)))
			continue;
		r->strange = false;
		replica_start(r);
	}
}

void store_count(struct store *s)
{
	uint64_t leaders = 0, leaderless = 0;

	for (size_t i = 0; i < s->n_replicas; i++) {
		raft_id leader = replica_leader(s->replicas[i]);
		leaders += leader == s->self;
		leaderless += leader == RAFT_NONE;
	}
	s->counts.leaders = leaders;
	s->counts.leaderless = leaderless;
	s->counts.awake = s->multi.awake_len;
}

/* The work of a leader that is not part of raft. */
static void look_after_ranges(struct store *s)
{
	for (struct raft_group *g = s->multi.awake; g; g = g->next_awake)
		split_consider(replica_in(g));
	range_snapshots_tick(s);
	moves_tick(s);
}

/* No request waits for the database, so only this check reports its failures. */
static void look_at_database(struct store *s)
{
	char why[1024];
	bool refuses = backend_failing(s->b, why, sizeof why);

	if (refuses == (s->counts.disk_refuses != 0))
		return;
	s->counts.disk_refuses = refuses;
	if (refuses)
		log_error("cannot write the database; trying again. The missing writes are in the "
			  "log and in memory",
			LOG_STR("error", why));
	else
		log_info("the database can be written again");
}

void store_tick(struct store *s)
{
	s->ticks++;
	look_at_database(s);
	nodes_tick(s);
	look_after_ranges(s);
	raft_multi_tick(&s->multi);
	look_at_strangers(s);
	requests_tick(s);
	store_count(s);
}

/* --- rounds --------------------------------------------------------------------------- */

void store_sync(struct raft_multi *m)
{
	struct store *s = container_of(m, struct store, multi);

	shared_log_flush(&s->log);
	s->counts.log_syncs = s->log.syncs;
}

void store_work(struct store *s)
{
	if (s->roster.changed)
		s->o->meet(s->o->arg, &s->roster);
	s->roster.changed = false;
	raft_multi_work(&s->multi);
	nodes_send(s);
	checkpoint_consider(s);
	ask_for_durable(s);
	/* Only now, because the database must not be ahead of the log. */
	if (backend_commit_due(s->b, util_mono_ns()) == 0)
		backend_commit(s->b);
}
