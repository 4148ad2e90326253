/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/password.h"

#include <crypt.h>
#include <ctype.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/base64.h"
#include "server/base/util.h"

/* "$2a$10$", 22 characters of salt, 31 of the hash */
enum { PREFIX = 7, SETTING = PREFIX + 22, HASH = SETTING + 31, PHRASE_MAX = 72 };

static const char alphabet[] = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

bool password_hash_valid(const char *s)
{
	if (strlen(s) != HASH || strncmp(s, "$2", 2) != 0 || s[2] < 'a' || s[2] > 'z' ||
		s[3] != '$' || !isdigit((unsigned char)s[4]) || !isdigit((unsigned char)s[5]) ||
		s[6] != '$')
		return false;
	int cost = (s[4] - '0') * 10 + s[5] - '0';
	return cost >= PASSWORD_COST_MIN && cost <= PASSWORD_COST_MAX &&
	       strspn(s + PREFIX, alphabet) == HASH - PREFIX;
}

char *password_hash_pack(const char *hash)
{
	struct strbuf text = {0};

	base64_encode(&text, (const uint8_t *)hash, strlen(hash));
	return strbuf_take(&text);
}

char *password_hash_unpack(const char *packed, size_t len)
{
	char *hash = xcalloc(1, base64_decoded_max(len) + 1), *plain = xmemdup(packed, len);
	size_t n;

	if (base64_decode(packed, len, (uint8_t *)hash, &n) && n) {
		hash[n] = 0;
	} else {
		free(hash);
		hash = password_hash_valid(plain) ? xstrdup(plain) : NULL;
	}
	free(plain);
	return hash;
}

/* Hashes with the cost and the salt of setting, which are all of it that counts.
 * The letter of the version is set to b: libcrypt tries to be compatible with
 * hashes that were made by a program with a bug if it is a; nobody else does. */
static bool hash_with(const char *setting, const char *password, struct crypt_data *data)
{
	char phrase[PHRASE_MAX + 1] = "", with[SETTING + 1];

	memcpy(phrase, password, strnlen(password, PHRASE_MAX));
	memcpy(with, setting, SETTING);
	with[SETTING] = 0;
	with[2] = 'b';
	const char *text = crypt_r(phrase, with, data);
	explicit_bzero(phrase, sizeof phrase);
	return text && *text != '*' && strlen(text) == HASH;
}

char *password_hash(const char *password, unsigned cost)
{
	struct crypt_data *data = xcalloc(1, sizeof *data);
	char *hash = NULL, *setting = crypt_gensalt_ra("$2b$", cost, NULL, 0);

	if (setting && strlen(setting) == SETTING && hash_with(setting, password, data)) {
		hash = xstrdup(data->output);
		hash[2] = 'a'; /* as the real etcd's */
	}
	free(setting);
	explicit_bzero(data, sizeof *data);
	free(data);
	return hash;
}

bool password_matches(const char *hash, const char *password)
{
	if (!password_hash_valid(hash))
		return false;
	struct crypt_data *data = xcalloc(1, sizeof *data);
	/* The comparison takes equally long wherever the difference is. */
	bool matches = hash_with(hash, password, data) &&
		       CRYPTO_memcmp(data->output + PREFIX, hash + PREFIX, HASH - PREFIX) == 0;
	explicit_bzero(data, sizeof *data);
	free(data);
	return matches;
}
