/* SPDX-License-Identifier: Apache-2.0 */
/* A cluster of stores in one process, with real databases and logs. The test controls the clock and
 * the network, so nothing happens by itself, and nothing depends on the machine's speed.
 *
 *	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 4});
 *	cluster_put(c, 0, "key", "value");
 *	cluster_free(c); */
#ifndef SERVER_RAFTSTORE_CLUSTER_TESTING_H
#define SERVER_RAFTSTORE_CLUSTER_TESTING_H

#include "raft/simulation/cluster.h"
#include "raft/test/runner.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/raftstore/store_internal.h"

/* A cluster has NODES nodes at a time, and up to MOST_NODES in all. Their names are a, b, ... */
enum { NODES = 3, MOST_NODES = 12, ELECTION_TICKS = 10 };

struct cluster_options {
	int nodes; /* 0: NODES */
	size_t ranges;
	uint64_t range_bytes, log_bytes, move_bytes; /* 0: more than a test writes */
	const struct strbuf *backup;                 /* the nodes restore it; NULL: none */
};

struct cluster_node {
	struct cluster *cluster;
	struct store_options o;
	struct store *s; /* NULL: it is down */
	struct mailbox inbox;
	struct raft_messages arrived; /* received, but not yet given to the store */
	bool image;                   /* its files were copied when it ended */
	bool paused;                  /* it does no work, and its messages wait in `arrived` */
	bool replaced;                /* cluster_replace */
	bool lost;                    /* cluster_lose */
	char *refusal;                /* the first one that it got when it asked to join, or NULL */
	char *dir;
};

struct cluster {
	struct raft_cluster *net; /* in this network, node 0 has the id 1 */
	struct cluster_node nodes[MOST_NODES];
	int n; /* nodes so far */
	/* A message was lost; both nodes learn that with the next one. */
	bool missed[MOST_NODES][MOST_NODES];
	/* Sees each batch before it is sent, and may change it. NULL: nothing does. */
	void (*intercept)(struct raft_message *batch);
	uint64_t clock; /* logical: counts the starts and ends of requests */
	char *root;
};

/* cluster_make makes a cluster and starts its nodes. */
struct cluster *cluster_make(const struct cluster_options *o);
void cluster_free(struct cluster *c);

/* cluster_tick lets n ticks pass. With 0, it does all work that needs no tick. */
void cluster_tick(struct cluster *c, unsigned n);

/* cluster_until ticks until holds(c) is true, and fails the test if that never happens.
 * Returns: the number of ticks. */
unsigned cluster_until(struct cluster *c, bool (*holds)(const struct cluster *c));
bool cluster_led(const struct cluster *c); /* each range has a leader that all running nodes know */
bool cluster_asleep(const struct cluster *c); /* no replica ticks */

bool cluster_moved(const struct cluster *c); /* all nodes agree that no range has to move */

/* cluster_kill ends a node as kill -9 does: its files stay as they are at this moment. */
void cluster_kill(struct cluster *c, int node);
void cluster_start(struct cluster *c, int node);

/* cluster_cut_power copies a node's files in the middle of a round. The node ends after that round,
 * and keeps only the copy. */
void cluster_cut_power(struct cluster *c, int node);

/* cluster_lose ends a node for ever. */
void cluster_lose(struct cluster *c, int node);

/* cluster_replace starts an empty node in place of `node`, which may still run. The new node asks
 * to join in each tick. Requires: the node before it has been admitted. Returns: the new node. */
int cluster_replace(struct cluster *c, int node);

/* cluster_disconnect closes the other nodes' connections to a node. Its waiting messages are
 * lost. */
void cluster_disconnect(struct cluster *c, int node);

/* For `intercept`: makes each MsgAppResp of the batch unreadable. */
void cluster_drop_acknowledgements(struct raft_message *batch);

/* A client's request. */
struct asked {
	struct rpc_call call; /* first */
	struct cluster_node *node;
	uint8_t *bytes;
	uint64_t began, ended; /* by cluster.clock; 0: it has no answer yet */
};

/* cluster_ask hands a request to a node; cluster_answered ticks until it has an answer.
 * Returns: the answer's error. asked_free frees both. */
struct asked *cluster_ask(
	struct cluster *c, int node, const char *method, const ProtobufCMessage *request);
enum rpc_error cluster_answered(struct cluster *c, struct asked *a);
void asked_free(struct asked *a);

/* These call cluster_ask for one key, or for the keys from key up to end. */
struct asked *cluster_ask_put(struct cluster *c, int node, const char *key, const char *value);
struct asked *cluster_ask_get(struct cluster *c, int node, const char *key, const char *end);
struct asked *cluster_ask_delete(struct cluster *c, int node, const char *key, const char *end);

/* asked_found returns the response of a get.
 * Ownership: free it with etcdserverpb__range_response__free_unpacked. */
Etcdserverpb__RangeResponse *asked_found(const struct asked *a);

enum rpc_error cluster_put(struct cluster *c, int node, const char *key, const char *value);

/* cluster_get gives the value of a key, which the caller frees; NULL: there is none. */
enum rpc_error cluster_get(struct cluster *c, int node, const char *key, char **value);

/* cluster_backup takes a backup through a node. It calls between(c) after each piece, unless that
 * is NULL. Returns: the scan's error. */
enum rpc_error cluster_backup(
	struct cluster *c, int node, void (*between)(struct cluster *c), struct strbuf *file);

/* cluster_expect_sizes fails the test unless each range of a node has the size of its keys. */
void cluster_expect_sizes(const struct store *s);

/* cluster_content describes all keys of a node, and where its ranges are cut. The caller frees the
 * text. */
char *cluster_content(const struct store *s);

/* cluster_expect_same fails the test unless all nodes have the same ranges, keys and sizes.
 * Like the conditions of cluster_until, it leaves out the nodes that are replaced. */
void cluster_expect_same(struct cluster *c);

#endif
