/* SPDX-License-Identifier: Apache-2.0 */
/* The rules for certificates in which Go, and so etcd, differs from OpenSSL. A real etcd judges
 * them in server/test/certificates/certificates_test.py.
 *
 * A fault is X509_V_OK, one of OpenSSL's X509_V_ERR_..., or one of the TLS_ERR_... below. */
#ifndef SERVER_NET_TLS_RULES_H
#define SERVER_NET_TLS_RULES_H

#include <openssl/x509v3.h>

enum {
	TLS_ERR_KEY = 1000, /* above OpenSSL's numbers */
	TLS_ERR_SIGNATURE,
	TLS_ERR_DUPLICATE_EXTENSION,
	TLS_ERR_MALFORMED_NAME,
};

/* tls_rules_text describes a fault. */
const char *tls_rules_text(long fault);

/* tls_rules_parse returns the fault for which Go can't read a certificate. It ends the handshake,
 * even if no chain needs this certificate. */
int tls_rules_parse(X509 *cert);

/* tls_rules_chain returns the fault of a chain, which runs from the leaf to a trusted certificate.
 * purpose is XKU_SSL_CLIENT or XKU_SSL_SERVER. It replaces only OpenSSL's check of the purpose. */
int tls_rules_chain(const STACK_OF(X509) * chain, uint32_t purpose);

/* tls_rules_name_text returns a name as a malloc'd string. A name with a NUL becomes empty: we would
 * read a different name than the authority has signed. */
char *tls_rules_name_text(const ASN1_STRING *s);

/* tls_rules_is_for tells whether a certificate is for a host name or an IP address. Only the
 * subject alternative names count, not the common name. */
bool tls_rules_is_for(const X509 *cert, const char *host);

#endif
