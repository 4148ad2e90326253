/* SPDX-License-Identifier: Apache-2.0 */
/* concurrency: what locks and elections are made of (clientv3/concurrency): whoever takes
 * part puts a key of its own below a common prefix, name/<lease in hexadecimal>; the
 * oldest key wins, the others wait until all that are older are gone. */
#ifndef SERVER_V3RPC_CONCURRENCY_H
#define SERVER_V3RPC_CONCURRENCY_H

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/v3rpc/local_client.h"

struct concurrency {
	struct local_client lc; /* first */
	struct strbuf prefix, key;
	ProtobufCBinaryData value;           /* the request's */
	int64_t rev;                         /* at which the key was made */
	bool entered;                        /* it is there for this call */
	Etcdserverpb__ResponseHeader header; /* of the answer to come, ... */
	enum rpc_error error;                /* ... or what it will be instead */
	enum rpc_error expired;              /* that when the key has gone */
	local_client_then *after_entering;
	/* All older keys are gone, and this one is there; header is of the answer that told
	 * it. */
	void (*won)(struct concurrency *c, const Etcdserverpb__ResponseHeader *header);
};

/* concurrency_set_name begins: the prefix is name and a slash. */
void concurrency_set_name(struct concurrency *c, ProtobufCBinaryData name);

/* concurrency_prefix_end is the end of the range of all keys with the prefix, in c->lc.arena. */
ProtobufCBinaryData concurrency_prefix_end(struct concurrency *c);

/* concurrency_enter puts the key of this lease (local_client_session), with c->value, unless it is
 * there already. then is given a TxnResponse: succeeded; behind the answer to the put there is the
 * oldest pair of the prefix. If not succeeded, the first is the pair of the key. */
void concurrency_enter(struct concurrency *c, int64_t lease, local_client_then *then);

/* concurrency_entered takes the response in. Returns: whether the key is the oldest one. */
bool concurrency_entered(struct concurrency *c, const Etcdserverpb__TxnResponse *r);

/* concurrency_wait waits until no key of the prefix is older than c->rev: then won. If the key
 * goes meanwhile, since its lease has run out, or by anybody's hand, or there is another in
 * its place, the answer is c->expired. If something else goes wrong, the key is deleted. */
void concurrency_wait(struct concurrency *c);

/* concurrency_abandoned is local_client_kind.abandoned: deletes the key. */
void concurrency_abandoned(struct local_client *lc);

/* concurrency_put_mine puts c->value if the key is there and was created at rev. */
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

/* election_observe is the stream of the method Observe: what the leader proclaims, and each new
 * leader. */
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
