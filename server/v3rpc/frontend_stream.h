/* SPDX-License-Identifier: Apache-2.0 */
/* frontend_stream: a stream (stream.h) that a client has opened. Services send from any thread. Their
 * answers are queued here, and passed on as fast as the client reads them. */
#ifndef SERVER_V3RPC_FRONTEND_STREAM_H
#define SERVER_V3RPC_FRONTEND_STREAM_H

#include <pthread.h>

#include "server/v3rpc/frontend.h"

/* The wire format of answers: gRPC or JSON. */
struct frontend_stream_form {
	/* One answer. Ownership: data is malloc'd, and the callee's. */
	void (*write)(struct frontend_stream *s, uint8_t *data, size_t len);
	/* Ends the answers. */
	void (*finish)(struct frontend_stream *s, enum rpc_code code, const char *text);
	/* The stream accepts the client's messages again. */
	void (*feed)(struct frontend_stream *s);
};

struct frontend_stream {
	struct rpc_stream st; /* first */
	/* The strings that st was opened with. rpc_stream_admit may change st's pointers. */
	const char *token, *cert_user;
	struct rpc_frontend *frontend;
	const struct frontend_stream_form *form;
	struct http_exchange *x; /* NULL: it is over */
	bool opened, half_closed;
	LIST_ENTRY(frontend_stream) link;
	struct net_timer deadline; /* this and the next: for frontend_stream_expire */
	enum rpc_error late;

	_Atomic unsigned refs;
	pthread_mutex_t lock; /* protects the fields below */
	struct frontend_answer *first, **last;
	size_t queued;  /* bytes, including those that the client has not read */
	size_t written; /* of them: handed to x */
	bool posted;    /* the task below is posted */
	bool finishing, finished, over;
	enum rpc_code code;
	char *text;
	struct net_task task;
};

/* frontend_stream_open opens a stream for x and notifies the service, unless the client requires a
 * leader and there is none.
 * Requires:  s is zero except for st.token, st.cert_user, st.require_leader and st.until_ns.
 * Ownership: s and the two strings are malloc'd. The stream frees them. */
void frontend_stream_open(struct frontend_stream *s, struct rpc_frontend *f,
	const struct rpc_method *m, const struct frontend_stream_form *form,
	struct http_exchange *x);

/* frontend_stream_wants tells whether the client's next message may be taken now; if not,
 * form->feed is called when it may. */
bool frontend_stream_wants(struct frontend_stream *s);

/* frontend_stream_message gives the service a message. */
void frontend_stream_message(struct frontend_stream *s, const uint8_t *data, size_t len);

/* frontend_stream_half_close: the client sends no more. */
void frontend_stream_half_close(struct frontend_stream *s);

/* frontend_stream_expire ends the stream with this error if it is still open at s->st.until_ns. */
void frontend_stream_expire(struct frontend_stream *s, enum rpc_error late);

/* frontend_stream_drained and _closed are for the exchange's handler. */
void frontend_stream_drained(struct frontend_stream *s);
void frontend_stream_closed(struct frontend_stream *s);

/* frontend_streams_stop ends all streams when the server stops. */
void frontend_streams_stop(struct rpc_frontend *f);

/* frontend_streams_check_leader ends the streams that require a leader, if there has been none for a
 * long time. */
void frontend_streams_check_leader(struct net_timer *t);

#endif
