/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/broadcast.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/etcdserver/members/peers.h"

enum { BROADCAST_ANSWER_MAX_BYTES = 4096 };

/* The request to one member. */
struct subrequest {
	struct rafthttp_request req;
	struct broadcast *broadcast;
	raft_id member;
};

static void end_one(struct broadcast *b)
{
	assert(b->waiting > 0);
	if (--b->waiting == 0 && b->done)
		b->done(b);
}

static void on_member_answer(struct rafthttp_request *req)
{
	struct subrequest *subrequest = container_of(req, struct subrequest, req);
	struct broadcast *b = subrequest->broadcast;

	b->answered(b, subrequest->member, req->status, &req->answer);
	free(subrequest);
	end_one(b);
}

static void send_to_member(void *arg, const Etcdserverpb__Member *m)
{
	struct broadcast *b = arg;
	struct subrequest *subrequest = xmalloc(sizeof *subrequest);

	assert(b->waiting > 0); /* broadcast_send holds one count, so done() can't run yet */
	*subrequest = (struct subrequest){{.path = b->path,
						  .body = (const uint8_t *)b->body,
						  .len = b->body ? strlen(b->body) : 0,
						  .max = BROADCAST_ANSWER_MAX_BYTES,
						  .timeout_ns = b->timeout_ns,
						  .answered = on_member_answer},
		b, m->id};
	b->waiting++;
	if (!b->peers->t || !rafthttp_request_send(b->peers->t, m->id, &subrequest->req))
		on_member_answer(&subrequest->req);
}

void broadcast_send(void *broadcast)
{
	struct broadcast *b = broadcast;

	assert(!b->waiting);
	b->begin_ns = util_mono_ns();
	b->waiting = 1; /* keeps done() back until all members are asked */
	peers_each(b->peers, send_to_member, b);
	end_one(b);
}
