/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/log_tail.h"

#include <assert.h>

#include "server/base/util.h"
#include "server/config/config.h"
#include "server/etcdserver/thread_role.h"
#include "server/membership/membership.h"

/* etcd's releaseDelayAfterSnapshot: a follower that has just received a snapshot needs the entries
 * after it. */
#define RELEASE_DELAY_NS (30 * SECOND_NS)

enum {
	/* The log in memory is compacted after this many applied entries, or bytes. */
	COMPACT_ENTRIES = 1024,
	COMPACT_BYTES = 8 << 20,
	/* Limits the bytes of the --snapshot-catchup-entries that are kept. */
	CATCH_UP_BYTES = 128 << 20,
	/* Limits the bytes that are kept for a snapshot transfer. */
	KEEP_LOG_BYTES = 512 << 20,
};

size_t log_tail_payload(const struct raft_entries *ents)
{
	size_t bytes = 0;

	for (uint32_t i = 0; i < ents->len; i++)
		bytes += ents->v[i].len;
	return bytes;
}

void log_tail_begin(struct log_tail *t, raft_index at)
{
	t->compacted = at;
	log_fingerprint_reset(&t->fingerprint, at);
}

/* A follower that needs compacted entries gets a snapshot. The storage holds only the snapshot's
 * metadata; snapshot_send reads the data from the database. */
static void create_snapshot(struct log_tail *t, raft_index index)
{
	struct raft_conf_state cs;

	if (index <= t->compacted)
		return;
	membership_conf_state(t->members, &cs);
	raft_memory_storage_create_snapshot(t->storage, index, &cs, NULL, NULL);
}

/* Returns the index to compact at, so that the catch-up entries up to `last` remain. */
static raft_index before_tail(struct log_tail *t, raft_index last)
{
	struct raft_storage *log = raft_memory_storage_base(t->storage);
	uint64_t most = t->cfg->snapshot_catchup_entries;
	raft_index from = last > most ? last - most : 0;
	struct raft_entries tail = {0};
	size_t bytes = 0;

	if (from < t->compacted)
		from = t->compacted;
	if (last > from &&
		log->ops->entries(log, from + 1, last + 1, RAFT_NO_LIMIT, &tail) == RAFT_OK)
		for (uint32_t i = tail.len; i > 0 && bytes <= CATCH_UP_BYTES; i--) {
			bytes += tail.v[i - 1].len;
			if (bytes > CATCH_UP_BYTES)
				from = tail.v[i - 1].index;
		}
	raft_entries_free(&tail);
	return from;
}

/* Drops the entries up to `last` from memory. */
static void compact_log(struct log_tail *t, raft_index last)
{
	create_snapshot(t, last);
	if (last > t->compacted && raft_memory_storage_compact(t->storage, last) == RAFT_OK) {
		t->compacted = last;
		log_fingerprint_compact(&t->fingerprint, last);
	}
	assert(t->fingerprint.first <= t->compacted);
}

void log_tail_has_v2(struct log_tail *t)
{
	if (!t->outdated)
		atomic_store(&t->outdated, 1);
}

void log_tail_drop_outdated(struct log_tail *t, raft_index applied)
{
	raft_index outdated = t->outdated;

	if (outdated > t->compacted && outdated <= applied)
		compact_log(t, outdated);
}

/* A single member keeps only unapplied entries in memory, since a restart reads the WAL. A member
 * of a cluster also keeps some applied entries for slow followers. */
void log_tail_applied(struct log_tail *t, const struct raft_entries *applied)
{
	bool single = membership_size(t->members) <= 1;
	/* A small --snapshot-count compacts sooner. */
	uint64_t least =
		t->cfg->snapshot_count < COMPACT_ENTRIES ? t->cfg->snapshot_count : COMPACT_ENTRIES;
	raft_index last = applied->len ? applied->v[applied->len - 1].index : 0;

	assert(this_thread == THREAD_RAFT);
	log_fingerprint_add(&t->fingerprint, applied->v, applied->len);
	t->bytes_since_compact += log_tail_payload(applied);
	log_tail_drop_outdated(t, last);
	if (t->bytes_since_compact < KEEP_LOG_BYTES &&
		(t->snapshots_sent || util_mono_ns() < t->keep_until_ns))
		return;
	if (last < t->compacted + least + (single ? 0 : t->cfg->snapshot_catchup_entries) &&
		t->bytes_since_compact < COMPACT_BYTES)
		return;
	if (!single)
		last = before_tail(t, last);
	compact_log(t, last);
	t->bytes_since_compact = 0;
}

void log_tail_snapshot_ended(struct log_tail *t)
{
	assert(this_thread == THREAD_RAFT);
	assert(t->snapshots_sent > 0);
	t->snapshots_sent--;
	t->keep_until_ns = util_mono_ns() + RELEASE_DELAY_NS;
}
