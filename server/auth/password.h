/* SPDX-License-Identifier: Apache-2.0 */
/* password: password hashes as etcd stores them: bcrypt's text "$2a$10$...", 60 characters. */
#ifndef SERVER_AUTH_PASSWORD_H
#define SERVER_AUTH_PASSWORD_H

#include <stdbool.h>
#include <stddef.h>

enum { PASSWORD_COST_MIN = 4, PASSWORD_COST_DEFAULT = 10, PASSWORD_COST_MAX = 31 };

/* password_hash takes about 60 ms at cost 10. Each further step of cost doubles that. bcrypt uses
 * only the first 72 bytes of the password.
 * Ownership: the caller frees it. Returns: NULL if no random bytes are available. */
char *password_hash(const char *password, unsigned cost);

/* password_hash_valid tells whether s is such a text. */
bool password_hash_valid(const char *s);

/* password_hash_pack encodes a hash in base64, as log entries hold it since etcd 3.5.
 * password_hash_unpack accepts that, and also the plain hash that earlier releases of this server
 * wrote.
 * Ownership: the caller frees the result. Returns: unpack returns NULL for any other text. */
char *password_hash_pack(const char *hash);
char *password_hash_unpack(const char *packed, size_t len);

/* password_matches takes as long as password_hash. */
bool password_matches(const char *hash, const char *password);

#endif
