/* SPDX-License-Identifier: Apache-2.0 */
/* jwt_method: the methods of signing that etcd knows (RFC 7518 and 8037), by OpenSSL. */
#ifndef SERVER_AUTH_JWT_METHOD_H
#define SERVER_AUTH_JWT_METHOD_H

#include <openssl/evp.h>
#include <stddef.h>

#include "server/base/util.h"

struct jwt_method {
	const char *name;   /* of the option sign-method, and in the head of a token */
	const char *digest; /* NULL: Ed25519 has its own */
	int key_type;       /* OpenSSL's EVP_PKEY_... */
	const char *key_name;
	const char *curve; /* of an ECDSA key, as OpenSSL names it */
	bool pss;          /* RSA's newer padding */
};

/* jwt_method_find returns NULL if there is none of this name. */
const struct jwt_method *jwt_method_find(const char *name);

/* jwt_method_accepts reports whether a key suits this method. */
bool jwt_method_accepts(const struct jwt_method *m, const EVP_PKEY *key);

/* jwt_method_sign signs text[0..len). A token holds these bytes in base64.
 * Requires: *signature is empty.
 * Returns:  false if the key can't sign this way. */
bool jwt_method_sign(const struct jwt_method *m, EVP_PKEY *key, const char *text, size_t len,
	struct strbuf *signature);

/* jwt_method_verify reports whether a signature is valid. A private key verifies, too. */
bool jwt_method_verify(const struct jwt_method *m, EVP_PKEY *key, const char *text, size_t len,
	const struct strbuf *signature);

#endif
