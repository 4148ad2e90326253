/* SPDX-License-Identifier: Apache-2.0 */
/* report: the ranges and the nodes as this node sees them, for people and for the live page. A
 * follower may be a little behind, and a new node lists only the ranges that it has. */
#ifndef SERVER_RAFTSTORE_REPORT_H
#define SERVER_RAFTSTORE_REPORT_H

#include "raft/strbuf.h"

struct store;

/* report_ranges writes a line for each range, in key order. report_nodes writes a line for each
 * node. Both begin with a line of headings. */
void report_ranges(const struct store *s, struct strbuf *out);
void report_nodes(const struct store *s, struct strbuf *out);

/* report_json writes both as one JSON object. Keys are in base64, and the ids of ranges are
 * hexadecimal strings. */
void report_json(const struct store *s, struct strbuf *out);

#endif
