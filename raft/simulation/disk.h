/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A simulated disk with a page cache. A node can read its writes at once, but only synced data
 * survives a crash.
 *
 * The node may run a student's raft.c, so the disk asserts nothing about the data that it gets.
 */
#ifndef RAFT_SIMULATION_DISK_H
#define RAFT_SIMULATION_DISK_H

#include "raft/raft_internal.h"

struct raft_disk {
	struct raft_storage storage; /* reads cached, and calls renew; must be first */

	/* cached is durable plus the unsynced writes. Both have the same snapshot. */
	struct raft_memory_storage *cached;  /* the data that can be read */
	struct raft_memory_storage *durable; /* the data that survives a crash */
	bool unsynced;                       /* false: the next two are empty */
	struct raft_hard_state unsynced_hs;
	struct raft_entries unsynced_ents;

	/* renew makes a snapshot of the state that the node has applied (raft_disk_snapshot). As in
	 * etcd, a raft that reads storage gets a new snapshot whenever it asks for one. NULL: raft
	 * reads cached, a plain MemoryStorage, as the nodes of cluster.h do. */
	void (*renew)(struct raft_disk *d);
	bool changing; /* inside raft_disk_change_members(): renew would save stale members */
};

/* raft_disk_init makes an empty disk. */
void raft_disk_init(struct raft_disk *d, void (*renew)(struct raft_disk *d));
void raft_disk_free(struct raft_disk *d);

/* raft_disk_bootstrap turns an empty disk into the disk of a first member: it has a snapshot of state
 * at entry 1 of term 1. The function takes over the reference to state. */
void raft_disk_bootstrap(
	struct raft_disk *d, const struct raft_conf_state *members, struct raft_buf *state);

/* raft_disk_save writes. With sync, this and all earlier writes are durable on return. */
void raft_disk_save(struct raft_disk *d, struct raft_hard_state hs, const struct raft_entry *ents,
	size_t len, bool sync);
void raft_disk_sync(struct raft_disk *d);

/* The next three functions also sync the disk. raft_disk_install replaces everything by snap.
 * Returns: false if there is a newer snapshot. */
bool raft_disk_install(struct raft_disk *d, struct raft_snapshot *snap);

/* raft_disk_snapshot makes a snapshot of the state after entry index, and takes over the reference
 * to data. Requires: index is after the current snapshot. */
void raft_disk_snapshot(struct raft_disk *d, raft_index index, const struct raft_conf_state *cs,
	struct raft_buf *data);

/* raft_disk_compact deletes the entries before index. */
void raft_disk_compact(struct raft_disk *d, raft_index index);

/* raft_change_leaves_voters tells whether any node can vote after a change. */
bool raft_change_leaves_voters(struct raft_ids voters, const struct raft_conf_change_v2 *cc);

/* raft_disk_change_members applies e, a committed change of members, to the disk's node. It refuses
 * a change after which there would be no voter: the lab's nodes have unchecked_conf_changes. */
void raft_disk_change_members(struct raft_disk *d, struct raft_rawnode *rn,
	const struct raft_entry *e, struct raft_conf_state *members);

/* raft_disk_crash drops everything that was not synced. */
void raft_disk_crash(struct raft_disk *d);

#endif
