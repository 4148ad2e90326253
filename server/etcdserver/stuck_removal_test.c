/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/stuck_removal.h"

#include "raft/test/runner.h"
#include "server/membership/membership.h"

enum { SELF = 1, OTHER = 2, TERM = 5 };

static bool finds(const struct raft_entries *ents, raft_term term, raft_index commit)
{
	const struct raft_hard_state saved = {.term = term, .commit = commit};

	return stuck_removal_find(ents, saved).pending;
}

TEST(stuck_removal_is_the_only_uncommitted_change)
{
	struct raft_conf_change change = {.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = OTHER};
	struct raft_entries ents = {0};

	membership_push_change(&ents, 1, TERM, &change);
	EXPECT(!finds(&ents, TERM, 0));
	change.type = RAFT_CONF_CHANGE_REMOVE_NODE;
	membership_push_change(&ents, 2, TERM, &change);
	EXPECT(!finds(&ents, TERM, 0));
	EXPECT(finds(&ents, TERM, 1));
	EXPECT(!finds(&ents, TERM - 1, 1));
	EXPECT(!finds(&ents, TERM, 2));
	raft_entries_free(&ents);
}

TEST(stuck_removal_with_former_members_is_final_only_if_the_other_voter_led)
{
	struct stuck_removal r = {.term = TERM, .member = OTHER};

	r.saved = (struct raft_hard_state){.term = TERM, .vote = OTHER};
	EXPECT(stuck_removal_is_final(&r, SELF, 1));
	r.saved = (struct raft_hard_state){.term = TERM, .vote = SELF};
	EXPECT(!stuck_removal_is_final(&r, SELF, 1));
	EXPECT(stuck_removal_is_final(&r, SELF, 0));
	r.saved = (struct raft_hard_state){.term = TERM + 1};
	EXPECT(!stuck_removal_is_final(&r, SELF, 1));
	EXPECT(stuck_removal_is_final(&r, SELF, 0));
}
