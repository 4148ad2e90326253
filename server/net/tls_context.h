/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by tls.c, where others connect to us, by tls_client.c, where we connect to others, and by
 * etcdctl, which looks why a connection has failed. */
#ifndef SERVER_NET_TLS_CONTEXT_H
#define SERVER_NET_TLS_CONTEXT_H

#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "server/net/tls_files.h"

/* One side, as its files are now. You set the fields up to make; the rest is zero. */
struct tls_setup {
	struct tls_files files;
	/* The other side's certificate must be for one of these; NULL or empty: for any. */
	const struct config_list *allowed_cns, *allowed_hostnames;
	/* Makes ctx anew. Returns: NULL if that cannot be done: error says why. */
	SSL_CTX *(*make)(struct tls_setup *t, char *error, size_t size);
	SSL_CTX *ctx; /* whose app data is this */
	STACK_OF(X509_CRL) * revoked;
};

/* tls_setup_renew uses what the files say now; connections that there are keep what they have.
 * Returns: false if that cannot be done: error says why. */
bool tls_setup_renew(struct tls_setup *t, char *error, size_t size);
void tls_setup_free(struct tls_setup *t);

/* tls_setup_begin makes one of a connection, by the files as they are at this moment. */
SSL *tls_setup_begin(struct tls_setup *t, int fd);

/* tls_context makes one for connections of conn.h. Versions are "TLS1.2" and "TLS1.3"; others
 * leave it to OpenSSL, but for a least one of TLS1.2. */
SSL_CTX *tls_context(const SSL_METHOD *method, const char *min_version, const char *max_version);

/* tls_read_key reads a private key, in PEM. Returns: for EVP_PKEY_free; NULL if there is none. */
EVP_PKEY *tls_read_key(const char *text);

/* tls_use_certificate shows our certificate, and those between it and the authority.
 * Returns: false if it cannot be used. */
bool tls_use_certificate(SSL_CTX *ctx, const struct tls_files *files);

/* tls_trust believes whom these authorities, in PEM, have signed. They need not be roots. */
void tls_trust(SSL_CTX *ctx, const char *authorities);

/* tls_use_ciphers allows the suites with these names, which they have in the standards, or in
 * Go. None: OpenSSL's own. Returns: false if there is no such suite: error names it. */
bool tls_use_ciphers(SSL_CTX *ctx, const struct config_list *names, char *error, size_t size);

/* tls_self_signed makes the server's own certificate (--auto-tls): who connects is safe from those
 * that listen, though not from those that pretend to be the server. It finds cert.pem and key.pem
 * in dir, or makes them, for the hosts of urls. Ownership:  *cert and *key are paths, malloc'd.
 * Returns:    false if that cannot be done: error says why. */
bool tls_self_signed(const char *dir, const struct config_urls *urls, unsigned years, char **cert,
	char **key, char *error, size_t size);

/* The hosts and the addresses that a certificate is for, as text. Both lists end in NULL. */
struct tls_names {
	char **hosts, **addresses;
	size_t n_hosts, n_addresses;
};

/* tls_names_read reads them from the other side's certificate; none: there are no names.
 * Ownership: tls_names_free(n). */
void tls_names_read(const SSL *s, struct tls_names *n);
void tls_names_free(struct tls_names *n);

/* tls_common_name gives the last one in a certificate: the one that counts for Go, and so for etcd.
 * *all_whole: all of its common names are text without a NUL.
 * Returns: malloc'd; NULL if there is none, or it is no such text. */
char *tls_common_name(const X509 *cert, bool *all_whole);

/* As in Go, the names of hosts are what counts for them, and no common name. */
enum {
	TLS_HOST_FLAGS = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS
};
bool tls_is_address(const char *host);

/* tls_read_revoked reads lists of revoked certificates, in PEM, or one in DER.
 * Returns: NULL if there is none; free it with sk_X509_CRL_pop_free. */
STACK_OF(X509_CRL) * tls_read_revoked(const struct tls_file *file);

/* tls_verify is the callback for SSL_CTX_set_verify, on both sides. It refuses revoked certificates,
 * and certificates for names that the tls_setup does not allow. */
int tls_verify(int good, X509_STORE_CTX *store);

#endif
