/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/jwt_token.h"

#include <inttypes.h>
#include <jansson.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "server/auth/jwt_keys.h"
#include "server/base/base64.h"
#include "server/base/json_text.h"
#include "server/base/util.h"

enum {
	VERIFIED = 512,
	VERIFIED_TOKEN_MAX = 2 << 10, /* longer ones are verified each time */
};

struct claims {
	char *user;
	uint64_t revision;
	/* Not before, not after; seconds since 1970. */
	double from, until;
};

/* A cache entry: a token whose signature is valid. */
struct verified {
	char *token;
	struct claims claims;
};

struct jwt_tokens {
	struct jwt_options options;
	pthread_mutex_t lock;
	struct verified verified[VERIFIED];
};

/* --- signing --------------------------------------------------------------------- */

bool jwt_tokens_can_sign(const struct jwt_tokens *t)
{
	return t->options.can_sign;
}

/* Appends `part` to the token in base64url, and clears `part`. */
static void add_part(struct strbuf *token, struct strbuf *part)
{
	if (token->len)
		strbuf_putc(token, '.');
	base64url_encode(token, (const uint8_t *)part->data, part->len);
	strbuf_clear(part);
}

char *jwt_tokens_sign(struct jwt_tokens *t, const char *user, uint64_t revision, int64_t now_s)
{
	const struct jwt_options *o = &t->options;
	struct strbuf token = {0}, part = {0};

	strbuf_printf(&part, "{\"alg\":\"%s\",\"typ\":\"JWT\"}", o->method->name);
	add_part(&token, &part);
	strbuf_printf(&part,
		"{\"exp\":%" PRId64 ",\"revision\":%" PRIu64 ",\"username\":", now_s + o->ttl_s,
		revision);
	json_text_string(&part, user, strlen(user));
	strbuf_putc(&part, '}');
	add_part(&token, &part);
	bool ok = jwt_method_sign(o->method, o->key, token.data, token.len, &part);
	if (ok)
		add_part(&token, &part);
	strbuf_free(&part);
	char *text = strbuf_take(&token);
	if (ok)
		return text;
	free(text);
	return NULL;
}

/* --- verifying ------------------------------------------------------------------- */

/* Reads a time claim. It may be absent, but otherwise it must be a number. */
static bool time_claim(json_t *claims, const char *name, double absent, double *value)
{
	json_t *v = json_object_get(claims, name);

	if (v && !json_is_number(v))
		return false;
	*value = v ? json_number_value(v) : absent;
	return true;
}

static bool read_claims(json_t *claims, struct claims *c)
{
	const char *user = json_string_value(json_object_get(claims, "username"));
	json_t *revision = json_object_get(claims, "revision");
	double issued, not_before, ends;

	if (!user || !json_is_number(revision) || !time_claim(claims, "exp", 1e18, &ends) ||
		!time_claim(claims, "iat", 0, &issued) ||
		!time_claim(claims, "nbf", 0, &not_before))
		return false;
	double rev = json_number_value(revision);
	c->revision = rev >= 0 && rev < 1e18 ? (uint64_t)rev : 0;
	c->from = issued > not_before ? issued : not_before;
	c->until = ends;
	c->user = xstrdup(user);
	return true;
}

/* Returns the object in a part of a token, or NULL if it is invalid. */
static json_t *read_part(const char *part, size_t len)
{
	struct strbuf text = {0};
	json_t *object = NULL;

	if (base64url_decode(&text, part, len))
		object = json_loadb(text.data, text.len, 0, NULL);
	strbuf_free(&text);
	return object;
}

/* The key belongs to one method. A token that names another method is not ours, even if its
 * signature verifies. */
static bool right_method(const struct jwt_tokens *t, const char *head, size_t len)
{
	json_t *object = read_part(head, len);
	const char *name = json_string_value(json_object_get(object, "alg"));
	bool right = name && strcmp(name, t->options.method->name) == 0;

	json_decref(object);
	return right;
}

