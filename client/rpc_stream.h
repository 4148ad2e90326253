/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Streams: calls that send and receive any number of messages.
 *
 * A stream belongs to one endpoint and ends if that endpoint fails. To continue, open a new stream.
 * Several streams may be open at a time, on one struct rpc or on several. One thread receives, and
 * one thread sends. They may be the same.
 */
#ifndef CLIENT_RPC_STREAM_H
#define CLIENT_RPC_STREAM_H

#include "client/rpc.h"

struct rpc_stream;

enum rpc_stream_event {
	RPC_STREAM_MESSAGE,
	RPC_STREAM_TIMEOUT, /* nothing yet; the stream goes on */
	RPC_STREAM_END,     /* see rpc_stream_error() */
};

/* rpc_stream_open waits up to timeout nanoseconds for a connected endpoint, and opens a stream
 * there. The stream itself has no time limit. If the server ended the previous streams early, the
 * function first pauses, longer each time.
 *
 * Ownership: the caller ends *out with rpc_stream_close(), before rpc_close(). Its memory belongs
 *            to r's current pool.
 * Returns:   NULL; or the error: timeout, interruption, or a refused user. */
const char *rpc_stream_open(
	struct rpc *r, const struct rpc_method *m, int64_t timeout, struct rpc_stream **out);

/* rpc_stream_send sends m, waiting while the other side does not read.
 * Returns: false if the stream has ended. */
bool rpc_stream_send(struct rpc_stream *s, const ProtobufCMessage *m);

/* rpc_stream_half_close tells the other side that nothing more will be sent. */
void rpc_stream_half_close(struct rpc_stream *s);

/* rpc_stream_receive waits up to timeout nanoseconds for a message.
 * Ownership: the message lives in p. */
enum rpc_stream_event rpc_stream_receive(
	struct rpc_stream *s, struct pool *p, int64_t timeout, ProtobufCMessage **m);

/* rpc_stream_error tells why the stream ended, in the words of etcd's client: NULL for a regular
 * end. Requires: rpc_stream_receive() returned RPC_STREAM_END. */
const char *rpc_stream_error(const struct rpc_stream *s);

/* rpc_stream_again reports whether the stream has ended, but a new stream may succeed, perhaps at
 * another endpoint or with a new token. For example, proxies close idle streams. */
bool rpc_stream_again(const struct rpc_stream *s);

/* rpc_stream_refused handles an error that arrived as a message. If the error is about the token,
 * it ends the stream, and the next stream gets a new token. Returns: true in that case. */
bool rpc_stream_refused(struct rpc_stream *s, const char *error);

/* rpc_stream_close ends the stream, whatever its state. NULL is allowed. */
void rpc_stream_close(struct rpc_stream *s);

#endif
