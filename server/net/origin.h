/* SPDX-License-Identifier: Apache-2.0 */
/* origin: tells the server's own web pages from those of other sites.
 *
 * A browser lets each open page send requests to 127.0.0.1. It names the page's site in the header
 * Origin, which the page can't forge. A site can also point its own name at this server (DNS
 * rebinding). So an Origin that equals the Host header proves nothing unless we know that name. */
#ifndef SERVER_NET_ORIGIN_H
#define SERVER_NET_ORIGIN_H

#include "server/net/http.h"

/* origin_host returns the host of "host:port", without brackets. Ownership: the caller frees it. */
char *origin_host(const char *authority);

/* origin_is_trusted reports whether the page at origin comes from localhost, or from this server,
 * perhaps through a proxy. is_host_known: the configuration has the name in x's Host header. */
bool origin_is_trusted(const struct http_exchange *x, const char *origin, bool is_host_known);

/* origin_is_browser reports whether x may come from a browser. A page can change the values of the
 * headers that show this, but it can't remove Accept-Language. */
bool origin_is_browser(const struct http_exchange *x);

/* origin_refuse answers x with the status 403 and this text. */
void origin_refuse(struct http_exchange *x, const char *text);

#endif
