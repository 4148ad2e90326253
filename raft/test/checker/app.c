/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An application that does what raft.h demands, and no more. It calls only public functions of a
 * node. The numbers of its duties are those of Documentation/libraft.md.
 */
#include "raft/raftpb/raftpb.h"
#include "raft/test/checker/checker.h"

/* ---- Saving ---------------------------------------------------------------- */

struct write {
	struct raft_snapshot *snapshot;
	const struct raft_entry *entries;
	size_t entries_len;
	struct raft_hard_state hard_state;
	bool sync;
};

static struct write write_of_ready(const struct raft_ready *rd)
{
	return (struct write){
		.snapshot = rd->snapshot,
		.entries = rd->entries,
		.entries_len = rd->entries_len,
		.hard_state = rd->hard_state,
		.sync = rd->must_sync,
	};
}

static struct write write_of_message(const struct raft_message *m)
{
	return (struct write){
		.snapshot = m->snapshot,
		.entries = m->entries.v,
		.entries_len = m->entries.len,
		.hard_state = {.term = m->term, .vote = m->vote, .commit = m->commit},
		.sync = m->responses.len > 0,
	};
}

static void load_snapshot(struct node *n)
{
	const struct raft_snapshot_metadata *metadata = &n->disk.cached->snapshot->metadata;

	n->applied = metadata->index;
	n->members = members_of(&metadata->conf_state);
}

static void save(unsigned id, struct write w)
{
	struct node *n = &state.node[id];

	if (w.snapshot && raft_disk_install(&n->disk, w.snapshot))
		load_snapshot(n);
	raft_disk_save(&n->disk, w.hard_state, w.entries, w.entries_len, w.sync);
	safety_check_saved(id, w.entries, w.entries_len);
}

bool app_compact(unsigned id)
{
	struct node *n = &state.node[id];

	if (n->applied <= n->disk.cached->snapshot->metadata.index)
		return false;
	if (n->applied > raft_rawnode_basic_status(n->rn).applied)
		return false;
	struct raft_conf_state cs = members_conf_state(n->members);
	raft_disk_snapshot(&n->disk, n->applied, &cs, NULL);
	raft_disk_compact(&n->disk, n->applied);
	return true;
}

/* ---- Applying -------------------------------------------------------------- */

/* Duty 13. */
static void sync_commit(unsigned id, raft_index index)
{
	struct raft_disk *disk = &state.node[id].disk;

	while (disk->cached->hard_state.commit < index) {
		struct event *write = events_first(FROM_DISK, id);

		if (!write)
			run_fail(
				"node %u must apply a change whose commit is in no hard state", id);
		events_deliver(write);
	}
	raft_disk_sync(disk);
}

/* Duty 14. */
static void stop_removed(unsigned id, raft_index index)
{
	struct members before = state.log[index - 1].members;
	struct members after = state.log[index].members;

	if (after.voters & BIT(id))
		state.stopped |= members_all(before) & ~members_all(after);
}

static void apply_change(unsigned id, const struct raft_entry *e)
{
	struct node *n = &state.node[id];
	struct raft_conf_change_v2 cc;
	struct raft_conf_state cs;

	if (raftpb_entry_conf_change_decode(e, &cc) != RAFT_OK)
		run_fail("node %u cannot decode a committed change", id);
	raft_rawnode_apply_conf_change(n->rn, &cc, &cs);
	raftpb_conf_change_v2_free(&cc);
	n->members = members_of(&cs);
	safety_check_commit(id);
	if (setup.stops_removed)
		stop_removed(id, e->index);
}

static void apply(unsigned id, const struct raft_entry *ents, size_t len)
{
	struct node *n = &state.node[id];

	for (const struct raft_entry *e = ents; len > 0; e++, len--) {
		bool is_change = e->type != RAFT_ENTRY_NORMAL;

		if (is_change && setup.stops_removed)
			sync_commit(id, e->index);
		if (e->index <= n->applied) /* an installed snapshot has it */
			continue;
		raft_safety_check_applied(state.safety, id, e);
		n->applied = e->index;
		state.applied = RAFT_MAX(state.applied, e->index);
		if (is_change)
			apply_change(id, e);
	}
}

/* ---- Ready ----------------------------------------------------------------- */

static void send(unsigned id, struct raft_message *m)
{
	safety_check_sent(id, m);
	events_push(id, (unsigned)m->to, m);
}

static const struct raft_ready *take_ready(unsigned id)
{
	const struct raft_ready *rd = raft_rawnode_ready(state.node[id].rn);

	for (size_t i = 0; i < rd->read_states_len; i++) {
		safety_check_read(id, rd->read_states[i].index);
		state.node[id].is_reading = false;
	}
	return rd;
}

static void apply_and_advance(unsigned id)
{
	struct node *n = &state.node[id];

	apply(id, n->ready->committed_entries, n->ready->committed_entries_len);
	n->ready = NULL;
	raft_rawnode_advance(n->rn);
}

