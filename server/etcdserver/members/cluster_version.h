/* SPDX-License-Identifier: Apache-2.0 */
/* cluster_version: the cluster's version is the lowest version of its members, as major.minor.0.
 * All members are asked every four seconds, and the leader writes the result to the log, as in
 * etcd. The version goes down only in a downgrade, and never exceeds --max-cluster-version. An
 * entry that needs a certain version must not go into the log before the cluster has that
 * version. */
#ifndef SERVER_ETCDSERVER_CLUSTER_VERSION_H
#define SERVER_ETCDSERVER_CLUSTER_VERSION_H

#include <stdatomic.h>

#include "server/etcdserver/entry_payload.h"
#include "server/etcdserver/members/broadcast.h"

struct etcdserver;
struct peers;
struct raft_rawnode;

struct cluster_version {
	struct net_timer timer;
	struct net_task poll_task;
	struct broadcast broadcast; /* to all members */
	atomic_bool poll_queued;    /* poll_task is posted, and has not run yet */
	atomic_uint lowest;         /* of the members, as etcd_version_number; 0: not known yet */
	atomic_uint highest;        /* of all answers since the start; never decreases */
	_Atomic uint64_t polled_members; /* to which `lowest` applies; written after it */
	uint64_t asked_members;          /* net's thread only: those of the running poll */
	unsigned found;                  /* net's thread only: the lowest answer so far */
	bool missing;                    /* a member has not answered */
	uint64_t next_ns;                /* raft thread only: when to check for a new version */
};

/* Start and stop polling the members' versions, in net's thread. */
void cluster_version_begin(struct peers *p);
void cluster_version_end(struct peers *p);

/* Call cluster_version_led when there is a new leader: it asks the other members at once.
 * cluster_version_propose proposes the version that the cluster should have, if this member leads
 * and the cluster has a different version. Raft thread. */
void cluster_version_led(struct peers *p);
void cluster_version_propose(struct peers *p, struct raft_rawnode *node, uint64_t now_ns);

/* cluster_version_has_strict_peer reports whether a peer has answered with 3.7 or more. Such an etcd
 * crashes on an entry of the v2 API, and on a string that is not UTF-8. Any thread. */
bool cluster_version_has_strict_peer(struct peers *p);

/* cluster_version_entry_form chooses the form of this member's attributes in the log. It is v3 if
 * the cluster has version 3.5, or if a peer can't read v2. While the version is unset or 3.0, the
 * lowest member counts, and a member that does not answer may be an etcd 3.4. Raft thread.
 * Returns: false if the peers must answer a poll first. Call it again later. */
bool cluster_version_entry_form(struct peers *p, enum entry_form *form);

/* The first cluster version that supports downgrades. */
enum { CLUSTER_VERSION_DOWNGRADES = 3005 };

/* cluster_version_at_least reports whether the cluster supports this version. Any thread. */
bool cluster_version_at_least(struct etcdserver *s, unsigned number);

#endif
