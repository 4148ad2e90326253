/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The values of a failed test as JSON. The web page draws them (lab/pages/site/cards/), where the
 * terminal prints sentences. Nothing here allocates.
 *
 *     ENTRIES  [[term, index], ...]
 *     MESSAGE  ["type", from, to, term, log_term, index, commit, reject, reject_hint,
 *               number of entries, hash of payloads and context, its first ENTRIES]
 *     EVENT    {"number": its place in the phase, from 1, "node": id,
 *               "message": the MESSAGE that it receives from another node, or null}
 *     STATE    {"name": value, ..., "log": its last ENTRIES, "outbox": [MESSAGE, ...]}
 */
#ifndef LAB_VALUES_H
#define LAB_VALUES_H

#include "lab/labkit/record.h"

/* An EVENT and two STATEs for the test's notes. They are empty until a difference is found. The
 * STATEs stay empty if the reference's run does not have that event. */
struct lab_values {
	struct lab_text event, expected, seen;
};

extern struct lab_values lab_values;

void lab_values_forget(void);

/* These append to t. */
void lab_values_log(struct lab_text *t, const struct lab_seen *s);
void lab_values_message(struct lab_text *t, const struct lab_seen_message *m);
void lab_values_outcome(struct lab_text *t, const struct lab_outcome *o);
void lab_values_ready(struct lab_text *t, const struct raft_ready *rd);

#endif
