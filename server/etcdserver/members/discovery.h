/* SPDX-License-Identifier: Apache-2.0 */
/* discovery: implements --discovery-srv, which finds the members of a new cluster in DNS. Each
 * member is a record of the service _etcd-server-ssl._tcp, or _etcd-server._tcp without TLS. */
#ifndef SERVER_ETCDSERVER_DISCOVERY_H
#define SERVER_ETCDSERVER_DISCOVERY_H

#include "server/config/config.h"

/* discovery_lookup lists the members in the form of --initial-cluster. This member is the record
 * whose address it advertises. The others have numbers as names until they publish their own.
 * Returns: NULL and *cluster, or an error message. The caller frees both. */
char *discovery_lookup(const struct config *c, char **cluster);

#endif
