/* SPDX-License-Identifier: Apache-2.0 */
/* The proxy for connections to other hosts. HTTPS_PROXY and NO_PROXY are read as etcd's client
 * reads them. */
#ifndef CLIENT_HTTP_PROXY_H
#define CLIENT_HTTP_PROXY_H

#include "client/util.h"

struct http_proxy {
	const char *address; /* host:port */
	const char *header;  /* the credentials, as "Proxy-Authorization:...", or NULL */
};

/* http_proxy_find returns the proxy for a server (host:port), or NULL for a direct connection.
 * Connections to this machine are always direct. */
const struct http_proxy *http_proxy_find(struct pool *p, const char *server);

/* http_proxy_has_password reports whether the environment gives a user or a password for a proxy. */
bool http_proxy_has_password(void);

#endif
