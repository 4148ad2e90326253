/* SPDX-License-Identifier: Apache-2.0 */
/*
 * 3A: electing a leader.
 */
#include "checks.h"
#include "specification.h"

static void initial_election(void)
{
	int term;

	check_one_leader();
	pass_time(50 * MS); /* all followers know the leader by now */
	term = check_terms();
	if (term < 1)
		fail("there is a leader in term %d; the first term is 1",
			"任期 %d 中有领导者；第一个任期应为 1", term);

	/* Nothing fails, so nothing changes. */
	pass_time(2 * ELECTION_TIMEOUT);
	if (check_terms() != term)
		narrate("The term has changed, though nothing has failed",
			"没有任何故障，任期却变了");
	check_one_leader();
}

static void reelection(void)
{
	int first = check_one_leader(), second;

	cluster_disconnect(first);
	check_one_leader();

	/* The old leader returns as a follower, and does not disturb the new leader. */
	cluster_connect(first);
	second = check_one_leader();

	/* One server of three is not a majority. */
	cluster_disconnect(second);
	cluster_disconnect(after(second, 1));
	pass_time(2 * ELECTION_TIMEOUT);
	check_no_leader();

	cluster_connect(after(second, 1));
	check_one_leader();
	cluster_connect(second);
	check_one_leader();
}

static void many_elections(void)
{
	check_one_leader();
	for (int round = 1; round < 10; round++) {
		int away[3];

		/* A server may be chosen twice. At least four stay connected. */
		for (int i = 0; i < 3; i++)
			cluster_disconnect(away[i] = 1 + any(cluster->count));
		check_one_leader();
		for (int i = 0; i < 3; i++)
			cluster_connect(away[i]);
	}
	check_one_leader();
}

/* ask requests a server's vote. Returns: whether the server granted it. */
static bool ask(int id, int candidate, int term)
{
	struct call call = {.kind = REQUEST_VOTE,
		.from = &cluster->server[candidate],
		.to = &cluster->server[id],
		.args.request_vote = {.term = term, .candidate_id = candidate}};

	network_give(&call);
	return call.reply.request_vote.vote_granted;
}

/* An answer may be lost, so a candidate may ask twice. The test first disconnects all servers for a
 * while, because a server may ignore candidates shortly after a call from a leader. */
static void ask_twice(void)
{
	int leader = check_one_leader(), voter = after(leader, 1), candidate = after(leader, 2),
	    term;

	for (int id = 1; id <= cluster->count; id++)
		cluster_disconnect(id);
	pass_time(2 * ELECTION_TIMEOUT);
	server_get_state(&cluster->server[voter], &term);
	if (ask(voter, candidate, term + 1) && !ask(voter, candidate, term + 1))
		departs(REQUEST_VOTE_2,
			"server %d votes for server %d in term %d, but refuses when that "
			"candidate asks again",
			"服务器 %1$d 在任期 %3$d 投票给服务器 %2$d，该候选人再次请求时却拒绝了",
			voter, candidate, term + 1);
	for (int id = 1; id <= cluster->count; id++)
		cluster_connect(id);
	check_one_leader();
}

const struct test tests_3a[] = {
	{"TestInitialElection3A", {"initial election", "首次选举"},
		SERVERS(3, .subjects = ABOUT_VOTES), .run = initial_election},
	{"TestReElection3A", {"election after network failure", "网络故障后的选举"},
		SERVERS(3, .subjects = ABOUT_VOTES), .run = reelection},
	{"TestManyElections3A", {"multiple elections", "多次选举"},
		SERVERS(7, .subjects = ABOUT_VOTES), .run = many_elections},
	{"TestAskTwice3A", {"a candidate asks twice", "候选人重复请求投票"},
		SERVERS(3, .subjects = ABOUT_VOTES), .run = ask_twice},
	{0},
};
