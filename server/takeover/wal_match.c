/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/wal_match.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/raftpb/raftpb.h"
#include "server/base/crc32c.h"
#include "server/base/util.h"
#include "server/mvcc/kv_codec.h"
#include "server/mvcc/kvstore_internal.h"

struct match {
	struct stored_db *db;
	bool of_etcd;
	struct kvstore_last_entry last; /* index 0: the database records none */
	const char *wal_dir;
	struct wal_probe log;
	bool last_differs; /* the WAL has another entry at last.index */
	bool has_first_entry;
	raft_index added_at; /* the first entry that stores the WAL's member; 0: not read */
};

static bool adds_member(const struct raft_entry *e, uint64_t id)
{
	struct raft_conf_change cc;

	if (e->type != RAFT_ENTRY_CONF_CHANGE ||
		raftpb_conf_change_decode(e->data, e->len, &cc) != RAFT_OK)
		return false;
	return cc.node_id == id && (cc.type == RAFT_CONF_CHANGE_ADD_NODE ||
					   cc.type == RAFT_CONF_CHANGE_ADD_LEARNER_NODE);
}

static bool contains(const struct raft_entry *e, const void *bytes, size_t len)
{
	return !len || memmem(e->data, e->len, bytes, len);
}

static bool publishes_member(const struct raft_entry *e, uint64_t id)
{
	char path[64];
	int len = snprintf(path, sizeof path, "/0/members/%" PRIx64 "/attributes", id);

	return e->len && contains(e, path, (size_t)len);
}

/* A restore by etcd 3.4 leaves the old members in the database, until the new ones publish their
 * attributes. */
static bool stores_member(const struct match *m, const struct raft_entry *e)
{
	uint64_t id = m->log.metadata.node_id;

	if (m->of_etcd && e->term == WAL_BOOTSTRAP_TERM)
		return false;
	return adds_member(e, id) || (m->of_etcd && publishes_member(e, id));
}

static void compare_entry(void *arg, const struct raft_entry *e)
{
	struct match *m = arg;

	if (e->index == m->last.index)
		m->last_differs = crc32c(0, e->data, e->len) != m->last.crc;
	if (e->index <= m->added_at) /* that entry is replaced */
		m->added_at = 0;
	m->has_first_entry |= e->index == 1;
	if (!m->added_at && stores_member(m, e))
		m->added_at = e->index;
}

/* --- a database without a checksum --------------------------------------------------- */

static bool stop_at_first(void *arg, struct backend_value key, struct backend_value value)
{
	(void)arg;
	(void)key;
	(void)value;
	return false;
}

/* Should the database know the WAL's member, and does not? A new member is unknown to its own
 * database until it has applied the entry that adds it. A takeover needs that entry, or a snapshot
 * after it. */
static bool lacks_member(const struct match *m)
{
	struct backend_value value;
	char id[24];

	bool added_earlier = m->of_etcd && !m->has_first_entry;
	bool is_added = m->added_at ? m->added_at <= m->log.applied : added_earlier;
	bool no_members = stored_db_for_each(m->db, BACKEND_MEMBERS, stop_at_first, NULL);
	if (!is_added || no_members)
		return false;
	snprintf(id, sizeof id, "%" PRIx64, m->log.metadata.node_id);
	return !stored_db_get(m->db, BACKEND_MEMBERS, id, &value) &&
	       !stored_db_get(m->db, BACKEND_MEMBERS_REMOVED, id, &value);
}

struct search {
	raft_index applied;
	struct mvcc_kv kv;
	bool found;
};

static bool keep_value(void *arg, struct backend_value key, struct backend_value value)
{
	(void)key;
	*(struct backend_value *)arg = value;
	return true;
}

static void search_entry(void *arg, const struct raft_entry *e)
{
	struct search *s = arg;

	if (e->index > s->applied || e->type != RAFT_ENTRY_NORMAL || !e->len)
		return;
	if (contains(e, s->kv.key, s->kv.key_len) && contains(e, s->kv.value, s->kv.value_len))
		s->found = true;
}

/* In a complete log, an applied entry holds the key and the value of the database's newest pair. */
static bool has_foreign_pair(const struct match *m)
{
	struct backend_value newest = {0};
	struct search s = {.applied = m->log.applied};
	struct wal_probe again = {.on_entry = search_entry, .arg = &s};

	if (!m->log.complete || !m->log.applied)
		return false;
	stored_db_for_each(m->db, BACKEND_KEY, keep_value, &newest);
	if (!newest.len || !kv_decode(newest.data, newest.len, &s.kv))
		return false;
	return wal_probe_read(m->wal_dir, &again) && !s.found;
}

/* --- all databases ------------------------------------------------------------------- */

static bool term_differs(const struct match *m)
{
	raft_term term = stored_db_number(m->db, KVSTORE_TERM);

	if (!term || !m->log.applied_term)
		return false;
	/* etcd 3.4 never updates the term in a database that it got from a later release. */
	return m->of_etcd ? term > m->log.applied_term : term != m->log.applied_term;
}

static char *find_contradiction(const struct match *m)
{
	const struct wal_metadata *owner = &m->log.metadata;
	const struct kvstore_last_entry *last = &m->last;

	bool same_ids = last->member_id == owner->node_id && last->cluster_id == owner->cluster_id;
	if (last->index && !same_ids)
		return xasprintf("the database is from member %" PRIx64 " of cluster %" PRIx64
				 ", and the WAL from member %" PRIx64 " of cluster %" PRIx64,
			last->member_id, last->cluster_id, owner->node_id, owner->cluster_id);
	if (m->last_differs || term_differs(m))
		return xstrdup("the database has applied other entries than the WAL holds");
	if (m->log.last_index < m->log.applied)
		return xasprintf("the database has applied entry %llu, but the WAL ends with %llu: "
				 "it has lost entries that were acknowledged",
			m->log.applied, m->log.last_index);
	if (last->index)
		return NULL;
	if (lacks_member(m))
		return xasprintf("the WAL is from member %" PRIx64
				 ", which the database does not know",
			owner->node_id);
	if (has_foreign_pair(m))
		return xstrdup("the database holds data that the WAL's entries did not write");
	return NULL;
}

char *wal_match_check(
	struct stored_db *db, const char *db_path, const char *wal_dir, struct wal_probe *log)
{
	struct match m = {.db = db, .wal_dir = wal_dir};
	struct backend_value last = {0};

	m.of_etcd = stored_db_kind_of(db_path) == STORED_DB_ETCD;
	m.log = (struct wal_probe){.on_entry = compare_entry, .arg = &m};
	if (db) {
		m.log.applied = stored_db_applied(db);
		if (!m.of_etcd)
			stored_db_get(db, BACKEND_META, KVSTORE_LAST_ENTRY, &last);
	}
	m.last = kvstore_decode_last_entry(last);
	m.log.from = m.last.index;
	*log = (struct wal_probe){0};
	if (!wal_probe_read(wal_dir, &m.log))
		return NULL;
	*log = m.log;
	log->arg = NULL;

	char *reason = db ? find_contradiction(&m) : NULL;
	/* The takeover has its own advice for an etcd that stopped while it received a snapshot. */
	if (!reason && !m.of_etcd && log->applied < log->base)
		reason = xasprintf("the WAL continues after entry %llu, and the database is %s",
			log->base, db ? "older" : "missing");
	char *error = NULL;
	if (reason && !(db && stored_db_damage(db)))
		error = xasprintf("the database %s and the WAL at %s do not belong together: %s",
			db_path, wal_dir, reason);
	free(reason);
	return error;
}
