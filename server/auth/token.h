/* SPDX-License-Identifier: Apache-2.0 */
/* token: a client sends a token instead of its password. --auth-token selects one of three kinds
 * (etcd's TokenProvider):
 *
 *   simple   16 letters, ".", a number. Only this process knows it. It stays valid while
 *            it is used at least once per --auth-token-ttl
 *   jwt      a signed JSON Web Token with the user's name, a struct token_login, and the
 *            time of expiry
 *   (none)   no client gets a token
 *
 * All functions may be called by any thread. */
#ifndef SERVER_AUTH_TOKEN_H
#define SERVER_AUTH_TOKEN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/api/rpctypes.h"

struct token_provider;

/* When a user logged in, and with which password. */
struct token_login {
	uint64_t revision;    /* of the table of users */
	uint64_t password_id; /* see struct auth_user; 0: unknown */
};

/* token_provider_new parses the value of --auth-token.
 * Ownership: token_provider_free; the caller frees *error.
 * Returns:   NULL and *error if the value is invalid. */
struct token_provider *token_provider_new(const char *spec, unsigned ttl_seconds, char **error);
void token_provider_free(struct token_provider *p);

/* token_provider_enable: auth is on from now on; disable forgets all simple tokens. */
void token_provider_enable(struct token_provider *p);
void token_provider_disable(struct token_provider *p);
void token_provider_invalidate_user(struct token_provider *p, const char *user);
void token_provider_invalidate_all(struct token_provider *p);

/* token_info finds the user of a token.
 * Returns:    false if it is not valid. *login is unchanged if the token holds none. */
bool token_info(struct token_provider *p, const char *token, uint64_t now_ns, char *name,
	size_t name_size, struct token_login *login);

/* token_prefetch does the slow part of token_info, if there is one. */
void token_prefetch(struct token_provider *p, const char *token);

/* token_draw makes the part of a token that must not be made while the log is
 * applied: it is random, or depends on the clock.
 * Ownership: *text is the caller's. */
enum rpc_error token_draw(
	struct token_provider *p, const char *user, struct token_login login, char **text);

/* token_assign gives user the token that is made of text and index.
 * Ownership: *token is the caller's. */
enum rpc_error token_assign(struct token_provider *p, const char *user, const char *text,
	uint64_t index, uint64_t now_ns, char **token);

#endif
