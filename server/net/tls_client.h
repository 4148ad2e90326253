/* SPDX-License-Identifier: Apache-2.0 */
/* tls_client: TLS for outgoing connections: our certificate and the servers that we trust, by
 * etcd's rules for members. If the files are renewed on disk, the next connection uses the new
 * ones. Call all functions but tls_client_new in net's thread. */
#ifndef SERVER_NET_TLS_CLIENT_H
#define SERVER_NET_TLS_CLIENT_H

#include <openssl/ssl.h>

#include "server/config/config.h"

struct tls_client;

/* Options that are NULL, or empty, are not set. */
struct tls_client_options {
	const char *cert_file, *key_file; /* ours */
	const char *trusted_ca_file;      /* otherwise the system's authorities */
	const char *crl_file;             /* servers whose certificates are revoked */
	const char *server_name;          /* the name to verify instead of the URL's host */
	/* Beside that, a server's certificate has to be for one of these; NULL: for any. */
	const struct config_list *allowed_cns, *allowed_hostnames;
	/* Accept any certificate, even a self-signed one. */
	bool anybody;
	const struct config_list *cipher_suites;
	const char *min_version, *max_version;
};

/* tls_client_new reads the files.
 * Ownership:  the data that o points to must outlive the client; o itself need not.
 * Returns:    NULL on failure, with the reason in error. */
struct tls_client *tls_client_new(const struct tls_client_options *o, char *error, size_t size);
void tls_client_free(struct tls_client *t);

/* tls_connect begins our side of a connection to this host: a name, or an address. */
SSL *tls_connect(struct tls_client *t, int fd, const char *host);

/* tls_fault returns why a handshake or a read has just failed, on either side. The text is valid
 * until the next call of OpenSSL. */
const char *tls_fault(const SSL *s);

#endif
