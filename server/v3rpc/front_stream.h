/* SPDX-License-Identifier: Apache-2.0 */
/* front_stream: a stream (stream.h) that a client has opened. Services send from any thread. Their
 * answers are queued here, and passed on as fast as the client reads them. */
#ifndef SERVER_V3RPC_FRONT_STREAM_H
#define SERVER_V3RPC_FRONT_STREAM_H

#include <pthread.h>

#include "server/v3rpc/front.h"

/* The wire format of answers: gRPC or JSON. */
struct front_stream_form {
	/* One answer. Ownership: data is malloc'd, and the callee's. */
	void (*write)(struct front_stream *s, uint8_t *data, size_t len);
	/* Ends the answers. */
	void (*finish)(struct front_stream *s, enum rpc_code code, const char *text);
	/* There is room for more of the client's messages. */
	void (*feed)(struct front_stream *s);
};

struct front_stream {
	struct rpc_stream st; /* first */
	/* The strings that st was opened with. rpc_stream_admit may change st's pointers. */
	const char *token, *cert_user;
	struct rpc_front *front;
	const struct front_stream_form *form;
	struct http_exchange *x; /* NULL: it is over */
	bool opened, half_closed;
	LIST_ENTRY(front_stream) link;
	struct net_timer deadline; /* this and the next: for front_stream_expire */
	enum rpc_error late;

	_Atomic unsigned refs;
	pthread_mutex_t lock; /* protects the fields below */
	struct front_answer *first, **last;
	size_t queued;  /* bytes, including those that the client has not read */
	size_t written; /* of them: handed to x */
	bool posted;    /* the task below is posted */
	bool finishing, finished, over;
	enum rpc_code code;
	char *text;
	struct net_task task;
};

/* front_stream_open opens a stream for x and notifies the service, unless the client requires a
 * leader and there is none.
 * Requires:  s is zero except for st.token, st.cert_user, st.require_leader and st.until_ns.
 * Ownership: s and the two strings are malloc'd. The stream frees them. */
void front_stream_open(struct front_stream *s, struct rpc_front *f, const struct rpc_method *m,
	const struct front_stream_form *form, struct http_exchange *x);

/* front_stream_wants tells whether the client's next message may be taken now; if not,
 * form->feed is called when it may. */
bool front_stream_wants(struct front_stream *s);

/* front_stream_message gives the service a message. */
void front_stream_message(struct front_stream *s, const uint8_t *data, size_t len);

/* front_stream_half_close: the client sends no more. */
void front_stream_half_close(struct front_stream *s);

/* front_stream_expire ends the stream with this error if it is still open at s->st.until_ns. */
void front_stream_expire(struct front_stream *s, enum rpc_error late);

/* front_stream_drained and _closed are for the exchange's handler. */
void front_stream_drained(struct front_stream *s);
void front_stream_closed(struct front_stream *s);

/* front_streams_stop ends all streams when the server stops. */
void front_streams_stop(struct rpc_front *f);

/* front_streams_check_leader ends the streams that require a leader, if there has been none for a
 * long time. */
void front_streams_check_leader(struct net_timer *t);

#endif
