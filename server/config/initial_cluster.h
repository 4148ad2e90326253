/* SPDX-License-Identifier: Apache-2.0 */
/* initial_cluster: the value of --initial-cluster: name=URL,name=URL,... */
#ifndef SERVER_CONFIG_INITIAL_CLUSTER_H
#define SERVER_CONFIG_INITIAL_CLUSTER_H

#include "server/config/config.h"

struct initial_member {
	char *name;
	char *list; /* its URLs as they were given; NULL: there was a name only */
	struct config_urls urls;
};

/* The members, in the order in which their names first appear. */
struct initial_cluster {
	struct initial_member *v;
	size_t n;
};

/* initial_cluster_parse parses text. A name may appear more than once.
 * Ownership:  initial_cluster_free(c), in any case.
 * Returns:    NULL; or the error in a URL, as config_urls_parse. Even then c holds all names. */
const char *initial_cluster_parse(struct initial_cluster *c, const char *text);
void initial_cluster_free(struct initial_cluster *c);

/* initial_cluster_find returns the member of this name, or NULL. */
struct initial_member *initial_cluster_find(const struct initial_cluster *c, const char *name);

#endif
