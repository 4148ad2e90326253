/* SPDX-License-Identifier: Apache-2.0 */
/* tls_pem: reads all certificates or revocation lists of a text in PEM.
 *
 * OpenSSL's reader stops at the first flawed block, as if the file ended there. These functions skip
 * that block and go on, as Go does. They also accept empty lines and spaces in a block. */
#ifndef SERVER_NET_TLS_PEM_H
#define SERVER_NET_TLS_PEM_H

#include <openssl/x509.h>

/* Unless path is NULL, each skipped block is logged with that path and its line.
 * Ownership: free the stack, which may be empty, with sk_X509_pop_free or sk_X509_CRL_pop_free. */
STACK_OF(X509) * tls_pem_certificates(const char *text, const char *path);
STACK_OF(X509_CRL) * tls_pem_revocations(const char *text, const char *path);

#endif
