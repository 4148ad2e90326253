/* SPDX-License-Identifier: Apache-2.0 */
/* Keeping a lease alive, as etcd's client does it. */
#ifndef CLIENT_KEEPALIVE_H
#define CLIENT_KEEPALIVE_H

#include "client/rpc.h"

/* keepalive_once renews a lease and returns NULL and the answer, or the error. */
const char *keepalive_once(struct rpc *r, int64_t id, int64_t timeout, ProtobufCMessage **reply);

/* keepalive_run renews a lease after each third of its TTL, and reopens the stream if it breaks. If
 * an answer is late, it also tries the other endpoints. It returns when the lease is gone, when no server has answered for a whole TTL, or after
 * rpc_interrupt(). Each answer is passed to renewed, which may be NULL, and is valid only during
 * that call. */
void keepalive_run(struct rpc *r, int64_t id,
	void (*renewed)(void *arg, const ProtobufCMessage *reply), void *arg);

/* A lease that a background thread keeps alive. */
struct keepalive;

/* keepalive_start starts the thread, with a connection of its own. Without a renewal, the lease
 * may expire at the time expiry of now_ns().
 * Ownership: the caller ends *out with keepalive_stop(). lost is called by the
 *            thread when the lease is gone, before keepalive_stop().
 * Returns:   NULL, or the error. */
const char *keepalive_start(struct pool *p, const struct rpc_config *config, int64_t id,
	int64_t expiry, void (*lost)(void *arg), void *arg, struct keepalive **out);

/* keepalive_stop ends the thread. The lease lives until it expires. NULL is allowed. */
void keepalive_stop(struct keepalive *k);

#endif
