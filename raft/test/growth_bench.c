/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How the cost of each queue of libraft grows with its length.
 *
 *	raft_growth [WORD]	runs the jobs whose names contain WORD, or all
 *
 * Each job prints a line with tabs: its name, n, and the seconds of processor time at n and at
 * 10 n. A job checks that its work was done. `make bench-growth` shows the lines in its table.
 */
#include "raft/extra/multi.h"
#include "raft/raft_internal.h"
#include "raft/simulation/cluster.h"
#include "raft/simulation/event_queue.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { ROUNDS = 7 };
enum { LEADER = 1, FOLLOWER = 2 };

struct job {
	const char *name;
	void (*run)(const struct job *job, unsigned n);
	unsigned n;
	raft_id at; /* the node that gets the requests */
	bool lease;
};

/* The nodes put one entry into each message and each Ready, so the queues shrink in small steps. */
static struct raft_config config_of(const struct job *job)
{
	return (struct raft_config){
		.election_tick = 10,
		.heartbeat_tick = 1,
		.max_inflight_msgs = 256,
		.check_quorum = true,
		.pre_vote = true,
		.read_only_option = job->lease ? RAFT_READ_ONLY_LEASE_BASED : RAFT_READ_ONLY_SAFE,
		.seed = 1,
	};
}

static void request_reads(struct raft_rawnode *rn, unsigned n)
{
	for (uint64_t id = 0; id < n; id++)
		raft_rawnode_read_index(rn, &id, sizeof(id));
}

static void propose(struct raft_rawnode *rn, unsigned n)
{
	for (unsigned i = 0; i < n; i++)
		raft_rawnode_propose(rn, "x", 1);
}

/* ---- Three simulated nodes, which run extra/app.c ----------------------- */

struct counts {
	unsigned writes, reads;
};

static void count_write(void *state, const struct raft_entry *e)
{
	struct counts *counts = state;

	(void)e;
	counts->writes++;
}

static void count_read(void *state, const struct raft_context *request)
{
	struct counts *counts = state;

	(void)request;
	counts->reads++;
}

static struct raft_cluster *new_cluster(const struct job *job)
{
	static const struct raft_machine machine = {
		.size = sizeof(struct counts), .apply = count_write, .read = count_read};
	static struct raft_config config;
	struct raft_cluster_options options = {.nodes = 3, .machine = &machine, .config = &config};

	config = config_of(job);
	struct raft_cluster *c = raft_cluster_new(&options);
	raft_rawnode_campaign(raft_cluster_rawnode(c, LEADER));
	raft_cluster_tick(c, 1);
	return c;
}

static void finish_cluster(struct raft_cluster *c, raft_id id, struct counts expected)
{
	const struct counts *counts = raft_cluster_state(c, id);

	raft_cluster_tick(c, 3);
	assert(counts->writes == expected.writes);
	assert(counts->reads == expected.reads);
	raft_cluster_free(c);
}

static void reads(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);

	request_reads(raft_cluster_rawnode(c, job->at), n);
	finish_cluster(c, job->at, (struct counts){.reads = n});
}

static void repeated_reads(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);

	request_reads(raft_cluster_rawnode(c, job->at), n);
	request_reads(raft_cluster_rawnode(c, job->at), n);
	finish_cluster(c, job->at, (struct counts){.reads = n});
}

/* The node gets reads before and after it notices that it is cut off. */
static void lost_reads(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);

	raft_cluster_cut(c, job->at, RAFT_NONE, true);
	raft_cluster_cut(c, RAFT_NONE, job->at, true);
	request_reads(raft_cluster_rawnode(c, job->at), n);
	raft_cluster_tick(c, 20);
	request_reads(raft_cluster_rawnode(c, job->at), n);
	finish_cluster(c, job->at, (struct counts){0});
}

static void proposals(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);

	propose(raft_cluster_rawnode(c, job->at), n);
	finish_cluster(c, job->at, (struct counts){.writes = n});
}

