/* SPDX-License-Identifier: Apache-2.0 */
/* trace: records raft's activity on this member as lines of JSON, for the page /lab. A line shows
 * either the member's current state, or a message that it has sent or received:
 *
 *   {"at":MICROSECONDS,"id":"MEMBER","state":"StateFollower","term":4,"vote":"ID","lead":"ID",
 *    "commit":9,"applied":9,"first":1,"last":9,"log":[[1,1],[5,2]],"followers":[...],"more":0}
 *   {"at":MICROSECONDS,"id":"MEMBER","sent":"MsgVote","to":"ID","term":4,"index":9,"log_term":2,...}
 *
 * Each of the last entries of the log is described once, in its own line (trace_entry.h):
 *
 *   {"id":"MEMBER","entry":9,"term":4,"does":"put","key":"greeting","value":"hello, raft"}
 *
 * The raft thread writes into a ring without a lock. The newest line overwrites the oldest, so the
 * thread never waits. A slow reader learns how many lines it has missed. Under heavy traffic only
 * some messages are recorded and the others are counted, so the ring holds some seconds at any
 * load. */
#ifndef SERVER_ETCDSERVER_TRACE_H
#define SERVER_ETCDSERVER_TRACE_H

#include "raft/raft.h"

enum { TRACE_LINE_MAX = 1024 };

struct trace; /* NULL if tracing is off: then the functions for the raft thread do nothing */

struct trace *trace_new(raft_id self);
void trace_free(struct trace *t);

/* --- for the raft thread ------------------------------------------------------------------- */

void trace_write_message(struct trace *t, const struct raft_message *m, bool sent);
void trace_write_state(struct trace *t, const struct raft_rawnode *node, struct raft_storage *log);

/* trace_message records m, which is about to be sent or has been received. */
static inline void trace_message(struct trace *t, const struct raft_message *m, bool sent)
{
	if (t)
		trace_write_message(t, m, sent);
}

/* trace_state records the node's current state. Call it before the node's messages are sent, so
 * that the trace shows the cause before the messages. */
static inline void trace_state(
	struct trace *t, const struct raft_rawnode *node, struct raft_storage *log)
{
	if (t)
		trace_write_state(t, node, log);
}

/* --- for any thread ------------------------------------------------------------------------ */

/* trace_begin returns the number of the oldest line in the ring.
 * trace_read copies line number *at, with its newline, and advances *at. If that line was
 * overwritten, it adds the lost lines to *missed and reads the oldest line instead.
 * Returns: the length of the line, or 0 if there is no new line yet. */
uint64_t trace_begin(const struct trace *t);
size_t trace_read(const struct trace *t, uint64_t *at, char line[TRACE_LINE_MAX], uint64_t *missed);

/* trace_entries returns the ring with the lines of entries, which are kept much longer than other
 * lines. Read it like t. It lives as long as t. */
const struct trace *trace_entries(const struct trace *t);

#endif
