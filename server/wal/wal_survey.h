/* SPDX-License-Identifier: Apache-2.0 */
/* wal_survey: reads the whole WAL of a member that does not run, ours or etcd's, and
 * changes nothing: a torn end is left as it is. */
#ifndef SERVER_WAL_WAL_SURVEY_H
#define SERVER_WAL_WAL_SURVEY_H

#include "server/wal/wal_internal.h"

struct wal_survey {
	struct wal_metadata metadata;
	struct raft_hard_state hard_state; /* the last one */
	struct wal_snapshot *snapshots;    /* all records of them, oldest first */
	size_t n_snapshots;
	/* Entries that change members, wherever they are in the log. */
	struct raft_entries changes;
	raft_term applied_term;      /* of the entry `applied`; 0: it is not there */
	struct raft_entries entries; /* those behind it */
	raft_index last_index;
	const char *torn; /* what is missing of the last write; NULL: nothing */

	struct wal_segments segments; /* open, and locked if that was asked for */
};

/* wal_survey_read reads the WAL at dir for a database that has the effects of all entries
 * up to `applied`. lock: nobody else may have the files open, or open them, until
 * wal_survey_free.
 * Ownership: wal_survey_free(s), in any case.
 * Returns:   WAL_OK; WAL_ERR_NOT_FOUND if there is none; WAL_ERR_LOCKED; WAL_ERR_CORRUPT. */
enum wal_error wal_survey_read(const char *dir, raft_index applied, bool lock, struct wal_survey *s,
	struct wal_fault *fault);
void wal_survey_free(struct wal_survey *s);

#endif