static struct raft_cluster *cluster_with_follower_behind(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);

	raft_cluster_cut(c, LEADER, FOLLOWER, true);
	propose(raft_cluster_rawnode(c, LEADER), n);
	raft_cluster_tick(c, 0);
	raft_cluster_cut(c, LEADER, FOLLOWER, false);
	return c;
}

static void catch_up(const struct job *job, unsigned n)
{
	struct raft_cluster *c = cluster_with_follower_behind(job, n);

	finish_cluster(c, FOLLOWER, (struct counts){.writes = n});
}

static void reads_behind(const struct job *job, unsigned n)
{
	struct raft_cluster *c = cluster_with_follower_behind(job, n);

	request_reads(raft_cluster_rawnode(c, FOLLOWER), n);
	finish_cluster(c, FOLLOWER, (struct counts){.writes = n, .reads = n});
}

/* The leader is as after an election: its log may have a change of members, and is not applied. */
static void reads_before_apply(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);
	struct raft_rawnode *rn = raft_cluster_rawnode(c, LEADER);
	struct raft *r = rn->raft;

	propose(rn, n);
	r->pending_conf_index = raft_log_last_index(&r->raft_log);
	raft_log_commit_to(&r->raft_log, r->pending_conf_index);
	request_reads(rn, n);
	assert(r->read_states_len == n);
	raft_cluster_free(c);
}

static void terms(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);
	struct raft_rawnode *rn = raft_cluster_rawnode(c, LEADER);

	for (unsigned i = 0; i < n; i++) {
		raft_id leader = raft_cluster_leader(c);

		raft_rawnode_transfer_leader(raft_cluster_rawnode(c, leader), leader % 3 + 1);
		raft_cluster_tick(c, 0);
	}
	assert(rn->raft->term > n);
	raft_cluster_free(c);
}

/* ---- Groups of extra/multi.c, with one voter each ----------------------- */

struct group {
	struct raft_group base; /* must be first */
	struct raft_memory_storage *storage;
	struct counts counts;
};

static struct group *group_of(struct raft_app *a)
{
	return (struct group *)a;
}

static void group_save(struct raft_app *a, struct raft_hard_state hs, const struct raft_entry *ents,
	size_t len, bool sync)
{
	(void)hs;
	(void)sync;
	raft_memory_storage_append(group_of(a)->storage, ents, len);
}

static void group_apply(struct raft_app *a, const struct raft_entry *e)
{
	if (e->type == RAFT_ENTRY_NORMAL && e->len > 0)
		count_write(&group_of(a)->counts, e);
}

static void group_read(struct raft_app *a, const struct raft_read_state *rs)
{
	count_read(&group_of(a)->counts, &rs->request_ctx);
}

static void sync_nothing(struct raft_multi *m)
{
	(void)m;
}

static void post_nothing(struct raft_multi *m, raft_id to, struct raft_envelope *v, size_t len)
{
	(void)m;
	(void)v;
	raft_panicf(NULL, "the only voter sends %zu messages to %llu", len, to);
}

static bool owes_nothing(struct raft_group *g)
{
	(void)g;
	return false;
}

static void start_group(const struct job *job, struct raft_multi *m, struct group *g)
{
	static const struct raft_app_ops ops = {.save = group_save,
		.send = raft_multi_send,
		.apply = group_apply,
		.change = group_apply,
		.read = group_read};
	struct raft_config config = config_of(job);

	g->storage = raft_memory_storage_new();
	g->base.app.ops = &ops;
	config.id = m->self;
	config.storage = raft_memory_storage_base(g->storage);
	raft_rawnode_new(&config, &g->base.app.rn);
	raft_rawnode_bootstrap(g->base.app.rn, &(struct raft_peer){.id = m->self}, 1);
	raft_multi_add(m, &g->base);
	raft_multi_start(&g->base);
}

