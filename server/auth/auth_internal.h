/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of auth/. */
#ifndef SERVER_AUTH_AUTH_INTERNAL_H
#define SERVER_AUTH_AUTH_INTERNAL_H

#include <pthread.h>
#include <stdatomic.h>

#include "server/auth/auth.h"
#include "server/auth/token.h"
#include "server/base/hash_table.h"

#define AUTH_ROOT "root" /* the user, and the role */

/* The users, or the roles. */
struct auth_table {
	struct auth_named **v; /* in the order of names */
	size_t n, cap;
};

struct auth_store {
	struct backend *backend;
	unsigned bcrypt_cost;
	struct token_provider *tokens;
	atomic_bool enabled;
	_Atomic uint64_t revision;

	/* The apply thread holds it to change the table. Other threads hold it to read. */
	pthread_rwlock_t lock;
	struct auth_table users, roles;
	/* The users of each role, by the role's name: a user can have "root" without such a role.
	 * Invariant: it has exactly the pairs that the users' lists of roles have. */
	struct hash_table holders;
};

/* --- auth_table.c: the table in memory ------------------------------------------------ */

/* These insert an empty user or role. name is copied and must be new. */
struct auth_user *auth_new_user(struct auth_store *s, const char *name);
struct auth_role *auth_new_role(struct auth_store *s, const char *name);

void auth_drop_user(struct auth_store *s, struct auth_user *u);
void auth_drop_role(struct auth_store *s, struct auth_role *r);

/* auth_drop_all empties both tables. */
void auth_drop_all(struct auth_store *s);

/* auth_user_set_password gives u a copy of the len bytes of hash, from this revision on. */
void auth_user_set_password(struct auth_user *u, const void *hash, size_t len, uint64_t revision);

/* auth_user_add_role inserts role in sorted order. Returns: false if u already has it. */
bool auth_user_add_role(struct auth_store *s, struct auth_user *u, const char *role);
/* auth_user_drop_role removes role. Returns: false if u does not have it. */
bool auth_user_drop_role(struct auth_store *s, struct auth_user *u, const char *role);
/* auth_holders returns the *n users that have a role. Ownership: the caller frees the array. */
struct auth_user **auth_holders(const struct auth_store *s, const char *role, size_t *n);

/* auth_role_add_perm inserts a copy of perm in key order, after those with the same key. */
void auth_role_add_perm(struct auth_role *r, const Authpb__Permission *perm);
void auth_role_drop_perm(struct auth_role *r, size_t i);

/* --- auth_db.c: the table in the database --------------------------------------------- */

/* auth_db_load fills the tables. Returns: false and *error if the stored data is invalid. */
bool auth_db_load(struct auth_store *s, char **error);
void auth_db_put_user(struct auth_store *s, const struct auth_user *u);
void auth_db_put_role(struct auth_store *s, const struct auth_role *r);
void auth_db_put_enabled(struct auth_store *s, bool enabled);
/* auth_db_next_revision makes a new revision of the table. */
void auth_db_next_revision(struct auth_store *s);

/* --- auth_check.c ---------------------------------------------------------------------- */

/* These recompute the permissions of each user, or of one. */
void auth_refresh(struct auth_store *s);
void auth_refresh_user(struct auth_store *s, struct auth_user *u);

#endif
