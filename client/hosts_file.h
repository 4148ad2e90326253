/* SPDX-License-Identifier: Apache-2.0 */
/* Tells whether the system finds the hosts of endpoints without a name server. */
#ifndef CLIENT_HOSTS_FILE_H
#define CLIENT_HOSTS_FILE_H

#include "client/util.h"

/* hosts_file_decides looks at the host names that connections to these endpoints must look up. For
 * an endpoint behind a proxy, that is the proxy's name.
 *
 * Returns: true if /etc/hosts lists them all, the system reads that file before it asks the DNS,
 *          and at least one name is not localhost. */
bool hosts_file_decides(struct pool *p, const char *const *endpoints, size_t n);

#endif
