/* SPDX-License-Identifier: Apache-2.0 */
/* auth: users, roles, and who may do what (etcd's package auth).
 *
 *     token, certificate ──► auth_identify ──► struct auth_info {user, revision}
 *                                                    │
 *                      what is asked for ──► auth_check_... ──► RPC_OK or what is wrong
 *
 * A table of users and roles in memory, and in the buckets auth, authUsers and
 * authRoles of the database, where the real etcd understands it. Each change
 * makes a new revision of the table; what was asked under an older one is refused
 * when it comes to be applied (RPC_AUTH_OLD_REVISION).
 *
 * Threads: only the apply thread changes the table, and all that it reads there
 * needs no lock. The functions marked [any] may be called by any thread; while
 * auth is off they cost one atomic load.
 *
 * Names of more than AUTH_NAME_MAX bytes, or with a NUL in them, are refused; etcd takes some of
 * them, or refuses them in other words. */
#ifndef SERVER_AUTH_AUTH_H
#define SERVER_AUTH_AUTH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/auth/range_perm.h"
#include "server/api/authpb/auth.pb-c.h"
#include "server/mvcc/backend.h"
#include "server/api/rpctypes.h"

enum { AUTH_NAME_MAX = BACKEND_MAX_KEY };

struct auth_store;

struct auth_options {
	const char *token; /* --auth-token: "simple" (or NULL), "jwt,sign-method=RS256,..." */
	unsigned bcrypt_cost;
	unsigned token_ttl_seconds; /* of simple tokens; 0: the default, 300 */
};

/* auth_open takes up what the database has of users and roles.
 *
 * Requires:   no other thread uses b; options outlive the call only.
 * Ownership:  b must outlive the store; auth_close(*s). *error is the caller's.
 * Returns:    true, or false and *error, one line. */
bool auth_open(
	struct backend *b, const struct auth_options *o, struct auth_store **s, char **error);
void auth_close(struct auth_store *s);

/* auth_reload takes up what the database has now, since another file is in its place.
 * Returns: as auth_open. */
bool auth_reload(struct auth_store *s, char **error);

/* [any] */
bool auth_enabled(const struct auth_store *s);
uint64_t auth_revision(const struct auth_store *s);

/* --- who asks ---------------------------------------------------------------------- */

/* Revision 0 and no user: nobody. */
struct auth_info {
	const char *user;
	uint64_t revision;
};

struct auth_identity {
	struct auth_info info;
	char name[AUTH_NAME_MAX + 1]; /* what info.user points to */
};

/* auth_identify resolves what a client says of itself: token, else cert_user; both
 * may be NULL. A token counts as used (its time starts anew). While auth is off,
 * nobody is asked: all are nobody. [any]
 *
 * Returns:    RPC_OK and *who, which may be nobody; or RPC_INVALID_AUTH_TOKEN.
 * Source:     etcd EtcdServer.AuthInfoFromCtx. */
enum rpc_error auth_identify(struct auth_store *s, const char *token, const char *cert_user,
	uint64_t now_ns, struct auth_identity *who);

/* auth_prefetch checks a signed token, which takes a while, so that the apply thread
 * finds it checked. token may be NULL. [any] */
void auth_prefetch(struct auth_store *s, const char *token);

/* auth_root is who the server itself acts as, when it revokes a lease. [any] */
struct auth_info auth_root(const struct auth_store *s);

/* --- what it may do ------------------------------------------------------------------ */

/* These give RPC_OK when auth is off, RPC_USER_EMPTY for nobody,
 * RPC_AUTH_OLD_REVISION if the table has changed since, else RPC_PERMISSION_DENIED.
 * Ranges are those of the wire: end empty: one key; end "\0": from key on. [any] */
enum rpc_error auth_check_range(struct auth_store *s, const struct auth_info *who, const void *key,
	size_t key_len, const void *end, size_t end_len);
enum rpc_error auth_check_write(struct auth_store *s, const struct auth_info *who, const void *key,
	size_t key_len, const void *end, size_t end_len);

/* auth_check_user: may who do what any user may? A name that is no user's may not. [any] */
enum rpc_error auth_check_user(struct auth_store *s, const struct auth_info *who);

