/* SPDX-License-Identifier: Apache-2.0 */
/* peer_service: requests from other members, on the peer port. Only the leader can answer these:
 *
 *   POST /leases               renews a lease
 *   POST /leases/internal      returns its remaining time
 *   POST /members/promote/ID   promotes a learner to a voter
 *
 * Any member answers these:
 *
 *   GET /members/hashkv        the hash of the keys at a revision (etcdserver/members/corrupt.h)
 *   GET /downgrade/enabled     whether a downgrade has begun */
#ifndef SERVER_V3RPC_PEER_SERVICE_H
#define SERVER_V3RPC_PEER_SERVICE_H

#include "server/v3rpc/frontend.h"

/* peer_service_serve gives x a handler. Returns: false if its path is none of these. */
bool peer_service_serve(struct rpc_frontend *f, struct http_exchange *x);

#endif
