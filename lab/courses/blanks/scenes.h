/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Short runs for the questions about a student's own code. scenes.py describes them in words, and
 * lab/questions/own_question.py appends this file to the student's raft.c. They are never graded.
 */
#ifndef LAB_COURSES_BLANKS_SCENES_H
#define LAB_COURSES_BLANKS_SCENES_H

#include "lab/labkit/labkit.h"

/* Reports the n nodes at the end of a scene, as the "seen" of a failure. Each node is a line with
 * the fields of own_question.Node. */
static inline void scene_end(struct raft *const *nodes, int n)
{
	const char *seen = "";

	for (int i = 0; i < n; i++) {
		const struct raft *r = nodes[i];

		seen = lab_say("%s%s %llu %llu %llu %d %llu %llu\n", seen,
			raft_state_name(r->state), r->term, r->vote, r->lead, r->election_elapsed,
			raft_log_last_index(&r->raft_log), r->raft_log.committed);
	}
	LAB_EXPECT(lab_phase() == LAB_REFERENCE, "", seen);
}

static inline void scene_end_of_net(struct lab_net *net)
{
	struct raft *nodes[] = {lab_net_raft(net, 1), lab_net_raft(net, 2), lab_net_raft(net, 3)};

	scene_end(nodes, 3);
}

/* Node 2 leads three nodes in term 1, and all of them have committed index 1. */
static inline struct lab_net *scene_net(void)
{
	struct lab_net *net = lab_net_new(3, false);

	LAB_AS_REFERENCE(lab_net_campaign(net, 2));
	return net;
}

static inline void scene_silence(void)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	for (int i = 0; i < 12; i++)
		lab_tick(r);
	scene_end(&r, 1);
}

static inline void scene_election(void)
{
	struct lab_net *net = scene_net();

	lab_net_campaign(net, 1);
	scene_end_of_net(net);
}

static inline void scene_batch(void)
{
	struct raft *r = lab_node(1, 3, 4, (const raft_term[]){3, 3}, 2);
	struct raft_message ack = {.type = MSG_APP_RESP, .to = 1, .term = 4, .index = 4};

	lab_be_leader(r);
	lab_propose(r, 2);
	for (ack.from = 2; ack.from <= 3; ack.from++)
		lab_step(r, ack);
	scene_end(&r, 1);
}

static inline void scene_proposal(void)
{
	struct lab_net *net = scene_net();

	net->link_down[3][2] = true;
	lab_net_propose(net, 2, 'a');
	scene_end_of_net(net);
}

static inline void scene_append(void)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);
	struct raft_message m = {.type = MSG_APP, .from = 2, .to = 1, .term = 3};

	lab_push_letter(&m.entries, 'a');
	m.entries.v[0].term = 3;
	m.entries.v[0].index = 1;
	for (int i = 0; i < 8; i++)
		lab_tick(r);
	lab_step(r, m);
	for (int i = 0; i < 3; i++)
		lab_tick(r);
	scene_end(&r, 1);
}

#endif
