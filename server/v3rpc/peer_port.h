/* SPDX-License-Identifier: Apache-2.0 */
/* peer_port: gRPC calls that clients send to the peer port. etcd 3.4 and 3.5 serve them, and
 * tutorials rely on that. We serve them only if each caller could use a client port just as well.
 *
 * The peer port never serves JSON, so a web page can't use it to bypass --host-whitelist or --cors:
 * browsers don't speak HTTP/2 without TLS. */
#ifndef SERVER_V3RPC_PEER_PORT_H
#define SERVER_V3RPC_PEER_PORT_H

#include "server/v3rpc/frontend.h"

/* peer_port_serve_grpc serves the call as a client port does, with the same authentication, or
 * refuses it with an error that names the client URLs.
 *
 * clients_admitted says whether the client ports accept connections now. The peer port opens
 * earlier, when a read could still miss acknowledged writes, and closes later. */
void peer_port_serve_grpc(struct rpc_frontend *f, struct http_exchange *x, bool clients_admitted);

#endif
