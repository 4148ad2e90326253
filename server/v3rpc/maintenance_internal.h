/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the Maintenance service. */
#ifndef SERVER_V3RPC_MAINTENANCE_INTERNAL_H
#define SERVER_V3RPC_MAINTENANCE_INTERNAL_H

#include "server/v3rpc/service.h"

/* The methods that take long; see jobs.h. */
RPC_HANDLER(maintenance_hash);
RPC_HANDLER(maintenance_hash_kv);
RPC_HANDLER(maintenance_defragment);
/* maintenance_begin_hash_kv answers with the HashKVResponse of revision rev, unless it returns an
 * error. */
enum rpc_error maintenance_begin_hash_kv(struct etcdserver *s, struct rpc_call *call, int64_t rev);

RPC_HANDLER(maintenance_downgrade);

#endif
