/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether to trust the other side's certificate, for the server and for etcdctl.
 *
 * Several authorities can have one name, and one authority can have several certificates. OpenSSL
 * follows the first that fits, while Go tries all. So we give each possible chain to OpenSSL's
 * verifier, until one passes both it and tls_rules.h. */
#ifndef SERVER_NET_TLS_CHAIN_H
#define SERVER_NET_TLS_CHAIN_H

#include <openssl/ssl.h>

#include "server/net/tls_rules.h"

struct tls_peer {
	const STACK_OF(X509) * sent; /* the leaf first, and the others in any order */
	const char *host;            /* the server that we have dialled; NULL: a client */
};

/* tls_chain_verify checks a peer against the authorities and the security level of ctx, and against
 * the revocation lists, which may be NULL. Any thread. Returns: a fault (tls_rules.h). */
int tls_chain_verify(const SSL_CTX *ctx, struct tls_peer peer, const STACK_OF(X509_CRL) * revoked);

#endif
