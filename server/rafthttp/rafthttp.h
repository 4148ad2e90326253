/* SPDX-License-Identifier: Apache-2.0 */
/* rafthttp: carries Raft messages between members. The protocol is etcd's rafthttp, so this server
 * and etcd can be in one cluster.
 *
 * We request two streams from each other member (GET /raft/stream/...), on which it sends its
 * messages to us. It requests two from us. frames.h explains why there are two. Until the streams
 * are open, each message is a separate request (POST /raft).
 *
 *        this member                                        another one
 *           │  GET /raft/stream/message/SELF                 │
 *           │  GET /raft/stream/msgapp/SELF                  │
 *           ├───────────────────────────────────────────────►│
 *           │◄─ its messages ────────────────────────────────┤  stream_in.c
 *           │                  GET /raft/stream/message/OTHER│
 *           │                  GET /raft/stream/msgapp/OTHER │
 *           │◄───────────────────────────────────────────────┤
 *           ├─ our messages ────────────────────────────────►│  stream_out.c, serve.c
 *
 * No function blocks. Messages may be lost or reordered, which Raft tolerates. Messages for a
 * member that reads too slowly are dropped, and Raft is told. A snapshot is a separate request,
 * whose body other modules write and read.
 *
 * Call all functions but rafthttp_send in net's thread. */
#ifndef SERVER_RAFTHTTP_RAFTHTTP_H
#define SERVER_RAFTHTTP_RAFTHTTP_H

#include "raft/raft.h"
#include "server/net/http_client.h"

struct rafthttp;

struct rafthttp_options {
	raft_id self;
	uint64_t cluster;
	const char *peer_urls;   /* of this member, with commas between them */
	const char *version;     /* of this server: "3.6.14" */
	const char *min_version; /* the oldest compatible server */
	/* Hints for the log, or NULL: for a member of another cluster, and for a member whose log
	 * conflicts with ours. */
	const char *other_cluster, *other_log;
	struct http_server *connections;
	const struct dialer *dialer;

	/* These are called in net's thread, with arg. */
	void *arg;
	/* A message has arrived. Ownership: the callee takes over m. */
	void (*received)(void *arg, struct raft_message *m);
	/* These messages have been written or dropped. Ownership: they return to the callee,
	 * because their payloads may belong to another thread. */
	void (*done)(void *arg, struct raft_messages *ms);
	/* A message for this member was dropped. */
	void (*report_unreachable)(void *arg, raft_id id);
	/* A stream with this member has opened, in either direction. Messages on the previous
	 * stream may be lost. If this is NULL, Raft finds that out by itself. */
	void (*renewed)(void *arg, raft_id id);
	/* Messages from this member have stopped arriving. */
	void (*disconnected)(void *arg, raft_id id);
	/* A member's process has ended: no connection to it is left, and each of its addresses has
	 * refused a new one. This is reported repeatedly while it lasts. A firewall can look the
	 * same. The member is back when it runs, or is reachable, again. */
	void (*ended)(void *arg, raft_id id);
	void (*back)(void *arg, raft_id id);
	/* Invalid data has arrived. from is the claimed sender, or 0. */
	void (*garbled)(void *arg, raft_id from);
	/* A member reports that this member has been removed from the cluster. */
	void (*expelled)(void *arg, raft_id by);
	/* Another member sends a snapshot: gives x a handler. See rafthttp_send_snapshot. */
	void (*serve_snapshot)(void *arg, struct http_exchange *x);
	/* Has member id been removed from the cluster? */
	bool (*is_removed)(void *arg, raft_id id);
	/* Is this the only member? It then accepts no message and no snapshot. It may be NULL. */
	bool (*is_single)(void *arg);
	/* `fingerprint` describes our log for other members; the result is freed. The second
	 * function checks whether their fingerprint is compatible. If not, no messages are
	 * exchanged. If both are NULL, there is no check. */
	char *(*fingerprint)(void *arg);
	bool (*fingerprint_matches)(void *arg, const char *theirs);
};

/* rafthttp_new makes a transport without peers. Ownership: o and its data must outlive it. */
struct rafthttp *rafthttp_new(const struct rafthttp_options *o);

/* rafthttp_free ends all streams. Requires: no thread sends any more. */
void rafthttp_free(struct rafthttp *t);

/* rafthttp_set_peer adds a member, or updates its URLs if they have changed. It copies the URLs.
 * If the member is active, its streams and our requests continue at the former URLs. */
void rafthttp_set_peer(struct rafthttp *t, raft_id id, const struct config_urls *urls);
void rafthttp_remove_peer(struct rafthttp *t, raft_id id);

/* rafthttp_has_peer reports whether id is a peer: one of rafthttp_set_peer, or an unknown sender that
 * has opened a stream. The number of those senders is limited. */
bool rafthttp_has_peer(const struct rafthttp *t, raft_id id);

/* rafthttp_active returns for how many nanoseconds a member has been connected, or 0. */
uint64_t rafthttp_active(const struct rafthttp *t, raft_id id);

/* rafthttp_is_congested is http_client_is_congested for a member. */
bool rafthttp_is_congested(const struct rafthttp *t, raft_id id);

/* rafthttp_send sends each of these messages to the member that it names. Any thread.
 * Ownership: ms holds nothing afterwards. */
void rafthttp_send(struct rafthttp *t, struct raft_messages *ms);

/* rafthttp_send_snapshot begins a request that carries a snapshot to a member. The body is a
 * message, framed as on a stream, followed by a database file in etcd's format. The member answers
 * 204 when it has the snapshot. Returns: NULL if there is no such member. */
struct http_request *rafthttp_send_snapshot(
	struct rafthttp *t, raft_id to, const struct http_handler *handler, void *state);

/* A request whose answer is read whole. Embed it in the caller's struct. */
struct rafthttp_request {
	const char *path;
	const char *token; /* the token of the requesting user, or NULL */
	bool posts;        /* POST a protobuf message; otherwise GET */
	const uint8_t *body;
	size_t len;
	size_t max;          /* bytes that the answer may have */
	uint64_t timeout_ns; /* how long to wait for the answer to begin; 0: for ever */
	/* Called once, also after http_abort(&q->request->x). It may free q, but must not begin a
	 * new request. */
	void (*answered)(struct rafthttp_request *q);

	/* For answered(). */
	int status; /* 0: no complete answer; see request->error */
	struct strbuf answer;

	/* Private to request.c. */
	struct http_request *request;
	struct peer *peer;
	bool too_long;
};

/* rafthttp_request_send sends q to a member, and copies the body. `answered` is not called before
 * this returns. Returns: false if there is no such member. */
bool rafthttp_request_send(struct rafthttp *t, raft_id id, struct rafthttp_request *q);

/* The handler for a request to a server that is not a peer yet. Pass the struct rafthttp_request as
 * the state, and set its field `request`. */
extern const struct http_handler rafthttp_request_handler;

/* rafthttp_get begins a GET of a member's page, with the user's token or NULL.
 * Returns: NULL if there is no such member. */
struct http_request *rafthttp_get(struct rafthttp *t, raft_id id, const char *path,
	const char *token, const struct http_handler *handler, void *state);

/* rafthttp_answer answers a request that carried a snapshot. reason is one line, or "" with 204. */
void rafthttp_answer(struct rafthttp *t, struct http_exchange *x, int status, const char *reason);

/* rafthttp_serve answers a request. Requires: its path begins with /raft. */
void rafthttp_serve(struct rafthttp *t, struct http_exchange *x);

#endif
