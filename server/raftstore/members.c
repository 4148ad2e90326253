/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/members.h"

#include <assert.h>
#include <string.h>

struct members members_first(size_t n)
{
	struct members m = {.n = n};

	assert(n > 0 && n <= NODES_MAX);
	for (size_t i = 0; i < n; i++)
		m.voters[i] = i + 1;
	return m;
}

struct members members_of_range(const Raftstore__Range *range)
{
	struct members m = {.n = range->n_members, .learner = range->learner};

	assert(m.n <= VOTERS_MAX);
	for (size_t i = 0; i < m.n; i++)
		m.voters[i] = range->members[i];
	return m;
}

struct members members_of_raft(const struct raft_conf_state *cs)
{
	struct members m = {.n = cs->voters.len};

	/* A range changes one member at a time. */
	assert(m.n <= VOTERS_MAX && cs->learners.len <= 1 && cs->voters_outgoing.len == 0);
	for (size_t i = 0; i < m.n; i++)
		m.voters[i] = cs->voters.id[i];
	m.learner = cs->learners.len ? cs->learners.id[0] : RAFT_NONE;
	return m;
}

void members_to_raft(const struct members *m, struct raft_conf_state *cs)
{
	assert(m->n <= VOTERS_MAX);
	*cs = (struct raft_conf_state){0};
	for (size_t i = 0; i < m->n; i++)
		cs->voters.id[cs->voters.len++] = m->voters[i];
	if (m->learner)
		cs->learners.id[cs->learners.len++] = m->learner;
}

bool members_has(const struct members *m, raft_id node)
{
	assert(node != RAFT_NONE); /* it would equal a missing learner */
	for (size_t i = 0; i < m->n; i++)
		if (m->voters[i] == node)
			return true;
	return m->learner == node;
}

bool members_are(const struct members *m, const uint64_t *voters, size_t n)
{
	return n == m->n && memcmp(voters, m->voters, n * sizeof *voters) == 0;
}

bool members_equal(const struct members *a, const struct members *b)
{
	return members_are(a, b->voters, b->n) && a->learner == b->learner;
}
