/* SPDX-License-Identifier: Apache-2.0 */
#include "server/auth/jwt_method.h"

#include <openssl/crypto.h>
#include <openssl/ecdsa.h>
#include <openssl/rsa.h>
#include <string.h>

static const struct jwt_method methods[] = {
	{"HS256", "SHA256", EVP_PKEY_HMAC, "HMAC", NULL, false},
	{"HS384", "SHA384", EVP_PKEY_HMAC, "HMAC", NULL, false},
	{"HS512", "SHA512", EVP_PKEY_HMAC, "HMAC", NULL, false},
	{"RS256", "SHA256", EVP_PKEY_RSA, "RSA", NULL, false},
	{"RS384", "SHA384", EVP_PKEY_RSA, "RSA", NULL, false},
	{"RS512", "SHA512", EVP_PKEY_RSA, "RSA", NULL, false},
	{"PS256", "SHA256", EVP_PKEY_RSA, "RSA", NULL, true},
	{"PS384", "SHA384", EVP_PKEY_RSA, "RSA", NULL, true},
	{"PS512", "SHA512", EVP_PKEY_RSA, "RSA", NULL, true},
	{"ES256", "SHA256", EVP_PKEY_EC, "ECDSA", "prime256v1", false},
	{"ES384", "SHA384", EVP_PKEY_EC, "ECDSA", "secp384r1", false},
	{"ES512", "SHA512", EVP_PKEY_EC, "ECDSA", "secp521r1", false},
	{"EdDSA", NULL, EVP_PKEY_ED25519, "Ed25519", NULL, false},
};

const struct jwt_method *jwt_method_find(const char *name)
{
	for (size_t i = 0; i < sizeof methods / sizeof *methods; i++)
		if (strcmp(name, methods[i].name) == 0)
			return &methods[i];
	return NULL;
}

bool jwt_method_accepts(const struct jwt_method *m, const EVP_PKEY *key)
{
	int type = EVP_PKEY_get_base_id(key);
	char curve[64];
	size_t len;

	if (m->curve && type == EVP_PKEY_EC)
		return EVP_PKEY_get_group_name(key, curve, sizeof curve, &len) == 1 &&
		       strcmp(curve, m->curve) == 0;
	/* Any key is a valid HMAC secret. An RSA key can be marked for PSS only. */
	return type == m->key_type || m->key_type == EVP_PKEY_HMAC ||
	       (m->pss && type == EVP_PKEY_RSA_PSS);
}

/* Prepares ctx for one signature. */
static bool begin(const struct jwt_method *m, EVP_PKEY *key, bool sign, EVP_MD_CTX *ctx)
{
	EVP_PKEY_CTX *padding;

	if ((sign ? EVP_DigestSignInit_ex : EVP_DigestVerifyInit_ex)(
		    ctx, &padding, m->digest, NULL, NULL, key, NULL) != 1)
		return false;
	/* RFC 7518 requires a salt as long as the digest. Some libraries make a longer one, and
	 * etcd accepts that, too. */
	return !m->pss ||
	       (EVP_PKEY_CTX_set_rsa_padding(padding, RSA_PKCS1_PSS_PADDING) > 0 &&
		       EVP_PKEY_CTX_set_rsa_pss_saltlen(
			       padding, sign ? RSA_PSS_SALTLEN_DIGEST : RSA_PSS_SALTLEN_AUTO) > 0);
}

/* --- ECDSA -----------------------------------------------------------------------------------
 * A token holds r followed by s, each as long as the key. OpenSSL encodes the two numbers
 * as DER. */

static int number_len(const EVP_PKEY *key)
{
	return (EVP_PKEY_get_bits(key) + 7) / 8;
}

static bool from_der(const EVP_PKEY *key, struct strbuf *signature)
{
	const unsigned char *der = (const unsigned char *)signature->data;
	ECDSA_SIG *sig = d2i_ECDSA_SIG(NULL, &der, (long)signature->len);
	int len = number_len(key);

	if (!sig)
		return false;
	strbuf_clear(signature);
	unsigned char *to = (unsigned char *)strbuf_reserve(signature, 2 * (size_t)len);
	bool ok = BN_bn2binpad(ECDSA_SIG_get0_r(sig), to, len) == len &&
		  BN_bn2binpad(ECDSA_SIG_get0_s(sig), to + len, len) == len;
	signature->len = 2 * (size_t)len;
	ECDSA_SIG_free(sig);
	return ok;
}

/* Returns: the length of *der, which the caller frees with OPENSSL_free; or -1. */
static int to_der(const EVP_PKEY *key, const struct strbuf *signature, unsigned char **der)
{
	const unsigned char *from = (const unsigned char *)signature->data;
	int len = number_len(key);

	if (signature->len != 2 * (size_t)len)
		return -1;
	ECDSA_SIG *sig = ECDSA_SIG_new();
	ECDSA_SIG_set0(sig, BN_bin2bn(from, len, NULL), BN_bin2bn(from + len, len, NULL));
	int size = i2d_ECDSA_SIG(sig, der);
	ECDSA_SIG_free(sig);
	return size;
}

/* --- signing and verifying -------------------------------------------------------------------- */

bool jwt_method_sign(const struct jwt_method *m, EVP_PKEY *key, const char *text, size_t len,
	struct strbuf *signature)
{
	const unsigned char *data = (const unsigned char *)text;
	EVP_MD_CTX *ctx = EVP_MD_CTX_new();
	size_t size;

	bool ok = begin(m, key, true, ctx) && EVP_DigestSign(ctx, NULL, &size, data, len) == 1;
	if (ok) {
		unsigned char *to = (unsigned char *)strbuf_reserve(signature, size);
		ok = EVP_DigestSign(ctx, to, &size, data, len) == 1;
		signature->len += ok ? size : 0;
	}
	EVP_MD_CTX_free(ctx);
	return ok && (m->key_type != EVP_PKEY_EC || from_der(key, signature));
}

/* HMAC has no public key: to verify, compute the signature again. */
static bool verify_hmac(const struct jwt_method *m, EVP_PKEY *key, const char *text, size_t len,
	const struct strbuf *signature)
{
	struct strbuf right = {0};

	bool ok = jwt_method_sign(m, key, text, len, &right) && right.len == signature->len &&
		  CRYPTO_memcmp(right.data, signature->data, right.len) == 0;
	strbuf_free(&right);
	return ok;
}

bool jwt_method_verify(const struct jwt_method *m, EVP_PKEY *key, const char *text, size_t len,
	const struct strbuf *signature)
{
	unsigned char *der = NULL;
	EVP_MD_CTX *ctx;

	if (m->key_type == EVP_PKEY_HMAC)
		return verify_hmac(m, key, text, len, signature);
	int size = m->key_type == EVP_PKEY_EC ? to_der(key, signature, &der) : (int)signature->len;
	if (size < 0)
		return false;
	ctx = EVP_MD_CTX_new();
	bool ok = begin(m, key, false, ctx) &&
		  EVP_DigestVerify(ctx, der ? der : (const unsigned char *)signature->data,
			  (size_t)size, (const unsigned char *)text, len) == 1;
	EVP_MD_CTX_free(ctx);
	OPENSSL_free(der);
	return ok;
}
