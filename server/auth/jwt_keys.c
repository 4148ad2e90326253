/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/jwt_keys.h"

#include <errno.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/base/util.h"
#include "server/base/duration.h"

enum { KEY_FILE_MAX = 1 << 16, TTL_DEFAULT_S = 300 };

/* The contents of a key file: a secret, or a key as PEM. All zeros: no file was named. */
struct key_text {
	char data[KEY_FILE_MAX + 1];
	size_t len;
};

struct key_texts {
	struct key_text priv, pub;
};

void jwt_options_free(struct jwt_options *o)
{
	EVP_PKEY_free(o->key);
	o->key = NULL;
}

/* --- keys ------------------------------------------------------------------------ */

static char *read_key(const char *path, struct key_text *k)
{
	FILE *f = fopen(path, "rb");

	if (!f)
		return xasprintf("open %s: %s", path, strerror(errno));
	k->len = fread(k->data, 1, sizeof k->data, f);
	bool ok = !ferror(f);
	fclose(f);
	if (!ok)
		return xasprintf("cannot read %s", path);
	return k->len > KEY_FILE_MAX ? xasprintf("%s is too long for a key", path) : NULL;
}

static EVP_PKEY *private_key(const struct jwt_method *m, const struct key_text *k)
{
	if (m->key_type == EVP_PKEY_HMAC)
		return EVP_PKEY_new_raw_private_key(
			EVP_PKEY_HMAC, NULL, (const unsigned char *)k->data, k->len);
	BIO *in = BIO_new_mem_buf(k->data, (int)k->len);
	/* Use the empty password, because a server can't prompt for one. */
	EVP_PKEY *key = PEM_read_bio_PrivateKey(in, NULL, NULL, "");

	BIO_free(in);
	return key;
}

/* Reads a public key, or the key of a certificate. */
static EVP_PKEY *public_key(const struct key_text *k)
{
	BIO *in = BIO_new_mem_buf(k->data, (int)k->len);
	EVP_PKEY *key = PEM_read_bio_PUBKEY(in, NULL, NULL, NULL);

	BIO_free(in);
	if (key)
		return key;
	in = BIO_new_mem_buf(k->data, (int)k->len);
	X509 *cert = PEM_read_bio_X509(in, NULL, NULL, NULL);
	BIO_free(in);
	if (cert)
		key = X509_get_pubkey(cert);
	X509_free(cert);
	return key;
}

/* HMAC has a secret and no key pair, so pub-key is ignored for it. */
static char *take_keys(struct jwt_options *o, const struct key_texts *texts)
{
	const struct jwt_method *m = o->method;
	bool pair = m->key_type != EVP_PKEY_HMAC, has_pub = pair && texts->pub.len;
	EVP_PKEY *priv = texts->priv.len ? private_key(m, &texts->priv) : NULL;
	EVP_PKEY *pub = has_pub ? public_key(&texts->pub) : NULL;
	char *err = NULL;

	if (!texts->priv.len && !has_pub)
		err = xstrdup("auth: missing key data");
	else if ((texts->priv.len && (!priv || !jwt_method_accepts(m, priv))) ||
		 (has_pub && (!pub || !jwt_method_accepts(m, pub))))
		err = xasprintf("Key is not a valid %s key%s%s", m->key_name,
			m->curve ? " of the curve " : "", m->curve ? m->curve : "");
	else if (priv && pub && EVP_PKEY_eq(priv, pub) != 1)
		err = xstrdup("auth: public and private keys don't match");
	o->can_sign = priv != NULL;
	o->key = priv ? priv : pub;
	if (priv)
		EVP_PKEY_free(pub);
	return err;
}

/* --- options --------------------------------------------------------------------- */

static char *set_ttl(struct jwt_options *o, const char *value)
{
	int64_t ns;

	if (!duration_parse(value, &ns, NULL))
		return xstrdup("auth: invalid auth options");
	o->ttl_s = ns / 1000000000;
	return NULL;
}

static char *set_option(
	struct jwt_options *o, struct key_texts *texts, const char *name, const char *value)
{
	if (strcmp(name, "sign-method") == 0) {
		o->method = jwt_method_find(value);
		return o->method ? NULL : xstrdup("auth: invalid auth options");
	}
	if (*value == 0)
		return NULL;
	if (strcmp(name, "pub-key") == 0)
		return read_key(value, &texts->pub);
	if (strcmp(name, "priv-key") == 0)
		return read_key(value, &texts->priv);
	if (strcmp(name, "ttl") == 0)
		return set_ttl(o, value);
	log_warn("unknown JWT options", LOG_STR("keys", name));
	return NULL;
}

/* Is `name` among the n options that were already parsed? */
static bool repeated(char *const *names, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(names[i], name) == 0)
			return true;
	return false;
}

char *jwt_options_parse(struct jwt_options *o, const char *text)
{
	char *copy = xstrdup(text), *rest = copy, *one, *err = NULL, *names[16];
	struct key_texts *texts = xcalloc(1, sizeof *texts);
	size_t n = 0;

	*o = (struct jwt_options){.ttl_s = TTL_DEFAULT_S};
	while (!err && (one = strsep(&rest, ","))) {
		char *value = strchr(one, '=');
		if (value)
			*value++ = 0;
		if (!value || strchr(value, '=') || n == 16 || repeated(names, n, one)) {
			err = xstrdup("auth: invalid auth options");
			break;
		}
		names[n++] = one;
		err = set_option(o, texts, one, value);
	}
	if (!err)
		err = o->method ? take_keys(o, texts) : xstrdup("auth: invalid auth options");
	explicit_bzero(texts, sizeof *texts);
	free(texts);
	free(copy);
	return err;
}
