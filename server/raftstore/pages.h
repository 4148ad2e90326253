/* SPDX-License-Identifier: Apache-2.0 */
/* pages: everything that a node serves by plain HTTP. Clients get /ranges, /nodes, /backup,
 * /metrics, /health, /readyz and the live page /lab. Other nodes get /join. */
#ifndef SERVER_RAFTSTORE_PAGES_H
#define SERVER_RAFTSTORE_PAGES_H

#include "server/net/http.h"
#include "server/raftstore/store_handle.h"
#include "server/raftstore/options.h"

/* The path and the content type of a join_request (join.h). */
#define PAGES_JOIN "/join"
#define PAGES_JOIN_TYPE "application/protobuf"

/* pages_serve answers a request at a client URL, and pages_serve_join one at a peer URL. */
void pages_serve(struct store_handle *handle, const struct options *o, struct http_exchange *x);
void pages_serve_join(
	struct store_handle *handle, const struct options *o, struct http_exchange *x);

#endif
