/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLIENT_RPC_STATUS_H
#define CLIENT_RPC_STATUS_H

#include <grpc/status.h>

#include "client/util.h"

/* rpc_status_text formats a failed call as grpc-go does: code and description. */
const char *rpc_status_text(struct pool *p, grpc_status_code code, const char *description);

/* rpc_status_error formats it as etcd's client does: for etcd's own errors, only the text. */
const char *rpc_status_error(struct pool *p, grpc_status_code code, const char *description);

/* rpc_status_retry reports whether a read-only call is worth retrying: the server is gone, or is
 * unable to serve at the moment. */
bool rpc_status_retry(grpc_status_code code);

/* rpc_status_final reports whether a retry would fail in the same way. An error from etcd is final,
 * unless it means that the server is unavailable for now. An error from a proxy or the network is
 * not final, unless it refuses a call that has never received an answer. answered: the call has
 * received one. */
bool rpc_status_final(grpc_status_code code, const char *description, bool answered);

/* The error of a call whose time is up. */
#define RPC_DEADLINE_EXCEEDED "context deadline exceeded"

#endif
