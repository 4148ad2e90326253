/* SPDX-License-Identifier: Apache-2.0 */
/*
 * 3C: persisting state across crashes, on a network that loses and delays calls.
 */
#include "checks.h"

#include <stdlib.h>

static void persist_basics(void)
{
	int id;

	agree(command(11), 3);
	for (id = 1; id <= 3; id++)
		cluster_crash(id);
	for (id = 1; id <= 3; id++)
		cluster_restart(id);
	agree(command(12), 3);

	cluster_restart(check_one_leader());
	agree(command(13), 3);

	id = check_one_leader();
	cluster_crash(id);
	agree(command(14), 2);
	cluster_restart(id);
	wait_committed(4, 3, 0);

	id = after(check_one_leader(), 1);
	cluster_crash(id);
	agree(command(15), 2);
	cluster_restart(id);
	agree(command(16), 3);
}

/* All servers start at once and calls are slow, so one term often has two candidates. A server may
 * crash right after it votes or wins. If it forgets its vote, both candidates win. */
static void contested_elections(void)
{
	cluster->is.unreliable = cluster->shaky = true;
	for (int round = 0; round < 10; round++) {
		for (int id = 1; id <= 5; id++)
			cluster_restart(id);
		pass_time(ELECTION_TIMEOUT);
	}
	cluster->is.unreliable = cluster->shaky = false;
}

static void persist_more(void)
{
	int value = 11;

	for (int round = 0; round < 5; round++) {
		int leader;

		agree(command(value++), 5);
		leader = check_one_leader();
		cluster_crash(after(leader, 1));
		cluster_crash(after(leader, 2));
		agree(command(value++), 3);

		/* The two servers that restart first have missed the last entry. */
		cluster_crash(leader);
		cluster_crash(after(leader, 3));
		cluster_crash(after(leader, 4));
		cluster_restart(after(leader, 1));
		cluster_restart(after(leader, 2));
		pass_time(ELECTION_TIMEOUT);
		cluster_restart(after(leader, 3));
		agree(command(value++), 3);

		cluster_restart(after(leader, 4));
		cluster_restart(leader);
	}
	contested_elections();
	agree(command(1000), 5);
}

static void persist_partitioned(void)
{
	int leader;

	agree(command(101), 3);

	leader = check_one_leader();
	cluster_disconnect(after(leader, 2));
	agree(command(102), 2);

	/* Two servers have entry 2. Only one of them restarts, so it must win. */
	cluster_crash(leader);
	cluster_crash(after(leader, 1));
	cluster_connect(after(leader, 2));
	cluster_restart(leader);
	agree(command(103), 2);

	cluster_restart(after(leader, 1));
	agree(command(104), 3);
}

/* pass_a_while usually waits a few milliseconds, too short for a commit, and sometimes longer. */
static void pass_a_while(void)
{
	pass_time(any(1000) < 100 ? any(500) * MS : any(13) * MS);
}

/* This follows Figure 8. The test can't choose a leader, so it chooses which servers are up. An old
 * entry reaches a majority, and is still overwritten. This catches a leader that commits an old
 * entry by counting its copies. */
static void play_figure_8(void)
{
	int first, third, index, term;

	/* (a) An entry reaches one follower. */
	first = check_one_leader();
	for (int i = 2; i <= 4; i++)
		cluster_disconnect(after(first, i));
	start(first, any_command(), &index, &term);
	pass_time(200 * MS);

	/* (b) The other three lack that entry. Their leader gets another, which reaches nobody. */
	cluster_crash(first);
	cluster_crash(after(first, 1));
	for (int i = 2; i <= 4; i++)
		cluster_connect(after(first, i));
	third = check_one_leader();
	cluster_disconnect(third);
	start(third, any_command(), &index, &term);
	cluster_crash(third);
	cluster_connect(third);

	/* (c) The first entry is replicated again, in a new term. */
	cluster_restart(first);
	cluster_restart(after(first, 1));
	check_one_leader();
	pass_time(300 * MS);

	/* (d) Only one of the remaining three servers can win, and it has the other entry. */
	cluster_crash(first);
	cluster_crash(after(first, 1));
	cluster_restart(third);
	agree(any_command(), 3);

	cluster_restart(first);
	cluster_restart(after(first, 1));
	agree(any_command(), 5);
}

