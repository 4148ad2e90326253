/* SPDX-License-Identifier: Apache-2.0 */
/* forward: what only the leader knows (how long a lease lives, how far a learner is) is asked of it
 * by HTTP, as etcd's members do it. Where there is no leader, or it goes before it has answered,
 * the next one is asked, as long as the time allows. */
#ifndef SERVER_ETCDSERVER_FORWARD_H
#define SERVER_ETCDSERVER_FORWARD_H

#include <sys/queue.h>

#include "raft/raft.h"
#include "server/api/rpctypes.h"
#include "server/etcdserver/mail_list.h"
#include "server/rafthttp/rafthttp.h"

struct etcdserver;
struct peers;

struct forward {
	/* The caller's, until done: path, token, body and len, of a request that may well be made
	 * twice. */
	struct rafthttp_question question;
	uint64_t until_ns; /* when the caller stops waiting; 0: when the server does */
	/* Called once, in net's thread, or at once if the server has been stopped. */
	void (*done)(struct forward *f);

	/* For done(): why nobody has answered; or that this member leads itself by now, and knows
	 * the answer; or question has a status of 200, 401, 403, 404 or 412 and what the leader
	 * says. */
	enum rpc_error error;
	bool here;

	/* forward.c's */
	struct net_task task;
	struct peers *peers;
	LIST_ENTRY(forward) link; /* while it is asked */
	raft_id leader;           /* who is asked */
	uint64_t deadline_ns;
};

/* forward_to_leader asks. Any thread. */
void forward_to_leader(struct etcdserver *s, struct forward *f);

/* Those that are under way, in struct peers. */
struct forwards {
	struct mail_list waiting; /* for their turn, or for a leader */
	LIST_HEAD(, forward) asked;
	unsigned n_asked;
	struct net_timer timer;
};

/* forward_stop fails all. In net's thread. */
void forward_stop(struct peers *p);

#endif
