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

#include "lab/tester/verdict.h"
#include "network.h"

struct play;

enum state_change {
	BEGAN_EMPTY,
	CHANGED_VOTE,
	CHANGED_LOG,
	MADE_SNAPSHOT,
	RESTARTED,
	RESET_TIMER,
	CHANGES
};

#define EVENT_BYTES 160

/* One call to a function of a server. */
struct past_event {
	int number; /* at this server, from 1; 0: none */
	const char *function;
	long at;
	unsigned long saves;        /* before the event */
	int applied;                /* likewise */
	int saved_term, saved_vote; /* likewise */
	bool is_call;
	int answerer; /* 0: the event is no answer */
	enum call_kind kind;
	union call_args args;
	union call_reply reply; /* only of an answer */
};

/* ---- In the run ---- */

/* Returns: the event that a server handles now, or else its last one. */
const struct past_event *cause_current_event(const struct server *s);

/* cause_name_event writes an event's function, with the main arguments. */
void cause_name_event(char text[EVENT_BYTES], const struct past_event *e);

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

/* Returns: the function of the last event that had to restart the election timer; or NULL. */
const char *cause_timer_function(const struct server *s);

/* Returns: whether a snapshot or a restart has had to set the server's lastApplied. */
bool cause_has_moved_applied(const struct server *s);

/* cause_is_late_effect is is_late_effect() of struct course. */
bool cause_is_late_effect(const struct rule *rule);

/* ---- In its parent ---- */

/* cause_bisect replaces verdict->cause if it finds the event from which on the answer is wrong. */
void cause_bisect(struct play *failed);

#endif
