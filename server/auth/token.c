/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/token.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "server/auth/jwt_token.h"
#include "server/auth/simple_token.h"
#include "server/base/log.h"
#include "server/base/util.h"

enum { SIMPLE_TTL_S = 300 };

struct token_provider {
	enum { TOKEN_SIMPLE, TOKEN_JWT, TOKEN_NONE } kind;
	pthread_mutex_t lock; /* of simple */
	struct simple_tokens simple;
	struct jwt_tokens *jwt;
};

static int64_t now_s(void)
{
	return (int64_t)(util_real_ns() / 1000000000);
}

struct token_provider *token_provider_new(const char *spec, unsigned ttl_seconds, char **error)
{
	struct token_provider *p = xcalloc(1, sizeof *p);
	size_t name_len = strcspn(spec, ",");
	const char *options = spec[name_len] ? spec + name_len + 1 : "";

	*error = NULL;
	pthread_mutex_init(&p->lock, NULL);
	p->simple.ttl_ns = (ttl_seconds ? ttl_seconds : SIMPLE_TTL_S) * 1000000000ull;
	if (name_len == 3 && strncmp(spec, "jwt", 3) == 0) {
		p->kind = TOKEN_JWT;
		p->jwt = jwt_tokens_new(options, error);
	} else if (name_len == 0) {
		p->kind = TOKEN_NONE;
	} else if (name_len != 6 || strncmp(spec, "simple", 6) != 0) {
		*error = xstrdup("auth: invalid auth options");
	}
	if (*error) {
		token_provider_free(p);
		return NULL;
	}
	return p;
}

void token_provider_free(struct token_provider *p)
{
	simple_tokens_clear(&p->simple);
	if (p->jwt)
		jwt_tokens_free(p->jwt);
	pthread_mutex_destroy(&p->lock);
	free(p);
}

void token_provider_enable(struct token_provider *p)
{
	pthread_mutex_lock(&p->lock);
	p->simple.enabled = true;
	pthread_mutex_unlock(&p->lock);
}

void token_provider_disable(struct token_provider *p)
{
	pthread_mutex_lock(&p->lock);
	p->simple.enabled = false;
	simple_tokens_clear(&p->simple);
	pthread_mutex_unlock(&p->lock);
}

void token_provider_invalidate_user(struct token_provider *p, const char *user)
{
	pthread_mutex_lock(&p->lock);
	simple_tokens_invalidate(&p->simple, user);
	pthread_mutex_unlock(&p->lock);
}

void token_provider_invalidate_all(struct token_provider *p)
{
	pthread_mutex_lock(&p->lock);
	simple_tokens_clear(&p->simple);
	pthread_mutex_unlock(&p->lock);
}

static bool simple_info(
	struct token_provider *p, const char *token, uint64_t now_ns, char *name, size_t name_size)
{
	pthread_mutex_lock(&p->lock);
	const char *user = simple_tokens_user(&p->simple, token, now_ns);
	bool ok = user && strlen(user) < name_size;
	if (ok)
		strcpy(name, user);
	pthread_mutex_unlock(&p->lock);
	return ok;
}

bool token_info(struct token_provider *p, const char *token, uint64_t now_ns, char *name,
	size_t name_size, struct token_login *login)
{
	switch (p->kind) {
	case TOKEN_SIMPLE:
		return simple_info(p, token, now_ns, name, name_size);
	case TOKEN_JWT:
		return jwt_tokens_verify(p->jwt, token, now_s(), name, name_size, login);
	default:
		return false;
	}
}

void token_prefetch(struct token_provider *p, const char *token)
{
	char name[1024];
	struct token_login login;

	if (p->kind == TOKEN_JWT)
		jwt_tokens_verify(p->jwt, token, now_s(), name, sizeof name, &login);
}

enum rpc_error token_draw(
	struct token_provider *p, const char *user, struct token_login login, char **text)
{
	char letters[SIMPLE_TOKEN_LETTERS + 1];

	switch (p->kind) {
	case TOKEN_SIMPLE:
		if (!simple_token_letters(letters))
			return RPC_AUTH_FAILED;
		*text = xstrdup(letters);
		return RPC_OK;
	case TOKEN_JWT:
		if (!jwt_tokens_can_sign(p->jwt))
			return RPC_AUTH_VERIFY_ONLY;
		*text = jwt_tokens_sign(p->jwt, user, login, now_s());
		return *text ? RPC_OK : RPC_AUTH_FAILED;
	default:
		return RPC_AUTH_FAILED;
	}
}

enum rpc_error token_assign(struct token_provider *p, const char *user, const char *text,
	uint64_t index, uint64_t now_ns, char **token)
{
	if (p->kind == TOKEN_NONE)
		return RPC_AUTH_FAILED;
	if (p->kind == TOKEN_JWT) {
		*token = xstrdup(text);
		return RPC_OK;
	}
	*token = xasprintf("%s.%" PRIu64, text, index);
	pthread_mutex_lock(&p->lock);
	simple_tokens_add(&p->simple, *token, user, now_ns);
	pthread_mutex_unlock(&p->lock);
	return RPC_OK;
}
