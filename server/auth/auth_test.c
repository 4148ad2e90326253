/* SPDX-License-Identifier: Apache-2.0 */
/* etcd's auth/store_test.go in meaning. */
#include "server/auth/auth.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"

#define SECOND 1000000000ull

struct env {
	char *root, *path, *hash;
	struct backend *b;
	struct auth_store *s;
};

static void env_open(struct env *e)
{
	static const struct auth_options o = {"simple", 4, 0};
	char *error;

	if (!backend_open(e->path, 0, &e->b, &error) || !auth_open(e->b, &o, &e->s, &error))
		FAIL("%s", error);
}

static struct env env_make(void)
{
	struct env e = {.root = testdir_make()};

	e.path = xasprintf("%s/db", e.root);
	env_open(&e);
	e.hash = auth_hash_password(e.s, "pw");
	return e;
}

static void env_reopen(struct env *e)
{
	auth_close(e->s);
	EXPECT(backend_close(e->b));
	env_open(e);
}

static void env_free(struct env *e)
{
	auth_close(e->s);
	EXPECT(backend_close(e->b));
	testdir_remove(e->root);
	free(e->path);
	free(e->hash);
}

static void enable(struct env *e)
{
	EXPECT_EQ(RPC_OK, auth_user_add(e->s, "root", e->hash, false));
	EXPECT_EQ(RPC_OK, auth_user_grant_role(e->s, "root", "root"));
	EXPECT_EQ(RPC_OK, auth_enable(e->s));
}

static enum rpc_error grant(struct env *e, const char *role, Authpb__Permission__Type type,
	const char *key, const char *end)
{
	Authpb__Permission p = AUTHPB__PERMISSION__INIT;

	p.permtype = type;
	p.key = (ProtobufCBinaryData){strlen(key), (uint8_t *)(uintptr_t)key};
	p.range_end = (ProtobufCBinaryData){strlen(end), (uint8_t *)(uintptr_t)end};
	return auth_role_grant_permission(e->s, role, &p);
}

static enum rpc_error take_back(struct env *e, const char *role, const char *key, const char *end)
{
	return auth_role_revoke_permission(e->s, role,
		(ProtobufCBinaryData){strlen(key), (uint8_t *)(uintptr_t)key},
		(ProtobufCBinaryData){strlen(end), (uint8_t *)(uintptr_t)end});
}

static struct auth_info as(const struct env *e, const char *user)
{
	return (struct auth_info){user, auth_revision(e->s)};
}

static enum rpc_error may_put(struct env *e, const char *user, const char *key)
{
	struct auth_info who = as(e, user);

	return auth_check_write(e->s, &who, key, strlen(key), NULL, 0);
}

TEST(auth_fresh)
{
	struct env e = env_make();

	EXPECT(!auth_enabled(e.s));
	EXPECT_EQ(1, auth_revision(e.s));
	EXPECT_EQ(RPC_ROOT_USER_NOT_EXIST, auth_enable(e.s));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "root", e.hash, false));
	EXPECT_EQ(RPC_ROOT_ROLE_NOT_EXIST, auth_enable(e.s));
	EXPECT_EQ(2, auth_revision(e.s));
	EXPECT_EQ(RPC_OK, may_put(&e, NULL, "k"));
	env_free(&e);
}

