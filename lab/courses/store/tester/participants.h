/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The groups of part 6. The tester keeps its own list of locks and decisions, and compares each
 * reply of the student's participant with that list.
 */
#ifndef STORE_PARTICIPANTS_H
#define STORE_PARTICIPANTS_H

#include "model.h"
#include "replica.h"

extern const struct rule TRANSACTION_1[], PARTICIPANT_1[], PARTICIPANT_2[], PARTICIPANT_3[],
	PARTICIPANT_4[], PARTICIPANT_5[];

/* narrate_all adds a line to the timeline of each group, because a transaction concerns all of
 * them. */
#define narrate_all(...)                                                                           \
	do {                                                                                       \
		for (struct cluster *c_ = clusters; recording && c_; c_ = c_->next)                \
			record_narration(c_, __VA_ARGS__);                                         \
	} while (0)

/* ---- Steps on their way ---- */

/* step_wrap makes the GET that carries a step through the clerks. step_unwrap returns the
 * participant's reply from the reply to that GET. */
struct request step_wrap(const struct txn_request *step);
struct txn_reply step_unwrap(const struct reply *reply);

/* Returns: the step that a request carries, or NULL. */
const struct txn_request *step_in(const struct request *request);

/* Texts such as "FINISH 7 a commit" and "TXN_YES". The next call of step_text overwrites its
 * result. */
const char *step_text(const struct txn_request *step);
const char *status_text(enum txn_status status);

/* ---- For replica.c ---- */

/* participants_execute passes a request, or the step in it, to the student's participant. */
void participants_execute(struct replica *r, const struct request *request, struct reply *reply);

/* participants_judge checks r->reply after the first execution of a request, and updates `values`,
 * the correct contents of the store. */
void participants_judge(struct replica *r, struct model *values, const struct request *request);

/* Returns: whether participants_judge() is running, and the reply depends on state that a restore or
 * a move has copied. */
bool participants_judge_copied_state(void);

/* ---- Facts ---- */

enum outcome { UNDECIDED, COMMITS, ABORTS };

/* facts_forget starts again with no locks, decisions or moves. */
void facts_forget(void);

/* Returns: the decision that is in a group's log. */
enum outcome decision_of(int id);

/* facts_outcome_shown notes that a transaction's outcome has become visible, at a key or (key NULL)
 * to its client. It fails the test if the opposite outcome was visible before. */
void facts_outcome_shown(int id, bool commit, const char *key);

/* Returns: a key that this transaction has locked, or NULL. A lock does not count if it comes from
 * a repeated PREPARE, because no coordinator can prevent that. */
const char *key_locked_by(int id);

/* moves_repeat sends each FREEZE, INSTALL and DELETE so far to its group again. */
void moves_repeat(void);

#endif
