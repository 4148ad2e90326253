/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the event behind a broken rule. A server's memory is hidden, so a wrong vote or log shows
 * only in a later event.
 *
 * Each server remembers the last events that gave it a vote, entries or a snapshot. If it gives a
 * wrong answer, the tester also bisects the events since then: it repeats the run up to one of them,
 * and makes the same call there.
 */
#ifndef FIGURE2_CAUSE_H
#define FIGURE2_CAUSE_H

#include "network.h"

struct play;

enum state_change { BEGAN_EMPTY, CHANGED_VOTE, CHANGED_LOG, MADE_SNAPSHOT, RESTARTED, CHANGES };

/* ---- In the run ---- */

/* A server is about to enter a function, or to crash. A repeated run may end here. */
void cause_note_event(struct server *s, const char *function);
void cause_note_crash(struct server *s);

/* The server's current event handles this call or its answer, or makes this change. */
void cause_note_call(const struct call *call);
void cause_note_answer(const struct call *call);
void cause_note_change(const struct server *s, enum state_change change);

/* cause_describe fills in verdict->cause, if the server's current event has broken the run's first
 * rule. wrong_answer: it has wrongly granted, accepted or refused this call; or NULL. voted_in is the
 * term of its last vote before that call. */
void cause_describe(const struct server *s, const struct call *wrong_answer, int voted_in);

/* ---- In its parent ---- */

/* cause_bisect replaces verdict->cause if it finds the event from which on the answer is wrong. */
void cause_bisect(struct play *failed);

#endif