TEST(auth_change_of_a_role_reaches_exactly_its_users)
{
	static const char *const users[] = {"a", "deleted", "revoked", "z"};
	struct env e = env_make();

	enable(&e);
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, "r"));
	for (size_t i = 0; i < 4; i++) {
		EXPECT_EQ(RPC_OK, auth_user_add(e.s, users[i], e.hash, false));
		EXPECT_EQ(RPC_OK, auth_user_grant_role(e.s, users[i], "r"));
	}
	env_reopen(&e);
	EXPECT_EQ(RPC_OK, auth_user_delete(e.s, "deleted"));
	EXPECT_EQ(RPC_OK, auth_user_revoke_role(e.s, "revoked", "r"));
	EXPECT_EQ(RPC_OK, grant(&e, "r", AUTHPB__PERMISSION__TYPE__WRITE, "k", ""));
	EXPECT_EQ(RPC_OK, may_put(&e, "a", "k"));
	EXPECT_EQ(RPC_OK, may_put(&e, "z", "k"));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "revoked", "k"));
	EXPECT_EQ(RPC_OK, auth_role_delete(e.s, "r"));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "a", "k"));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "z", "k"));
	env_reopen(&e);
	EXPECT(!auth_has_role(e.s, "z", "r"));
	EXPECT(!auth_user(e.s, "deleted"));
	env_free(&e);
}

TEST(auth_users_and_roles)
{
	struct env e = env_make();

	EXPECT_EQ(RPC_USER_EMPTY, auth_user_add(e.s, "", e.hash, false));
	EXPECT_EQ(RPC_AUTH_FAILED, auth_user_add(e.s, "u", "plain", false));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "u", e.hash, false));
	EXPECT_EQ(RPC_USER_ALREADY_EXIST, auth_user_add(e.s, "u", e.hash, false));
	EXPECT_EQ(RPC_USER_NOT_FOUND, auth_user_delete(e.s, "v"));
	EXPECT_EQ(RPC_ROLE_EMPTY, auth_role_add(e.s, ""));
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, "r"));
	EXPECT_EQ(RPC_ROLE_ALREADY_EXIST, auth_role_add(e.s, "r"));
	EXPECT_EQ(RPC_USER_NOT_FOUND, auth_user_grant_role(e.s, "v", "r"));
	EXPECT_EQ(RPC_ROLE_NOT_FOUND, auth_user_grant_role(e.s, "u", "q"));
	EXPECT_EQ(RPC_OK, auth_user_grant_role(e.s, "u", "r"));
	uint64_t rev = auth_revision(e.s);
	EXPECT_EQ(RPC_OK, auth_user_grant_role(e.s, "u", "r"));
	EXPECT_EQ(rev, auth_revision(e.s)); /* nothing has changed */
	EXPECT_EQ(RPC_ROLE_NOT_GRANTED, auth_user_revoke_role(e.s, "u", "root"));
	EXPECT(auth_has_role(e.s, "u", "r"));
	EXPECT_EQ(RPC_OK, auth_role_delete(e.s, "r"));
	EXPECT(!auth_has_role(e.s, "u", "r"));
	EXPECT_EQ(RPC_ROLE_NOT_FOUND, auth_role_delete(e.s, "r"));
	EXPECT_EQ(RPC_OK, auth_user_delete(e.s, "u"));
	env_free(&e);
}

TEST(auth_long_names)
{
	struct env e = env_make();
	char name[AUTH_NAME_MAX + 2];

	memset(name, 'n', sizeof name);
	name[sizeof name - 1] = 0;
	EXPECT_EQ(RPC_REQUEST_TOO_LARGE, auth_user_add(e.s, name, e.hash, false));
	EXPECT_EQ(RPC_REQUEST_TOO_LARGE, auth_role_add(e.s, name));
	name[AUTH_NAME_MAX] = 0;
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, name, e.hash, false));
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, name));
	env_reopen(&e);
	EXPECT(auth_user(e.s, name) && auth_role(e.s, name));
	env_free(&e);
}

TEST(auth_root_is_kept)
{
	struct env e = env_make();

	enable(&e);
	EXPECT_EQ(RPC_INVALID_AUTH_MGMT, auth_user_delete(e.s, "root"));
	EXPECT_EQ(RPC_INVALID_AUTH_MGMT, auth_role_delete(e.s, "root"));
	EXPECT_EQ(RPC_INVALID_AUTH_MGMT, auth_user_revoke_role(e.s, "root", "root"));
	EXPECT_EQ(RPC_OK, auth_enable(e.s));
	auth_disable(e.s);
	EXPECT_EQ(RPC_OK, auth_user_revoke_role(e.s, "root", "root"));
	EXPECT_EQ(RPC_OK, auth_user_delete(e.s, "root"));
	env_free(&e);
}

