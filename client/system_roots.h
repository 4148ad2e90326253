/* SPDX-License-Identifier: Apache-2.0 */
/* The certificate authorities from the environment. They apply if no flag names an authority. */
#ifndef CLIENT_SYSTEM_ROOTS_H
#define CLIENT_SYSTEM_ROOTS_H

#include "client/util.h"

/* system_roots reads SSL_CERT_FILE and SSL_CERT_DIR (directories separated by colons) as etcd's
 * client does. The first replaces only the system's file, the second only its directory.
 * Returns: the certificates in PEM; NULL if neither variable is set. */
const char *system_roots(struct pool *p);

/* system_roots_add appends the valid certificates of a PEM text, and skips the rest. Unless path is
 * NULL, it warns of flawed blocks.
 * Returns: their number. */
size_t system_roots_add(struct strbuf *roots, const char *pem, const char *path);

#endif
