/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/jwt_token.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "server/auth/jwt_keys.h"
#include "server/base/base64.h"
#include "server/base/json_scan.h"
#include "server/base/json_text.h"
#include "server/base/util.h"

enum {
	VERIFIED = 512,
	VERIFIED_TOKEN_MAX = 2 << 10, /* longer ones are verified each time */
};

struct claims {
	char *user;
	struct token_login login;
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

char *jwt_tokens_sign(
	struct jwt_tokens *t, const char *user, struct token_login login, int64_t now_s)
{
	const struct jwt_options *o = &t->options;
	struct strbuf token = {0}, part = {0};

	strbuf_printf(&part, "{\"alg\":\"%s\",\"typ\":\"JWT\"}", o->method->name);
	add_part(&token, &part);
	strbuf_printf(&part, "{\"exp\":%" PRId64, now_s + o->ttl_s);
	strbuf_printf(&part, ",\"password_id\":%" PRIu64, login.password_id);
	strbuf_printf(&part, ",\"revision\":%" PRIu64 ",\"username\":", login.revision);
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

/* Returns the string in a field of an object; NULL if there is none, or it contains a NUL. */
static const char *read_string(const struct json_value *object, const char *name, struct arena *a)
{
	const struct json_value *v = json_value_get(object, name);
	size_t len;

	if (!v || *v->text != '"')
		return NULL;
	const char *text = json_value_text(v, a, &len);
	return strlen(text) == len ? text : NULL;
}

/* Reads a claim that may be absent, and then leaves *value alone. Returns: false if the claim is
 * no number. */
static bool read_number(
	const struct json_value *claims, const char *name, struct arena *a, double *value)
{
	const struct json_value *v = json_value_get(claims, name);
	size_t len;

	if (!v)
		return true;
	if (!strchr("-0123456789", *v->text))
		return false;
	*value = strtod(json_value_text(v, a, &len), NULL);
	return true;
}

static uint64_t whole_number(double v)
{
	return v >= 0 && v < 1e18 ? (uint64_t)v : 0;
}

static bool read_claims(const struct json_value *claims, struct arena *a, struct claims *c)
{
	const char *user = read_string(claims, "username", a);
	double revision = 0, password_id = 0, issued = 0, not_before = 0, ends = 1e18;

	if (!user || !json_value_get(claims, "revision") ||
		!read_number(claims, "revision", a, &revision) ||
		!read_number(claims, "exp", a, &ends) || !read_number(claims, "iat", a, &issued) ||
		!read_number(claims, "nbf", a, &not_before))
		return false;
	read_number(claims, "password_id", a, &password_id); /* other issuers may use that name */
	c->login = (struct token_login){whole_number(revision), whole_number(password_id)};
	c->from = issued > not_before ? issued : not_before;
	c->until = ends;
	c->user = xstrdup(user);
	return true;
}

/* Returns the object in a part of a token, or NULL if it is invalid. The object lives in a. */
static const struct json_value *read_part(const char *part, size_t len, struct arena *a)
{
	struct strbuf text = {0};
	const struct json_value *value = NULL;
	struct json_scan scan;

	if (base64url_decode(&text, part, len) && json_scan_whole(&scan, text.data, text.len)) {
		char *copy = memcpy(arena_alloc(a, text.len + 1), text.data, text.len + 1);
		value = json_value_read(copy, text.len, a);
	}
	strbuf_free(&text);
	return value && *value->text == '{' ? value : NULL;
}

/* The key belongs to one method. A token that names another method is not ours, even if its
 * signature verifies. */
static bool right_method(const struct jwt_tokens *t, const char *head, size_t len, struct arena *a)
{
	const struct json_value *object = read_part(head, len, a);
	const char *name = object ? read_string(object, "alg", a) : NULL;

	return name && strcmp(name, t->options.method->name) == 0;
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
	const struct json_value *object = NULL;
	struct arena a;

	arena_init(&a);
	if (signature && right_method(t, token, (size_t)(claims - token), &a) &&
		right_signature(t, token, (size_t)(signature - token), signature + 1))
		object = read_part(claims + 1, (size_t)(signature - claims - 1), &a);
	bool ok = object && read_claims(object, &a, c);
	arena_free(&a);
	return ok;
}

static bool take(const struct claims *c, int64_t now_s, char *name, size_t name_size,
	struct token_login *login)
{
	double now = (double)now_s;

	if (now < c->from || now > c->until || strlen(c->user) >= name_size)
		return false;
	strcpy(name, c->user);
	*login = c->login;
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
	size_t name_size, struct token_login *login)
{
	size_t len = strlen(token);
	struct verified *v = cache_slot_of(t, token, len), found = {0};
	bool known, ok = false;

	pthread_mutex_lock(&t->lock);
	known = v->token && strcmp(v->token, token) == 0;
	if (known)
		ok = take(&v->claims, now_s, name, name_size, login);
	pthread_mutex_unlock(&t->lock);
	if (known || !decode(t, token, &found.claims))
		return ok;
	ok = take(&found.claims, now_s, name, name_size, login);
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
		char *text = jwt_tokens_sign(t, "root", (struct token_login){.revision = 1}, 0);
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
