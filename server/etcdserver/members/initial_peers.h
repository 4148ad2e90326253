/* SPDX-License-Identifier: Apache-2.0 */
/* initial_peers: sends one GET to all other members of --initial-cluster at once. The server's net
 * does not run yet, so the query starts its own, and blocks. */
#ifndef SERVER_ETCDSERVER_INITIAL_PEERS_H
#define SERVER_ETCDSERVER_INITIAL_PEERS_H

#include "server/config/config.h"
#include "server/rafthttp/rafthttp.h"
#include "server/snapshot/restore_cluster.h"

struct initial_peers_query {
	const char *path;
	uint64_t timeout_ns;
	/* Gets each answer or failure, in another thread. Returns: true if it needs no more. */
	bool (*answered)(void *arg, const char *url, const struct rafthttp_request *q);
	void *arg;
};

/* initial_peers_ask returns when `answered` needs no more answers, or all requests have ended. */
void initial_peers_ask(const struct config *cfg, const struct restore_cluster *c,
	const struct initial_peers_query *query);

#endif
