/* SPDX-License-Identifier: Apache-2.0 */
/* srv: finds the hosts of a service in a domain by DNS SRV records (RFC 2782). */
#ifndef SERVER_NET_SRV_H
#define SERVER_NET_SRV_H

#include <stddef.h>
#include <stdint.h>

struct srv_record {
	uint16_t priority, weight, port;
	char *host; /* without a dot at its end */
};

/* The records, in the order in which to try them. */
struct srv_records {
	struct srv_record *v;
	size_t n;
};

/* srv_lookup asks the machine's name servers for _service._tcp.domain, and waits for them.
 * Ownership:  srv_free(r), in any case.
 * Returns:    NULL; or why there are none, to be freed. */
char *srv_lookup(const char *service, const char *domain, struct srv_records *r);
void srv_free(struct srv_records *r);

/* srv_read parses a name server's answer. An invalid answer gives no records. */
void srv_read(const unsigned char *answer, size_t len, struct srv_records *r);

#endif
