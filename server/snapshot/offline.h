/* SPDX-License-Identifier: Apache-2.0 */
/* offline: operations on a data directory in which no server is running. etcdctl links this
 * code. */
#ifndef SERVER_SNAPSHOT_OFFLINE_H
#define SERVER_SNAPSHOT_OFFLINE_H

#include <stdbool.h>
#include <stdint.h>

#include "server/snapshot/bbolt_status.h"
#include "server/snapshot/save_target.h"

struct offline_save {
	const char *data_dir;   /* of a member that does not run; or its member/snap/db */
	const char *wal_dir;    /* NULL or empty: in data_dir */
	struct save_target *to; /* open; the caller finishes and closes it */
	/* Called regularly with the bytes done and the total; may be NULL. */
	void (*progress)(void *arg, uint64_t done, uint64_t total);
	void *arg;
};

/* offline_save writes a snapshot of the database in a data directory. It fails if only the WAL has
 * some acknowledged writes. *missing describes other changes that may be missing, or is NULL.
 * Returns: NULL, or an error message. The caller frees both texts. */
[[nodiscard]] char *offline_save(const struct offline_save *s, char **missing);

struct offline_restore {
	/* a file as `snapshot save` makes it, a copied member/snap/db, or the data directory
	 * of a member that does not run */
	const char *snapshot;
	/* Each directory is created, or exists and is empty. New files get the directory's
	 * owner. */
	const char *data_dir;
	const char *wal_dir; /* NULL: data_dir/member/wal */
	const char *name;    /* of this member, in initial_cluster */
	const char *initial_cluster;
	/* The same for all members of a cluster. If NULL, it is derived from the initial data. Then
	 * members form a cluster if they are restored from the same snapshot with the same
	 * bump_revision. */
	const char *initial_cluster_token;
	const char *peer_urls; /* of this member, as in initial_cluster; NULL: use those */
	bool skip_hash_check;
	/* Added to the snapshot's revision. All earlier revisions count as compacted, so clients
	 * that have seen revisions newer than the snapshot notice the restore. 0 keeps the
	 * snapshot's revisions. */
	int64_t bump_revision;
	/* Called regularly with the bytes done and the total; may be NULL. */
	void (*progress)(void *arg, uint64_t done, uint64_t total);
	void *arg;
};

struct offline_restored {
	char *token;   /* the given or the derived token */
	char *missing; /* as for offline_save */
};

/* offline_restore_check checks the options, and whether the directories can be used.
 * Returns: NULL, or an error message, which the caller frees.
 * Source: etcd clientv3/snapshot v3Manager.Restore. */
char *offline_restore_check(const struct offline_restore *r);

/* offline_restore creates the data directory for a member of a new cluster. It holds the snapshot's
 * pairs with their history, leases, users and alarms. The members are those of initial_cluster. A
 * failed restore leaves nothing behind. A killed restore leaves a directory in which no server
 * starts, and into which you can restore again.
 * Requires:  offline_restore_check returned NULL.
 * Ownership: free `made` with offline_restored_free.
 * Returns:   as above. */
[[nodiscard]] char *offline_restore(const struct offline_restore *r, struct offline_restored *made);
void offline_restored_free(struct offline_restored *made);

/* offline_is_ours reports whether a file is a database of this server. offline_status is
 * bbolt_status_read for such a file. Returns: NULL, or an error message, which the caller frees. */
bool offline_is_ours(const char *file);
char *offline_status(const char *file, struct bbolt_status *st);

/* The values that `etcdutl hashkv` prints for a file. */
struct offline_hash {
	uint32_t hash;
	int64_t revision;         /* the last revision in the hash */
	int64_t compact_revision; /* -1: never compacted */
};

/* offline_hash_kv computes the hash that a server with these pairs returns for revision rev (0: the
 * last one). file is as for offline_restore, but the hash at its end is not checked.
 * Returns: NULL, or an error message, which the caller frees. */
char *offline_hash_kv(const char *file, int64_t rev, struct offline_hash *h);

/* The values that `etcdutl snapshot status` prints in addition to bbolt_status. */
struct offline_content {
	uint64_t keys;    /* that exist at the last revision */
	char version[16]; /* of etcd's storage, "3.6.0"; "" if the release stores none */
};

/* offline_content reads these values from a file. Returns: as above. */
char *offline_content(const char *file, struct offline_content *c);

/* offline_defragment defragments the database of a data directory. If a server uses the database,
 * it calls waiting(arg, path of the database) and waits until the server stops. It logs the sizes
 * before and after. Returns: NULL, or an error message, which the caller frees. */
[[nodiscard]] char *offline_defragment(
	const char *data_dir, void (*waiting)(void *arg, const char *db), void *arg);

#endif
