/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/peer_port.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "server/v3rpc/grpc.h"
#include "server/v3rpc/grpc_internal.h"

static bool is_loopback(const char *host)
{
	struct in_addr v4;
	struct in6_addr v6;

	if (inet_pton(AF_INET, host, &v4) == 1)
		return ntohl(v4.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
	if (inet_pton(AF_INET6, host, &v6) == 1)
		return IN6_IS_ADDR_LOOPBACK(&v6);
	return strcmp(host, "localhost") == 0;
}

/* A unix socket does not count: its file permissions may keep local users out. */
static size_t count_plain_loopback(const struct config_urls *urls)
{
	size_t count = 0;

	for (size_t i = 0; i < urls->n; i++)
		if (urls->v[i].scheme == CONFIG_HTTP && is_loopback(urls->v[i].host))
			count++;
	return count;
}

static bool all_plain_loopback(const struct config_urls *urls)
{
	return count_plain_loopback(urls) == urls->n;
}

/* Can everybody who reaches the peer port also call gRPC on a client port? */
static bool admits_nobody_new(const struct config *c)
{
	if (!all_plain_loopback(&c->listen_peer_urls))
		return false;
	/* Another advertised address means that a proxy forwards remote callers to loopback. */
	if (!all_plain_loopback(&c->initial_advertise_peer_urls))
		return false;
	return count_plain_loopback(&c->listen_client_urls) > 0;
}

/* The advertised URLs are no secret here: the peer port's page /members lists them. */
static void name_client_urls(const struct config *c, struct http_exchange *x)
{
	const struct config_urls *urls = &c->advertise_client_urls;
	char *list = config_urls_join(urls->texts, urls->n, ",");

	grpc_refuse(x, RPC_CODE_UNIMPLEMENTED,
		"this is the peer port; use the client port: --endpoints=%s", list);
	free(list);
}

void peer_port_serve_grpc(struct rpc_frontend *f, struct http_exchange *x, bool clients_admitted)
{
	if (!admits_nobody_new(f->config))
		name_client_urls(f->config, x);
	else if (!clients_admitted)
		grpc_refuse(x, RPC_CODE_UNAVAILABLE, "this member is starting or stopping");
	else
		grpc_serve(f, x);
}
