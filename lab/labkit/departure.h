/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A departure is the first event at which the student's Raft differs from the reference. The kit
 * keeps two. The first departure covers everything that is recorded, and the test's notes report
 * it. The departure of behaviour ignores the election timer and the step and tick functions,
 * because they are invisible outside the node until they have an effect.
 *
 * Messages of one type to one receiver are compared in their order. The order of other messages
 * does not matter.
 */
#ifndef LAB_DEPARTURE_H
#define LAB_DEPARTURE_H

#include "lab/labkit/record.h"

struct lab_departure {
	struct lab_text event;     /* "node 3 receives MsgPreVote 2->3 term 5" */
	struct lab_text reference; /* "node 3 sends MsgPreVoteResp 3->2 term 5 yes" */
	struct lab_text yours;     /* "node 3 sends MsgPreVoteResp 3->2 term 4 yes" */
};

/* lab_departure_forget resets this module at the beginning of a phase. */
void lab_departure_forget(void);

/* lab_departure_compare compares the outcome of an event in the second phase with the record. It
 * calls event for a description of the event, but only if it needs one. */
void lab_departure_compare(const struct lab_outcome *yours, void (*event)(struct lab_text *text));

/* lab_departure returns the first departure, and lab_departure_of_behaviour the departure of
 * behaviour. Both return NULL if there is none yet. */
const struct lab_departure *lab_departure(void);
const struct lab_departure *lab_departure_of_behaviour(void);

/* lab_departure_cut_off records as the departure that the test ended during an event. before is the
 * node's state when the event began, and how describes what happened. It allocates nothing, so
 * crash handlers can call it. */
void lab_departure_cut_off(uint64_t event_hash, void (*event)(struct lab_text *text),
	const struct lab_seen *before, const char *how);

#endif
