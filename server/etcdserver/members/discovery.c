/* SPDX-License-Identifier: Apache-2.0 */
/* Follows etcd's srv.GetCluster and GetDNSClusterNames. All members, including real etcds, must
 * derive the same URLs, because member ids are hashes of them. If a host does not resolve, etcd
 * skips that member, and so forms a different cluster. Here that is an error. */
#include "server/etcdserver/members/discovery.h"

#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/base/lookup.h"
#include "server/base/signals.h"
#include "server/base/util.h"
#include "server/config/initial_cluster.h"
#include "server/net/srv.h"

/* A numeric address and port, as text. */
struct address {
	char host[NI_MAXHOST], port[NI_MAXSERV];
};

/* One of the two services. */
struct service {
	const char *scheme;
	char *name;
	char *members; /* name=URL,... of all its records; NULL on error */
	char *error;   /* set if `members` is NULL */
};

static int find_address(const char *host, const char *port, int family, struct address *a)
{
	struct addrinfo hints = {.ai_family = family, .ai_socktype = SOCK_STREAM}, *list;
	int rc = lookup_host(host, port, &hints, &list);

	if (rc != 0)
		return rc;
	rc = getnameinfo(list->ai_addr, list->ai_addrlen, a->host, sizeof a->host, a->port,
		sizeof a->port, NI_NUMERICHOST | NI_NUMERICSERV);
	freeaddrinfo(list);
	return rc;
}

/* Resolves a host, preferring IPv4 as Go does. Returns: NULL, or an error message. */
static char *resolve(const char *host, const char *port, struct address *a)
{
	int rc = find_address(host, port, AF_INET, a);

	if (rc != 0)
		rc = find_address(host, port, AF_UNSPEC, a);
	if (rc == 0)
		return NULL;
	return xasprintf("lookup %s: %s", host, lookup_error(rc));
}

/* Resolves this member's URLs, in order. */
static char *resolve_own(const struct config_urls *urls, struct address *own)
{
	char *error = NULL;

	for (size_t i = 0; !error && i < urls->n; i++)
		error = resolve(urls->v[i].host, urls->v[i].port, &own[i]);
	return error;
}

/* Returns this member's URL with that address, or NULL if the address is another member's. */
static const struct config_url *own_url(
	const struct config_urls *urls, const struct address *own, const struct address *a)
{
	for (size_t i = 0; i < urls->n; i++)
		if (strcmp(own[i].host, a->host) == 0 && strcmp(own[i].port, a->port) == 0)
			return &urls->v[i];
	return NULL;
}

/* Appends name=URL for a record. Returns: NULL, or an error message. */
static char *add_member(const struct config *c, const struct address *own, const struct service *s,
	const struct srv_record *r, unsigned *others, struct strbuf *members)
{
	struct address a;
	char port[8], number[16];

	snprintf(port, sizeof port, "%u", r->port);
	char *error = resolve(r->host, port, &a);
	if (error)
		return error;
	const struct config_url *self = own_url(&c->initial_advertise_peer_urls, own, &a);
	if (self && config_url_is_secure(self) != (strcmp(s->scheme, "https") == 0))
		return xasprintf(
			"bootstrap at %s://%s:%s from DNS for %s has scheme mismatch with expected "
			"peer %s",
			s->scheme, r->host, port, s->name, self->text);
	if (!self)
		snprintf(number, sizeof number, "%u", (*others)++);
	strbuf_printf(members, "%s%s=%s://%s:%s", members->len ? "," : "", self ? c->name : number,
		s->scheme, r->host, port);
	return NULL;
}

static void query_service(
	const struct config *c, const struct address *own, const char *service, struct service *s)
{
	struct srv_records found;
	struct strbuf members = {0};
	unsigned others = 0;

	s->name = xasprintf(
		"%s%s%s", service, *c->discovery_srv_name ? "-" : "", c->discovery_srv_name);
	char *error = srv_lookup(s->name, c->discovery_srv, &found);
	for (size_t i = 0; !error && i < found.n; i++)
		error = add_member(c, own, s, &found.v[i], &others, &members);
	srv_free(&found);
	if (error) {
		s->error = xasprintf("error querying DNS SRV records for _%s %s", s->name, error);
		free(error);
		strbuf_free(&members);
	} else {
		s->members = strbuf_take(&members);
	}
	log_info(s->error ? "no members from DNS" : "got members from DNS",
		LOG_STR("service-name", s->name), LOG_STR("discovery-srv", c->discovery_srv),
		s->error ? LOG_STR("error", s->error) : LOG_STR("found-cluster", s->members));
}

/* Checks that the records list this member with all its advertised URLs. */
static char *find_self(const struct config *c, const char *cluster)
{
	struct initial_cluster all;
	char *error = NULL;
	const char *wrong = initial_cluster_parse(&all, cluster);
	const struct initial_member *self = initial_cluster_find(&all, c->name);

	if (wrong)
		error = xstrdup(wrong);
	else if (!self)
		error = xasprintf(
			"cannot find local etcd member \"%s\" in SRV records: none matches "
			"--initial-advertise-peer-urls",
			c->name);
	else if (self->urls.n != c->initial_advertise_peer_urls.n)
		error = xasprintf("the SRV records have %zu of the %zu URLs in "
				  "--initial-advertise-peer-urls",
			self->urls.n, c->initial_advertise_peer_urls.n);
	initial_cluster_free(&all);
	return error;
}

/* Returns: NULL and *cluster, or an error message. */
static char *ask_both(const struct config *c, const struct address *own, char **cluster)
{
	struct service s[] = {{.scheme = "https"}, {.scheme = "http"}};
	char *texts[2], *error = NULL;
	size_t n = 0;

	query_service(c, own, "etcd-server-ssl", &s[0]);
	query_service(c, own, "etcd-server", &s[1]);
	for (int i = 0; i < 2; i++)
		if (s[i].members)
			texts[n++] = s[i].members;
	if (n)
		*cluster = config_urls_join(texts, n, ",");
	else
		error = xasprintf("%s; %s", s[0].error, s[1].error);
	for (int i = 0; i < 2; i++) {
		free(s[i].name);
		free(s[i].members);
		free(s[i].error);
	}
	return error;
}

char *discovery_lookup(const struct config *c, char **cluster)
{
	struct address *own = xcalloc(c->initial_advertise_peer_urls.n, sizeof *own);
	sigset_t allowed = signals_allow_exit();
	char *error = resolve_own(&c->initial_advertise_peer_urls, own);

	*cluster = NULL;
	if (!error)
		error = ask_both(c, own, cluster);
	signals_defer_exit(&allowed);
	if (!error)
		error = find_self(c, *cluster);
	free(own);
	if (!error)
		return NULL;
	char *whole = xasprintf("error setting up initial cluster: %s", error);
	free(error);
	free(*cluster);
	*cluster = NULL;
	return whole;
}
