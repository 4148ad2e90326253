/* SPDX-License-Identifier: Apache-2.0 */
/* rpc_metrics: counts the calls of each method and their results, as etcd's interceptors do. The
 * gateway's calls count too. Any thread. */
#ifndef SERVER_V3RPC_RPC_METRICS_H
#define SERVER_V3RPC_RPC_METRICS_H

#include "server/v3rpc/service.h"

/* rpc_metrics_time_calls turns on timing (--metrics=extensive). Call it before serving. */
void rpc_metrics_time_calls(void);

/* rpc_metrics_warn_of sets the duration above which a call with one answer logs a warning. Call it
 * before serving. */
void rpc_metrics_warn_of(int64_t longer_than_ns);

/* rpc_metrics_client counts a call of m by the client's API version: "3.5", or NULL. */
void rpc_metrics_client(const struct rpc_method *m, const char *version);

/* rpc_metrics_started: a call of m has arrived. Returns: the time, for rpc_metrics_handled. */
uint64_t rpc_metrics_started(const struct rpc_method *m);
/* rpc_metrics_received, rpc_metrics_sent: a message of so many bytes. */
void rpc_metrics_received(const struct rpc_method *m, size_t len);
void rpc_metrics_sent(const struct rpc_method *m, size_t len);
/* rpc_metrics_handled: it has ended. */
void rpc_metrics_handled(const struct rpc_method *m, enum rpc_code code, uint64_t started_ns);
/* rpc_metrics_answered is rpc_metrics_sent and rpc_metrics_handled for a call with one answer. It
 * also logs the call if it was slow. */
void rpc_metrics_answered(const struct rpc_call *call);

/* request_stats_tell logs a slow call after its answer: the request and the size of the result,
 * with etcd's field names. */
void request_stats_tell(const struct rpc_call *call, uint64_t took_ns);

#endif
