/* SPDX-License-Identifier: Apache-2.0 */
/* peers: the other members, as the raft thread has them: it sends them messages, and gets theirs as
 * letters in its mailbox. Who they are follows the membership. All that is said between them is
 * rafthttp's, in net's thread. */
#ifndef SERVER_ETCDSERVER_PEERS_H
#define SERVER_ETCDSERVER_PEERS_H

#include "raft/raft.h"
#include "server/base/mailbox.h"
#include "server/base/work_pool.h"
#include "server/config/config.h"
#include "server/etcdserver/members/cluster_version.h"
#include "server/etcdserver/members/corrupt.h"
#include "server/etcdserver/members/forward.h"
#include "server/etcdserver/members/old_release.h"
#include "server/etcdserver/server_metrics.h"
#include "server/membership/membership.h"
#include "server/rafthttp/rafthttp.h"

struct etcdserver;
struct trace;

/* All that concerns other members. */
struct peers {
	struct etcdserver *server;
	const struct config *cfg;
	struct membership *members;
	struct log_past *past;
	struct trace *trace;
	struct mailbox *raft; /* the raft thread's */

	struct rafthttp *t; /* NULL: not open */
	struct rafthttp_options options;
	struct dialer dialer; /* its net is NULL until it is open for the first time */
	struct work_pool resolvers;
	char *urls; /* of this member */
	struct net_task follow;
	atomic_bool following;            /* it is on its way */
	struct net_timer farewell;        /* this member has been removed, and leaves soon */
	struct raft_messages outbox;      /* the raft thread's: to be sent at the end of its turn */
	bool silent;                      /* ... which nothing is any more */
	LIST_HEAD(, receiving) receiving; /* net's thread's: snapshots that come in, ... */
	char *received_dir;               /* ... where to (received.h), ... */
	_Atomic raft_index received;      /* ... and the last one that has come; 0: none is there */
	struct forwards forwards;
	struct peer_metrics metrics;
	_Atomic uint64_t round_trip_ns; /* to the member that takes longest to answer; 0: unknown */
	struct heartbeat_times heartbeats; /* the raft thread's */
	struct cluster_version version;
	struct old_release old_release;
	struct corrupt corrupt;
	struct hashes hashes;
};

struct peers *etcdserver_peers(struct etcdserver *s);

/* A mail from net's thread: MAIL_PEER, something from another member; MAIL_SENT, messages that
 * were sent, to be freed. */
struct peers_letter {
	struct mail mail;
	enum {
		PEERS_MESSAGE,
		PEERS_UNREACHABLE,
		PEERS_ENDED, /* its process has, and ... */
		PEERS_BACK,  /* ... runs again, or has not */
		PEERS_HAS_SNAPSHOT,
		PEERS_LACKS_SNAPSHOT
	} what;
	struct raft_message m; /* PEERS_MESSAGE */
	raft_id id;            /* of the member, otherwise */
	struct raft_messages sent;
};

/* peers_letter_free frees such a letter, with its messages. The raft thread's, or when that has
 * ended. */
void peers_letter_free(struct mail *letter);

/* peers_tls is what connections to members have in common when they are with TLS; what is wrong
 * with the files ends the process. Ownership: tls_client_free. */
struct tls_client *peers_tls(const struct config *c);

/* peers_open begins to talk to all there are. Requires: net runs. */
void peers_open(struct peers *p, struct http_server *connections);

/* peers_close ends that. Requires: net and the raft thread run, and etcdserver_stop was called. */
void peers_close(struct peers *p);

/* peers_send has a message of raft's sent to m->to by the next peers_flush. Both are the raft
 * thread's. Ownership: m holds nothing afterwards. */
void peers_send(struct peers *p, struct raft_message *m);
void peers_flush(struct peers *p);

/* outbox_add puts m into the outbox: what there is to say to other members in one turn of the raft
 * thread. Under load most of that is how far the log has come, again and again: what the next
 * message to the same member says as well is left out. To raft that is a lost message, and it minds
 * none. Ownership: m holds nothing afterwards. */
void outbox_add(struct raft_messages *box, struct raft_message *m);

/* peers_silence sends what there is, and nothing from then on. The raft thread's. */
void peers_silence(struct peers *p);

/* peers_receive has the raft thread take a message as if it had just come.
 * Ownership: m holds nothing afterwards. Any thread. */
void peers_receive(struct peers *p, struct raft_message *m);

/* peers_report_snapshot tells it how sending a snapshot has ended. Any thread. */
void peers_report_snapshot(struct peers *p, raft_id to, bool failed);

/* peers_each calls visit for each other member, in order of their ids. Any thread. */
void peers_each(
	struct peers *p, void (*visit)(void *arg, const Etcdserverpb__Member *m), void *arg);

/* peers_longest_active is the voter that messages have come from for the longest time; 0: they come
 * from none. In net's thread. */
raft_id peers_longest_active(struct peers *p);

/* peers_follow looks who is a member now, soon. Any thread. */
void peers_follow(struct peers *p);

/* snapshot_send begins to send one to a member; peers_report_snapshot tells the end.
 * Returns: false if it cannot be begun now. */
bool snapshot_send(struct peers *p, raft_id to, raft_term term);

/* snapshot_receive answers a request that brings one: rafthttp's serve_snapshot.
 * snapshot_receive_stop gives up those that come in. In net's thread. */
void snapshot_receive(void *peers, struct http_exchange *x);
void snapshot_receive_stop(struct peers *p);

#endif
