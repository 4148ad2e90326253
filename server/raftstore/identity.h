/* SPDX-License-Identifier: Apache-2.0 */
/* identity: decides whether the sender of a batch belongs to this cluster, and still has its data.
 *
 * Raft requires that no node forgets its votes and its entries. So each data directory gets a
 * random data id, and each node durably remembers the first id that it learns for each other node.
 * These ids are the identity of the cluster. Every batch lists the ids that its sender knows. Two
 * clusters with the same names differ in at least one id, because any two majorities share a name.
 *
 * The sender is checked before any item of its batch is used:
 *
 *	the sender's id   the other ids                result
 *	differs           any                          the sender is ignored
 *	is the known one  this node's id differs       this node is shut out until it is restarted
 *	is the known one  otherwise                    the sender is accepted
 *	is not known yet  one differs                  the sender is ignored
 *	is not known yet  none differs                 the sender is accepted, and the ids are saved
 *
 * A node with empty logs can't tell whether it begins a new cluster, or has lost its data. So it is
 * shut out while another node disputes its id. A node disputes the id if, in its current
 * incarnation, it has accepted batches from this node with another id. Without this rule, two wiped
 * nodes would begin an empty cluster, and answer the clients of the third. */
#ifndef SERVER_RAFTSTORE_IDENTITY_H
#define SERVER_RAFTSTORE_IDENTITY_H

#include "server/raftstore/msg_batch.h"

#define IDENTITY_BACKUP_ADVICE                                                                     \
	"If half of the nodes or more have lost their data, keep the remaining directories, and "  \
	"restore a backup into a new cluster (--restore)"

struct identity {
	bool lost; /* a known node knows another data id, or a later incarnation, of this node */
	/* These two are indexed by node id. */
	bool disputes[NODE_ID_MAX + 1]; /* that node is unknown, and shuts this empty node out */
	bool logged[NODE_ID_MAX + 1];   /* a warning about that node has been logged */
	size_t n_disputes;              /* the number of true values in disputes */
	uint64_t mismatch_until; /* the tick until which the last mismatch counts as recent */
};

/* identity_write lists the data ids of all nodes in a batch. */
void identity_write(const struct store *s, struct msg_batch *batch);

/* identity_check checks the sender of a batch, which need not be in the node table yet.
 * Returns: false if the batch must be ignored. */
bool identity_check(struct store *s, const struct msg_batch *batch);

/* identity_learn saves the new ids in a batch that has passed identity_check.
 * Returns: false if the sender's id is not saved, for example because the disk is full. */
bool identity_learn(struct store *s, const struct msg_batch *batch);

/* identity_node_ended notes that a node's process has ended. It no longer shuts this node out. */
void identity_node_ended(struct store *s, raft_id id);

/* identity_note_mismatch notes that a running node has been ignored, because of its data. */
void identity_note_mismatch(struct store *s);

/* identity_is_shut_out reports whether this node ignores all batches. */
bool identity_is_shut_out(const struct store *s);

/* identity_refuses_clients reports whether requests would wait in vain: this node is shut out, or
 * has no majority while it ignores a running node. */
bool identity_refuses_clients(const struct store *s);

#endif