/* After the figure, leaders crash at random, usually before their entry is committed. */
static void figure_8(void)
{
	int up = 5;

	agree(any_command(), 1);
	play_figure_8();
	for (int round = 0; round < 1000; round++) {
		int leader = 0;

		for (int id = 1; id <= 5; id++) {
			int index, term;

			if (cluster->server[id].raft && start(id, any_command(), &index, &term))
				leader = id;
		}
		pass_a_while();
		if (leader) {
			cluster_crash(leader);
			up--;
		}
		if (up < 3) {
			int id = 1 + any(5);

			if (!cluster->server[id].raft) {
				cluster_restart(id);
				up++;
			}
		}
	}
	for (int id = 1; id <= 5; id++)
		if (!cluster->server[id].raft)
			cluster_restart(id);
	agree(any_command(), 5);
}

static void unreliable_agree(void)
{
	struct agreement *others[49][4];

	for (int round = 0; round < 49; round++) {
		for (int i = 0; i < 4; i++)
			others[round][i] = agreement_begin(command(100L * (round + 1) + i), 1);
		agree(command(round + 1), 1);
	}
	cluster->is.unreliable = false;
	for (int round = 0; round < 49; round++)
		for (int i = 0; i < 4; i++)
			agreement_end(others[round][i]);
	agree(command(100), 5);
}

/* In each round all servers are disconnected for a while, so they all start elections. Many answers
 * arrive when the candidate is already in a later term. A candidate that counts those old votes
 * wins without a majority. */
static void late_votes(void)
{
	cluster->long_reordering = true;
	for (int round = 0; round < 10; round++) {
		for (int id = 1; id <= 5; id++)
			cluster_disconnect(id);
		pass_time(ELECTION_TIMEOUT / 2);
		for (int id = 1; id <= 5; id++)
			cluster_connect(id);
		pass_time(ELECTION_TIMEOUT);
	}
	cluster->long_reordering = false;
}

/* Like figure_8(), but servers are disconnected and keep running, instead of crashing. */
static void figure_8_unreliable(void)
{
	int connected = 5;

	agree(any_command(), 1);
	late_votes();
	for (int round = 0; round < 1000; round++) {
		int leader = 0;

		if (round == 200)
			cluster->long_reordering = true;
		for (int id = 1; id <= 5; id++) {
			int index, term;

			if (start(id, any_command(), &index, &term) &&
				server_is_connected(&cluster->server[id]))
				leader = id;
		}
		pass_a_while();
		if (leader && any(1000) < 500) {
			cluster_disconnect(leader);
			connected--;
		}
		if (connected < 3) {
			int id = 1 + any(5);

			if (!server_is_connected(&cluster->server[id])) {
				cluster_connect(id);
				connected++;
			}
		}
	}
	for (int id = 1; id <= 5; id++)
		cluster_connect(id);
	/* Most answers are still late, so a right cluster can lose one leader after the other. */
	agree_slowly(any_command(), 5, 10 * SECOND);
}

/* ---- Churn ---- */

/* A client submits a command to all servers, and waits briefly for the commit. It remembers the
 * commands that were committed. */
struct client {
	int number;
	const struct command *command;
	int index; /* 0: no leader has accepted the command */
	int looked;
	const struct command **seen;
	int n_seen, cap;
	bool ended;
};

static bool churning;

static void remember(struct client *c)
{
	if (c->n_seen == c->cap) {
		c->cap = 2 * c->cap + 16;
		c->seen = realloc(c->seen, (size_t)c->cap * sizeof(*c->seen));
		if (!c->seen)
			abort();
	}
	c->seen[c->n_seen++] = c->command;
}

static void ask(struct client *c)
{
	c->command = any_command();
	c->index = c->looked = 0;
	for (int id = 1; id <= cluster->count; id++) {
		int index, term;

		if (cluster->server[id].raft && start(id, c->command, &index, &term))
			c->index = index;
	}
}