static bool right_signature(
	const struct jwt_tokens *t, const char *token, size_t len, const char *signature)
{
	struct strbuf raw = {0};

	bool right = base64url_decode(&raw, signature, strlen(signature)) &&
		     jwt_method_verify(t->options.method, t->options.key, token, len, &raw);
	strbuf_free(&raw);
	return right;
}

/* Reads the claims of a token if its signature is right. */
static bool decode(const struct jwt_tokens *t, const char *token, struct claims *c)
{
	const char *claims = strchr(token, '.'),
		   *signature = claims ? strchr(claims + 1, '.') : NULL;

	if (!signature || !right_method(t, token, (size_t)(claims - token)) ||
		!right_signature(t, token, (size_t)(signature - token), signature + 1))
		return false;
	json_t *object = read_part(claims + 1, (size_t)(signature - claims - 1));
	bool ok = read_claims(object, c);
	json_decref(object);
	return ok;
}

static bool take(
	const struct claims *c, int64_t now_s, char *name, size_t name_size, uint64_t *revision)
{
	double now = (double)now_s;

	if (now < c->from || now > c->until || strlen(c->user) >= name_size)
		return false;
	strcpy(name, c->user);
	*revision = c->revision;
	return true;
}

/* The cache is direct-mapped. It hashes only the token's last bytes: a signature is random
 * enough. */
static struct verified *cache_slot_of(struct jwt_tokens *t, const char *token, size_t len)
{
	uint32_t h = 2166136261u;

	for (size_t i = len < 16 ? 0 : len - 16; i < len; i++)
		h = (h ^ (unsigned char)token[i]) * 16777619u;
	return &t->verified[h % VERIFIED];
}

static void forget(struct verified *v)
{
	free(v->token);
	free(v->claims.user);
	*v = (struct verified){0};
}

bool jwt_tokens_verify(struct jwt_tokens *t, const char *token, int64_t now_s, char *name,
	size_t name_size, uint64_t *revision)
{
	size_t len = strlen(token);
	struct verified *v = cache_slot_of(t, token, len), found = {0};
	bool known, ok = false;

	pthread_mutex_lock(&t->lock);
	known = v->token && strcmp(v->token, token) == 0;
	if (known)
		ok = take(&v->claims, now_s, name, name_size, revision);
	pthread_mutex_unlock(&t->lock);
	if (known || !decode(t, token, &found.claims))
		return ok;
	ok = take(&found.claims, now_s, name, name_size, revision);
	if (ok && len <= VERIFIED_TOKEN_MAX) {
		struct verified old;
		found.token = xstrdup(token);
		pthread_mutex_lock(&t->lock);
		old = *v;
		*v = found;
		pthread_mutex_unlock(&t->lock);
		found = old;
	}
	forget(&found);
	return ok;
}

/* --- creating and freeing -------------------------------------------------------- */

void jwt_tokens_free(struct jwt_tokens *t)
{
	for (size_t i = 0; i < VERIFIED; i++)
		forget(&t->verified[i]);
	jwt_options_free(&t->options);
	pthread_mutex_destroy(&t->lock);
	free(t);
}

struct jwt_tokens *jwt_tokens_new(const char *options, char **error)
{
	struct jwt_tokens *t = xcalloc(1, sizeof *t);

	pthread_mutex_init(&t->lock, NULL);
	*error = jwt_options_parse(&t->options, options);
	/* Only a trial shows whether the key suits the method: an RSA key must be long enough. */
	if (!*error && jwt_tokens_can_sign(t)) {
		struct claims c = {0};
		char *text = jwt_tokens_sign(t, "root", 1, 0);
		if (!text || !decode(t, text, &c))
			*error = xstrdup("auth: the key does not suit the signature method");
		free(c.user);
		free(text);
	}
	if (*error) {
		jwt_tokens_free(t);
		return NULL;
	}
	return t;
}
