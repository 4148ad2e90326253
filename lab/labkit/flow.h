/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state that decides whether a node sends a message: a running transfer, and the progress of
 * the receiver. It is never compared, so it changes no verdict. It only explains a message that is
 * missing or unexpected.
 */
#ifndef LAB_FLOW_H
#define LAB_FLOW_H

#include "lab/labkit/seen.h"

#define LAB_FLOW_PEERS 8

/* The record has one for each event, so it is small. If it is zero, there is nothing to say. */
struct lab_flow {
	raft_id transferee;
	uint8_t peers[LAB_FLOW_PEERS]; /* [id % LAB_FLOW_PEERS]: a bit for each fact of flow.c */
	bool lacks_leader;
	bool lacks_vote; /* it is a learner, or no member */
};

/* lab_see_flow calls none of the student's functions. Requires: seen is the present state of r. */
void lab_see_flow(struct raft *r, const struct lab_seen *seen, struct lab_flow *flow);

/* lab_text_flow appends the facts that concern m, if there are any: " (before this event: node 2
 * was paused)". other is the state in the other run. If the two differ, only that is told. */
void lab_text_flow(struct lab_text *t, const struct lab_flow *flow, const struct lab_flow *other,
	const struct lab_seen_message *m);

/* lab_flows_differ reports whether the facts that concern m differ. */
bool lab_flows_differ(
	const struct lab_flow *a, const struct lab_flow *b, const struct lab_seen_message *m);

#endif
