/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/lookup.h"

#include <netdb.h>
#include <string.h>

int lookup_host(
	const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found)
{
	int rc = getaddrinfo(host, port, hints, found);

	if (rc == 0 || (hints->ai_flags & AI_NUMERICHOST) || strcasecmp(host, "localhost") != 0)
		return rc;
	/* With a NULL name and without AI_PASSIVE, getaddrinfo returns the loopback addresses. */
	struct addrinfo loopback = *hints;
	loopback.ai_flags &= ~AI_PASSIVE;
	return getaddrinfo(NULL, port ? port : "0", &loopback, found);
}

const char *lookup_error(int rc)
{
	return rc == EAI_NONAME || rc == EAI_NODATA ? "no such host" : gai_strerror(rc);
}
