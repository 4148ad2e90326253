/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Aims an event at each gap between two critical sections. Random pauses rarely hit such a gap, and
 * never one in a handler.
 *
 * A trial brings one server into a state, and begins a first event. It pauses one thread before a
 * lock, an apply or an atomic operation. Then it gives the server a second event, and perhaps a
 * sequel, and lets the thread continue. All trials end with the same probes, and have the same
 * checks. Those judge only the server's replies, calls, saves and applies, so its style of locking
 * does not matter.
 *
 *	overlaps.c            generates the trials, and reports a failure
 *	overlaps_events.c     plays the other servers and the service
 *	overlaps_leaders.c    knows the log of each leader, and the committed entries
 *	overlaps_promises.c   checks what the server shows against what it has promised
 */
#ifndef FIGURE2_THREADS_OVERLAPS_H
#define FIGURE2_THREADS_OVERLAPS_H

#include "runtime.h"

#include "../tester/tests_one.h"

#define STEP_MS 10
#define REACTION_MS 120 /* for threads that poll, or wait for the next heartbeat */
#define MAX_WAIT_MS 5000
#define MAX_STEPS 24            /* of one trial; each makes at most one leader */
#define MAX_LOG (3 * MAX_STEPS) /* and at most three entries */

/* ---- overlaps_leaders.c ---- */

/* The entries are numbered from 1. The tester learns the log of the student's server from its calls.
 * Until then, an entry has term 0, or no command. */
struct known_log {
	int length;
	struct entry at[MAX_LOG + 1];
};

struct leader {
	int term;
	bool is_server; /* the student's server has got the votes; otherwise OTHER_LEADER leads */
	struct known_log log;
	int commit; /* OTHER_LEADER has sent this leaderCommit; or the server may have this one */
	/* The server has acknowledged the entries up to here, or has counted its own copy of them. */
	int promised;
	int match[MODEL_SERVERS + 1];     /* is_server: its peers' acknowledgements */
	struct request_vote_args request; /* is_server: the request that has won the last vote */
};

/* Invariant: no two leaders have the same term. If a leader has committed an entry, OTHER_LEADER has
 * that entry in each later term. */
extern struct leaders {
	int count;
	struct leader all[MAX_STEPS];
	struct known_log committed;
} leaders;

#define leaders_for_each(l)                                                                        \
	for (struct leader *l = leaders.all; l < leaders.all + leaders.count; l++)

struct leader *leader_new(int term, bool is_server);
struct leader *leader_of_term(int term); /* or NULL */
struct leader *leader_latest(void);      /* or NULL */
bool leader_has_won(int term);           /* the student's server */
void leader_commit(const struct leader *l, int index);

/* Returns: the last entry of a leader that the server must still have in this term. A later leader
 * may replace the entries that it lacks. */
int leader_promised(const struct leader *l, int term);

/* Returns: how many entries at the start of both logs are known, and are the same. */
int known_log_common(const struct known_log *a, const struct known_log *b);

/* Returns: the log that the server has shown last. Its real log may be ahead. */
struct known_log known_log_of_server(void);

/* ---- overlaps_events.c ---- */

enum input {
	NO_EVENT,

	/* A candidate has the server's log. */
	ASKS_IN_LAST_TERM,
	ASKS_IN_NEW_TERM,
	ASKS_IN_OLD_TERM, /* the one before the last */
	ASKS_AGAIN,       /* the last request arrives twice */

	/* The last leader calls. If that is the student's server, a new one calls. */
	SENDS_ENTRIES,
	SENDS_COMMITTED_ENTRIES,
	SENDS_NEXT_ENTRIES, /* it does not wait for the answer to its last call */
	SENDS_COMMIT,
	SENDS_SNAPSHOT,       /* beyond all entries so far */
	SENDS_SHORT_SNAPSHOT, /* of the first entry that was not committed */

	OLD_LEADER_SENDS, /* it does not know that there is a later leader */

	/* A new leader calls. In REPLACES, it has only the committed entries, and its own. */
	LEADS_LAST_TERM,
	LEADS_NEW_TERM,
	REPLACES,
	REPLACES_WITH_MORE,
	REPLACES_AND_COMMITS,
	REPLACES_WITH_SNAPSHOT,

	/* The server's own events. */
	TIMEOUT, /* nothing arrives until its next election or heartbeat */
	COMMAND,
	COMPACTION,

	/* Answers to its calls. Server 4 acknowledges no entry, so a majority needs the server's copy. */
	ONE_VOTE,
	ALL_VOTES,
	ACK_OF_2,
	ACK_OF_3,
	ALL_ACKS,
	REFUSAL, /* with a new term */
	LOSSES,  /* each call that waits returns false */

	EVENTS,

	/* The probes at the end of a trial. */
	STATE_PROBE = EVENTS,
	VOTE_PROBE, /* a rival asks in the server's term */
	LOG_PROBE,  /* a new leader expects the promised entries, and commits them */
};

/* An event that has begun. */
struct step {
	enum input event;
	struct request_io io;  /* its kind is NO_REQUEST for a timeout, or for answers */
	struct thread *thread; /* valid until the request returns */
	union call_args args;
	struct entry entries[MAX_LOG];
	int term, index; /* of answers */
	bool is_checked; /* its reply */
};

extern struct steps {
	int count;
	struct step all[MAX_STEPS];
} steps;

/* events_reset begins a trial. Each new term of another server is a multiple of term_distance. */
void events_reset(int term_distance);

/* events_pass lets the server run, and checks what it has shown. */
void events_pass(int ms);

/* events_finish waits until all requests have returned. Requires: no thread is paused. */
void events_finish(void);

/* events_await_applied repeats the heartbeat of LOG_PROBE until its entries are applied. */
void events_await_applied(void);

enum features event_needs(enum input event);
enum overlaps event_group(enum input event);

/* event_is_possible reports whether a cluster with the history so far can cause this event. */
bool event_is_possible(enum input event);

/* event_await gives a server that polls the time to do what this event is a response to. */
void event_await(enum input event);

/* Returns: whether the event was possible. Its request may not have returned yet. */
bool event_begin(enum input event);

/* Returns: a text that is valid until the next call. */
const char *step_text(const struct step *step);

/* ---- overlaps_promises.c ---- */

/* The first problem of the trial. */
extern struct problem {
	enum { NO_PROBLEM, BROKEN_PROMISE, BROKEN_ON_DISK, NOT_APPLIED } kind;
	char text[VERDICT_TEXT_BYTES];
} problem;

#define PROBLEM_OF(its_kind, en, zh, ...)                                                          \
	do {                                                                                       \
		if (problem.kind == NO_PROBLEM) {                                                  \
			problem.kind = (its_kind);                                                 \
			snprintf(problem.text, sizeof(problem.text), TEXT(en, zh), __VA_ARGS__);   \
		}                                                                                  \
	} while (0)

void promises_reset(void);
void promises_check_reply(const struct step *step);
void promises_check_call(const struct call *call);
void promises_check_applied(void);
void promises_check_disk(const struct persistent_state *disk);

/* Returns: the server's vote in this term, or 0. */
int promises_vote(int term);

/* Returns: the longest log that the server has promised to keep. */
struct known_log promises_log(void);

#endif
