/* SPDX-License-Identifier: Apache-2.0 */
/* log_fingerprint: detects that the logs of two members have diverged.
 *
 * Members that were reset to an older state write new entries in place of the entries that they
 * have lost. If the terms are the same by chance, raft mistakes the new entries for the old ones,
 * and the members' data differs forever. So members exchange sums of the committed writes when they
 * connect. Between two entries that both members have, both sums must grow by the same amount.
 *
 * Members also exchange their origin: the revision at which their cluster began. It is 1, or the
 * revision of a snapshot. If only one of two members was restored, their origins differ.
 *
 * Two members conflict only if their data must differ. Values that one of them does not know are
 * not compared. These are the origin of a member that was added later or began with an earlier
 * release, and entries that are not in memory. */
#ifndef SERVER_ETCDSERVER_LOG_FINGERPRINT_H
#define SERVER_ETCDSERVER_LOG_FINGERPRINT_H

#include <pthread.h>
#include <stddef.h>

#include "raft/raft.h"

struct log_fingerprint {
	int64_t origin;       /* 0: unknown; set before other threads run */
	pthread_mutex_t lock; /* only the raft thread writes, so it reads without the lock */
	raft_index first; /* sums[0] is the sum up to this entry; its start value is arbitrary */
	uint32_t *sums;
	size_t n, cap; /* n is 0 only before log_fingerprint_reset */
};

void log_fingerprint_init(struct log_fingerprint *p);
void log_fingerprint_destroy(struct log_fingerprint *p);

/* log_fingerprint_reset starts the log after entry `at`. Nothing is known about earlier entries. */
void log_fingerprint_reset(struct log_fingerprint *p, raft_index at);

/* log_fingerprint_add adds committed entries, in order. It skips entries that it knows already. */
void log_fingerprint_add(struct log_fingerprint *p, const struct raft_entry *ents, size_t n);

/* log_fingerprint_compact forgets the entries before `at`. */
void log_fingerprint_compact(struct log_fingerprint *p, raft_index at);

/* log_fingerprint_last returns the index of the last entry that was added. Raft thread. */
raft_index log_fingerprint_last(const struct log_fingerprint *p);

/* log_fingerprint_differs reports whether e is known to differ from the committed entry at its
 * index. Raft thread. */
bool log_fingerprint_differs(const struct log_fingerprint *p, const struct raft_entry *e);

/* log_fingerprint_encode returns a text for other members: "ORIGIN INDEX:SUM INDEX:SUM ...", in
 * hexadecimal. Most sums are of recent entries. Any thread. Ownership: the caller frees the
 * text. */
char *log_fingerprint_encode(struct log_fingerprint *p);

/* log_fingerprint_matches reports whether the member that sent `theirs` can have the same log. Any
 * thread. */
bool log_fingerprint_matches(struct log_fingerprint *p, const char *theirs);

#endif