static void handle_ready(unsigned id)
{
	const struct raft_ready *rd = take_ready(id);

	save(id, write_of_ready(rd));
	for (size_t i = 0; i < rd->messages_len; i++)
		send(id, &rd->messages[i]);
	state.node[id].ready = rd;
	if (setup.io == IO_LATE_ADVANCE)
		events_push(FROM_APPLY, id, &(struct raft_message){0});
	else
		apply_and_advance(id);
}

/* Duty 12. */
static void send_after_writes(unsigned id, struct raft_message *m)
{
	struct event *write = events_last(FROM_DISK, id);

	if (write)
		raft_messages_push(&write->m.responses, m);
	else
		send(id, m);
}

static void handle_async_ready(unsigned id)
{
	const struct raft_ready *rd = take_ready(id);

	for (size_t i = 0; i < rd->messages_len; i++) {
		struct raft_message *m = &rd->messages[i];

		if (m->to == RAFT_LOCAL_APPEND_THREAD)
			events_push(FROM_DISK, id, m);
		else if (m->to == RAFT_LOCAL_APPLY_THREAD)
			events_push(FROM_APPLY, id, m);
		else if (m->type != MSG_VOTE)
			send(id, m);
	}
	for (size_t i = 0; i < rd->messages_len; i++)
		if (rd->messages[i].type == MSG_VOTE)
			send_after_writes(id, &rd->messages[i]);
}

static void handle_storage_message(unsigned id, struct raft_message *m)
{
	if (m->type == MSG_STORAGE_APPEND)
		save(id, write_of_message(m));
	else
		apply(id, m->entries.v, m->entries.len);
	for (uint32_t i = 0; i < m->responses.len; i++) {
		struct raft_message *response = &m->responses.v[i];

		if (response->to != id) {
			send(id, response);
			continue;
		}
		raft_rawnode_step(state.node[id].rn, response);
		safety_check_commit(id);
	}
}

void app_poll(unsigned id)
{
	struct node *n = &state.node[id];

	safety_check_node(id);
	if (setup.io == IO_ASYNC) {
		while (raft_rawnode_has_ready(n->rn))
			handle_async_ready(id);
		return;
	}
	if (!n->ready && raft_rawnode_has_ready(n->rn) && !events_first(FROM_DISK, id))
		events_push(FROM_DISK, id, &(struct raft_message){0});
}

void app_handle(unsigned from, unsigned id, struct raft_message *m)
{
	if (is_link(from))
		raft_rawnode_step(state.node[id].rn, m);
	else if (setup.io == IO_ASYNC)
		handle_storage_message(id, m);
	else if (from == FROM_DISK)
		handle_ready(id);
	else
		apply_and_advance(id);
	app_poll(id);
	if (setup.compacts_at_once)
		app_compact(id);
}

/* ---- Starts and crashes ---------------------------------------------------- */

static enum raft_error own_initial_state(
	struct raft_storage *storage, struct raft_hard_state *hs, struct raft_conf_state *cs)
{
	const struct node *n = (struct node *)storage;

	*hs = n->disk.cached->hard_state;
	*cs = members_conf_state(n->members);
	return RAFT_OK;
}

static void keep_snapshot(struct raft_disk *disk)
{
	(void)disk;
}

static struct raft_storage *storage_of(struct node *n)
{
	static struct raft_storage_ops own_ops;

	if (setup.restart != RESTART_OWN_STORAGE)
		return raft_memory_storage_base(n->disk.cached);
	own_ops = *n->disk.storage.ops;
	own_ops.initial_state = own_initial_state;
	n->disk.storage.ops = &own_ops;
	return &n->disk.storage;
}

/* Duty 1. */
static void bootstrap(unsigned id)
{
	struct node *n = &state.node[id];
	struct raft_peer peers[NODES_MAX] = {0};

	if (id > setup.voters || !raft_hard_state_empty(n->disk.cached->hard_state))
		return;
	if (!raft_snapshot_empty(n->disk.cached->snapshot))
		return;
	for (unsigned i = 0; i < setup.voters; i++)
		peers[i].id = i + 1;
	enum raft_error err = raft_rawnode_bootstrap(n->rn, peers, setup.voters);
	if (err)
		run_fail("node %u cannot bootstrap: %s", id, raft_strerror(err));
}

static void start(unsigned id)
{
	struct node *n = &state.node[id];
	struct raft_config config = {
		.id = id,
		.election_tick = setup_election_tick(),
		.heartbeat_tick = 1,
		.storage = storage_of(n),
		.applied = n->applied,
		.async_storage_writes = setup.io == IO_ASYNC,
		.max_size_per_msg = setup.single_entries ? 0 : 1 << 20,
		.max_inflight_msgs = 8,
		.check_quorum = setup.check_quorum,
		.pre_vote = setup.pre_vote,
		.read_only_option =
			setup.lease_reads ? RAFT_READ_ONLY_LEASE_BASED : RAFT_READ_ONLY_SAFE,
		.step_down_on_removal = setup.step_down_on_removal,
		.seed = 1,
	};

	enum raft_error err = raft_rawnode_new(&config, &n->rn);
	if (err)
		run_fail("node %u cannot start: %s", id, raft_strerror(err));
	if (setup.commit_in_votes & BIT(id))
		raft_rawnode_enable_commit_in_votes(n->rn);
	if (setup.begin == BEGIN_BOOTSTRAP)
		bootstrap(id);
	app_poll(id);
}

