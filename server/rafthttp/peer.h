/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of rafthttp/: another member, and the connections with it. */
#ifndef SERVER_RAFTHTTP_PEER_H
#define SERVER_RAFTHTTP_PEER_H

#include "raft/extra/early_election.h"
#include "server/rafthttp/frames.h"
#include "server/rafthttp/rafthttp.h"

enum { STREAMS = 2 }; /* one of each enum frames_kind */

/* etcd's ConnReadTimeout: a member that sends not even a keep-alive for so long counts as gone. */
#define READ_TIMEOUT_NS (5 * NET_SECOND_NS)

/* A stream from the member to us. */
struct stream_in {
	struct peer *peer;
	struct http_request *request; /* NULL: there is none */
	struct frames_reader frames;
	struct net_timer retry;
	uint64_t requested_ns, pause_ns; /* when it was requested, and the pause before a retry */
	bool open;                       /* the member has accepted `request`, which is not NULL */
};

/* A stream from us to the member. */
struct stream_out {
	struct peer *peer;
	struct frames_writer frames;
	struct http_exchange *x; /* NULL: the member has not asked for it */
};

struct peer {
	struct peer *next;
	struct rafthttp *t;
	raft_id id;
	struct http_client **clients; /* one for each of its URLs */
	struct config_urls urls;
	size_t chosen; /* the URL to use next; below urls.n, which is at least 1 */
	/* The clients of former URLs, which get no new requests. Each change of the URLs frees
	 * those that are idle. */
	struct http_client **draining;
	size_t n_draining;
	struct stream_in in[STREAMS];
	struct stream_out out[STREAMS];
	bool *refused;            /* for each URL: it has refused a connection ... */
	uint64_t disconnected_ns; /* ... since this time, when our last stream ended */
	bool closed;              /* the member closed a stream; it did not just break */
	bool ended;               /* its process seems to have ended */
	unsigned posts;           /* POST /raft requests in flight; at most POSTS_MAX */
	uint64_t active_ns;       /* since when both `in` streams are open; otherwise 0 */
	bool leaving;             /* no new request is started */
	bool log_mismatch;        /* its log conflicts with ours */
};

struct rafthttp {
	const struct rafthttp_options *o;
	struct peer *peers;         /* each id occurs once */
	char self[17], cluster[17]; /* as etcd writes them */
	struct net_timer alive;
};

struct peer *peer_find(const struct rafthttp *t, raft_id id);

/* peer_try_next: the URL at which r was sent does not work. */
void peer_try_next(struct peer *p, const struct http_request *r);

/* peer_exit.c detects that the member's process has ended. Call peer_stream_opened when a stream
 * opens, and peer_stream_ended when one ends, in either direction. Call peer_refused when the
 * connection for r, begun at the given time, was refused. */
void peer_stream_opened(struct peer *p);
void peer_stream_ended(struct peer *p);
void peer_refused(struct peer *p, const struct http_request *r, uint64_t begun_ns);

/* peer_request begins a request to a member at the URL that last worked, with the fields that
 * identify us. type is the content type, or NULL without a body. token is the user's token for a
 * forwarded request, or NULL. */
struct http_request *peer_request(const struct peer *p, const char *method, const char *path,
	const char *type, const char *token, const struct http_handler *handler, void *state);

/* Members send their log's fingerprint in this field of each request, and of each answer that opens
 * a stream. peer_fingerprint returns ours, which the caller frees. peer_fingerprint_matches reports
 * whether the one in x is compatible with ours, or missing. */
#define PEER_FINGERPRINT_FIELD "X-Raft-Writes"
char *peer_fingerprint(const struct rafthttp *t);
bool peer_fingerprint_matches(const struct rafthttp *t, const struct http_exchange *x);

/* stream_in_begin requests the stream, and requests it again whenever it ends. stream_in_retry_now
 * skips the pause before that. */
void stream_in_begin(struct stream_in *s);
void stream_in_retry_now(struct stream_in *s);
void stream_in_end(struct stream_in *s);

/* stream_out_open serves the stream that a member has requested in x. It ends an earlier one. */
void stream_out_open(struct stream_out *s, struct http_exchange *x);

/* stream_out_write queues m. Returns: false if the member is not reading the queued data. */
bool stream_out_write(struct stream_out *s, const struct raft_message *m);
void stream_out_write_alive(struct stream_out *s);
void stream_out_end(struct stream_out *s);

#endif
