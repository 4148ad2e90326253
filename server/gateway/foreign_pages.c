/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses the requests that a browser sends for a page of another site (server/net/origin.h). */
#include <stdlib.h>
#include <strings.h>

#include "server/base/log.h"
#include "server/gateway/web_internal.h"
#include "server/net/origin.h"

/* The page /lab turns to another member if its own fails. */
static bool is_member_url(struct etcdserver *s, const char *origin)
{
	Etcdserverpb__MemberListResponse all = ETCDSERVERPB__MEMBER_LIST_RESPONSE__INIT;
	struct arena arena;
	bool found = false;

	arena_init(&arena);
	membership_list(etcdserver_membership(s), &arena, &all);
	for (size_t i = 0; i < all.n_members; i++)
		for (size_t j = 0; j < all.members[i]->n_clienturls; j++)
			found = found || strcasecmp(all.members[i]->clienturls[j], origin) == 0;
	arena_free(&arena);
	return found;
}

static bool is_host_known(const struct config *c, const struct http_exchange *x)
{
	char *host = origin_host(x->authority ? x->authority : "");
	bool known = config_list_has(&c->host_whitelist, host);

	for (size_t i = 0; i < c->advertise_client_urls.n; i++)
		known = known || strcasecmp(c->advertise_client_urls.v[i].host, host) == 0;
	free(host);
	return known;
}

static bool is_allowed(struct rpc_frontend *f, const struct http_exchange *x, const char *origin)
{
	const struct config *c = f->config;

	return config_list_has(&c->cors, "*") || config_list_has(&c->cors, origin) ||
	       origin_is_trusted(x, origin, is_host_known(c, x)) ||
	       is_member_url(f->server, origin);
}

static bool refuses(struct rpc_frontend *f, struct http_exchange *x, const char *origin)
{
	if (is_allowed(f, x, origin))
		return false;

	char *text = xasprintf("This web page may not use the server. If you trust the page, "
			       "start the server with --cors=%s\n",
		origin);
	log_warn("refused a request of a web page whose origin is not in --cors",
		LOG_STR("origin", origin));
	origin_refuse(x, text);
	free(text);
	return true;
}

bool web_refuses_origin(struct rpc_frontend *f, struct http_exchange *x)
{
	const char *origin = http_field(x, "origin");

	return origin && refuses(f, x, origin);
}

bool web_refuses_rebinding(struct web_request *rq)
{
	struct http_exchange *x = rq->x;

	if (x->port->tls || !x->authority || web_header(rq, "origin") || !origin_is_browser(x))
		return false;

	char *origin = xasprintf("http://%s", x->authority);
	bool refused = refuses(rq->c.frontend, x, origin);
	free(origin);
	return refused;
}