TEST(auth_permissions)
{
	struct env e = env_make();

	enable(&e);
	EXPECT_EQ(RPC_ROLE_NOT_FOUND, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READ, "a", ""));
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, "r"));
	EXPECT_EQ(RPC_PERMISSION_NOT_GIVEN, auth_role_grant_permission(e.s, "r", NULL));
	EXPECT_EQ(RPC_INVALID_AUTH_MGMT, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READ, "b", "a"));
	EXPECT_EQ(RPC_INVALID_AUTH_MGMT, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READ, "b", "b"));
	EXPECT_EQ(RPC_INVALID_AUTH_MGMT, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READ, "", ""));
	EXPECT_EQ(0, auth_role(e.s, "r")->n_perms);
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "u", e.hash, false));
	EXPECT_EQ(RPC_OK, auth_user_grant_role(e.s, "u", "r"));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "u", "a"));
	EXPECT_EQ(RPC_OK, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READ, "a", ""));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "u", "a"));
	EXPECT_EQ(RPC_OK, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READWRITE, "a", ""));
	EXPECT_EQ(1, auth_role(e.s, "r")->n_perms);
	EXPECT_EQ(RPC_OK, may_put(&e, "u", "a"));
	/* the second of the same key is not found, and so doubled, as in etcd */
	EXPECT_EQ(RPC_OK, grant(&e, "r", AUTHPB__PERMISSION__TYPE__WRITE, "a", "c"));
	EXPECT_EQ(RPC_OK, grant(&e, "r", AUTHPB__PERMISSION__TYPE__WRITE, "a", "c"));
	EXPECT_EQ(3, auth_role(e.s, "r")->n_perms);
	EXPECT_EQ(RPC_OK, may_put(&e, "u", "b"));
	EXPECT_EQ(RPC_PERMISSION_NOT_GRANTED, take_back(&e, "r", "a", "b"));
	EXPECT_EQ(RPC_OK, take_back(&e, "r", "a", "c"));
	EXPECT_EQ(1, auth_role(e.s, "r")->n_perms);
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "u", "b"));
	EXPECT_EQ(RPC_OK, may_put(&e, "root", "b"));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "nobody", "b"));
	env_free(&e);
}

TEST(auth_old_revision)
{
	struct env e = env_make();

	enable(&e);
	struct auth_info who = as(&e, "root"), nobody = {0};
	EXPECT_EQ(RPC_OK, auth_check_write(e.s, &who, "k", 1, NULL, 0));
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, "r"));
	EXPECT_EQ(RPC_AUTH_OLD_REVISION, auth_check_write(e.s, &who, "k", 1, NULL, 0));
	EXPECT_EQ(RPC_OK, auth_check_admin(e.s, &who)); /* does not ask for it */
	EXPECT_EQ(RPC_USER_EMPTY, auth_check_write(e.s, &nobody, "k", 1, NULL, 0));
	EXPECT_EQ(RPC_USER_EMPTY, auth_check_admin(e.s, &nobody));
	EXPECT_EQ(RPC_USER_EMPTY, auth_check_user(e.s, &nobody));
	who.user = "nobody";
	EXPECT_EQ(RPC_USER_NOT_FOUND, auth_check_admin(e.s, &who));
	EXPECT_EQ(RPC_PERMISSION_DENIED, auth_check_user(e.s, &who));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "u", e.hash, false));
	who.user = "u";
	EXPECT_EQ(RPC_PERMISSION_DENIED, auth_check_admin(e.s, &who));
	EXPECT_EQ(RPC_OK, auth_check_user(e.s, &who));
	who = auth_root(e.s);
	EXPECT_EQ(RPC_OK, auth_check_write(e.s, &who, "k", 1, NULL, 0));
	env_free(&e);
}

