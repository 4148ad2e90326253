/* SPDX-License-Identifier: Apache-2.0 */
/* pages: a node's pages for browsers and dashboards: /metrics, in the text format of Prometheus,
 * and /health. */
#ifndef SERVER_RAFTSTORE_PAGES_H
#define SERVER_RAFTSTORE_PAGES_H

#include "server/net/http.h"
#include "server/raftstore/store.h"

/* pages_serve answers x. */
void pages_serve(const struct store_counts *counts, struct http_exchange *x);

#endif
