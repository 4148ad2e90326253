/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record holds the outcome of each event in the first phase of a test. The second phase reads
 * it. The record has its own memory, which is read-only in the second phase, so a crash handler can
 * rely on it.
 */
#ifndef LAB_RECORD_H
#define LAB_RECORD_H

#include "lab/labkit/flow.h"
#include "lab/labkit/seen.h"

/* The outcome of one event. */
struct lab_outcome {
	uint64_t event; /* a hash that identifies the event */
	struct lab_seen node;
	struct lab_flow flow; /* before the event */
	uint64_t nmsgs;
	/* New in the outbox, in order of receivers. */
	struct lab_seen_message msgs[];
};

/* lab_record_start empties the record for the first phase. lab_record_replay rewinds it for the
 * second. */
void lab_record_start(void);
void lab_record_replay(void);

/* lab_record_room returns zeroed memory for an outcome with nmsgs messages, or NULL if the record
 * is full. lab_record_keep adds the outcome to the record. */
__attribute__((warn_unused_result)) struct lab_outcome *lab_record_room(uint64_t nmsgs);
void lab_record_keep(struct lab_outcome *o);

/* lab_record_next returns the next outcome to compare with, or NULL at the end. lab_record_advance
 * moves past that outcome. */
const struct lab_outcome *lab_record_next(void);
void lab_record_advance(void);

#endif
