/* SPDX-License-Identifier: Apache-2.0 */
/* jwt_keys: the options of --auth-token=jwt,..., and the keys that they name. */
#ifndef SERVER_AUTH_JWT_KEYS_H
#define SERVER_AUTH_JWT_KEYS_H

#include <openssl/evp.h>
#include <stdint.h>

#include "server/auth/jwt_method.h"

struct jwt_options {
	const struct jwt_method *method;
	EVP_PKEY *key; /* verifies, and signs if it can */
	bool can_sign;
	int64_t ttl_s;
};

/* jwt_options_parse reads the options and the files that they name.
 * Ownership: jwt_options_free(o), in any case.
 * Returns:   NULL, or the error, which the caller frees. */
char *jwt_options_parse(struct jwt_options *o, const char *text);
void jwt_options_free(struct jwt_options *o);

#endif
