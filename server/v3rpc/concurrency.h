/* SPDX-License-Identifier: Apache-2.0 */
/* concurrency: the basis of locks and elections (clientv3/concurrency). Each participant puts its
 * own key under a common prefix: name/<lease in hexadecimal>. The oldest key wins. Each other
 * participant waits until all older keys are gone. */
#ifndef SERVER_V3RPC_CONCURRENCY_H
#define SERVER_V3RPC_CONCURRENCY_H

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/v3rpc/local_client.h"

struct concurrency {
	struct local_client lc; /* first */
	struct strbuf prefix, key;
	ProtobufCBinaryData value;           /* the request's */
	int64_t rev;                         /* at which the key was made */
	bool entered;                        /* the key exists for this call */
	bool inherited;                      /* an earlier call has made it */
	Etcdserverpb__ResponseHeader header; /* of the future answer, ... */
	enum rpc_error error;                /* ... or the error to send instead */
	enum rpc_error expired;              /* the error if the key is deleted */
	local_client_then *after_entering;
	/* Called when all older keys are gone and this one exists. header is from the answer that
	 * showed this. */
	void (*won)(struct concurrency *c, const Etcdserverpb__ResponseHeader *header);
};

/* concurrency_set_name sets the prefix to name and a slash. Call it first. */
void concurrency_set_name(struct concurrency *c, ProtobufCBinaryData name);

/* concurrency_prefix_end is the end of the range of all keys with the prefix, in c->lc.arena. */
ProtobufCBinaryData concurrency_prefix_end(struct concurrency *c);

/* concurrency_enter puts the key of this lease (local_client_session) with c->value, unless the key
 * exists. `then` gets a TxnResponse. If it has succeeded, it holds the answer to the put, and then
 * the oldest pair of the prefix. If not, its first answer holds the existing pair. */
void concurrency_enter(struct concurrency *c, int64_t lease, local_client_then *then);

/* concurrency_entered processes that response. Returns: whether the key is the oldest one. */
bool concurrency_entered(struct concurrency *c, const Etcdserverpb__TxnResponse *r);

/* concurrency_wait waits until no key of the prefix is older than c->rev, and then calls won. If
 * the key is deleted or replaced meanwhile, by its lease or by a client, the answer is c->expired.
 * After any other error, the key is deleted. */
void concurrency_wait(struct concurrency *c);

/* concurrency_abandoned is local_client_kind.abandoned: deletes the key. */
void concurrency_abandoned(struct local_client *lc);

/* concurrency_put_mine puts c->value if the key exists and was created at rev. */
void concurrency_put_mine(
	struct concurrency *c, ProtobufCBinaryData key, int64_t rev, local_client_then *then);

/* concurrency_delete_mine deletes such a key. */
void concurrency_delete_mine(
	struct concurrency *c, ProtobufCBinaryData key, int64_t rev, local_client_then *then);

/* concurrency_oldest finds the oldest pair of the prefix. */
void concurrency_oldest(struct concurrency *c, local_client_then *then);

void concurrency_release(struct local_client *lc);

/* CONCURRENCY is the local_client_kind of a method; form is CALL or STREAM. */
#define CONCURRENCY(form, begin_)                                                                  \
	{LOCAL_CLIENT_##form, .size = sizeof(struct concurrency), .begin = begin_,                 \
		.abandoned = concurrency_abandoned, .release = concurrency_release}

/* election_observe is the stream of the method Observe. It reports each new leader, and each value
 * that the leader proclaims. */
extern const struct local_client_kind election_observe;

static inline struct concurrency *concurrency_of(struct local_client *lc)
{
	return (struct concurrency *)lc;
}

static inline ProtobufCBinaryData concurrency_bytes(const struct strbuf *b)
{
	return (ProtobufCBinaryData){b->len, (uint8_t *)b->data};
}

#endif