static void run_groups(const struct job *job, unsigned len, struct counts each)
{
	static const struct raft_multi_ops ops = {
		.sync = sync_nothing, .post = post_nothing, .owes = owes_nothing};
	struct raft_multi m = {.ops = &ops, .self = LEADER, .idle_ticks = 2};
	struct group *all = raft_calloc(len, sizeof(*all));

	for (unsigned i = 0; i < len; i++)
		start_group(job, &m, &all[i]);
	while (m.awake) {
		raft_multi_tick(&m);
		raft_multi_work(&m);
	}
	for (unsigned i = 0; i < len; i++) {
		propose(all[i].base.app.rn, each.writes);
		request_reads(all[i].base.app.rn, each.reads);
		raft_multi_touch(&all[i].base);
	}
	raft_multi_work(&m);
	for (unsigned i = 0; i < len; i++) {
		assert(all[i].counts.writes == each.writes);
		assert(all[i].counts.reads == each.reads);
		raft_rawnode_free(all[i].base.app.rn);
		raft_memory_storage_free(all[i].storage);
	}
	raft_multi_free(&m);
	free(all);
}

static void groups(const struct job *job, unsigned n)
{
	run_groups(job, n, (struct counts){.writes = 10, .reads = 10});
}

static void reads_of_a_group(const struct job *job, unsigned n)
{
	run_groups(job, 1, (struct counts){.reads = n});
}

static void committed_entries(const struct job *job, unsigned n)
{
	run_groups(job, 1, (struct counts){.writes = n});
}

/* ---- Single queues ------------------------------------------------------ */

/* The disk is n writes behind, as it can be with async_storage_writes. */
static void unstable_entries(const struct job *job, unsigned n)
{
	struct unstable u = {.offset = 1, .offset_in_progress = 1, .logger = &raft_default_logger};

	(void)job;
	for (raft_index i = 1; i <= 3ULL * n; i++) {
		unstable_truncate_and_append(&u, &(struct raft_entry){.term = 1, .index = i}, 1);
		if (i > n)
			unstable_stable_to(&u, (struct entry_id){.term = 1, .index = i - n});
	}
	assert(u.entries.len == n);
	unstable_free(&u);
}

/* The storage keeps the last n entries. */
static void stored_entries(const struct job *job, unsigned n)
{
	struct raft_memory_storage *ms = raft_memory_storage_new();

	(void)job;
	for (raft_index i = 1; i <= 3ULL * n; i++) {
		raft_memory_storage_append(ms, &(struct raft_entry){.term = 1, .index = i}, 1);
		if (i > n)
			raft_memory_storage_compact(ms, i - n);
	}
	assert(ms->ents.len == n + 1);
	raft_memory_storage_free(ms);
}

static void inflights(const struct job *job, unsigned n)
{
	struct inflights in;

	(void)job;
	inflights_init(&in, (int)n, RAFT_NO_LIMIT);
	for (raft_index i = 1; i <= 3ULL * n; i++) {
		if (i > n)
			inflights_free_le(&in, i - n);
		inflights_add(&in, i, 1);
	}
	assert(inflights_full(&in));
	inflights_free(&in);
}

/* The leader's outbox gets n rounds of heartbeats, which then pass through the network. */
static void messages(const struct job *job, unsigned n)
{
	struct raft_cluster *c = new_cluster(job);
	struct raft *r = raft_cluster_rawnode(c, LEADER)->raft;

	for (unsigned i = 0; i < n; i++)
		raft_bcast_heartbeat(r);
	assert(r->msgs.len == 2 * n);
	finish_cluster(c, LEADER, (struct counts){0});
}

static void count_event(void *arg)
{
	unsigned *count = arg;

	*count += 1;
}

static void events(const struct job *job, unsigned n)
{
	struct raft_clock clock = {0};
	unsigned count = 0;

	(void)job;
	for (unsigned i = 0; i < n; i++)
		raft_clock_schedule(&clock, i % 100, count_event, &count);
	raft_clock_run(&clock, 100);
	assert(count == n);
	free(clock.events.v);
}

