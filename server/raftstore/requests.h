/* SPDX-License-Identifier: Apache-2.0 */
/* requests: what clients ask of this node, for whichever ranges it is. A request is cut into
 * questions, one for each range that has keys of it. Each goes to the node that leads the range,
 * which may be this one. What the leaders answer is put together to etcd's answer, in the order of
 * the keys.
 *
 *	the response     its questions
 *	a - f            f - k        k - p   p - z
 *	is there         is asked     is      nobody was
 *	                              there   asked yet
 *
 * A change goes a second time only if the first leader says that nothing has come of it, and
 * nothing will. If the leader dies with it, nobody knows: the client is told so. */
#ifndef SERVER_RAFTSTORE_REQUESTS_H
#define SERVER_RAFTSTORE_REQUESTS_H

#include <sys/queue.h>

#include "raft/raft.h"
#include "server/etcdserver/call.h"
#include "server/raftstore/range.h"
#include "server/raftstore/raftstore.pb-c.h"

struct store;

struct question {
	struct request *request;
	struct question *next;
	/* By which the answer names it: its slot, and how many there have been before. It has these
	 * keys as long as it has this number. 0: nobody was asked yet. */
	uint64_t number;
	range_key key, end;
	raft_id asked; /* who owes an answer; 0: nobody */
	unsigned moves;
	size_t weight; /* in requests.under_way */

	bool answered;
	struct strbuf response;
	int64_t count;
};

struct request {
	LIST_ENTRY(request) link;
	struct rpc_call *call;
	const ProtobufCMessage *message;
	unsigned ticks; /* since something was answered */

	/* In the order of their keys. The last one may be the rest, for which nobody was asked yet.
	 */
	struct question *first, *last;
	size_t open; /* of which somebody was */

	/* What stands before those. */
	struct strbuf response;
	size_t ranges;
	int64_t count, revision;
	uint64_t term;
	size_t bytes; /* of all answers */
};

struct requests {
	LIST_HEAD(, request) all;
	size_t bytes;     /* of the answers of all */
	size_t under_way; /* of the ranges that are asked side by side (questions.c) */

	struct question **slots; /* by their numbers; NULL: free */
	size_t n, cap;
	size_t *free; /* those behind which there are others */
	size_t n_free, free_cap;
	uint64_t last; /* how many there have been */
};

/* requests_begin takes a client's request up. call->method says what it is. */
void requests_begin(struct store *s, struct rpc_call *call);

/* requests_finish answers a request with its response, requests_fail with an error. Both free it.
 */
void requests_finish(struct store *s, struct request *q);
void requests_fail(struct store *s, struct request *q, enum rpc_error error);

/* requests_tick asks again what could not be asked, and gives up what has taken too long. A change
 * that nobody has begun ends with RPC_EXPIRED, as in bin/etcd (deadlines.h): clients may make it
 * again. */
void requests_tick(struct store *s);

/* request_is_late: its client has stopped waiting. Nobody is asked for it any more, and the next tick
 * ends it. */
bool request_is_late(const struct request *q);

/* requests_end answers all that the store is no more. */
void requests_end(struct store *s);

static inline bool request_is(const struct request *q, const ProtobufCMessageDescriptor *type)
{
	return q->message->descriptor == type;
}

#define REQUEST_IS_GET(q) request_is(q, &etcdserverpb__range_request__descriptor)
#define REQUEST_IS_PUT(q) request_is(q, &etcdserverpb__put_request__descriptor)

/* --- questions.c ---------------------------------------------------------------------- */

/* questions_begin asks for these keys. It takes them over. */
void questions_begin(struct store *s, struct request *q, range_key key, range_key end);

/* questions_tick asks again where nobody owes an answer. */
void questions_tick(struct store *s, struct request *q);

/* questions_begun tells whether a part of a change was done, or may be. */
bool questions_begun(const struct request *q);

/* questions_answered: the node `from` says what has come of a question. */
void questions_answered(struct store *s, raft_id from, const Raftstore__Answer *a);

/* questions_missed: answers of a node may be lost; if it has died, those that have not come are. */
void questions_missed(struct store *s, raft_id node, bool died);

/* questions_free forgets those of a request. What is still answered is nobody's. */
void questions_free(struct store *s, struct request *q);

#endif
