/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Remembers the events of each server in the current case, and words a failure with them. Texts are
 * made only for a failure, because a test has millions of events.
 */
#ifndef FIGURE2_TESTS_TRACE_H
#define FIGURE2_TESTS_TRACE_H

#include "tests_model.h"

struct event {
	enum {
		EVENT_MAKE,
		EVENT_TICKS,
		EVENT_CALL,
		EVENT_ANSWER,
		EVENT_START,
		EVENT_SNAPSHOT
	} kind;
	int number;              /* of ticks, or the index of a snapshot */
	const struct call *call; /* valid only during the event */
};

/* trace_begin forgets the last case. */
void trace_begin(void);

/* trace_event notes that an event begins. Ticks in a row are one event. */
void trace_event(const struct server *s, const struct model *m, struct event event);
void trace_count_tick(void);

/* Returns: the model before the current event. */
const struct model *trace_before(void);

/* trace_focus makes the current event the subject of the case. The later events only show its
 * effects, so a failure names both. */
void trace_focus(void);

/* trace_blame names the rule for each wrong reply->success from now on. NULL ends that. */
void trace_blame(const struct rule *rule);

/* The harm of a departure from the model. */
enum harm {
	HARMLESS, /* it only costs time or messages: a warning, and the case continues */
	BLOCKS,   /* it can stop a cluster */
	UNSAFE,   /* it can damage data */
};

/* A server that gives up its vote spoils the election of one term. */
static inline enum harm harm_of_wasted_vote(void)
{
	return cluster_is_about(cluster, ABOUT_VOTES) ? BLOCKS : HARMLESS;
}

/* trace_report reports a departure. The texts say what went wrong, and are formats as in fail().
 * If the departure does harm, but the run can't tell which rule is broken, `rule` is NULL. */
void trace_report(enum harm harm, const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 3, 5), format(printf, 4, 5)));

/* trace_fail is trace_report for a departure that blocks. */
_Noreturn void trace_fail(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* trace_stall is stall_fail() for the server of the current event. `rule` may be NULL. */
_Noreturn void trace_stall(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

void trace_report_int(enum harm harm, const struct rule *rule, const char *what, int want, int got);
void trace_report_bool(enum harm harm, const struct rule *rule, const char *what, bool got);

static inline void expect_int(
	enum harm harm, const struct rule *rule, const char *what, int want, int got)
{
	if (want != got)
		trace_report_int(harm, rule, what, want, got);
}

static inline void expect_that(
	enum harm harm, const struct rule *rule, const char *what, bool want, bool got)
{
	if (want != got)
		trace_report_bool(harm, rule, what, got);
}

#endif
