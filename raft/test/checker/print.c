/* SPDX-License-Identifier: Apache-2.0 */
/* A run as text. */
#include "raft/test/checker/checker.h"

#include <stdio.h>

static void print_set(const char *name, unsigned set)
{
	bool is_first = true;

	node_for_each(id) {
		if (!(set & BIT(id)))
			continue;
		if (is_first)
			printf(", %s", name);
		printf(" %u", id);
		is_first = false;
	}
}

static void print_flag(const char *name, bool is_set)
{
	if (is_set)
		printf(", %s", name);
}

void print_setup(void)
{
	static const char *const begins[] = {
		[BEGIN_BOOTSTRAP] = "a bootstrap",
		[BEGIN_SNAPSHOT_1] = "a snapshot at index 1",
		[BEGIN_SNAPSHOT_2] = "a snapshot at index 2",
		[BEGIN_BACKUP] = "a snapshot of term 3",
		[BEGIN_SNAPSHOT_0] = "a snapshot at index 0",
		[BEGIN_SNAPSHOT_0_ON_ALL] = "a snapshot at index 0 on all nodes",
	};
	static const char *const ios[] = {
		[IO_SYNC] = "Synchronous writes",
		[IO_LATE_ADVANCE] = "Steps between Ready and Advance",
		[IO_ASYNC] = "Asynchronous writes",
	};
	static const char *const restarts[] = {
		[RESTART_FROM_SNAPSHOT] = "their snapshots",
		[RESTART_FROM_APPLIED] = "applied",
		[RESTART_OWN_STORAGE] = "applied, with a storage of their own",
	};

	printf("  %u of %u nodes begin as voters, by %s. Nodes restart from %s.\n", setup.voters,
		setup.nodes, begins[setup.begin], restarts[setup.restart]);
	printf("  %s", ios[setup.io]);
	print_flag("pre_vote", setup.pre_vote);
	print_flag("check_quorum", setup.check_quorum);
	print_flag("step_down_on_removal", setup.step_down_on_removal);
	print_flag("leases", setup.lease_reads);
	print_flag("single entries", setup.single_entries);
	print_flag("nodes compact at once", setup.compacts_at_once);
	print_flag("removed nodes stop", setup.stops_removed);
	print_set("commit in votes on", setup.commit_in_votes);
	print_set("fast clocks on", setup.fast_clocks);
	printf(".\n");
}

static void print_channel(unsigned from)
{
	if (is_link(from))
		printf(" the link from %u", from);
	else
		printf(" its %s", from == FROM_DISK ? "disk" : "applying");
}

static void print_event(const struct event *e)
{
	const struct raft_message *m = &e->m;

	if (!is_link(e->from)) {
		printf(" its next %s", e->from == FROM_DISK ? "write" : "entries to apply");
		return;
	}
	printf(" %s from %u: term %llu, index %llu, %u entries, commit %llu",
		raft_message_type_name(m->type), e->from, m->term, m->index, m->entries.len,
		m->commit);
	print_flag("rejected", m->reject);
}

static void print_change(struct change change)
{
	static const char *const roles[] = {
		[ROLE_VOTER] = "voter",
		[ROLE_LEARNER] = "learner",
		[ROLE_NONE] = "remove",
	};

	node_for_each(id)
		if (change.role[id] != ROLE_UNCHANGED)
			printf(", %s %u", roles[change.role[id]], id);
	print_flag("joint", change.transition != RAFT_CONF_CHANGE_TRANSITION_AUTO);
	print_flag("explicit", change.transition == RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT);
}

static const char *verb_of(struct move move)
{
	static const char *const verbs[] = {
		[MOVE_DELIVER] = "handles",
		[MOVE_DROP] = "loses",
		[MOVE_REORDER] = "postpones",
		[MOVE_DUPLICATE] = "handles, now and later again,",
		[MOVE_STALL] = "stalls",
		[MOVE_RESTART] = "restarts",
		[MOVE_TEAR] = "restarts in a write, and loses its hard state",
		[MOVE_TIME_OUT] = "times out",
		[MOVE_TICK] = "ticks, after the nodes whose ticks are due earlier",
		[MOVE_WRITE] = "proposes a write",
		[MOVE_READ] = "reads",
		[MOVE_COMPACT] = "compacts",
		[MOVE_TRANSFER] = "asks for the leadership",
		[MOVE_PARTITION] = "moves to the other side of a partition",
		[MOVE_CHALLENGE_LEASE] = "is cut off, and the others campaign until its lease ends",
		[MOVE_CHANGE] = "proposes a change",
		[MOVE_WAIT] = "up to two election timeouts pass",
		[MOVE_HEAL] = "the partition ends",
		[MOVE_SETTLE] = "all nodes handle their messages and work",
		[MOVE_RECOVER] = "all messages are lost, and then all faults end",
	};

	if (move.kind == MOVE_STALL && state.stalled[move.id] & BIT(move.from))
		return "resumes";
	return verbs[move.kind];
}

void print_move(struct move move)
{
	const struct event *e = events_first(move.from, move.id);

	printf("    ");
	if (move.kind < MOVE_WAIT)
		printf("%u ", move.id);
	printf("%s", verb_of(move));
	if (move.kind < MOVE_STALL && e)
		print_event(e);
	if (move.kind == MOVE_STALL)
		print_channel(move.from);
	if (move.kind == MOVE_TEAR)
		printf(" and %u entries", move.lost_entries);
	if (move.kind == MOVE_CHANGE)
		print_change(move.change);
	if (move.kind == MOVE_RECOVER && move.id)
		printf(", but %u is down", move.id);
	printf("\n");
}

void print_nodes(void)
{
	node_for_each(id) {
		if (!state.node[id].rn) /* its start has failed */
			continue;
		struct raft *r = raft_of(id);
		printf("  node %u: %s, term %llu, last %llu, commit %llu, applied %llu, %s\n", id,
			is_stopped(id) ? "down" : raft_state_name(r->state), r->term,
			last_index_of(id), r->raft_log.committed, state.node[id].applied,
			raft_text_config(r));
	}
}
