/* SPDX-License-Identifier: Apache-2.0 */
/* deadlines: the raft thread answers each call whose deadline has passed, wherever the call
 * waits. */
#ifndef SERVER_ETCDSERVER_DEADLINES_H
#define SERVER_ETCDSERVER_DEADLINES_H

#include <stdint.h>

struct raft_thread;
struct rpc_call;

struct deadlines {
	/* No proposal or call in the raft thread's lists expires before this time. */
	uint64_t due_ns;
	uint64_t elected_ns; /* when a leader was last elected */
};

/* deadlines_add records the deadline of a new waiting call. */
static inline void deadlines_add(struct deadlines *d, uint64_t deadline_ns)
{
	if (deadline_ns < d->due_ns)
		d->due_ns = deadline_ns;
}

/* deadlines_next_ns returns when to call deadlines_expire next. */
uint64_t deadlines_next_ns(const struct raft_thread *t);
void deadlines_expire(struct raft_thread *t, uint64_t now_ns);

/* deadlines_answer_expired answers a call whose proposal has expired. `untouched` means that raft
 * never received the proposal. If there is also no leader, the answer is RPC_EXPIRED, as in etcd,
 * and a client that still waits can safely retry. After any other answer, the request may have been
 * applied, or may be applied later. */
void deadlines_answer_expired(
	struct raft_thread *t, struct rpc_call *call, uint64_t now_ns, bool untouched);

/* deadlines_fail_all answers all calls in progress with RPC_STOPPED. */
void deadlines_fail_all(struct raft_thread *t);

#endif
