/* SPDX-License-Identifier: Apache-2.0 */
/* lookup: resolves host names and addresses. These calls block; net's thread uses net/resolver.h. */
#ifndef SERVER_BASE_LOOKUP_H
#define SERVER_BASE_LOOKUP_H

#include <stddef.h>

struct addrinfo;

/* lookup_host is getaddrinfo, except that localhost is this machine even without /etc/hosts, which
 * small containers lack (RFC 6761, section 6.3).
 * Ownership: the caller frees *found with freeaddrinfo().
 * Returns:   0, or the error of getaddrinfo. */
int lookup_host(
	const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found);

/* lookup_error describes an error of lookup_host, in etcd's wording if etcd has one. */
const char *lookup_error(int rc);

struct lookup_answer {
	int error;                  /* of lookup_addresses: as of lookup_host */
	struct addrinfo *addresses; /* of lookup_addresses: for TCP, with port 0 */
	char **names;               /* of the reverse lookups; none after a failure */
	size_t n_names;
};

void lookup_answer_free(struct lookup_answer *answer);

/* The three functions below have this type. Requires: *answer is zeroed. */
typedef void lookup_function(const char *name, struct lookup_answer *answer);

/* lookup_addresses finds the addresses of a host. */
void lookup_addresses(const char *host, struct lookup_answer *answer);

/* lookup_names finds the system's name for a numeric address, followed by its aliases. Of several
 * PTR records, glibc returns only the first. */
void lookup_names(const char *address, struct lookup_answer *answer);

/* lookup_ptr_records finds all names that the DNS has for a numeric address, unless /etc/hosts lists
 * that address. It ignores nsswitch.conf, so the system itself may not trust these names. */
void lookup_ptr_records(const char *address, struct lookup_answer *answer);

#endif