TEST(auth_passwords)
{
	struct env e = env_make();
	uint64_t rev = 0;

	EXPECT_EQ(RPC_AUTH_NOT_ENABLED, auth_check_password(e.s, "root", "pw", &rev));
	enable(&e);
	EXPECT_EQ(RPC_OK, auth_check_password(e.s, "root", "pw", &rev));
	EXPECT_EQ(auth_revision(e.s), rev);
	EXPECT_EQ(RPC_AUTH_FAILED, auth_check_password(e.s, "root", "no", &rev));
	EXPECT_EQ(RPC_AUTH_FAILED, auth_check_password(e.s, "nobody", "pw", &rev));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "np", "", true));
	EXPECT_EQ(RPC_NO_PASSWORD_USER, auth_check_password(e.s, "np", "", &rev));
	char *hash = auth_hash_password(e.s, "new");
	EXPECT_EQ(RPC_OK, auth_user_change_password(e.s, "root", hash));
	EXPECT_EQ(RPC_AUTH_FAILED, auth_check_password(e.s, "root", "pw", &rev));
	EXPECT_EQ(RPC_OK, auth_check_password(e.s, "root", "new", &rev));
	EXPECT_EQ(RPC_USER_NOT_FOUND, auth_user_change_password(e.s, "nobody", hash));
	free(hash);
	env_free(&e);
}

static enum rpc_error identify(struct env *e, const char *token, const char *cert, uint64_t now)
{
	struct auth_identity who;
	enum rpc_error err = auth_identify(e->s, token, cert, now, &who);

	if (err == RPC_OK && who.info.user) {
		EXPECT_EQ(auth_revision(e->s), who.info.revision);
		EXPECT(who.info.user == who.name);
	}
	return err;
}

TEST(auth_tokens)
{
	struct env e = env_make();
	char *token, *drawn;

	EXPECT_EQ(RPC_OK, identify(&e, NULL, NULL, 0));
	EXPECT_EQ(RPC_OK, identify(&e, NULL, "cn", 0));
	EXPECT_EQ(RPC_OK, identify(&e, "x.1", "cn", 0)); /* auth is off */
	enable(&e);
	EXPECT_EQ(RPC_INVALID_AUTH_TOKEN, identify(&e, "x.1", "cn", 0));
	EXPECT_EQ(RPC_AUTH_FAILED, auth_authenticate(e.s, "nobody", "x", 9, 0, &token));
	EXPECT_EQ(RPC_OK, auth_draw_token(e.s, "root", 1, &drawn));
	EXPECT_EQ(RPC_OK, auth_authenticate(e.s, "root", drawn, 9, SECOND, &token));
	EXPECT_EQ(16 + 2, strlen(token));
	EXPECT_STR_EQ(".9", token + 16);
	EXPECT_EQ(RPC_OK, identify(&e, token, NULL, 2 * SECOND));
	EXPECT_EQ(RPC_OK, identify(&e, token, NULL, 301 * SECOND));
	EXPECT_EQ(RPC_INVALID_AUTH_TOKEN, identify(&e, token, NULL, 602 * SECOND));
	free(token);
	EXPECT_EQ(RPC_OK, auth_authenticate(e.s, "root", drawn, 10, SECOND, &token));
	EXPECT_EQ(RPC_OK, auth_user_change_password(e.s, "root", e.hash));
	EXPECT_EQ(RPC_INVALID_AUTH_TOKEN, identify(&e, token, NULL, SECOND));
	free(token);
	EXPECT_EQ(RPC_OK, auth_authenticate(e.s, "root", drawn, 11, SECOND, &token));
	auth_disable(e.s);
	EXPECT_EQ(RPC_OK, auth_enable(e.s));
	EXPECT_EQ(RPC_INVALID_AUTH_TOKEN, identify(&e, token, NULL, SECOND));
	free(token);
	free(drawn);
	env_free(&e);
}

