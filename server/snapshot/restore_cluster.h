/* SPDX-License-Identifier: Apache-2.0 */
/* restore_cluster: the members of a new cluster, from --initial-cluster. */
#ifndef SERVER_SNAPSHOT_RESTORE_CLUSTER_H
#define SERVER_SNAPSHOT_RESTORE_CLUSTER_H

#include "server/config/initial_cluster.h"
#include "server/snapshot/offline.h"

struct restore_member {
	uint64_t id; /* first: they are sorted by it */
	const struct initial_member *initial;
	char *json;
};

struct restore_cluster {
	struct initial_cluster initial;
	struct restore_member *v; /* one for each initial member, sorted by id */
	size_t n;
	uint64_t id, self;
};

/* restore_cluster_parse checks r's flags against each other.
 * Ownership:  call restore_cluster_free(c), even after an error.
 * Returns:    NULL, or an error message, which the caller frees. */
char *restore_cluster_parse(const struct offline_restore *r, struct restore_cluster *c);
void restore_cluster_free(struct restore_cluster *c);

#endif
