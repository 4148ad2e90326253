/* SPDX-License-Identifier: Apache-2.0 */
/* The table in the database, byte for byte as the real etcd has it:
 *
 *	auth       authEnabled   one byte: 1 or 0; absent: never enabled
 *	           authRevision  64 bits, big-endian
 *	authUsers  name          authpb.User
 *	authRoles  name          authpb.Role */
#include <stdlib.h>
#include <string.h>

#include "server/auth/auth_internal.h"
#include "server/metrics/metrics.h"
#include "server/base/util.h"

static const char key_enabled[] = "authEnabled", key_revision[] = "authRevision";

/* --- writing --------------------------------------------------------------------- */

static ProtobufCBinaryData bytes_of(const char *s)
{
	return (ProtobufCBinaryData){strlen(s), (uint8_t *)(uintptr_t)s};
}

void auth_db_put_user(struct auth_store *s, const struct auth_user *u)
{
	Authpb__User m = AUTHPB__USER__INIT;
	Authpb__UserAddOptions options = AUTHPB__USER_ADD_OPTIONS__INIT;

	options.no_password = u->no_password;
	m.name = bytes_of(u->id.name);
	m.password = bytes_of(u->password);
	m.n_roles = u->n_roles;
	m.roles = u->roles;
	if (u->has_options)
		m.options = &options;
	backend_put_message(s->backend, BACKEND_AUTH_USERS, m.name.data, m.name.len, &m.base);
}

void auth_db_put_role(struct auth_store *s, const struct auth_role *r)
{
	Authpb__Role m = AUTHPB__ROLE__INIT;

	m.name = bytes_of(r->id.name);
	m.n_keypermission = r->n_perms;
	m.keypermission = r->perms;
	backend_put_message(s->backend, BACKEND_AUTH_ROLES, m.name.data, m.name.len, &m.base);
}

void auth_db_put_enabled(struct auth_store *s, bool enabled)
{
	unsigned char value = enabled;

	backend_put(s->backend, BACKEND_AUTH, key_enabled, strlen(key_enabled), &value, 1);
}

void auth_db_next_revision(struct auth_store *s)
{
	uint64_t rev = atomic_load(&s->revision) + 1;

	backend_put_number(s->backend, BACKEND_AUTH, key_revision, rev);
	atomic_store(&s->revision, rev);
	metrics_gauge_set(METRICS_AUTH_REVISION, (int64_t)rev);
}

/* --- reading --------------------------------------------------------------------- */

struct loading {
	struct auth_store *s;
	char *error;
};

static bool load_setting(void *arg, struct backend_value key, struct backend_value value)
{
	struct loading *l = arg;

	if (backend_value_is(key, key_enabled)) {
		atomic_store(&l->s->enabled, value.len == 1 && *(const char *)value.data == 1);
	} else if (backend_value_is(key, key_revision)) {
		/* A snapshot replaces entries that may have ended tokens: a new password, a deleted
		 * user, `auth disable`. Only the revision shows that there were such entries. The
		 * tokens end first, so that no request gets an old token's user and the new revision. */
		if (backend_number(value) != auth_revision(l->s))
			token_provider_invalidate_all(l->s->tokens);
		atomic_store(&l->s->revision, backend_number(value));
		metrics_gauge_set(METRICS_AUTH_REVISION, (int64_t)backend_number(value));
	}
	return true;
}

static bool load_user(void *arg, struct backend_value key, struct backend_value value)
{
	struct loading *l = arg;
	char *name = xmemdup(key.data, key.len);
	Authpb__User *m =
		auth_user(l->s, name) ? NULL : authpb__user__unpack(NULL, value.len, value.data);

	if (m) {
		struct auth_user *u = auth_new_user(l->s, name);
		auth_user_set_password(u, m->password.data, m->password.len, auth_revision(l->s));
		u->has_options = m->options != NULL;
		u->no_password = m->options && m->options->no_password;
		for (size_t i = 0; i < m->n_roles; i++)
			auth_user_add_role(l->s, u, m->roles[i]);
	} else {
		l->error = xasprintf("the user %s in the bucket authUsers makes no sense", name);
	}
	authpb__user__free_unpacked(m, NULL);
	free(name);
	return !l->error;
}

static bool load_role(void *arg, struct backend_value key, struct backend_value value)
{
	struct loading *l = arg;
	char *name = xmemdup(key.data, key.len);
	Authpb__Role *m =
		auth_role(l->s, name) ? NULL : authpb__role__unpack(NULL, value.len, value.data);

	if (m) {
		struct auth_role *r = auth_new_role(l->s, name);
		for (size_t i = 0; i < m->n_keypermission; i++)
			auth_role_add_perm(r, m->keypermission[i]);
	} else {
		l->error = xasprintf("the role %s in the bucket authRoles makes no sense", name);
	}
	authpb__role__free_unpacked(m, NULL);
	free(name);
	return !l->error;
}

bool auth_db_load(struct auth_store *s, char **error)
{
	struct loading l = {.s = s};
	bool read = backend_for_each(s->backend, BACKEND_AUTH, load_setting, &l) &&
		    backend_for_each(s->backend, BACKEND_AUTH_USERS, load_user, &l) &&
		    (l.error || backend_for_each(s->backend, BACKEND_AUTH_ROLES, load_role, &l));

	*error = read ? l.error : xstrdup("cannot read the users and roles");
	return read && !l.error;
}
