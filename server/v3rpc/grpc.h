/* SPDX-License-Identifier: Apache-2.0 */
/* grpc: serves the methods of service.h over gRPC, which is built on HTTP/2. The path names the
 * method, each message is prefixed by its length, and the trailers hold the status
 * (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md). */
#ifndef SERVER_V3RPC_GRPC_H
#define SERVER_V3RPC_GRPC_H

#include "server/v3rpc/frontend.h"

/* grpc_asked tells whether a request is for gRPC. */
bool grpc_asked(const struct http_exchange *x);

/* grpc_serve answers it. */
void grpc_serve(struct rpc_frontend *f, struct http_exchange *x);

#endif
