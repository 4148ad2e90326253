/* SPDX-License-Identifier: Apache-2.0 */
/* forced_record: makes --force-new-cluster act only once.
 *
 * If the flag stays in the settings and members join, a later start would expel them, and lose
 * their writes. So the file member/forced exists if the last start had the flag.
 *
 * The file has one line: a random id in hex, a space, and the peer URLs of that start. The database
 * has the same id (kvstore_forced_start), so the record does not count for a copy of other data
 * that was laid over the directory. A file without a whole line counts for any data. */
#ifndef SERVER_ETCDSERVER_FORCED_RECORD_H
#define SERVER_ETCDSERVER_FORCED_RECORD_H

#include "server/wal/wal.h"

struct etcdserver;

/* forced_record_judge sets s->peers.is_forced: whether the flag acts at this start. path is the
 * record's, and c is the log.
 * Returns: nullptr; or why the server must not start, which the caller frees. */
char *forced_record_judge(struct etcdserver *s, const char *path, const struct wal_contents *c);

/* forced_record_update writes the record, or removes it if this start lacks the flag. Call it after
 * force_new_cluster, and before the member serves. After a crash between the two, the flag acts
 * again, and nobody has joined. Returns: false, and errno. */
[[nodiscard]] bool forced_record_update(struct etcdserver *s, const char *path);

#endif
