/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Hundreds of quick changes of the leader, in a cluster of five. Meanwhile ../threads/late.c holds
 * threads back for several terms. There is no list of cases, and no model: all servers run the
 * student's code. They only have to stay safe, which safety.c and quorum.c check.
 *
 * A round begins when one server's clock runs ahead until it starts an election. So a term takes
 * little of the cluster's time.
 *
 * A late thread does harm if its server has its old role again, or another log. Random partitions
 * seldom lead there, so most episodes steer: see play_comeback() and play_figure_8().
 */
#include "checks.h"

#include <string.h>

constexpr int EPISODES = 150;
constexpr long MOST_TIME = 100 * SECOND; /* no episode begins later */
constexpr int RANDOM_ROUNDS = 6;
constexpr int COMEBACKS = 2;
constexpr int RETRIES = 2;      /* of an election */
constexpr int MOST_TICKS = 120; /* of an election timeout */
constexpr int HEARTBEAT_TICKS = 30;
constexpr int LONGEST_WAIT_MS = 130;
constexpr int FEW_COMMANDS = 2;
constexpr int MANY_COMMANDS = 12;

static bool has_logs;

/* ---- The steps of a round ---- */

/* A set of servers has the bit of each id. */
static unsigned only(int id)
{
	return 1U << id;
}

static unsigned everybody(void)
{
	return only(cluster->count + 1) - only(1);
}

static int any_of(unsigned servers)
{
	int id = 1 + any(cluster->count);

	return servers & only(id) ? id : any_of(servers);
}

/* Returns: a set of this server and `peers` others. */
static unsigned with_peers(int id, int peers)
{
	unsigned servers = only(id);

	for (int i = 0; i < peers; i++)
		servers |= only(any_of(~servers));
	return servers;
}

/* These servers reach only each other. */
static void divide(unsigned servers)
{
	int side[MAX_SERVERS + 1] = {};

	for (int id = 1; id <= cluster->count; id++)
		side[id] = (servers & only(id)) != 0;
	cluster_divide(cluster, side);
}

static void mute(int id)
{
	narrate("Server %d receives, but cannot send, in this round",
		"在这一轮中，服务器 %d 能接收，但无法发送", id);
	for (int peer = 1; peer <= cluster->count; peer++)
		cluster->dropped[id][peer] = ~0U;
}

/* Most waits are short. Some give a server that polls the time to send a heartbeat. */
static void wait_briefly(void)
{
	int ms = any(8) == 0 ? any(LONGEST_WAIT_MS) : 2 + any(4);

	pass_time(ms * MS);
}

static bool leads(int id)
{
	int term;

	return server_get_state(&cluster->server[id], &term);
}

/* A leader's clock runs ahead until it calls. So its followers learn what is committed. */
static void heartbeat(int id)
{
	long calls = cluster->calls;

	if (!leads(id))
		return;
	narrate("The clock of server %d runs ahead", "服务器 %d 的时钟走快", id);
	for (int ticks = 0; ticks < HEARTBEAT_TICKS && cluster->calls == calls; ticks++)
		server_tick(&cluster->server[id]);
	wait_briefly();
}

/* Returns: whether the server has entered another term. */
static bool hurry(int id)
{
	int before = term_of(id);

	narrate("The clock of server %d runs ahead", "服务器 %d 的时钟走快", id);
	for (int ticks = 0; ticks < MOST_TICKS && term_of(id) == before; ticks++)
		server_tick(&cluster->server[id]);
	return term_of(id) != before;
}

static void campaign(int id, unsigned voters)
{
	divide(voters);
	heartbeat(id); /* an outdated leader learns that it is one */
	if (leads(id))
		return;
	if (!hurry(id))
		threads->release_late(id); /* the thread that watches the clock may be late */
	wait_briefly();
}

/* A candidate that has missed some terms learns the current one from its first attempt. */
static void elect(int id, unsigned voters)
{
	threads->begin_round();
	campaign(id, voters);
	for (int retry = 0; retry < RETRIES && !leads(id); retry++)
		campaign(id, voters);
}

static void submit(int id, int most)
{
	int commands = has_logs ? 1 + any(most) : 0;
	int index, term;

	for (int i = 0; i < commands && leads(id) && !threads_are_many(); i++)
		start(id, any_command(), &index, &term);
	wait_briefly();
	heartbeat(id);
}

static void maybe_restart(void)
{
	if (cluster->is.saves && any(8) == 0)
		cluster_restart(any_of(everybody()));
}

/* ---- Episodes ---- */

