/* SPDX-License-Identifier: Apache-2.0 */
/* --discovery-srv: looks up the endpoints in the SRV records _etcd-client-ssl._tcp and
 * _etcd-client._tcp of a domain. */
#include <stdlib.h>
#include <string.h>

#include "client/session.h"
#include "server/net/srv.h"

static void session_add_endpoint(struct ctl *ctl, const char *scheme, const struct srv_record *r)
{
	const char *endpoint = pool_printf(ctl->pool, "%s://%s:%u", scheme, r->host, r->port);

	if (!flag_bool(&ctl->flags, "insecure-discovery") && strcmp(scheme, "https") != 0) {
		fprintf(ctl->err, "ignoring discovered insecure endpoint \"%s\"\n", endpoint);
		return;
	}
	ctl->endpoints =
		pool_grow(ctl->pool, ctl->endpoints, ctl->n_endpoints * sizeof(*ctl->endpoints),
			(ctl->n_endpoints + 1) * sizeof(*ctl->endpoints));
	ctl->endpoints[ctl->n_endpoints++] = endpoint;
}

/* session_ask_dns adds the endpoints of one service. Returns: NULL, or the lookup's error. */
static const char *session_ask_dns(struct ctl *ctl, const char *scheme, const char *service)
{
	const char *suffix = flag_string(&ctl->flags, "discovery-srv-name"), *reason = NULL;
	struct srv_records found;

	service = pool_printf(ctl->pool, "%s%s%s", service, *suffix ? "-" : "", suffix);
	char *error = srv_lookup(service, flag_string(&ctl->flags, "discovery-srv"), &found);
	if (error)
		reason = pool_printf(ctl->pool, "%s", error);
	free(error);
	for (size_t i = 0; i < found.n; i++)
		session_add_endpoint(ctl, scheme, &found.v[i]);
	srv_free(&found);
	return reason;
}

int session_discover(struct ctl *ctl)
{
	if (!*flag_string(&ctl->flags, "discovery-srv"))
		return CTL_OK;
	const char *no_tls = session_ask_dns(ctl, "https", "etcd-client-ssl");
	const char *no_plain = session_ask_dns(ctl, "http", "etcd-client");
	return no_tls && no_plain
		       ? ctl_fail(ctl, CTL_ERROR, "dns lookup errors: %s and %s", no_tls, no_plain)
		       : CTL_OK;
}
