/* SPDX-License-Identifier: Apache-2.0 */
/* A model of configurations and their changes. It shares no code with confchange/. */
#ifndef RAFT_TEST_CHECKER_MEMBERS_H
#define RAFT_TEST_CHECKER_MEMBERS_H

#include "raft/raft.h"

enum { NODES_MAX = 5 };

/* A set of nodes has one bit for each id. */
#define BIT(id) (1u << (id))

struct members {
	uint8_t voters, outgoing, learners, learners_next; /* sets */
	bool auto_leave;
};

enum role { ROLE_UNCHANGED, ROLE_VOTER, ROLE_LEARNER, ROLE_NONE, ROLES };

/* All zeros is the change that leaves a joint configuration. */
struct change {
	uint8_t role[NODES_MAX + 1]; /* [id]: an enum role */
	uint8_t transition;          /* an enum raft_conf_change_transition */
};

static inline unsigned members_all(struct members m)
{
	return m.voters | m.outgoing | m.learners;
}

bool members_equal(struct members a, struct members b);
bool members_is_quorum(struct members m, unsigned nodes);

/* These return the members after an entry or a change. An invalid change has no effect. */
struct members members_after(struct members old, const struct raft_entry *e);
struct members members_after_change(struct members old, const struct raft_conf_change_v2 *cc);

unsigned members_set_of(const struct raft_ids *ids);
struct members members_of(const struct raft_conf_state *cs);
struct raft_conf_state members_conf_state(struct members m);

#endif
