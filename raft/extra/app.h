/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A small application on RawNode. It does the work that is the same in all programs on this
 * library. After each tick, message or proposal, call
 *
 *	while (raft_rawnode_has_ready(a->rn))
 *		raft_app_handle_ready(a);
 *
 * The functions of raft_app_ops save, send and apply. The simulator has such functions, for
 * example, with disks that lose unsynced data and links that lose messages
 * (Documentation/simulator.md).
 */
#ifndef RAFT_APP_H
#define RAFT_APP_H

#include "raft/raft.h"

struct raft_app;

struct raft_app_ops {
	/* install replaces all data by the snapshot, on the disk and in the store. It syncs only
	 * the snapshot, so a later save needs its own sync. Requires: snap is not empty. */
	void (*install)(struct raft_app *a, struct raft_snapshot *snap);
	/* save writes to the disk, atomically. It skips an empty hs. Without sync, a crash may undo
	 * the write. With sync, all earlier writes become durable, too, even if this one is empty. */
	void (*save)(struct raft_app *a, struct raft_hard_state hs, const struct raft_entry *ents,
		size_t len, bool sync);
	/* send takes over the contents of m. It does not wait until the message arrives. */
	void (*send)(struct raft_app *a, struct raft_message *m);
	/* apply changes the store as the entry says, and answers the client that waits for it. */
	void (*apply)(struct raft_app *a, const struct raft_entry *e);
	/* change does the same for an entry that changes the members, and also tells raft. */
	void (*change)(struct raft_app *a, const struct raft_entry *e);
	/* read answers a read when the store has applied the entries up to rs->index. */
	void (*read)(struct raft_app *a, const struct raft_read_state *rs);
};

struct raft_app {
	struct raft_rawnode *rn;        /* has no outstanding Ready between calls */
	const struct raft_app_ops *ops; /* none of its functions is NULL */
};

/* raft_app_handle_ready does everything that the next Ready says. */
void raft_app_handle_ready(struct raft_app *a);

#endif
