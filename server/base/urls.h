/* SPDX-License-Identifier: Apache-2.0 */
/* urls: lists of URLs, for flags and members. */
#ifndef SERVER_BASE_URLS_H
#define SERVER_BASE_URLS_H

#include <stddef.h>

/* config_url is one URL of a list, scheme://host:port. */
struct config_url {
	char *text; /* as given, without spaces around it, the scheme in small letters */
	enum config_scheme { CONFIG_HTTP, CONFIG_HTTPS, CONFIG_UNIX, CONFIG_UNIXS } scheme;
	char *host; /* without the brackets of an IPv6 address; of a unix socket, its path */
	char *port;
};

static inline bool config_url_is_local(const struct config_url *u)
{
	return u->scheme == CONFIG_UNIX || u->scheme == CONFIG_UNIXS;
}

static inline bool config_url_is_secure(const struct config_url *u)
{
	return u->scheme == CONFIG_HTTPS || u->scheme == CONFIG_UNIXS;
}

/* config_urls is sorted by text, as etcd's lists are. */
struct config_urls {
	struct config_url *v;
	size_t n;
	char **texts; /* the same, as a list that ends in NULL; NULL when n is 0 */
};

/* config_secure_url returns the text of the first URL with TLS, or NULL. */
static inline const char *config_secure_url(const struct config_urls *urls)
{
	for (size_t i = 0; i < urls->n; i++)
		if (config_url_is_secure(&urls->v[i]))
			return urls->texts[i];
	return NULL;
}

/* config_urls_parse parses URLs separated by commas.
 *
 * Returns:    NULL; or the error in etcd's wording (types.NewURLs), in a buffer of the calling
 *             thread. *urls is then empty. */
const char *config_urls_parse(struct config_urls *urls, const char *list);
void config_urls_free(struct config_urls *urls);

/* config_urls_copy puts the same URLs into another list, config_urls_same compares two, and
 * config_urls_has finds a text in one. */
void config_urls_copy(struct config_urls *to, const struct config_urls *from);
bool config_urls_same(const struct config_urls *a, const struct config_urls *b);
bool config_urls_has(const struct config_urls *urls, const char *text);

/* config_urls_join puts texts into one, with `between` between them. Ownership: free() it. */
char *config_urls_join(char *const *texts, size_t n, const char *between);

#endif
