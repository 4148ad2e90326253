/* SPDX-License-Identifier: Apache-2.0 */
/* A direct connection that finds out why gRPC's library could not talk to a server. The library
 * reports only that it failed. Each step waits for at most a second. */
#ifndef CLIENT_PROBE_H
#define CLIENT_PROBE_H

#include <openssl/ssl.h>

#include "client/http_proxy.h"

struct probe {
	int fd;
	SSL *ssl;
	bool asked;  /* the server wants a certificate */
	bool closed; /* it has ended the connection */
	int alert;   /* the TLS alert that it sent, or 0 */
};

/* probe_open connects to an address in gRPC's notation: "ipv4:127.0.0.1:2379",
 * "dns:///localhost:2379" or "unix:/path". If that is a proxy, it tunnels to server (host:port).
 *
 * Ownership: the caller ends it with probe_close(), also after an error.
 * Returns:   NULL; or the error, as a statement about the host at the address. */
const char *probe_open(struct probe *b, struct pool *p, const char *address,
	const struct http_proxy *proxy, const char *server);

void probe_close(struct probe *b);

/* probe_tls makes a handshake, and waits to see whether the server accepts it. A bad server
 * certificate does not stop the handshake: check SSL_get_verify_result(b->ssl).
 *
 * Returns: whether the server speaks TLS. */
bool probe_tls(struct probe *b, SSL_CTX *ctx, const char *host);

/* probe_plain tells whether the server speaks HTTP without TLS. */
bool probe_plain(struct probe *b);

#endif
