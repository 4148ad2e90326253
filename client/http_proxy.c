/* SPDX-License-Identifier: Apache-2.0 */
#include "client/http_proxy.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "client/endpoint.h"
#include "server/base/base64.h"

/* http_proxy_env prefers the name in capitals. */
static const char *http_proxy_env(const char *name, const char *small_name)
{
	const char *value = getenv(name);

	value = value && *value ? value : getenv(small_name);
	return value ? value : "";
}

/* --- NO_PROXY ----------------------------------------------------------------------- */

/* An IP address. It has no bytes if the text was not an address. */
struct http_proxy_ip {
	uint8_t bytes[16];
	size_t len;
};

static struct http_proxy_ip http_proxy_ip(const char *text)
{
	struct http_proxy_ip ip = {.len = 4};

	if (inet_pton(AF_INET, text, ip.bytes) == 1)
		return ip;
	ip.len = inet_pton(AF_INET6, text, ip.bytes) == 1 ? 16 : 0;
	return ip;
}

static bool http_proxy_is_here(const char *host)
{
	struct http_proxy_ip ip = http_proxy_ip(host);

	if (ip.len == 16)
		return memcmp(ip.bytes, &in6addr_loopback, 16) == 0;
	return ip.len ? ip.bytes[0] == 127 : strcasecmp(host, "localhost") == 0;
}

/* http_proxy_same_net tells whether two addresses have the same prefix of this many bits. */
static bool http_proxy_same_net(struct http_proxy_ip a, struct http_proxy_ip b, unsigned long bits)
{
	if (!a.len || a.len != b.len || bits > 8 * a.len)
		return false;
	for (size_t i = 0; i < bits; i++)
		if ((a.bytes[i / 8] ^ b.bytes[i / 8]) & 0x80 >> i % 8)
			return false;
	return true;
}

/* http_proxy_names reports whether an entry of NO_PROXY matches a host by address, network or name.
 * A domain matches itself and its subdomains. With a leading dot, it matches only the
 * subdomains. */
static bool http_proxy_names(const char *entry, const char *host)
{
	const char *slash = strchr(entry, '/');
	size_t len, host_len = strlen(host);

	if (strcmp(entry, "*") == 0)
		return true;
	if (http_proxy_ip(entry).len)
		return http_proxy_same_net(
			http_proxy_ip(entry), http_proxy_ip(host), 8 * http_proxy_ip(entry).len);
	if (slash) {
		char net[INET6_ADDRSTRLEN] = "";

		if ((size_t)(slash - entry) < sizeof(net))
			memcpy(net, entry, (size_t)(slash - entry));
		return http_proxy_same_net(
			http_proxy_ip(net), http_proxy_ip(host), strtoul(slash + 1, NULL, 10));
	}
	entry += strncmp(entry, "*.", 2) == 0;
	len = strlen(entry);
	if (host_len > len && strcasecmp(host + host_len - len, entry) == 0)
		return *entry == '.' || host[host_len - len - 1] == '.';
	return strcasecmp(host, entry) == 0;
}

/* http_proxy_is_left_out looks for a server in NO_PROXY. An entry may have a port. */
static bool http_proxy_is_left_out(struct pool *p, const char *host, const char *port)
{
	const char *list = http_proxy_env("NO_PROXY", "no_proxy");

	while (*list) {
		size_t len = strcspn(list, ",");
		const char *entry = pool_trim(p, pool_strndup(p, list, len)), *entry_port;
		const char *entry_host = endpoint_host(p, entry, &entry_port);

		if (*entry && (!entry_port || strcmp(entry_port, port) == 0) &&
			http_proxy_names(entry_host, host))
			return true;
		list += len + (list[len] == ',');
	}
	return false;
}

/* --- the proxy ------------------------------------------------------------------------ */

/* http_proxy_plain undoes percent-encoding. */
static const char *http_proxy_plain(struct pool *p, const char *text, size_t len)
{
	char *plain = pool_strndup(p, text, len), *to = plain, hex[3] = "", *end;

	for (const char *s = plain; *s; s++) {
		unsigned long c = 0;

		if (*s == '%' && s[1] && s[2]) {
			memcpy(hex, s + 1, 2);
			c = strtoul(hex, &end, 16);
			c = *end ? 0 : c;
		}
		*to++ = (char)(c ? c : (unsigned char)*s);
		s += c ? 2 : 0;
	}
	*to = '\0';
	return plain;
}

static const char *http_proxy_header(struct pool *p, const char *user, size_t len)
{
	struct strbuf *t = pool_text(p);

	user = http_proxy_plain(p, user, len);
	if (!strchr(user, ':')) /* without a password */
		user = pool_printf(p, "%s:", user);
	strbuf_puts(t, "Proxy-Authorization:Basic ");
	base64_encode(t, (const uint8_t *)user, strlen(user));
	return t->data;
}

const struct http_proxy *http_proxy_find(struct pool *p, const char *server)
{
	const char *url = http_proxy_env("HTTPS_PROXY", "https_proxy"), *at, *port;
	const char *host = endpoint_host(p, server, &port);
	bool tls = strncasecmp(url, "https://", 8) == 0;
	struct http_proxy *proxy;

	if (!*url || http_proxy_is_here(host) || http_proxy_is_left_out(p, host, port ? port : ""))
		return NULL;
	if (strstr(url, "://"))
		url = strstr(url, "://") + 3;
	url = pool_strndup(p, url, strcspn(url, "/?#"));
	proxy = pool_alloc(p, sizeof(*proxy));
	at = strrchr(url, '@');
	if (at)
		proxy->header = http_proxy_header(p, url, (size_t)(at - url));
	proxy->address = at ? at + 1 : url;
	endpoint_host(p, proxy->address, &port);
	if (!port)
		proxy->address = pool_printf(p, "%s:%s", proxy->address, tls ? "443" : "80");
	return proxy;
}

bool http_proxy_has_password(void)
{
	return strchr(http_proxy_env("HTTPS_PROXY", "https_proxy"), '@') != NULL;
}
