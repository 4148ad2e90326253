/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The cases of the tests of one server. They begin with each log of up to three entries in three
 * terms, each commit index and each snapshot. Short logs come first, so a failure shows a smallest
 * case.
 *
 * Seed 1 runs all cases, unless a server takes much memory. Other seeds run a sample, and shift it
 * (tests_shift.h).
 */
#ifndef FIGURE2_TESTS_CASES_H
#define FIGURE2_TESTS_CASES_H

#include "tests_one.h"

/* ---- The choice of cases ---- */

/* This seed runs all cases. It shifts none: the search for the smallest size would repeat them all. */
#define FULL_SEED 1

/* A test runs only one in this many of its cases and walks, except for the few cases of 3A. The
 * default is 1. A program with slow servers can raise it before the test begins. */
extern long cases_one_in;

enum case_kind { NO_CASE, CASE_OF_ONE_SEED, CASE_OF_EACH_SEED };

/* If it is set, this function is told what runs after each choice. The previous case has ended. */
extern void (*cases_on_choice)(enum case_kind next);

/* cases_begin begins a test that requires these features. */
void cases_begin(enum features required);

/* case_is_chosen decides whether the next enumerated case runs, and draws its shift. */
bool case_is_chosen(void);

/* case_of_many_is_chosen serves the largest enumerations. Fewer of their cases are long. */
bool case_of_many_is_chosen(void);

/* case_is_affordable decides about a case that each seed should run. It has no shift. */
bool case_is_affordable(void);

/* case_is_drawn decides about a case that draws its own shift. */
bool case_is_drawn(void);

/* ---- Logs and states ---- */

struct state {
	struct log log;
	int commit, snapshot; /* snapshot <= commit <= log.length */
};

/* case_fits reports whether the test has logs of this length. */
bool case_fits(const struct log *log, int longest);

/* case_next_log counts through the logs: "", "2", "3", "4", "22", "23", ... */
void case_next_log(struct log *log);

/* case_next_state counts through the states, as the digits of a number. */
void case_next_state(struct state *s);

/* case_any_state draws one of these states. */
struct state case_any_state(void);

int case_common_length(const struct log *a, const struct log *b);

/* case_can_coexist reports whether two servers of one cluster can have these logs. */
bool case_can_coexist(const struct log *a, const struct log *b);

/* ---- Servers. These functions shift the states and the calls that they get. ---- */

/* case_begin replaces the first servers with new ones, which have only the common prefix. */
void case_begin(int servers);

/* case_enter makes a new server a follower in LAST_TERM, with this state. */
void case_enter(struct server *server, const struct state *s);

struct question case_shift(struct question q);

/* case_wait leaves server 1 in its role for shift.ticks. A follower gets only heartbeats. The others
 * get nothing. The wait ends early if a leader steps down. */
void case_wait(void);

/* ---- tests_calls.c ---- */

/* enumerate_calls gives each call of a kind to a server in each state and role. */
void enumerate_calls(enum call_kind kind);

/* enumerate_restarts restarts a server in each state and role. */
void enumerate_restarts(void);

/* check_long_waits leaves a server in each role for long, and then makes it show its state. */
void check_long_waits(void);

/* check_long_voters lets servers with long logs compare them with those of all candidates. */
void check_long_voters(void);

/* check_long_repairs lets a call of this kind replace or extend a long log. */
void check_long_repairs(enum call_kind kind);

/* ---- tests_answers.c ---- */

/* enumerate_elections gives a candidate each sequence of three answers. */
void enumerate_elections(void);

/* enumerate_acknowledgements lets each follower acknowledge each part of a leader's new entries. */
void enumerate_acknowledgements(void);

/* enumerate_followers lets a leader with each log repair a follower with each log. */
void enumerate_followers(void);

/* enumerate_losses loses each single message on the way of a command. */
void enumerate_losses(void);

/* ---- tests_late.c ---- */

/* check_old_acknowledgement runs the case in which an old answer would commit an entry. A full run
 * begins with it, so that a safe failure after an old refusal does not hide the damage. */
void check_old_acknowledgement(void);

/* enumerate_late_answers delivers each answer to a call of this kind at each later moment. */
void enumerate_late_answers(enum call_kind kind);

/* enumerate_interruptions gives a server late calls, a command or a snapshot at those moments. */
void enumerate_interruptions(void);

/* take_histories gives one server random steps, and then makes it show its state. */
void take_histories(void);

/* ---- tests_leaders.c ---- */

/* follow_leaders gives one server random calls of several leaders in a row. */
void follow_leaders(void);

/* ---- tests_timers.c ---- */

/* check_timers repeats the events that must delay neither an election nor a heartbeat. */
void check_timers(void);

/* A vote and a start must each delay the next election. */
void check_timer_after_votes(void);
void check_timer_after_start(void);

/* An early election is only a warning. But heartbeats must be able to keep a leader. */
void check_timer_after_heartbeats(void);

/* ---- tests_walks.c ---- */

/* take_walks gives random events to a whole cluster. That reaches longer logs and histories. */
void take_walks(void);

#endif
