/* SPDX-License-Identifier: Apache-2.0 */
/* tls_own: checks the certificates that a member's flags name, before another program sees them.
 * Each function reads the files anew. Any thread. */
#ifndef SERVER_NET_TLS_OWN_H
#define SERVER_NET_TLS_OWN_H

#include <time.h>

#include "server/config/config.h"

/* tls_own_refusal tells whether a member with the same flags would refuse this member's
 * certificates. The others may trust further authorities, so an unknown issuer is no refusal.
 * has_peers: the peer certificates are in use.
 * Returns: NULL; or the file and the reason, which the caller frees. */
char *tls_own_refusal(const struct config *c, bool has_peers);

struct tls_expiry {
	const char *flag; /* without dashes */
	const char *path;
	time_t ends;
};

/* tls_own_each_expiry calls fn for each file of certificates that can be read. An own chain ends
 * with its first certificate to expire, and a file of authorities with its last. */
void tls_own_each_expiry(
	const struct config *c, void (*fn)(void *arg, const struct tls_expiry *e), void *arg);

/* tls_own_warn logs each file that has expired, or expires within 30 days. */
void tls_own_warn(const struct config *c);

#endif