/* Mistakes in counting show when a single server is missing from a majority. */
static unsigned any_side(int id)
{
	if (any(2) == 0)
		return everybody();
	return with_peers(id, any(3) > 0 ? cluster->count / 2 - 1 : any(cluster->count - 1));
}

/* Two or three rivals take turns, with random partitions. Many elections fail. */
static void play_rivals(void)
{
	int first = any_of(everybody());
	int rivals = 2 + any(2);

	cluster->is.unreliable = any(4) == 0;
	for (int round = 0; round < RANDOM_ROUNDS; round++) {
		int id = after(first, round % rivals);

		threads->begin_round();
		campaign(id, any_side(id));
		for (int retry = 0; retry < RETRIES && !leads(id); retry++)
			campaign(id, any_side(id));
		divide(any_side(id));
		submit(id, any(2) == 0 ? FEW_COMMANDS : MANY_COMMANDS);
		maybe_restart();
	}
	cluster->is.unreliable = false;
}

/* A leader replicates many entries to a minority. The others commit a few at the same indexes. Then
 * their leader, or its successor, replaces the entries of the minority. In the next call of this
 * function, the first leader has a shorter log than in its last term. */
static void play_comeback(int id)
{
	unsigned minority = with_peers(id, cluster->count / 2 - 1);
	unsigned majority = everybody() & ~minority;
	int rival = any_of(majority);

	elect(id, everybody());
	divide(minority);
	submit(id, MANY_COMMANDS);

	elect(rival, majority);
	submit(rival, FEW_COMMANDS);
	maybe_restart();

	if (any(4) == 0) { /* an answer tells the first leader of the new term, and not a call */
		divide(everybody() & ~only(rival));
		heartbeat(id);
	}
	rival = any_of(majority & ~only(rival));
	if (any(2) == 0) /* so this follower keeps its entries, and refuses each call */
		mute(any_of(minority & ~only(id)));
	elect(rival, any(4) > 0 ? everybody() : majority | only(id));
	submit(rival, FEW_COMMANDS);
	memset(cluster->dropped, 0, sizeof(cluster->dropped));
}

/* As in the paper, entries of an earlier term reach a majority, and are still replaced. */
static void play_figure_8(int id)
{
	unsigned minority = with_peers(id, cluster->count / 2 - 1);
	int rival = any_of(~minority);

	elect(id, everybody());
	divide(minority);
	submit(id, any(2) == 0 ? FEW_COMMANDS : MANY_COMMANDS);

	elect(rival, everybody() & ~minority);
	divide(only(rival));
	submit(rival, 1);

	elect(id, everybody() & ~only(rival));
	heartbeat(id);

	elect(rival, everybody());
	divide(only(rival) | only(id));
	submit(rival, MANY_COMMANDS);
}

static void play_episode(void)
{
	int id = any_of(everybody());

	threads->begin_episode();
	if (any(has_logs ? 4 : 2) == 0) {
		play_rivals();
	} else if (has_logs && any(3) == 0) {
		play_figure_8(id);
	} else {
		for (int i = 0; i < COMEBACKS; i++)
			play_comeback(id);
	}
}

static void late_threads(void)
{
	buffer_output();
	if (has_logs)
		agree(any_command(), cluster->count);
	else
		check_one_leader();
	if (run_has_passed)
		return;
	for (int episode = 0; episode < EPISODES && clock_now() < MOST_TIME; episode++)
		play_episode();
}

static void late_threads_with_logs(void)
{
	has_logs = true;
	late_threads();
}

#define TITLE {"threads that are late by whole terms", "迟到整个任期的线程"}
#define FIVE(...) SERVERS(5, .late_threads = true, __VA_ARGS__)

const struct test late_threads_3a[] = {
	{"TestLateThreads3A", TITLE, FIVE(.subjects = ABOUT_VOTES), late_threads},
	{},
};

const struct test late_threads_3b[] = {
	{"TestLateThreads3B", TITLE, FIVE(.subjects = ABOUT_COMMITS), late_threads_with_logs},
	{},
};

const struct test late_threads_3c[] = {
	{"TestLateThreads3C", TITLE, FIVE(.saves = true, .subjects = ABOUT_VOTES | ABOUT_ENTRIES),
		late_threads_with_logs},
	{},
};

const struct test late_threads_3d[] = {
	{"TestLateThreads3D", TITLE,
		FIVE(.saves = true, .snapshots = true, .subjects = ABOUT_COMMITS),
		late_threads_with_logs},
	{},
};
