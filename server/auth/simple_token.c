/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/simple_token.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/random.h>
#include <unistd.h>

#include "server/base/util.h"

enum { SWEEP_NS = 1000000000 };

struct simple_token {
	struct hash_entry entry; /* the token */
	struct token_user *user;
	LIST_ENTRY(simple_token) of_user;
	uint64_t ends_ns;
};

struct token_user {
	struct hash_entry entry;          /* the name, with its final zero */
	LIST_HEAD(, simple_token) tokens; /* never empty */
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
	LIST_REMOVE(s, of_user);
	if (LIST_EMPTY(&s->user->tokens)) {
		hash_table_remove(&t->users, s->user);
		free(s->user);
	}
	free(s);
}

static void drop_expired(struct simple_tokens *t, uint64_t now_ns)
{
	for (struct simple_token *s = hash_table_next(&t->table, NULL), *next; s; s = next) {
		next = hash_table_next(&t->table, s);
		if (s->ends_ns < now_ns)
			drop(t, s);
	}
	hash_table_shrink(&t->table);
	hash_table_shrink(&t->users);
}

void simple_tokens_clear(struct simple_tokens *t)
{
	drop_expired(t, UINT64_MAX);
	hash_table_free(&t->table);
	hash_table_free(&t->users);
}

void simple_tokens_add(
	struct simple_tokens *t, const char *token, const char *user, uint64_t now_ns)
{
	if (!t->enabled)
		return;
	if (now_ns >= t->swept_ns + SWEEP_NS) {
		drop_expired(t, now_ns);
		t->swept_ns = now_ns;
	}
	struct simple_token *s = hash_table_find(&t->table, token, strlen(token));
	if (s)
		drop(t, s);
	s = hash_table_get(&t->table, token, strlen(token), sizeof *s);
	s->user = hash_table_get(&t->users, user, strlen(user) + 1, sizeof *s->user);
	LIST_INSERT_HEAD(&s->user->tokens, s, of_user);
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
	return (const char *)s->user->entry.key;
}

void simple_tokens_invalidate(struct simple_tokens *t, const char *user)
{
	const struct token_user *u;

	while ((u = hash_table_find(&t->users, user, strlen(user) + 1)))
		drop(t, LIST_FIRST(&u->tokens));
}
