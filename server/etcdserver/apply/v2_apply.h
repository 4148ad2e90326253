/* SPDX-License-Identifier: Apache-2.0 */
/* v2_apply: the entries in the form of etcd's v2 API. Members publish their attributes and the
 * cluster's version in this form. An etcd in the same cluster also logs its own v2 requests. */
#ifndef SERVER_ETCDSERVER_V2_APPLY_H
#define SERVER_ETCDSERVER_V2_APPLY_H

#include "server/api/etcdserverpb/etcdserver.pb-c.h"
#include "server/etcdserver/apply/applier.h"

/* v2_apply applies r, or skips it if it means nothing here.
 * Returns: false only if r is not understood. */
bool v2_apply(struct applier *a, const Etcdserverpb__Request *r);

#endif