/* ---- Measuring ---------------------------------------------------------- */

static const struct job jobs[] = {
	{"reads at the leader", reads, .n = 2000, .at = LEADER},
	{"reads at the leader, by lease", reads, .n = 2000, .at = LEADER, .lease = true},
	{"reads at a follower", reads, .n = 2000, .at = FOLLOWER},
	{"reads at a follower, by lease", reads, .n = 2000, .at = FOLLOWER, .lease = true},
	{"reads at a follower without a leader", lost_reads, .n = 2000, .at = FOLLOWER},
	{"reads at a leader without a quorum", lost_reads, .n = 2000, .at = LEADER},
	{"reads at a follower that is behind", reads_behind, .n = 2000},
	{"reads at a new leader, by lease", reads_before_apply, .n = 2000, .lease = true},
	{"repeated reads", repeated_reads, .n = 2000, .at = LEADER},
	{"repeated reads, by lease", repeated_reads, .n = 2000, .at = LEADER, .lease = true},
	{"reads in a group of multi.c", reads_of_a_group, .n = 2000},
	{"proposals at the leader", proposals, .n = 2000, .at = LEADER},
	{"proposals at a follower", proposals, .n = 2000, .at = FOLLOWER},
	{"entries for a follower that is behind", catch_up, .n = 2000},
	{"committed entries", committed_entries, .n = 2000},
	{"unstable entries", unstable_entries, .n = 2000},
	{"storage append and compact", stored_entries, .n = 2000},
	{"inflights", inflights, .n = 20000},
	{"messages", messages, .n = 2000},
	{"groups of multi.c", groups, .n = 1000},
	{"events of the simulation", events, .n = 2000},
	{"terms of the simulation", terms, .n = 2000},
};

static _Noreturn void fail(const struct job *job, const char *reason)
{
	fprintf(stderr, "raft_growth: %s: %s\n", job->name, reason);
	exit(1);
}

/* seconds_of runs the job in a new process, so that no run gets the heap of an earlier one. */
static double seconds_of(const struct job *job, unsigned n)
{
	clock_t *used = mmap(
		NULL, sizeof(*used), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int status;

	if (used == MAP_FAILED)
		fail(job, "out of memory");
	pid_t child = fork();
	if (child == 0) {
		job->run(job, 1); /* the page faults for the code don't count */
		clock_t start = clock();
		job->run(job, n);
		*used = clock() - start;
		_exit(0);
	}
	if (child < 0 || waitpid(child, &status, 0) != child || status != 0)
		fail(job, "its process has failed");
	double seconds = (double)*used / CLOCKS_PER_SEC;
	munmap(used, sizeof(*used));
	return seconds;
}

/* measure prints the least times: other processes can only add to a time. */
static void measure(const struct job *job)
{
	double few = seconds_of(job, job->n);
	double many = seconds_of(job, 10 * job->n);

	for (int round = 1; round < ROUNDS; round++) {
		double next_few = seconds_of(job, job->n);
		double next_many = seconds_of(job, 10 * job->n);

		few = RAFT_MIN(few, next_few);
		many = RAFT_MIN(many, next_many);
	}
	printf("%s\t%u\t%.6f\t%.6f\n", job->name, job->n, few, many);
	fflush(stdout);
}

int main(int argc, char **argv)
{
	const char *word = argc > 1 ? argv[1] : "";
	bool found = false;

	raft_default_logger.level = RAFT_LOG_PANIC;
	for (size_t i = 0; i < sizeof(jobs) / sizeof(jobs[0]); i++) {
		if (!strstr(jobs[i].name, word))
			continue;
		measure(&jobs[i]);
		found = true;
	}
	if (found)
		return 0;
	fprintf(stderr, "raft_growth: no job has \"%s\" in its name; omit it to run all\n", word);
	return 2;
}
