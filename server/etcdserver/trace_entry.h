/* SPDX-License-Identifier: Apache-2.0 */
/* trace_entry: describes the request of a log entry in one word, for the page /lab and for a
 * student's terminal. */
#ifndef SERVER_ETCDSERVER_TRACE_ENTRY_H
#define SERVER_ETCDSERVER_TRACE_ENTRY_H

#include "raft/raft.h"
#include "raft/strbuf.h"

/* trace_entry_describe appends JSON fields:
 *
 *	"does":"put","key":"greeting","value":"hello, raft"
 *
 * Only puts and deletes show more than the word; auth requests never do. Long texts are shortened,
 * and end in "…". For bytes that are not text, only their number is shown. Only the beginning of a
 * value is read, however long it is. */
void trace_entry_describe(struct strbuf *t, const struct raft_entry *e);

/* trace_entry_name appends a client's request in short, such as `put greeting` or `txn`. The key may
 * have any bytes. Returns: false, and appends nothing, if the entry is the cluster's own. */
bool trace_entry_name(struct strbuf *t, const struct raft_entry *e);

#endif