static void live(void *what)
{
	static const long pauses[] = {10 * MS, 20 * MS, 50 * MS, 100 * MS, 200 * MS};
	struct client *c = what;
	bool waits = c->index && c->looked < 5;

	if (waits && committed_by(c->index) > 0) {
		if (agreed_at(c->index) == c->command)
			remember(c);
		waits = false;
	}
	if (waits) {
		clock_plan(pauses[c->looked++], live, c);
	} else if (!churning) {
		c->ended = true;
	} else {
		ask(c);
		clock_plan(c->index ? 0 : (79 + 17 * c->number) * MS, live, c);
	}
}

static void inject_faults(void)
{
	if (any(1000) < 200)
		cluster_disconnect(1 + any(5));
	if (any(1000) < 500) {
		int id = 1 + any(5);

		if (!cluster->server[id].raft)
			cluster_restart(id);
		cluster_connect(id);
	}
	if (any(1000) < 200)
		cluster_crash(1 + any(5));
}

static void check_remains(const struct client *c, int last)
{
	for (int i = 0; i < c->n_seen; i++) {
		int index = 1;

		while (index <= last && agreed_at(index) != c->seen[i])
			index++;
		if (index > last)
			fail_safety("command %ld was committed, but is no longer in the log",
				"命令 %ld 曾已提交，却不在日志中了", c->seen[i]->value);
	}
}

static void churn(void)
{
	struct client clients[3] = {{.number = 0}, {.number = 1}, {.number = 2}};
	int last;

	churning = true;
	for (int i = 0; i < 3; i++)
		live(&clients[i]);
	for (int round = 0; round < 20; round++) {
		inject_faults();
		pass_time(ELECTION_TIMEOUT * 7 / 10);
	}

	pass_time(ELECTION_TIMEOUT);
	cluster->is.unreliable = false;
	for (int id = 1; id <= 5; id++) {
		if (!cluster->server[id].raft)
			cluster_restart(id);
		cluster_connect(id);
	}
	churning = false;
	while (!clients[0].ended || !clients[1].ended || !clients[2].ended)
		pass_time(10 * MS);

	pass_time(ELECTION_TIMEOUT);
	last = agree(any_command(), 5);
	for (int index = 1; index <= last; index++)
		wait_committed(index, 5, 0);
	for (int i = 0; i < 3; i++)
		check_remains(&clients[i], last);
}

const struct test tests_3c[] = {
	{"TestPersist13C", {"basic persistence", "基本持久化"},
		SERVERS(3, .saves = true, .subjects = ABOUT_VOTES | ABOUT_ENTRIES),
		.run = persist_basics},
	{"TestPersist23C", {"more persistence", "更多持久化"},
		SERVERS(5, .saves = true, .subjects = ABOUT_VOTES | ABOUT_ENTRIES),
		.run = persist_more},
	{"TestPersist33C",
		{"partitioned leader and one follower crash, leader restarts",
			"被隔离的领导者与一个跟随者崩溃，领导者重启"},
		SERVERS(3, .saves = true, .subjects = ABOUT_VOTES | ABOUT_ENTRIES),
		.run = persist_partitioned},
	{"TestFigure83C", {"Figure 8", "图 8"}, SERVERS(5, .saves = true), .run = figure_8},
	{"TestUnreliableAgree3C", {"unreliable agreement", "不可靠网络中的一致"},
		SERVERS(5, .unreliable = true, .saves = true), .run = unreliable_agree},
	{"TestFigure8Unreliable3C", {"Figure 8 (unreliable)", "图 8（不可靠网络）"},
		SERVERS(5, .unreliable = true, .saves = true), .run = figure_8_unreliable},
	{"TestReliableChurn3C", {"churn", "反复变动"}, SERVERS(5, .saves = true), .run = churn},
	{"TestUnreliableChurn3C", {"unreliable churn", "不可靠网络中的反复变动"},
		SERVERS(5, .unreliable = true, .saves = true), .run = churn},
	{0},
};
