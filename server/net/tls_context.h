/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by tls.c (incoming connections), tls_client.c (outgoing connections), and etcdctl, which
 * diagnoses failed connections. */
#ifndef SERVER_NET_TLS_CONTEXT_H
#define SERVER_NET_TLS_CONTEXT_H

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "server/net/tls_files.h"

/* One side, with the current contents of its files. Set the fields up to make, and zero the
 * rest. */
struct tls_setup {
	struct tls_files files;
	/* The other side's certificate must be for one of these; NULL or empty: for any. */
	const struct config_list *allowed_cns, *allowed_hostnames;
	/* Makes a ctx without our certificate. On failure: NULL, with the reason in error. */
	SSL_CTX *(*make)(struct tls_setup *t, char *error, size_t size);
	SSL_CTX *ctx; /* its app data points to this struct */
	STACK_OF(X509_CRL) * revoked;
};

/* tls_setup_renew makes a new ctx from the current files. Open connections keep the old one.
 * Returns: false on failure, with the reason in error. */
bool tls_setup_renew(struct tls_setup *t, char *error, size_t size);
void tls_setup_free(struct tls_setup *t);

/* tls_setup_begin starts TLS on a connection, with the current files. */
SSL *tls_setup_begin(struct tls_setup *t, int fd);

/* tls_context makes a context for connections of conn.h. A version is "TLS1.2" or "TLS1.3". Any
 * other text selects OpenSSL's default, but the minimum is never below TLS1.2. It verifies the
 * other side by tls_chain.h, and by the allowed names of its tls_setup. */
SSL_CTX *tls_context(const SSL_METHOD *method, const char *min_version, const char *max_version);

/* tls_read_key reads a private key, in PEM. Returns: for EVP_PKEY_free; NULL if there is none. */
EVP_PKEY *tls_read_key(const char *text);

/* tls_use_certificate sets our certificate and its intermediate certificates.
 * Returns: NULL, or the reason why it cannot be used. */
const char *tls_use_certificate(SSL_CTX *ctx, const struct tls_files *files);

/* tls_trust trusts the certificates that these authorities (PEM) have signed. They need not be
 * roots. NULL selects the authorities of the system. */
void tls_trust(SSL_CTX *ctx, const char *authorities);

/* tls_use_ciphers allows the named suites, by their standard names or Go's. An empty list selects
 * etcd's default. A list without suites of TLS 1.2 turns that version off. A list without suites of
 * TLS 1.3 leaves those on, as in etcd. Returns: false on failure, with the reason in error. */
bool tls_use_ciphers(SSL_CTX *ctx, const struct config_list *names, char *error, size_t size);

/* tls_self_signed provides the certificate for --auto-tls. It protects against eavesdropping, but
 * not against a false server. The function uses cert.pem and key.pem in dir, or creates them for
 * the hosts of urls.
 * Ownership:  *cert and *key are paths, malloc'd.
 * Returns:    false on failure, with the reason in error. */
bool tls_self_signed(const char *dir, const struct config_urls *urls, unsigned years, char **cert,
	char **key, char *error, size_t size);

/* The hosts and the addresses that a certificate is for, as text. Both lists end in NULL. */
struct tls_names {
	char **hosts, **addresses;
	size_t n_hosts, n_addresses;
};

/* tls_names_read reads them from the other side's certificate. Without one, the lists are empty.
 * Ownership: tls_names_free(n). */
void tls_names_read(const SSL *s, struct tls_names *n);
void tls_names_free(struct tls_names *n);

/* tls_common_name returns the last common name of a certificate, which is the one that Go and etcd
 * use. *all_whole: all its common names are text without a NUL.
 * Returns: malloc'd; NULL if there is none, or if it is not such text. */
char *tls_common_name(const X509 *cert, bool *all_whole);

bool tls_is_address(const char *host);

/* tls_read_revoked reads lists of revoked certificates, in PEM, or one in DER.
 * Returns: NULL if there is none; free it with sk_X509_CRL_pop_free. */
STACK_OF(X509_CRL) * tls_read_revoked(const struct tls_file *file);

/* tls_expect_host sets the name or address that the server's certificate must be for. */
void tls_expect_host(SSL *s, const char *host);

#endif
