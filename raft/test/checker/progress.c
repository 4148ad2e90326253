/* SPDX-License-Identifier: Apache-2.0 */
/* The promise: writes and reads resume while majorities of the old and the new members run. */
#include "raft/test/checker/checker.h"

/* Timeouts of few ticks split the votes often. */
enum { RECOVERY_ELECTIONS_MAX = 100 };

void progress_check_refusal(unsigned id, const struct raft_conf_change_v2 *cc)
{
	struct members members = members_in_force(id);

	if (!members_equal(members, members_after_change(members, cc)))
		run_fail("node %u refuses a valid change", id);
}

static struct members present_members(void)
{
	return state.log[state.committed].members;
}

static bool is_running_member(unsigned id)
{
	return !is_stopped(id) && members_all(present_members()) & BIT(id);
}

static bool all_have_applied(raft_index index)
{
	node_for_each(id)
		if (is_running_member(id) && state.node[id].applied < index)
			return false;
	return true;
}

/* The members before the last change count until all present members have applied it. */
static struct members old_members(void)
{
	raft_index change = state.committed;

	while (change > 0 && members_equal(state.log[change - 1].members, present_members()))
		change--;
	if (all_have_applied(change))
		return present_members();
	return state.log[change - 1].members;
}

/* The new members are those after each change that may still be committed. */
static bool has_majorities(unsigned running)
{
	if (!members_is_quorum(old_members(), running))
		return false;
	if (!members_is_quorum(present_members(), running))
		return false;
	node_for_each(id) {
		struct members next = present_members();

		for (raft_index i = state.committed + 1; i <= last_index_of(id); i++) {
			next = members_after(next, entry_of(id, i));
			if (!members_is_quorum(next, running))
				return false;
		}
	}
	return true;
}

/* A forwarded change may wait in a node, and is in no log yet. */
static bool is_forwarding(unsigned id)
{
	const struct raft_messages *outbox = &raft_of(id)->msgs;

	for (uint32_t i = 0; i < outbox->len; i++)
		if (outbox->v[i].type == MSG_PROP)
			return true;
	return false;
}

bool progress_can_spare(unsigned id)
{
	struct members old = old_members();
	unsigned voters = old.voters | old.outgoing | present_members().voters;
	unsigned running = ~state.stopped & ~BIT(id);

	if (is_stopped(id) || !(voters & BIT(id)))
		return false;
	node_for_each(other)
		if (is_forwarding(other))
			return false;
	return has_majorities(running);
}

static void end_faults(void)
{
	struct event *next;

	memset(state.stalled, 0, sizeof(state.stalled));
	state.partition = 0;
	for (struct event *e = state.events; e; e = next) {
		next = e->next;
		if (is_link(e->from))
			events_drop(e);
	}
}

static bool has_leader(void)
{
	node_for_each(id)
		if (!is_stopped(id) && is_leader(id))
			return true;
	return false;
}

static bool all_can_read(void)
{
	node_for_each(id)
		if (is_running_member(id))
			app_read(id);
	events_settle();
	node_for_each(id)
		if (is_running_member(id) && state.node[id].is_reading)
			return false;
	return true;
}

/* Returns: NULL if the cluster has recovered, with a write after the number old_writes. */
static const char *find_obstacle(uint32_t old_writes)
{
	if (!has_leader())
		return "no leader is elected";
	if (state.committed_write <= old_writes)
		return "no write is committed";
	if (!all_have_applied(state.committed))
		return "a member stays behind";
	if (present_members().auto_leave)
		return "the configuration stays joint";
	if (!all_can_read())
		return "a member cannot read";
	return NULL;
}

void progress_check(unsigned down)
{
	unsigned election_ticks = setup.nodes * (unsigned)setup_election_tick();
	uint32_t old_writes = state.writes;
	raft_term written_term = 0;
	const char *obstacle = "";

	counts.recoveries++;
	if (down)
		state.stopped |= BIT(down);
	end_faults();
	for (unsigned tick = 0; tick < RECOVERY_ELECTIONS_MAX * election_ticks; tick++) {
		unsigned id = events_tick();

		if (is_stopped(id))
			continue;
		bool is_new_leader = is_leader(id) && raft_of(id)->term > written_term;
		if (is_new_leader && app_write(id))
			written_term = raft_of(id)->term;
		/* Duty 1: only a snapshot tells an empty node these first members. */
		if (setup.begin == BEGIN_SNAPSHOT_0 && tick > election_ticks)
			app_compact(id);
		events_settle();
		obstacle = find_obstacle(old_writes);
		if (!obstacle)
			return;
	}
	run_fail("%s, with %s", obstacle, down ? "a minority down" : "all members up");
}
