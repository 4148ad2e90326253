/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/bearer.h"

#include <string.h>

#include "server/base/items.h"
#include "server/base/util.h"

static const char scheme[] = "Bearer", blanks[] = " \t";

enum { SCHEME_LEN = sizeof scheme - 1 };

static bool is_scheme(struct item p)
{
	return p.len == SCHEME_LEN && strncasecmp(p.at, scheme, SCHEME_LEN) == 0;
}

char *bearer_token(const char *field)
{
	if (!field)
		return NULL;
	struct item all = item_trimmed(field, strlen(field));
	size_t word = strcspn(all.at, blanks);
	/* "Bearer" without a token is returned as the token, which is then refused */
	if (word < all.len && is_scheme((struct item){all.at, word}))
		all = item_trimmed(all.at + word, all.len - word);
	return xmemdup(all.at, all.len);
}

char *bearer_of_protocols(const char *list, char **protocol)
{
	struct item p;

	*protocol = NULL;
	while (item_next(&list, ',', &p)) {
		if (!is_scheme(p))
			continue;
		*protocol = xmemdup(p.at, p.len);
		return item_next(&list, ',', &p) && p.len ? xmemdup(p.at, p.len) : NULL;
	}
	return NULL;
}

char *bearer_of_cookies(const char *cookies)
{
	static const char name[] = "token=";
	const size_t n = sizeof name - 1;
	struct item p;

	while (item_next(&cookies, ';', &p)) {
		if (p.len < n || memcmp(p.at, name, n) != 0)
			continue;
		p = (struct item){p.at + n, p.len - n};
		if (p.len >= 2 && p.at[0] == '"' && p.at[p.len - 1] == '"')
			p = (struct item){p.at + 1, p.len - 2};
		return xmemdup(p.at, p.len);
	}
	return NULL;
}
