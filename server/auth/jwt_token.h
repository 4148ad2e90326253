/* SPDX-License-Identifier: Apache-2.0 */
/* jwt_token: signed JSON Web Tokens (etcd's jwt.go, options.go), with the claims username, revision
 * and exp, and our own claim password_id. A token can't be withdrawn, so auth_identify compares its
 * claims with the table of users.
 *
 * All functions may be called by any thread. */
#ifndef SERVER_AUTH_JWT_TOKEN_H
#define SERVER_AUTH_JWT_TOKEN_H

#include <stddef.h>
#include <stdint.h>

#include "server/auth/token.h"

struct jwt_tokens;

/* jwt_tokens_new parses the options after "jwt,": sign-method, pub-key, priv-key (files), ttl.
 * Ownership: jwt_tokens_free; the caller frees *error. Returns: NULL and *error on failure. */
struct jwt_tokens *jwt_tokens_new(const char *options, char **error);
void jwt_tokens_free(struct jwt_tokens *t);

/* jwt_tokens_can_sign: there is a private key. */
bool jwt_tokens_can_sign(const struct jwt_tokens *t);

/* jwt_tokens_sign makes a token; now_s is since 1970.
 * Ownership: the caller frees it. Returns: NULL if the library fails. */
char *jwt_tokens_sign(
	struct jwt_tokens *t, const char *user, struct token_login login, int64_t now_s);

/* jwt_tokens_verify verifies a token and finds its user. A recently verified token costs only a
 * comparison.
 * Returns: false if the token is not ours, or has expired. */
bool jwt_tokens_verify(struct jwt_tokens *t, const char *token, int64_t now_s, char *name,
	size_t name_size, struct token_login *login);

#endif
