/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Some tasks leave a choice. choices_of_FUNCTION finds out what the student has chosen, so that the
 * reference can choose the same (alternatives.py). These tests expect nothing, and belong to no
 * part. Their note `about` has the names of the alternatives.
 */
#include "lab/labkit/labkit.h"

/* grants reports whether a follower grants node 2's request for the current term. */
static bool grants(enum raft_message_type type, raft_id vote, raft_id lead)
{
	struct raft *r = lab_node(1, 3, 2, NULL, 0);

	r->vote = vote;
	r->lead = lead;
	lab_step(r, (struct raft_message){.type = type, .from = 2, .to = 1, .term = 2});
	const struct raft_message *response = lab_nth_message(r, 0);
	return response && !response->reject;
}

LAB_TEST(choices_of_step_vote)
{
	struct lab_text names = {0};

	if (grants(MSG_VOTE, RAFT_NONE, 3))
		lab_text_add(&names, " figure-2");
	if (!grants(MSG_PRE_VOTE, 2, RAFT_NONE))
		lab_text_add(&names, " late-pre-vote-after-vote");
	if (!grants(MSG_PRE_VOTE, RAFT_NONE, RAFT_NONE))
		lab_text_add(&names, " late-pre-vote-without-vote");
	lab_about(names.s);
}

/* counts_pre_vote reports whether a pre-candidate of term 2 counts a pre-vote for this term. */
static bool counts_pre_vote(raft_term term)
{
	struct raft *r = lab_node(1, 3, 2, NULL, 0);
	struct raft_message grant = {.type = MSG_PRE_VOTE_RESP, .from = 2, .to = 1, .term = term};
	int granted, rejected;

	raft_become_pre_candidate(r);
	lab_step(r, grant);
	tracker_tally_votes(&r->trk, &granted, &rejected);
	return granted > 0;
}

static struct lab_text ignored_pre_votes(void)
{
	struct lab_text names = {0};

	if (!counts_pre_vote(2))
		lab_text_add(&names, " earlier-pre-vote");
	if (!counts_pre_vote(4))
		lab_text_add(&names, " later-pre-vote");
	return names;
}

LAB_TEST(choices_of_raft_step_candidate)
{
	struct lab_text names = ignored_pre_votes();

	lab_about(names.s);
}

LAB_TEST(choices_of_step_candidate_vote_resp)
{
	struct lab_text names = ignored_pre_votes();
	struct raft *r = lab_node(1, 3, 1, NULL, 0);

	lab_be_candidate(r);
	lab_step(r, (struct raft_message){.type = MSG_VOTE_RESP, .from = 2, .to = 1, .term = 2});
	const struct raft_message *first = lab_nth_message(r, 0);
	if (lab_count(r, MSG_HEARTBEAT, 2) > 0) {
		const char *when = first->type == MSG_HEARTBEAT ? "first" : "last";

		lab_text_add(&names, " heartbeat-%s", when);
	}
	lab_about(names.s);
}

LAB_TEST(choices_of_step_leader_app_resp_rejected)
{
	struct raft *r = lab_node(1, 3, 3, (raft_term[]){1, 3, 3, 3, 3, 3}, 6);
	struct progress *pr = tracker_get(&r->trk, 2);
	struct raft_message rejection = {
		.type = MSG_APP_RESP,
		.from = 2,
		.to = 1,
		.term = 3,
		.reject = true,
		.index = 6,
		.reject_hint = 3,
		.log_term = 2,
	};

	lab_be_leader(r);
	pr->state = RAFT_PROGRESS_PROBE;
	lab_step(r, rejection);
	if (pr->next == rejection.reject_hint + 1)
		lab_about("back-to-hint");
	if (pr->next == rejection.index)
		lab_about("back-by-one");
}
