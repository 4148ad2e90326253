/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why a reachable server can't be used: one side rejects the other's certificate, or only
 * one side uses TLS. */
#ifndef CLIENT_TLS_DIAGNOSE_H
#define CLIENT_TLS_DIAGNOSE_H

#include "client/http_proxy.h"
#include "client/rpc.h"

/* An attempt to connect that has failed. */
struct tls_attempt {
	const char *endpoint;           /* as the user names it */
	const char *address;            /* where, in gRPC's notation: "ipv4:127.0.0.1:2379" */
	const char *server;             /* host:port, or the path of a socket */
	const struct http_proxy *proxy; /* the proxy at the address; NULL: a direct connection */
	const struct rpc_tls *tls;
	bool secure; /* TLS was tried */
};

/* tls_diagnose connects again to find the cause. Returns: the cause and advice; NULL if it is neither of
 * the above. */
const char *tls_diagnose(struct pool *p, const struct tls_attempt *attempt);

#endif
