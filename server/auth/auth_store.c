/* SPDX-License-Identifier: Apache-2.0 */
/* The store as a whole: opened, asked, switched on and off. */
#include <stdlib.h>
#include <string.h>

#include "server/auth/auth_internal.h"
#include "server/auth/password.h"
#include "server/base/log.h"
#include "server/base/util.h"

static unsigned checked_cost(unsigned cost)
{
	if (cost >= PASSWORD_COST_MIN && cost <= PASSWORD_COST_MAX)
		return cost;
	log_warn("use default bcrypt cost instead of the invalid given cost",
		LOG_U64("min-cost", PASSWORD_COST_MIN), LOG_U64("max-cost", PASSWORD_COST_MAX),
		LOG_U64("default-cost", PASSWORD_COST_DEFAULT), LOG_U64("given-cost", cost));
	return PASSWORD_COST_DEFAULT;
}

/* Takes up what the database has. */
static bool load(struct auth_store *s, char **error)
{
	if (!auth_db_load(s, error))
		return false;
	if (auth_revision(s) == 0)
		auth_db_next_revision(s);
	if (auth_enabled(s))
		token_provider_enable(s->tokens);
	auth_refresh(s);
	return true;
}

bool auth_open(
	struct backend *b, const struct auth_options *o, struct auth_store **out, char **error)
{
	struct auth_store *s = xcalloc(1, sizeof *s);

	s->backend = b;
	s->bcrypt_cost = checked_cost(o->bcrypt_cost);
	pthread_rwlock_init(&s->lock, NULL);
	s->tokens = token_provider_new(o->token ? o->token : "simple", o->token_ttl_seconds, error);
	if (!s->tokens || !load(s, error)) {
		auth_close(s);
		return false;
	}
	*out = s;
	return true;
}

bool auth_reload(struct auth_store *s, char **error)
{
	pthread_rwlock_wrlock(&s->lock);
	auth_drop_all(s);
	/* `enabled` is looked at without the lock, and must not say no in between: nobody would
	 * be asked who he is. What was switched on is so in a later state, or is said to be off. */
	bool ok = load(s, error);
	pthread_rwlock_unlock(&s->lock);
	return ok;
}

void auth_close(struct auth_store *s)
{
	if (s->tokens)
		token_provider_free(s->tokens);
	auth_drop_all(s);
	pthread_rwlock_destroy(&s->lock);
	free(s);
}

/* --- asking ------------------------------------------------------------------------ */

bool auth_enabled(const struct auth_store *s)
{
	return atomic_load_explicit(&s->enabled, memory_order_acquire);
}

uint64_t auth_revision(const struct auth_store *s)
{
	return atomic_load_explicit(&s->revision, memory_order_acquire);
}

const struct auth_named *const *auth_users(const struct auth_store *s, size_t *n)
{
	*n = s->users.n;
	return (const struct auth_named *const *)s->users.v;
}

const struct auth_named *const *auth_roles(const struct auth_store *s, size_t *n)
{
	*n = s->roles.n;
	return (const struct auth_named *const *)s->roles.v;
}

bool auth_has_role(const struct auth_store *s, const char *user, const char *role)
{
	const struct auth_user *u = auth_user(s, user);

	for (size_t i = 0; u && i < u->n_roles; i++)
		if (strcmp(u->roles[i], role) == 0)
			return true;
	return false;
}

/* --- switching --------------------------------------------------------------------- */

enum rpc_error auth_enable(struct auth_store *s)
{
	const struct auth_user *u = auth_user(s, AUTH_ROOT);

	if (auth_enabled(s)) {
		log_info("authentication is already enabled; ignored auth enable request");
		return RPC_OK;
	}
	if (!u)
		return RPC_ROOT_USER_NOT_EXIST;
	if (!u->root)
		return RPC_ROOT_ROLE_NOT_EXIST;
	auth_db_put_enabled(s, true);
	token_provider_enable(s->tokens);
	atomic_store_explicit(&s->enabled, true, memory_order_release);
	log_info("enabled authentication");
	return RPC_OK;
}

void auth_disable(struct auth_store *s)
{
	if (!auth_enabled(s))
		return;
	auth_db_put_enabled(s, false);
	auth_db_next_revision(s);
	atomic_store_explicit(&s->enabled, false, memory_order_release);
	token_provider_disable(s->tokens);
	log_info("disabled authentication");
}
