/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/urls.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/items.h"
#include "server/base/util.h"

static const char *const schemes[] = {
	[CONFIG_HTTP] = "http://",
	[CONFIG_HTTPS] = "https://",
	[CONFIG_UNIX] = "unix://",
	[CONFIG_UNIXS] = "unixs://",
};

static bool find_scheme(struct config_url *u, const char *text, size_t len)
{
	for (size_t i = 0; i < sizeof schemes / sizeof *schemes; i++) {
		size_t n = strlen(schemes[i]);
		if (len >= n && strncasecmp(text, schemes[i], n) == 0) {
			u->scheme = (enum config_scheme)i;
			return true;
		}
	}
	return false;
}

/* The characters that Go's url package allows in a host. */
static bool host_char(char ch)
{
	return isalnum((unsigned char)ch) || (unsigned char)ch >= 0x80 ||
	       (ch && strchr("-._~!$&'()*+,;=:[]<>\"%", ch));
}

/* Go's net.SplitHostPort; the host may be empty, and the port too. */
static bool split_host_port(struct config_url *u, const char *host, const char *end)
{
	const char *host_end, *port;

	for (const char *p = host; p < end; p++)
		if (!host_char(*p))
			return false;
	if (host < end && *host == '[') {
		host++;
		host_end = memchr(host, ']', (size_t)(end - host));
		port = host_end && host_end + 1 < end && host_end[1] == ':' ? host_end + 2 : NULL;
	} else {
		host_end = memchr(host, ':', (size_t)(end - host));
		port = host_end ? host_end + 1 : NULL;
	}
	if (!port)
		return false;
	for (const char *p = port; p < end; p++)
		if (!isdigit((unsigned char)*p))
			return false;
	u->host = xmemdup(host, (size_t)(host_end - host));
	u->port = xmemdup(port, (size_t)(end - port));
	return true;
}

/* A socket's place in the file system: a path, or host:port for a name, as etcd 3.4 wants it. */
static bool read_path(struct config_url *u, const char *path, const char *end)
{
	if (path == end || memchr(path, 0, (size_t)(end - path)))
		return false;
	u->host = xmemdup(path, (size_t)(end - path));
	u->port = xstrdup("");
	return true;
}

static const char *url_parse(struct config_url *u, const char *text, size_t len)
{
	static _Thread_local char error[512];
	int shown = len < 400 ? (int)len : 400;

	if (!find_scheme(u, text, len)) {
		snprintf(error, sizeof error,
			"URL scheme must be http, https, unix, or unixs: %.*s", shown, text);
		return error;
	}
	const char *host = text + strlen(schemes[u->scheme]), *end = text + len;
	bool local = config_url_is_local(u);
	const char *path = local ? NULL : memchr(host, '/', (size_t)(end - host));
	if (local ? !read_path(u, host, end) : !split_host_port(u, host, path ? path : end)) {
		snprintf(error, sizeof error,
			"URL address does not have the form \"host:port\": %.*s", shown, text);
		return error;
	}
	if (path) {
		free(u->host);
		free(u->port);
		snprintf(error, sizeof error, "URL must not contain a path: %.*s", shown, text);
		return error;
	}
	u->text = xmemdup(text, len);
	memcpy(u->text, schemes[u->scheme], strlen(schemes[u->scheme]));
	return NULL;
}

static int url_compare(const void *a, const void *b)
{
	return strcmp(((const struct config_url *)a)->text, ((const struct config_url *)b)->text);
}

const char *config_urls_parse(struct config_urls *urls, const char *list)
{
	size_t cap = 0;

	*urls = (struct config_urls){0};
	for (struct item item; item_next(&list, ',', &item); urls->n++) {
		urls->v = xgrow(urls->v, urls->n, &cap, sizeof *urls->v);
		const char *error = url_parse(&urls->v[urls->n], item.at, item.len);
		if (error) {
			config_urls_free(urls);
			return error;
		}
	}
	qsort(urls->v, urls->n, sizeof *urls->v, url_compare);
	urls->texts = xmalloc((urls->n + 1) * sizeof *urls->texts);
	for (size_t i = 0; i < urls->n; i++)
		urls->texts[i] = urls->v[i].text;
	urls->texts[urls->n] = NULL;
	return NULL;
}

void config_urls_free(struct config_urls *urls)
{
	for (size_t i = 0; i < urls->n; i++) {
		free(urls->v[i].text);
		free(urls->v[i].host);
		free(urls->v[i].port);
	}
	free(urls->v);
	free(urls->texts);
	*urls = (struct config_urls){0};
}

void config_urls_copy(struct config_urls *to, const struct config_urls *from)
{
	char *list = config_urls_join(from->texts, from->n, ",");

	config_urls_free(to);
	config_urls_parse(to, list);
	free(list);
}

bool config_urls_same(const struct config_urls *a, const struct config_urls *b)
{
	bool same = a->n == b->n;

	for (size_t i = 0; same && i < a->n; i++) /* they are sorted */
		same = strcmp(a->texts[i], b->texts[i]) == 0;
	return same;
}

bool config_urls_has(const struct config_urls *urls, const char *text)
{
	for (size_t i = 0; i < urls->n; i++)
		if (strcmp(urls->texts[i], text) == 0)
			return true;
	return false;
}

char *config_urls_join(char *const *texts, size_t n, const char *between)
{
	struct strbuf sb = {0};

	for (size_t i = 0; i < n; i++)
		strbuf_printf(&sb, "%s%s", i ? between : "", texts[i]);
	return strbuf_take(&sb);
}