static bool begins_with_snapshot(unsigned id)
{
	if (setup.begin == BEGIN_BOOTSTRAP)
		return false;
	return id <= setup.voters || setup.begin == BEGIN_SNAPSHOT_0_ON_ALL;
}

void app_begin(void)
{
	static const struct entry_id starts[BEGINS] = {
		[BEGIN_SNAPSHOT_1] = {.term = 1, .index = 1},
		[BEGIN_SNAPSHOT_2] = {.term = 1, .index = 2},
		[BEGIN_BACKUP] = {.term = 3, .index = 4},
	};
	struct members first = {.voters = BIT(setup.voters + 1) - BIT(1)};
	raft_index index = starts[setup.begin].index;
	uint16_t term = (uint16_t)starts[setup.begin].term;
	struct raft_snapshot_metadata metadata = {
		.conf_state = members_conf_state(first),
		.index = index,
		.term = term,
	};

	state_clear();
	state.safety = raft_safety_new();
	state.committed = index;
	if (setup.begin != BEGIN_BOOTSTRAP)
		state.log[index] = (struct committed_entry){.term = term, .members = first};

	struct raft_snapshot *snapshot = raft_snapshot_new(&metadata, NULL);
	node_for_each(id) {
		raft_disk_init(&state.node[id].disk, keep_snapshot);
		if (begins_with_snapshot(id))
			save(id, (struct write){.snapshot = snapshot});
		start(id);
	}
	raft_snapshot_unref(snapshot);
}

static void drop_work(unsigned from, unsigned id)
{
	while (events_first(from, id))
		events_drop(events_first(from, id));
}

void app_restart(unsigned id)
{
	struct node *n = &state.node[id];

	drop_work(FROM_DISK, id);
	drop_work(FROM_APPLY, id);
	raft_rawnode_free(n->rn);
	raft_disk_crash(&n->disk);
	*n = (struct node){
		.disk = n->disk,
		.applied = n->applied,
		.members = n->members,
		.next_tick_time = n->next_tick_time,
	};
	if (setup.restart == RESTART_FROM_SNAPSHOT)
		load_snapshot(n);
	start(id);
}

/* next_write peeks into the node, because raft_rawnode_ready() would change it. */
static struct write next_write(const struct event *e)
{
	const struct raft_log *log = &raft_of(e->to)->raft_log;
	struct write w = {.snapshot = raft_log_next_unstable_snapshot(log)};

	if (setup.io == IO_ASYNC)
		return write_of_message(&e->m);
	w.entries_len = raft_log_next_unstable_ents(log, &w.entries);
	return w;
}

bool app_tear_write(unsigned id, unsigned lost_entries)
{
	const struct event *e = events_first(FROM_DISK, id);

	if (!e)
		return false;
	struct write w = next_write(e);
	if (lost_entries > w.entries_len)
		return false;
	w.entries_len -= lost_entries;
	if (w.entries_len == 0 && !w.snapshot)
		return false;
	w.hard_state = (struct raft_hard_state){0};
	w.sync = true;
	save(id, w);
	return true;
}

/* ---- Requests -------------------------------------------------------------- */

bool app_write(unsigned id)
{
	uint32_t number = state.writes + 1;

	if (raft_rawnode_propose(state.node[id].rn, &number, sizeof(number)) != RAFT_OK)
		return false;
	state.writes = number;
	app_poll(id);
	return true;
}

/* All reads have the same context, so each one cancels the one before. */
void app_read(unsigned id)
{
	struct node *n = &state.node[id];

	n->is_reading = true;
	n->read_floor = state.applied;
	raft_rawnode_read_index(n->rn, "r", 1);
	app_poll(id);
}

bool app_propose_change(unsigned id, struct change change)
{
	static const enum raft_conf_change_type types[] = {
		[ROLE_VOTER] = RAFT_CONF_CHANGE_ADD_NODE,
		[ROLE_LEARNER] = RAFT_CONF_CHANGE_ADD_LEARNER_NODE,
		[ROLE_NONE] = RAFT_CONF_CHANGE_REMOVE_NODE,
	};
	struct raft_conf_change_single singles[NODES_MAX];
	struct raft_conf_change_v2 cc = {.transition = change.transition, .changes = singles};

	node_for_each(other) {
		enum role role = change.role[other];

		if (role == ROLE_UNCHANGED)
			continue;
		singles[cc.changes_len] = (struct raft_conf_change_single){types[role], other};
		cc.changes_len++;
	}
	enum raft_error err = raft_rawnode_propose_conf_change_v2(state.node[id].rn, &cc);
	if (err == RAFT_ERR_CONF_CHANGE_INVALID)
		progress_check_refusal(id, &cc);
	if (err)
		return false;
	app_poll(id);
	return true;
}
