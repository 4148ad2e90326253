/* SPDX-License-Identifier: Apache-2.0 */
/* forward: asks the leader over HTTP for things that only it knows, such as the remaining time of a
 * lease or the progress of a learner. etcd's members do the same. If there is no leader, or the
 * leader fails before it answers, the next leader is asked, until the deadline. */
#ifndef SERVER_ETCDSERVER_FORWARD_H
#define SERVER_ETCDSERVER_FORWARD_H

#include <sys/queue.h>

#include "raft/raft.h"
#include "server/api/rpctypes.h"
#include "server/etcdserver/msg_queue.h"
#include "server/rafthttp/rafthttp.h"

struct etcdserver;
struct peers;

struct forward {
	/* Set by the caller and valid until done(): path, token, body and len. The request must be
	 * safe to send twice. */
	struct rafthttp_request req;
	uint64_t until_ns; /* when the caller stops waiting; 0: use the server's timeout */
	/* Called once, in net's thread, or at once if the server has been stopped. */
	void (*done)(struct forward *f);

	/* The result, for done(). Either `error` says why there is no answer. Or `here` is set:
	 * this member leads now, and knows the answer itself. Or `req` holds the leader's answer,
	 * with a status of 200, 401, 403, 404 or 412. */
	enum rpc_error error;
	bool here;

	/* Private to forward.c. */
	struct net_task task;
	struct peers *peers;
	LIST_ENTRY(forward) link; /* in forwards.in_flight */
	raft_id leader;           /* the member that is asked */
	uint64_t deadline_ns;
};

/* forward_to_leader sends the request to the leader. Any thread. */
void forward_to_leader(struct etcdserver *s, struct forward *f);

/* The forwarded requests in progress; part of struct peers. Each is either in `waiting` or in
 * `in_flight`. Net's thread only. */
struct forwards {
	struct msg_queue waiting; /* for their turn, or for a leader */
	LIST_HEAD(, forward) in_flight;
	unsigned n_in_flight; /* the length of that list; at most IN_FLIGHT_MAX */
	struct net_timer timer;
};

/* forward_stop fails all forwarded requests. In net's thread. */
void forward_stop(struct peers *p);

#endif
