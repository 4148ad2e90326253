/* SPDX-License-Identifier: Apache-2.0 */
/* A replica's log as raft reads it: in memory, since the last checkpoint. On disk it is a part of
 * the shared log. */
#include <stdlib.h>
#include <string.h>

#include "server/raftstore/store_internal.h"

/* --- the storage that raft reads ------------------------------------------------------ */

static struct replica *replica_at(struct raft_storage *s)
{
	return container_of(s, struct replica, storage);
}

static struct raft_storage *memory(const struct replica *r)
{
	return raft_memory_storage_base(r->entries);
}

/* Raft continues after the last applied entry, so it needs the members as of that entry. */
static enum raft_error initial_state(
	struct raft_storage *s, struct raft_hard_state *hs, struct raft_conf_state *cs)
{
	struct raft_storage *m = memory(replica_at(s));
	enum raft_error err = m->ops->initial_state(m, hs, cs);

	members_to_raft(&replica_at(s)->members, cs);
	return err;
}

static enum raft_error entries(struct raft_storage *s, raft_index lo, raft_index hi,
	uint64_t max_size, struct raft_entries *ents)
{
	struct raft_storage *m = memory(replica_at(s));

	return m->ops->entries(m, lo, hi, max_size, ents);
}

static enum raft_error term(struct raft_storage *s, raft_index i, raft_term *t)
{
	struct raft_storage *m = memory(replica_at(s));

	return m->ops->term(m, i, t);
}

static enum raft_error last_index(struct raft_storage *s, raft_index *i)
{
	struct raft_storage *m = memory(replica_at(s));

	return m->ops->last_index(m, i);
}

static enum raft_error first_index(struct raft_storage *s, raft_index *i)
{
	struct raft_storage *m = memory(replica_at(s));

	return m->ops->first_index(m, i);
}

/* A member needs entries that have been compacted. Making a snapshot takes a while, and raft asks
 * again. */
static enum raft_error snapshot(struct raft_storage *s, struct raft_snapshot **snap)
{
	struct replica *r = replica_at(s);

	if (!r->snapshot || r->snapshot->metadata.index < replica_log_first(r) - 1) {
		range_snapshot_generate(r);
		return RAFT_ERR_SNAPSHOT_TEMPORARILY_UNAVAILABLE;
	}
	*snap = raft_snapshot_ref(r->snapshot);
	return RAFT_OK;
}

/* --- saving --------------------------------------------------------------------------- */

void replica_log_begin(struct replica *r, raft_index index, raft_term t)
{
	static const struct raft_storage_ops ops = {
		initial_state, entries, term, last_index, first_index, snapshot};
	struct raft_hard_state hs = {0};
	struct raft_conf_state cs;

	if (r->entries)
		initial_state(&r->storage, &hs, &cs);
	raft_memory_storage_free(r->entries);
	r->storage.ops = &ops;
	r->entries = raft_memory_storage_new();
	if (index) {
		const struct raft_snapshot_metadata md = {.index = index, .term = t};
		struct raft_snapshot *snap = raft_snapshot_new(&md, NULL);
		raft_memory_storage_apply_snapshot(r->entries, snap);
		raft_snapshot_unref(snap);
	}
	raft_memory_storage_set_hard_state(r->entries, hs);
}

/* A record for the shared log: the replica's log continues after this entry. */
static struct raft_message base(raft_index index, raft_term t)
{
	const struct raft_snapshot_metadata md = {.index = index, .term = t};

	return (struct raft_message){
		.type = MSG_STORAGE_APPEND, .snapshot = raft_snapshot_new(&md, NULL)};
}

void replica_log_restart(struct replica *r, raft_index index, raft_term t)
{
	struct raft_message m = base(index, t);

	replica_log_begin(r, index, t);
	shared_log_add(&r->store->log, r->group.id, &m, true);
	raft_message_free(&m);
}

/* The items of a batch share one reference-counted buffer. An entry may stay in the log for a long
 * time, and would pin the whole buffer. So a small payload is copied. */
static struct raft_buf *own_payload(const struct raft_entry *e)
{
	struct raft_buf *buf = e->buf;

	if (!buf || buf->len <= 2 * e->len + 64)
		return raft_buf_ref(buf);
	buf = raft_buf_new(e->len);
	if (e->len)
		memcpy(buf->data, e->data, e->len);
	return buf;
}

void replica_log_saved(struct replica *r, const struct raft_message *m)
{
	struct raft_hard_state hs = {m->term, m->vote, m->commit};
	struct raft_entries own = {0};

	if (!raft_snapshot_empty(m->snapshot))
		replica_log_begin(r, m->snapshot->metadata.index, m->snapshot->metadata.term);
	if (!raft_hard_state_empty(hs))
		raft_memory_storage_set_hard_state(r->entries, hs);
	for (uint32_t i = 0; i < m->entries.len; i++) {
		struct raft_entry e = m->entries.v[i];
		e.buf = own_payload(&e);
		if (e.buf != m->entries.v[i].buf)
			e.data = e.buf->data;
		raft_entries_push(&own, &e);
		raft_buf_unref(e.buf);
	}
	raft_memory_storage_append(r->entries, own.v, own.len);
	raft_entries_free(&own);
}

void replica_log_state(const struct replica *r, struct raft_message *m)
{
	struct raft_storage *log = memory(r);
	raft_index first = replica_log_first(r), last = replica_log_last(r);
	struct raft_hard_state hs;
	struct raft_conf_state cs;
	raft_term t = 0;

	log->ops->initial_state(log, &hs, &cs);
	log->ops->term(log, first - 1, &t);
	*m = base(first - 1, t);
	m->term = hs.term;
	m->vote = hs.vote;
	m->commit = hs.commit;
	if (last >= first)
		log->ops->entries(log, first, last + 1, RAFT_NO_LIMIT, &m->entries);
}

/* --- indexes -------------------------------------------------------------------------- */

raft_index replica_log_first(const struct replica *r)
{
	raft_index i = 0;

	memory(r)->ops->first_index(memory(r), &i);
	return i;
}

raft_index replica_log_last(const struct replica *r)
{
	raft_index i = 0;

	memory(r)->ops->last_index(memory(r), &i);
	return i;
}

bool replica_log_has(const struct replica *r, raft_index index, raft_term t)
{
	raft_term found;

	return memory(r)->ops->term(memory(r), index, &found) == RAFT_OK && found == t;
}

void replica_log_compact(struct replica *r, raft_index index)
{
	if (index >= replica_log_first(r))
		raft_memory_storage_compact(r->entries, index);
}