TEST(auth_restore)
{
	struct env e = env_make();
	uint64_t rev;

	enable(&e);
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, "r"));
	EXPECT_EQ(RPC_OK, auth_role_add(e.s, "gone"));
	EXPECT_EQ(RPC_OK, grant(&e, "r", AUTHPB__PERMISSION__TYPE__READWRITE, "a", "c"));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "u", e.hash, false));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "np", "", true));
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "gone", "", true));
	EXPECT_EQ(RPC_OK, auth_user_grant_role(e.s, "u", "r"));
	EXPECT_EQ(RPC_OK, auth_user_grant_role(e.s, "u", "gone"));
	EXPECT_EQ(RPC_OK, auth_role_delete(e.s, "gone"));
	EXPECT_EQ(RPC_OK, auth_user_delete(e.s, "gone"));
	uint64_t before = auth_revision(e.s);
	env_reopen(&e);
	EXPECT(auth_enabled(e.s));
	EXPECT_EQ(before, auth_revision(e.s));
	EXPECT_EQ(RPC_OK, may_put(&e, "u", "b"));
	EXPECT_EQ(RPC_PERMISSION_DENIED, may_put(&e, "u", "c"));
	EXPECT_EQ(RPC_OK, may_put(&e, "root", "c"));
	EXPECT_EQ(RPC_OK, auth_check_password(e.s, "u", "pw", &rev));
	EXPECT(auth_user(e.s, "np")->no_password);
	EXPECT(!auth_user(e.s, "gone") && !auth_role(e.s, "gone"));
	EXPECT_EQ(1, auth_user(e.s, "u")->n_roles);
	auth_disable(e.s);
	env_reopen(&e);
	EXPECT(!auth_enabled(e.s));
	env_free(&e);
}

/* What the real etcd writes, and what it must not be. */
TEST(auth_database_format)
{
	struct env e = env_make();
	void *v;
	size_t len;

	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "np", "", true));
	EXPECT(backend_get(e.b, BACKEND_AUTH_USERS, "np", 2, &v, &len));
	EXPECT_EQ(8, len);
	EXPECT_MEM_EQ("\x0a\x02np\x22\x02\x08\x01", v, 8);
	free(v);
	EXPECT_EQ(RPC_OK, auth_user_add(e.s, "u", e.hash, false));
	EXPECT(backend_get(e.b, BACKEND_AUTH_USERS, "u", 1, &v, &len));
	EXPECT_EQ(3 + 2 + 60 + 2, len);
	EXPECT_MEM_EQ("\x22\x00", (char *)v + len - 2, 2);
	free(v);
	EXPECT(backend_get(e.b, BACKEND_AUTH, "authRevision", 12, &v, &len));
	EXPECT_EQ(8, len);
	EXPECT_MEM_EQ("\0\0\0\0\0\0\0\x03", v, 8);
	free(v);
	EXPECT(!backend_get(e.b, BACKEND_AUTH, "authEnabled", 11, &v, &len));
	env_free(&e);
}

TEST(auth_database_with_nonsense)
{
	static const struct auth_options o = {"simple", 4, 0};
	struct env e = env_make();
	struct auth_store *s;
	char *error = NULL;

	auth_close(e.s);
	backend_put(e.b, BACKEND_AUTH_USERS, "x", 1, "\xff\xff", 2);
	EXPECT(!auth_open(e.b, &o, &s, &error));
	EXPECT_STR_EQ("the user x in the bucket authUsers makes no sense", error);
	free(error);
	backend_delete(e.b, BACKEND_AUTH_USERS, "x", 1);
	EXPECT(auth_open(e.b, &o, &e.s, &error));
	env_free(&e);
}
