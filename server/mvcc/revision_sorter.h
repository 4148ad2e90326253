/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_REVISION_SORTER_H
#define SERVER_MVCC_REVISION_SORTER_H

/*
 * A sorter accepts revisions in any order, and returns them sorted.
 *
 * A compaction finds the revisions to delete key by key, but the database stores them in revision
 * order. Deleting in that order writes each page only once. There may be millions of revisions, so
 * they are kept as sorted runs. A run stores the distances between neighbours, which takes about
 * two bytes per revision.
 */

#include "server/mvcc/revision.h"

struct revision_run;

/* A zeroed sorter is empty. */
struct revision_sorter {
	struct revision *fresh; /* the run that is being filled; see revision_sorter_add */
	size_t n_fresh;
	struct revision_run *runs; /* a heap as soon as something is taken */
	size_t n_runs, cap_runs;
	size_t bytes; /* of all */
	bool taking;
};

/* revision_sorter_add adds a revision.
 * Requires: if taking has begun, all revisions have been taken. */
void revision_sorter_add(struct revision_sorter *s, struct revision rev, bool tombstone);

/* revision_sorter_take removes the smallest revision.
 * Returns: false if the sorter is empty. */
bool revision_sorter_take(struct revision_sorter *s, struct revision *rev, bool *tombstone);

void revision_sorter_free(struct revision_sorter *s);

#endif
