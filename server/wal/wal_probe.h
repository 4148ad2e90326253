/* SPDX-License-Identifier: Apache-2.0 */
/* wal_probe: reads the facts by which a WAL is matched with a database. It changes nothing, and
 * keeps no entries in memory. */
#ifndef SERVER_WAL_WAL_PROBE_H
#define SERVER_WAL_WAL_PROBE_H

#include "server/wal/wal.h"

/* Only the entries that name the first members of a cluster have this term. */
enum { WAL_BOOTSTRAP_TERM = 1 };

struct wal_probe {
	/* The caller sets these. */
	raft_index applied; /* by the database */
	raft_index from;    /* reading begins with the segment of this entry */
	/* Called for each entry, also for one that a later record replaces. May be NULL. */
	void (*on_entry)(void *arg, const struct raft_entry *e);
	void *arg;

	struct wal_metadata metadata;
	raft_term term;         /* of the last hard state */
	raft_term applied_term; /* 0: the entry `applied` was not read */
	raft_index last_index;
	raft_index last_snapshot;
	/* The state at this index can't be rebuilt from the entries that were read. It came from a
	 * restore, a takeover or a leader, or its entries are in earlier segments. */
	raft_index base;
	/* The log was read from its first entry, and has no snapshot record up to `applied`. */
	bool complete;
};

/* wal_probe_read fills in p. If the segment of p->from is gone, it begins with the oldest one.
 * Returns: false if the WAL is missing or damaged; wal_open gives the reason. */
bool wal_probe_read(const char *dir, struct wal_probe *p);

/* wal_probe_just_restored reports whether a restore has made the WAL, and its member has not
 * taken part in an election yet. */
bool wal_probe_just_restored(const struct wal_probe *p);

#endif
