/* SPDX-License-Identifier: Apache-2.0 */
/* lookup: resolves host names. */
#ifndef SERVER_BASE_LOOKUP_H
#define SERVER_BASE_LOOKUP_H

struct addrinfo;

/* lookup_host is getaddrinfo, except that localhost is this machine even without /etc/hosts, which
 * small containers lack (RFC 6761, section 6.3).
 * Ownership: the caller frees *found with freeaddrinfo().
 * Returns:   0, or the error of getaddrinfo. */
int lookup_host(
	const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found);

/* lookup_error describes an error of lookup_host, in etcd's wording if etcd has one. */
const char *lookup_error(int rc);

#endif
