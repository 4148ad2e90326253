/* SPDX-License-Identifier: Apache-2.0 */
/* tls_address: checks that a peer's certificate matches the address from which it connects, so that
 * a stolen certificate is useless on another machine. The rule is etcd's (checkCertSAN): the
 * certificate lists that address, or a DNS name that resolves to it, or a name from its reverse
 * lookup. A certificate without addresses and names matches any address.
 *
 * Each PTR record of the address may match, although glibc's own reverse lookup returns only the
 * first. But if /etc/hosts lists the address, no PTR record counts. The names are then those of the
 * first line that has the address (base/lookup.h).
 *
 * The connection waits while the names are resolved. They are tried one after the other, and the
 * reverse lookup last, until one matches. Any of these lookups may get no answer. So if the check
 * takes long, the reverse lookup starts early, and more and more names are tried at once. */
#ifndef SERVER_NET_TLS_ADDRESS_H
#define SERVER_NET_TLS_ADDRESS_H

#include <openssl/ssl.h>

#include "server/net/net.h"

enum tls_address {
	TLS_ADDRESS_GOOD,
	TLS_ADDRESS_WRONG,
	TLS_ADDRESS_NAMED /* its names have to be looked up */
};

/* tls_address_check decides without DNS, if it can. A peer without a certificate passes. */
enum tls_address tls_address_check(const SSL *s, int fd);

struct tls_lookup;

/* tls_lookup_begin resolves the certificate's names, and later calls found(arg, good) in net's
 * thread. The result is valid until then. */
struct tls_lookup *tls_lookup_begin(
	struct net *net, const SSL *s, int fd, void (*found)(void *arg, bool good), void *arg);

/* tls_lookup_cancel: found is not called any more. */
void tls_lookup_cancel(struct tls_lookup *l);

#endif
