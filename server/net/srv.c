/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/srv.h"

#include <arpa/nameser.h>
#include <netdb.h>
#include <resolv.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"

/* In an SRV record, the host follows priority, weight and port, of two bytes each. */
enum { BEFORE_HOST = 6 };

static void read_record(const ns_msg *m, const ns_rr *rr, struct srv_records *r)
{
	const unsigned char *data = ns_rr_rdata(*rr);
	char host[NS_MAXDNAME];

	if (ns_rr_type(*rr) != ns_t_srv || ns_rr_rdlen(*rr) <= BEFORE_HOST ||
		dn_expand(ns_msg_base(*m), ns_msg_end(*m), data + BEFORE_HOST, host, sizeof host) <
			0)
		return;
	if (!*host) /* ".": the domain does not offer this service */
		return;
	r->v = xreallocarray(r->v, r->n + 1, sizeof *r->v);
	r->v[r->n++] = (struct srv_record){.priority = (uint16_t)ns_get16(data),
		.weight = (uint16_t)ns_get16(data + 2),
		.port = (uint16_t)ns_get16(data + 4),
		.host = xstrdup(host)};
}

static bool is_before(const struct srv_record *a, const struct srv_record *b)
{
	return a->priority != b->priority ? a->priority < b->priority : a->weight > b->weight;
}

/* A stable sort: equal records keep the name server's order. */
static void sort(struct srv_records *r)
{
	for (size_t i = 1; i < r->n; i++) {
		struct srv_record one = r->v[i];
		size_t at = i;
		for (; at > 0 && is_before(&one, &r->v[at - 1]); at--)
			r->v[at] = r->v[at - 1];
		r->v[at] = one;
	}
}

void srv_read(const unsigned char *answer, size_t len, struct srv_records *r)
{
	ns_msg m;
	ns_rr rr;

	*r = (struct srv_records){0};
	if (len > NS_MAXMSG || ns_initparse(answer, (int)len, &m) != 0)
		return;
	for (int i = 0; i < ns_msg_count(m, ns_s_an) && ns_parserr(&m, ns_s_an, i, &rr) == 0; i++)
		read_record(&m, &rr, r);
	sort(r);
}

/* The error text, in Go's wording where Go has one. */
static char *failure(const char *name, int code)
{
	bool none = code == HOST_NOT_FOUND || code == NO_DATA;

	return xasprintf(
		"lookup %s: %s", name, none ? "no such host" : "no answer from the name servers");
}

char *srv_lookup(const char *service, const char *domain, struct srv_records *r)
{
	unsigned char *answer = xmalloc(NS_MAXMSG);
	char *name = xasprintf("_%s._tcp.%s", service, domain), *error = NULL;
	struct __res_state state = {0};

	*r = (struct srv_records){0};
	int len = res_ninit(&state) == 0
			  ? res_nsearch(&state, name, ns_c_in, ns_t_srv, answer, NS_MAXMSG)
			  : -1;
	if (len > 0)
		srv_read(answer, (size_t)len, r);
	if (r->n == 0)
		error = failure(name, len < 0 ? state.res_h_errno : NO_DATA);
	res_nclose(&state);
	free(name);
	free(answer);
	return error;
}

void srv_free(struct srv_records *r)
{
	for (size_t i = 0; i < r->n; i++)
		free(r->v[i].host);
	free(r->v);
	*r = (struct srv_records){0};
}
