/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/origin.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "server/base/util.h"

char *origin_host(const char *authority)
{
	if (*authority == '[')
		return xmemdup(authority + 1, strcspn(authority + 1, "]"));
	return xmemdup(authority, strcspn(authority, ":/"));
}

static bool is_localhost(const char *host)
{
	return strcmp(host, "localhost") == 0 || strcmp(host, "127.0.0.1") == 0 ||
	       strcmp(host, "::1") == 0;
}

/* No foreign site controls an address, this machine's name, or a name without a dot, such as that
 * of a container. */
static bool is_safe_from_rebinding(const char *host)
{
	char machine[HOST_NAME_MAX + 1] = "";
	struct in_addr address;

	gethostname(machine, sizeof machine - 1);
	return !strchr(host, '.') || inet_pton(AF_INET, host, &address) == 1 ||
	       strcasecmp(host, machine) == 0;
}

bool origin_is_browser(const struct http_exchange *x)
{
	const char *agent = http_field(x, "user-agent");

	return http_field(x, "accept-language") || (agent && strstr(agent, "Mozilla/"));
}

/* Some websocket libraries send their server's URL as the Origin. */
static bool is_websocket_library(const struct http_exchange *x)
{
	return http_field(x, "sec-websocket-key") && !origin_is_browser(x);
}

bool origin_is_trusted(const struct http_exchange *x, const char *origin, bool is_host_known)
{
	const char *site = http_field(x, "sec-fetch-site");
	const char *separator = strstr(origin, "://");

	/* A proxy may have changed the Host. Browsers send this header only to https and to
	 * localhost, where rebinding fails. */
	if (site && strcmp(site, "same-origin") == 0)
		return true;
	if (!separator) /* "null": a file, or a sandboxed frame */
		return false;

	const char *authority = separator + strlen("://");
	char *host = origin_host(authority);
	bool is_https = strncmp(origin, "https:", strlen("https:")) == 0;
	bool is_same_host = x->authority && strcasecmp(authority, x->authority) == 0;
	bool is_not_rebound = is_host_known || is_https || is_safe_from_rebinding(host) ||
			      is_websocket_library(x);
	bool trusted = is_localhost(host) || (is_same_host && is_not_rebound);

	free(host);
	return trusted;
}

void origin_refuse(struct http_exchange *x, const char *text)
{
	static const struct http_field fields[] = {{"content-type", "text/plain; charset=utf-8"},
		{"x-content-type-options", "nosniff"}};

	http_answer(x, 403, fields, sizeof fields / sizeof *fields, xstrdup(text), strlen(text));
}
