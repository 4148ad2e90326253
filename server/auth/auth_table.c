/* SPDX-License-Identifier: Apache-2.0 */
/* The users and the roles in memory: arrays in the order of names. */
#include <assert.h>
#include <openssl/sha.h>
#include <stdlib.h>
#include <string.h>

#include "server/auth/auth_internal.h"
#include "server/base/bytes.h"
#include "server/base/util.h"

/* --- both ------------------------------------------------------------------------ */

/* Where name is, or where it belongs. */
static size_t place_of(const struct auth_table *t, const char *name)
{
	size_t lo = 0, hi = t->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;
		if (strcmp(t->v[mid]->name, name) < 0)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

static struct auth_named *find(const struct auth_table *t, const char *name)
{
	size_t at = place_of(t, name);

	return at < t->n && strcmp(t->v[at]->name, name) == 0 ? t->v[at] : NULL;
}

static void insert(struct auth_table *t, struct auth_named *one)
{
	size_t at = place_of(t, one->name);

	assert(!find(t, one->name)); /* a name is one user's, or one role's */
	t->v = xgrow(t->v, t->n, &t->cap, sizeof *t->v);
	memmove(t->v + at + 1, t->v + at, (t->n - at) * sizeof *t->v);
	t->n++;
	t->v[at] = one;
}

static void take_out(struct auth_table *t, const struct auth_named *one)
{
	size_t at = place_of(t, one->name);

	assert(at < t->n && t->v[at] == one);
	memmove(t->v + at, t->v + at + 1, (t->n - at - 1) * sizeof *t->v);
	t->n--;
}

void auth_drop_all(struct auth_store *s)
{
	while (s->users.n)
		auth_drop_user(s, (struct auth_user *)s->users.v[s->users.n - 1]);
	while (s->roles.n)
		auth_drop_role(s, (struct auth_role *)s->roles.v[s->roles.n - 1]);
	hash_table_free(&s->holders);
	free(s->users.v);
	free(s->roles.v);
	s->users = s->roles = (struct auth_table){0};
}

/* --- the users of a role --------------------------------------------------------- */

struct holders {
	struct hash_entry entry;
	struct auth_table users; /* never empty; it does not own them */
};

static void add_holder(struct auth_store *s, struct auth_user *u, const char *role)
{
	struct holders *h = hash_table_get(&s->holders, role, strlen(role), sizeof *h);

	insert(&h->users, &u->id);
}

static void drop_holder(struct auth_store *s, const struct auth_user *u, const char *role)
{
	struct holders *h = hash_table_find(&s->holders, role, strlen(role));

	assert(h);
	take_out(&h->users, &u->id);
	if (h->users.n > 0)
		return;
	hash_table_remove(&s->holders, h);
	free(h->users.v);
	free(h);
}

struct auth_user **auth_holders(const struct auth_store *s, const char *role, size_t *n)
{
	const struct holders *h = hash_table_find(&s->holders, role, strlen(role));

	*n = h ? h->users.n : 0;
	return h ? xmemdup(h->users.v, *n * sizeof *h->users.v) : NULL;
}

/* --- users ----------------------------------------------------------------------- */

struct auth_user *auth_user(const struct auth_store *s, const char *name)
{
	return (struct auth_user *)find(&s->users, name);
}

struct auth_user *auth_new_user(struct auth_store *s, const char *name)
{
	struct auth_user *u = xcalloc(1, sizeof *u);

	u->id.name = xstrdup(name);
	insert(&s->users, &u->id);
	u->password = xstrdup("");
	return u;
}

void auth_drop_user(struct auth_store *s, struct auth_user *u)
{
	take_out(&s->users, &u->id);
	for (size_t i = 0; i < u->n_roles; i++) {
		drop_holder(s, u, u->roles[i]);
		free(u->roles[i]);
	}
	free(u->roles);
	range_perm_free(&u->read);
	range_perm_free(&u->write);
	free(u->id.name);
	free(u->password);
	free(u);
}

void auth_user_set_password(struct auth_user *u, const void *hash, size_t len, uint64_t revision)
{
	/* Six bytes fit into a number of JSON. They reveal nothing, since the hash has a salt. */
	enum { ID_BYTES = 6 };
	unsigned char digest[SHA256_DIGEST_LENGTH];

	free(u->password);
	u->password = xmemdup(hash, len);
	u->password_revision = revision;
	SHA256((const unsigned char *)u->password, len, digest);
	u->password_id = 0;
	for (size_t i = 0; i < ID_BYTES; i++)
		u->password_id = u->password_id << 8 | digest[i];
}

bool auth_user_add_role(struct auth_store *s, struct auth_user *u, const char *role)
{
	size_t at = 0;

	while (at < u->n_roles && strcmp(u->roles[at], role) < 0)
		at++;
	if (at < u->n_roles && strcmp(u->roles[at], role) == 0)
		return false;
	u->roles = xreallocarray(u->roles, u->n_roles + 1, sizeof *u->roles);
	memmove(u->roles + at + 1, u->roles + at, (u->n_roles - at) * sizeof *u->roles);
	u->roles[at] = xstrdup(role);
	u->n_roles++;
	add_holder(s, u, role);
	return true;
}

bool auth_user_drop_role(struct auth_store *s, struct auth_user *u, const char *role)
{
	for (size_t i = 0; i < u->n_roles; i++) {
		if (strcmp(u->roles[i], role) != 0)
			continue;
		drop_holder(s, u, role);
		free(u->roles[i]);
		memmove(u->roles + i, u->roles + i + 1, (u->n_roles - i - 1) * sizeof *u->roles);
		u->n_roles--;
		return true;
	}
	return false;
}

/* --- roles ----------------------------------------------------------------------- */

struct auth_role *auth_role(const struct auth_store *s, const char *name)
{
	return (struct auth_role *)find(&s->roles, name);
}

struct auth_role *auth_new_role(struct auth_store *s, const char *name)
{
	struct auth_role *r = xcalloc(1, sizeof *r);

	r->id.name = xstrdup(name);
	insert(&s->roles, &r->id);
	return r;
}

void auth_drop_role(struct auth_store *s, struct auth_role *r)
{
	take_out(&s->roles, &r->id);
	while (r->n_perms)
		auth_role_drop_perm(r, r->n_perms - 1);
	free(r->perms);
	free(r->id.name);
	free(r);
}

static ProtobufCBinaryData copy_bytes(ProtobufCBinaryData b)
{
	return (ProtobufCBinaryData){b.len, b.len ? xmemdup(b.data, b.len) : NULL};
}

void auth_role_add_perm(struct auth_role *r, const Authpb__Permission *perm)
{
	size_t at = r->n_perms;

	while (at > 0 && bytes_compare(r->perms[at - 1]->key.data, r->perms[at - 1]->key.len,
				 perm->key.data, perm->key.len) > 0)
		at--;
	r->perms = xreallocarray(r->perms, r->n_perms + 1, sizeof *r->perms);
	memmove(r->perms + at + 1, r->perms + at, (r->n_perms - at) * sizeof *r->perms);
	r->n_perms++;
	Authpb__Permission *p = r->perms[at] = xmalloc(sizeof *p);
	authpb__permission__init(p);
	p->permtype = perm->permtype;
	p->key = copy_bytes(perm->key);
	p->range_end = copy_bytes(perm->range_end);
}

void auth_role_drop_perm(struct auth_role *r, size_t i)
{
	authpb__permission__free_unpacked(r->perms[i], NULL);
	memmove(r->perms + i, r->perms + i + 1, (r->n_perms - i - 1) * sizeof *r->perms);
	r->n_perms--;
}
