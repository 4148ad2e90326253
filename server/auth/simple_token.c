/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/simple_token.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "server/base/util.h"

enum { SWEEP_NS = 1000000000 };

struct simple_token {
	struct hash_entry entry; /* the token */
	char *user;
	uint64_t ends_ns;
};

bool simple_token_letters(char text[SIMPLE_TOKEN_LETTERS + 1])
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
	enum { N = sizeof letters - 1, FAIR = 256 / N * N };
	unsigned char bytes[64];

	for (size_t n = 0; n < SIMPLE_TOKEN_LETTERS;) {
		if (TEMP_FAILURE_RETRY(getrandom(bytes, sizeof bytes, 0)) != sizeof bytes)
			return false;
		for (size_t i = 0; i < sizeof bytes && n < SIMPLE_TOKEN_LETTERS; i++)
			if (bytes[i] < FAIR)
				text[n++] = letters[bytes[i] % N];
	}
	text[SIMPLE_TOKEN_LETTERS] = 0;
	return true;
}

static void drop(struct simple_tokens *t, struct simple_token *s)
{
	hash_table_remove(&t->table, s);
	free(s->user);
	free(s);
}

/* Drops those that are too old (user NULL), or those of user. */
static void drop_all(struct simple_tokens *t, const char *user, uint64_t now_ns)
{
	for (struct simple_token *s = hash_table_next(&t->table, NULL), *next; s; s = next) {
		next = hash_table_next(&t->table, s);
		if (user ? strcmp(s->user, user) == 0 : s->ends_ns < now_ns)
			drop(t, s);
	}
	hash_table_shrink(&t->table);
}

void simple_tokens_clear(struct simple_tokens *t)
{
	drop_all(t, NULL, UINT64_MAX);
	hash_table_free(&t->table);
}

void simple_tokens_add(
	struct simple_tokens *t, const char *token, const char *user, uint64_t now_ns)
{
	if (!t->enabled)
		return;
	if (now_ns >= t->swept_ns + SWEEP_NS) {
		drop_all(t, NULL, now_ns);
		t->swept_ns = now_ns;
	}
	struct simple_token *s = hash_table_get(&t->table, token, strlen(token), sizeof *s);
	free(s->user);
	s->user = xstrdup(user);
	s->ends_ns = now_ns + t->ttl_ns;
}

const char *simple_tokens_user(struct simple_tokens *t, const char *token, uint64_t now_ns)
{
	struct simple_token *s = hash_table_find(&t->table, token, strlen(token));

	if (!s)
		return NULL;
	if (s->ends_ns < now_ns) {
		drop(t, s);
		return NULL;
	}
	s->ends_ns = now_ns + t->ttl_ns;
	return s->user;
}

void simple_tokens_invalidate(struct simple_tokens *t, const char *user)
{
	drop_all(t, user, 0);
}