/* auth_check_admin: may who do what only users with the role root may? Besides:
 * RPC_USER_NOT_FOUND. [any] */
enum rpc_error auth_check_admin(struct auth_store *s, const struct auth_info *who);

/* --- passwords and tokens ------------------------------------------------------------ */

/* auth_check_password compares, which takes some 60 ms. [any]
 * Returns:    RPC_OK and the revision of the table that was looked at; or
 *             RPC_AUTH_NOT_ENABLED, RPC_AUTH_FAILED, RPC_NO_PASSWORD_USER. */
enum rpc_error auth_check_password(
	struct auth_store *s, const char *user, const char *password, uint64_t *revision);

/* auth_hash_password makes what the database has of a password, in some 60 ms. [any]
 * Ownership: the caller frees it. Returns: NULL if there is no randomness. */
char *auth_hash_password(struct auth_store *s, const char *password);

/* auth_draw_token makes what goes into the log for a token of user: letters drawn at
 * random, or the signed token itself. [any]
 * Ownership: the caller frees *text. Returns: RPC_OK, or what is wrong. */
enum rpc_error auth_draw_token(
	struct auth_store *s, const char *user, uint64_t revision, char **text);

/* --- the table: apply thread only ----------------------------------------------------- */

/* A user or a role: both begin with it. */
struct auth_named {
	char *name;
};

struct auth_user {
	struct auth_named id;
	char *password; /* bcrypt's text; empty: none */
	bool has_options, no_password;
	char **roles; /* sorted */
	size_t n_roles;
	bool root; /* one of them is root */
	/* All that the roles together allow. */
	struct range_perm read, write;
};

struct auth_role {
	struct auth_named id;
	Authpb__Permission **perms; /* in the order of keys */
	size_t n_perms;
};

/* These give the one of this name, or NULL. Only the files of auth/ may change it. */
struct auth_user *auth_user(const struct auth_store *s, const char *name);
struct auth_role *auth_role(const struct auth_store *s, const char *name);
/* These give all, in the order of names. */
const struct auth_named *const *auth_users(const struct auth_store *s, size_t *n);
const struct auth_named *const *auth_roles(const struct auth_store *s, size_t *n);
bool auth_has_role(const struct auth_store *s, const char *user, const char *role);

/* These tell what is wrong with a request whatever the store has. Older releases of etcd take it,
 * and some end by it: it must not get into the log. */
enum rpc_error auth_check_user_name(const char *name);
enum rpc_error auth_check_role_name(const char *name);
enum rpc_error auth_check_permission(const Authpb__Permission *perm); /* NULL: none is given */

/* Each of these does what the request of this name asks for, or nothing and says
 * what is wrong. Source: etcd auth/store.go. */
enum rpc_error auth_enable(struct auth_store *s);
void auth_disable(struct auth_store *s);
/* hash is what auth_hash_password() made. */
enum rpc_error auth_user_add(
	struct auth_store *s, const char *name, const char *hash, bool no_password);
enum rpc_error auth_user_delete(struct auth_store *s, const char *name);
enum rpc_error auth_user_change_password(struct auth_store *s, const char *name, const char *hash);
enum rpc_error auth_user_grant_role(struct auth_store *s, const char *name, const char *role);
enum rpc_error auth_user_revoke_role(struct auth_store *s, const char *name, const char *role);
enum rpc_error auth_role_add(struct auth_store *s, const char *name);
enum rpc_error auth_role_delete(struct auth_store *s, const char *name);
enum rpc_error auth_role_grant_permission(
	struct auth_store *s, const char *name, const Authpb__Permission *perm);
enum rpc_error auth_role_revoke_permission(
	struct auth_store *s, const char *name, ProtobufCBinaryData key, ProtobufCBinaryData end);

/* auth_authenticate gives user a token. drawn is what auth_draw_token() made, index
 * that of the entry that is applied.
 * Ownership: the caller frees *token. */
enum rpc_error auth_authenticate(struct auth_store *s, const char *user, const char *drawn,
	uint64_t index, uint64_t now_ns, char **token);

#endif
