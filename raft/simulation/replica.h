/* SPDX-License-Identifier: Apache-2.0 */
/* A node of a cluster (cluster.h) that has a state machine: a RawNode with its disk. */
#ifndef RAFT_SIMULATION_REPLICA_H
#define RAFT_SIMULATION_REPLICA_H

#include "raft/extra/app.h"
#include "raft/simulation/cluster.h"
#include "raft/simulation/disk.h"
#include "raft/simulation/event_queue.h"
#include "raft/simulation/safety.h"

struct raft_replica {
	struct raft_app app;   /* must be first; rn is NULL if the node is down */
	struct raft_disk disk; /* this and the fields up to config survive a crash */
	struct raft_cluster *cluster;
	struct raft_safety *safety; /* the same for all replicas */
	const struct raft_machine *machine;
	struct raft_config config;
	void *state;                    /* NULL exactly if app.rn is */
	raft_index applied;             /* never before the snapshot on the disk */
	struct raft_conf_state members; /* as of applied */
	/* The contexts of reads, by their index. Between Readys, each index is > applied. */
	struct raft_event_queue reads;
};

/* raft_replicas_new makes an array of replicas, by id, with disks for the options o. Pass it to the
 * program as arg. */
struct raft_replica *raft_replicas_new(const struct raft_cluster_options *o);
void raft_replicas_free(struct raft_replica *replicas, unsigned nodes);

extern const struct raft_program raft_replica_program;

/* raft_replica_compact makes a snapshot, and deletes the log up to there. */
void raft_replica_compact(struct raft_replica *r);

#endif
