/* SPDX-License-Identifier: Apache-2.0 */
/* options: the flags of bin/raftstore. A flag has the same name as etcd's flag for the same
 * thing. */
#ifndef SERVER_RAFTSTORE_OPTIONS_H
#define SERVER_RAFTSTORE_OPTIONS_H

#include "server/config/initial_cluster.h"
#include "server/raftstore/members.h"

struct options {
	/* For the code shared with bin/etcd: connections, certificates and logging. */
	struct config config;
	struct initial_cluster cluster; /* the nodes, sorted by name */
	size_t self;                    /* this node's position in cluster */
	const char *names[NODES_MAX];   /* of all nodes, in that order */
	char *urls;                     /* this node's peer URLs, with commas between them */
	char *replaces, *restore;       /* NULL: not given */
	char *host_whitelist;           /* NULL: not given */
	uint64_t initial_ranges, range_bytes, log_bytes, move_bytes;
	bool help, version;
	char error[512];
};

/* options_parse reads the arguments (argv[0] is skipped).
 * Ownership: call options_free(o), even after an error.
 * Returns:   false on an error; o->error describes it, and what to do. */
bool options_parse(struct options *o, int argc, char *const *argv);
void options_free(struct options *o);

/* options_allow_host reports whether the Host header of a request names this node. A web page can
 * point its own domain at this node (DNS rebinding), but can't change that header. */
bool options_allow_host(const struct options *o, const char *header);

/* options_usage prints the help text. */
void options_usage(void);

#endif
