/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Describes the events of a trace, in the same words as the viewer (event_words.inc).
 */
#ifndef LAB_TIMELINE_DESCRIBE_H
#define LAB_TIMELINE_DESCRIBE_H

#include "lab/cluster/trace.h"
#include "raft/strbuf.h"

/* weight is the importance of the most important sentence so far: from 1 (a clock ticks) to 6 (a
 * node becomes leader). */
struct teller {
	struct strbuf text;
	bool zh; /* in Chinese */
	unsigned weight;
};

/* tell adds the sentence of that name. fmt formats its arguments, separated by tabs. */
__attribute__((format(printf, 3, 4))) void tell(
	struct teller *w, const char *name, const char *fmt, ...);

/* tell_event adds the event: "Node 2 gets MsgVote from 1: term 2, its last entry is 1 (term 1)". */
void tell_event(struct teller *w, const struct sim_trace *t, size_t event);
/* tell_changes adds the event's effects at the node: "; votes for 1 in term 2". */
void tell_changes(struct teller *w, const struct sim_trace *t, size_t event);

#endif
