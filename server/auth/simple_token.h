/* SPDX-License-Identifier: Apache-2.0 */
/* simple_token: the simple tokens that are known (etcd's simple_token.go). A token
 * ends when it was not used for the time to live. One thread at a time. */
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
	uint64_t swept_ns; /* when the old ones were last thrown out */
	struct hash_table table;
};

/* simple_tokens_clear forgets all. */
void simple_tokens_clear(struct simple_tokens *t);

/* simple_token_letters draws the random part. Returns: false: no randomness. */
bool simple_token_letters(char text[SIMPLE_TOKEN_LETTERS + 1]);

/* simple_tokens_add takes up a token of user, unless tokens are not enabled. */
void simple_tokens_add(
	struct simple_tokens *t, const char *token, const char *user, uint64_t now_ns);

/* simple_tokens_user finds whose a token is and lets its time begin anew.
 * Returns: NULL if it is not known or too old; valid until the next change. */
const char *simple_tokens_user(struct simple_tokens *t, const char *token, uint64_t now_ns);

/* simple_tokens_invalidate forgets the tokens of user. */
void simple_tokens_invalidate(struct simple_tokens *t, const char *user);

#endif
