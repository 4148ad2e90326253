/* SPDX-License-Identifier: Apache-2.0 */
/* urls_match: checks whether two lists of URLs lead to the same places. One list may use host names
 * and the other addresses, because members can be configured with either. */
#ifndef SERVER_CONFIG_URLS_MATCH_H
#define SERVER_CONFIG_URLS_MATCH_H

#include <stdint.h>

#include "server/base/urls.h"

/* How long etcd waits for names to resolve, in total for one check. The name of a container may
 * appear in DNS only after the container has started. */
#define URLS_MATCH_SECONDS 30

/* urls_match_deadline is that time from now on, for urls_match. */
uint64_t urls_match_deadline(void);

/* urls_match compares the texts first. If that does not decide, it looks up the names once a second
 * until the deadline. As in etcd, "localhost" is not looked up.
 * Returns: NULL if the lists match; or the reason, to be freed. */
char *urls_match(const struct config_urls *a, const struct config_urls *b, uint64_t deadline_ns);

#endif
