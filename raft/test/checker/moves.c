/* SPDX-License-Identifier: Apache-2.0 */
/* All that the network, the machines, the clients and an operator can do to a cluster. */
#include "raft/test/checker/checker.h"

static bool move_event(struct move move)
{
	struct event *e = events_first(move.from, move.id);

	if (!e)
		return false;
	if (move.kind == MOVE_DELIVER) {
		events_deliver(e);
		return true;
	}
	if (!is_link(move.from)) /* local work keeps its order */
		return false;
	if (move.kind != MOVE_DROP) {
		struct raft_message copy = raft_message_copy(&e->m);

		events_push(move.from, move.id, &copy);
	}
	if (move.kind == MOVE_DUPLICATE)
		events_deliver(e);
	else
		events_drop(e);
	return true;
}

/* time_out is a shortcut for many ticks. With leases, no clock may run ahead like this, and the
 * library itself must refuse to forget a leader or to campaign. */
static bool time_out(unsigned id)
{
	if (is_leader(id) && setup.lease_reads)
		return false;
	if (is_leader(id)) {
		/* The first check forgets who was active, and the second finds no quorum. */
		raft_step(raft_of(id), &(struct raft_message){.type = MSG_CHECK_QUORUM});
		raft_step(raft_of(id), &(struct raft_message){.type = MSG_CHECK_QUORUM});
	} else {
		node_for_each(other)
			raft_rawnode_forget_leader(state.node[other].rn);
		raft_rawnode_campaign(state.node[id].rn);
	}
	app_poll(id);
	return true;
}

static bool challenge_lease(unsigned leader)
{
	unsigned ticks = setup.nodes * (unsigned)setup_election_tick();

	if (!safety_holds_lease(leader))
		return false;
	state.partition = BIT(leader);
	for (unsigned tick = 0; tick < ticks && safety_holds_lease(leader); tick++) {
		unsigned id = events_tick();

		if (!is_stopped(id))
			time_out(id);
		events_settle();
	}
	return true;
}

static unsigned nodes_with(struct change change, enum role role)
{
	unsigned nodes = 0;

	node_for_each(id)
		if (change.role[id] == role)
			nodes |= BIT(id);
	return nodes;
}

static bool change_members(unsigned id, struct change change)
{
	unsigned added = nodes_with(change, ROLE_VOTER) | nodes_with(change, ROLE_LEARNER);
	/* A forwarded change can arrive after a later removal. */
	bool may_add_removed = (added & state.leaving) || !is_leader(id);

	if (setup.stops_removed && may_add_removed)
		return false;
	if (!app_propose_change(id, change))
		return false;
	state.leaving |= nodes_with(change, ROLE_NONE);
	return true;
}

static bool move_node(struct move move)
{
	unsigned id = move.id;

	switch (move.kind) {
	case MOVE_STALL:
		state.stalled[id] ^= BIT(move.from);
		return true;
	case MOVE_RESTART:
		app_restart(id);
		return true;
	case MOVE_TEAR:
		if (!app_tear_write(id, move.lost_entries))
			return false;
		app_restart(id);
		return true;
	case MOVE_TIME_OUT:
		return time_out(id);
	case MOVE_TICK:
		while (events_tick() != id)
			continue;
		return true;
	case MOVE_WRITE:
		return app_write(id);
	case MOVE_READ:
		app_read(id);
		return true;
	case MOVE_COMPACT:
		return app_compact(id);
	case MOVE_TRANSFER:
		raft_rawnode_transfer_leader(state.node[id].rn, id);
		app_poll(id);
		return true;
	case MOVE_PARTITION:
		state.partition ^= BIT(id);
		return true;
	case MOVE_CHALLENGE_LEASE:
		return challenge_lease(id);
	default:
		return change_members(id, move.change);
	}
}

/* wait_for_timeout ends early if a stale leader appears, so that run_probe() can ask it. */
static void wait_for_timeout(void)
{
	unsigned ticks = 2 * setup.nodes * (unsigned)setup_election_tick();

	for (unsigned tick = 0; tick < ticks; tick++) {
		events_tick();
		events_settle();
		node_for_each(id)
			if (safety_is_stale_leader(id))
				return;
	}
}

bool move_make(struct move move)
{
	if (move.kind < MOVE_STALL)
		return move_event(move);
	switch (move.kind) {
	case MOVE_WAIT:
		wait_for_timeout();
		return true;
	case MOVE_HEAL:
		state.partition = 0;
		return true;
	case MOVE_SETTLE:
		events_settle();
		return true;
	case MOVE_RECOVER:
		if (move.id && !progress_can_spare(move.id))
			return false;
		progress_check(move.id);
		return true;
	default:
		return !is_stopped(move.id) && move_node(move);
	}
}
