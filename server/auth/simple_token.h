/* SPDX-License-Identifier: Apache-2.0 */
/* simple_token: the table of valid simple tokens (etcd's simple_token.go). A token expires if it is
 * not used for its time to live. One thread at a time. */
#ifndef SERVER_AUTH_SIMPLE_TOKEN_H
#define SERVER_AUTH_SIMPLE_TOKEN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/base/hash_table.h"

enum { SIMPLE_TOKEN_LETTERS = 16 };

struct simple_tokens {
	uint64_t ttl_ns;
	bool enabled;
	uint64_t swept_ns; /* when expired tokens were last removed */
	struct hash_table table;
	struct hash_table users; /* the tokens of each user */
};

/* simple_tokens_clear forgets all. */
void simple_tokens_clear(struct simple_tokens *t);

/* simple_token_letters draws the random part. Returns: false: no randomness. */
bool simple_token_letters(char text[SIMPLE_TOKEN_LETTERS + 1]);

/* simple_tokens_add adds a token of user, if tokens are enabled. */
void simple_tokens_add(
	struct simple_tokens *t, const char *token, const char *user, uint64_t now_ns);

/* simple_tokens_user returns the user of a token, and restarts the token's time to live.
 * Returns: NULL if it is unknown or expired. The name is valid until the next change. */
const char *simple_tokens_user(struct simple_tokens *t, const char *token, uint64_t now_ns);

/* simple_tokens_invalidate forgets the tokens of user. */
void simple_tokens_invalidate(struct simple_tokens *t, const char *user);

#endif
