/* SPDX-License-Identifier: Apache-2.0 */
/* tls: the certificates of a port with TLS, and whom it lets in, as etcd's flags say it. The
 * files may be renewed while the server runs. All functions but tls_new are for net's thread. */
#ifndef SERVER_NET_TLS_H
#define SERVER_NET_TLS_H

#include <openssl/ssl.h>

#include "server/config/config.h"

struct tls;

/* Whose connections come in. */
enum tls_side { TLS_CLIENTS, TLS_PEERS };

/* tls_new reads the files that c names for their connections.
 * http1: HTTP/1.1 is served beside HTTP/2.
 * Returns: NULL if something is wrong with them: error says what. */
struct tls *tls_new(
	const struct config *c, enum tls_side side, bool http1, char *error, size_t size);
void tls_free(struct tls *t);

/* tls_lookups is for ports of members, whose certificates are for their addresses (tls_address.h):
 * it looks up their names. NULL: any address will do. tls_end ends that, and comes before tls_free.
 * Requires: net runs. Any thread. */
struct work_pool *tls_lookups(struct tls *t);
void tls_end(struct tls *t);

/* tls_accept begins the server's side of a connection. */
SSL *tls_accept(struct tls *t, int fd);

/* tls_side_of is that of the port at which a connection has come in. */
enum tls_side tls_side_of(const SSL *s);

/* tls_user is who the client is by its certificate: the last common name that stands there,
 * which may be empty. Returns: malloc'd; NULL if there is no certificate. */
char *tls_user(const SSL *s);

/* tls_log_rejected logs a failed handshake with etcd's words and fields. The same reason from the
 * same host is logged once, and again if it comes back after a while. from is remote_text's; if why
 * is NULL, OpenSSL gives the reason. */
void tls_log_rejected(const SSL *s, const char *from, const char *why);

/* tls_log_misplaced does so for a certificate that is not for the client's address. */
void tls_log_misplaced(const SSL *s, const char *from);

#endif
