/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks a leader's calls against the answers that it has really received. A wrong count then fails
 * at once. Its harm would need several more faults, which few runs have.
 *
 * Only a cluster with late threads has these checks, and only for the subjects of its test.
 */
#ifndef FIGURE2_QUORUM_H
#define FIGURE2_QUORUM_H

#include "network.h"

struct quorum *quorum_new(void);

/* quorum_note_answer is called before the sender handles the answer. */
void quorum_note_answer(const struct call *call);

/* quorum_check_call checks a call that a server sends.
 *
 * ABOUT_VOTES:   a server that calls as a leader has won the call's term.
 * ABOUT_COMMITS: the entries keep Log Matching, and leaderCommit covers only committed ones. */
void quorum_check_call(const struct call *call);

/* quorum_check_term checks after each event that a server has not gone back to an earlier term, in
 * which it could vote again. */
void quorum_check_term(struct server *s);

/* quorum_check_commit checks an index that a server treats as committed. A majority must have
 * acknowledged it to some leader, together with an entry of that leader's term. */
void quorum_check_commit(const struct server *s, int index);

#endif
