/* SPDX-License-Identifier: Apache-2.0 */
/* listen: the addresses that accept connections. The server binds them first and serves them last.
 * Meanwhile clients wait in the kernel's queue. */
#ifndef SERVER_NET_LISTEN_H
#define SERVER_NET_LISTEN_H

#include "server/config/config.h"
#include "server/net/http.h"

struct listener;

struct listener *listener_new(struct net *n);

/* listener_reuse_port lets other processes listen on the same ports: before listener_bind. */
void listener_reuse_port(struct listener *l);

/* listener_for_peers lets l use half of the descriptors that other listeners leave free, so that
 * members can connect when clients have used up theirs. */
void listener_for_peers(struct listener *l);

/* listener_bind listens on all addresses of the urls with TLS if `secure`, or else of those
 * without. 0.0.0.0 and [::] both mean all IPv4 and IPv6 addresses of the machine.
 *
 * Ownership:  port must outlive the connections.
 * Requires:   listener_start() has not been called.
 * Returns:    false if an address can't be bound. error names it and the reason. */
bool listener_bind(struct listener *l, const struct config_urls *urls, bool secure,
	const struct http_port *port, char *error, size_t error_size);

/* listener_start begins to accept; listener_stop ends it. In net's thread. */
void listener_start(struct listener *l);
void listener_stop(struct listener *l);

/* listener_suspend refuses new connections until listener_resume. It sends GOAWAY on the existing
 * ones, and closes them after grace_ms. In net's thread, between the start and the stop. */
void listener_suspend(struct listener *l, unsigned grace_ms);
void listener_resume(struct listener *l);

void listener_free(struct listener *l);

#endif
