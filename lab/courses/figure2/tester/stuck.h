/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Says how far a command got, if the servers don't agree on it. This changes only the words of a
 * failure.
 */
#ifndef FIGURE2_STUCK_H
#define FIGURE2_STUCK_H

#include "lab/tester/verdict.h"
#include "network.h"

/* The last time that raft_start() accepted a command. */
struct submission {
	struct server *leader; /* NULL: no server has accepted it */
	int index, term;
	int count; /* how often it was accepted; 0: by an unknown server */
};

/* The network reports each call that leaves, and each answer that arrives. */
void stuck_note_call(const struct call *call);
void stuck_note_answer(const struct call *call);

/* These fail a run in which each refusal of a call causes the same call again, without end. The
 * leader sends `call` while it handles the answer to `answered`; the follower has handled `call`. */
void stuck_check_retry(struct call *call, const struct call *answered);
void stuck_check_refusal(const struct call *call);

/* The first step that an entry did not take. */
struct missed_step {
	char text[2][VERDICT_TEXT_BYTES]; /* in English and Chinese */
	const struct rule *rule;          /* that this observation proves broken; or NULL */
	const char *topic;                /* of the hints */
};

/* stuck_describe fills in a step that is all zeros, and selects the server that has missed it. */
void stuck_describe(
	const struct command *command, const struct submission *last, struct missed_step *step);

/* stuck_describe_entry does the same for an entry that the current leader may have inherited.
 * `leader` is NULL if there is none. */
void stuck_describe_entry(struct server *leader, int index, struct missed_step *step);

#endif
