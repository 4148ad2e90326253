/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A simulated disk with a cache. A node can read at once what it has written, but only synced data
 * survives a crash.
 */
#ifndef RAFT_SIMULATION_DISK_H
#define RAFT_SIMULATION_DISK_H

#include "raft/raft_internal.h"

struct raft_disk {
	struct raft_storage storage;         /* seen, with renew; must be first */
	struct raft_memory_storage *cached;  /* the data that can be read */
	struct raft_memory_storage *durable; /* the data that survives a crash */
	bool unsynced;                       /* the next two are not in safe yet */
	struct raft_hard_state unsynced_hs;
	struct raft_entries unsynced_ents;

	/* renew makes a snapshot of the state that the node has applied (raft_disk_snapshot). As in
	 * etcd, a raft that reads storage gets a new snapshot whenever it asks for one. NULL: raft
	 * reads seen, a plain MemoryStorage, as the nodes of cluster.h do. */
	void (*renew)(struct raft_disk *d);
	bool changing; /* the members are changing: the state does not fit to a configuration now */
};

/* raft_disk_init makes an empty disk. */
void raft_disk_init(struct raft_disk *d, void (*renew)(struct raft_disk *d));
void raft_disk_free(struct raft_disk *d);

/* raft_disk_bootstrap turns an empty disk into the disk of a first member: it has a snapshot of state
 * at entry 1 of term 1. The function takes over the reference to state. */
void raft_disk_bootstrap(
	struct raft_disk *d, const struct raft_conf_state *members, struct raft_buf *state);

/* raft_disk_save writes. With sync, this and everything before is safe when it returns. */
void raft_disk_save(struct raft_disk *d, struct raft_hard_state hs, const struct raft_entry *ents,
	size_t len, bool sync);
void raft_disk_sync(struct raft_disk *d);

/* The next three functions also sync the disk. raft_disk_install replaces everything by snap.
 * Returns: false if there is a newer snapshot. */
bool raft_disk_install(struct raft_disk *d, struct raft_snapshot *snap);

/* raft_disk_snapshot makes a snapshot of the state after entry index, and takes over the reference
 * to data. */
void raft_disk_snapshot(struct raft_disk *d, raft_index index, const struct raft_conf_state *cs,
	struct raft_buf *data);

/* raft_disk_compact deletes the entries before index. */
void raft_disk_compact(struct raft_disk *d, raft_index index);

/* raft_change_leaves_voters tells whether any node can vote after a change. */
bool raft_change_leaves_voters(struct raft_ids voters, const struct raft_conf_change_v2 *cc);

/* raft_disk_change_members applies e, a committed change of members, to the disk's node. It refuses
 * a change after which there would be no voter: raft leaves this check to the application. */
void raft_disk_change_members(struct raft_disk *d, struct raft_rawnode *rn,
	const struct raft_entry *e, struct raft_conf_state *members);

/* raft_disk_crash drops everything that was not synced. */
void raft_disk_crash(struct raft_disk *d);

#endif
