/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/schedule.h"

#include "lab/labkit/departure.h"
#include "lab/labkit/event.h"
#include "lab/labkit/frame.h"
#include "lab/labkit/net.h"
#include "lab/labkit/words.h"

#include <string.h>

/* Chances out of 1000: a round has a tick; a message waits for the next round; one node gets an
 * extra tick or misses a tick, in runs whose clocks drift. */
#define SCHEDULE_TICK 400
#define SCHEDULE_LATE 300
#define SCHEDULE_SPREAD 50

struct run {
	struct lab_net net; /* must be first */
	const struct lab_schedule *s;
	bool late[LAB_NODES + 1][LAB_NODES + 1]; /* [from][to]: the link waits in this round */
};

struct lab_schedule lab_schedule(uint64_t seed)
{
	struct rng d = {seed * 0xd1342543de82ef95 + 1};
	struct lab_schedule s = {.seed = seed, .rounds = 240};

	s.n = lab_chance(&d, 100) ? 1 + lab_draw(&d, 2) : 3 + lab_draw(&d, 3);
	s.pre_vote = lab_chance(&d, 500);
	s.check_quorum = lab_chance(&d, 500);
	s.lose = lab_chance(&d, 600) ? lab_draw(&d, 150) : 0;
	s.cut = lab_chance(&d, 700) ? 10 + lab_draw(&d, 30) : 0;
	s.propose = lab_draw(&d, 250);
	s.forward = lab_draw(&d, 100);
	s.transfer = lab_chance(&d, 400) ? lab_draw(&d, 30) : 0;
	s.restart = lab_chance(&d, 400) ? lab_draw(&d, 20) : 0;
	return s;
}

/* --- what may happen in a round --------------------------------------------------------------- */

/* run_cut cuts off a node or a link. Every third time, it repairs all links instead. */
static void run_cut(struct lab_net *net)
{
	raft_id a = lab_net_any(net), b = lab_net_any(net);
	int what = lab_draw(&net->rng, 6);

	if (what < 2) {
		for (int x = 1; x <= net->n; x++) {
			net->cut[x] = false;
			for (int y = 1; y <= net->n; y++)
				net->link_down[x][y] = false;
		}
	} else if (what == 2) {
		net->cut[a] = true;
	} else {
		net->link_down[a][b] = true;
		net->link_down[b][a] |= what < 5;
	}
}

/* run_leader returns the first node that leads, or else a random one. It draws in both cases. */
static raft_id run_leader(struct lab_net *net)
{
	raft_id drawn = lab_net_any(net);

	for (int id = 1; id <= net->n; id++)
		if (lab_net_raft(net, (raft_id)id)->state == RAFT_STATE_LEADER && !net->cut[id])
			return (raft_id)id;
	return drawn;
}

/* Some messages are late, and some are lost. A late one holds up the others on its link. */
static void run_arrives(struct lab_net *net, struct raft_message *m)
{
	struct run *run = (struct run *)net;
	bool *waits = &run->late[m->from <= LAB_NODES ? m->from : 0][m->to];

	*waits = lab_chance(&net->rng, SCHEDULE_LATE) || *waits;
	if (*waits)
		lab_net_post(net, m, false);
	else if (!lab_chance(&net->rng, run->s->lose))
		lab_net_deliver(net, m);
}

static void run_round(struct run *run, int round, int spread)
{
	struct lab_net *net = &run->net;
	const struct lab_schedule *s = run->s;
	bool tick = lab_chance(&net->rng, SCHEDULE_TICK);
	char letter = (char)('a' + round % 26);

	if (lab_chance(&net->rng, s->cut))
		run_cut(net);
	if (lab_chance(&net->rng, s->restart))
		lab_net_restart(net, lab_net_any(net));
	net->ticks += tick;
	for (int id = 1; id <= net->n; id++)
		if (tick != lab_chance(&net->rng, spread) && !net->cut[id])
			lab_tick(lab_net_raft(net, (raft_id)id));
	if (lab_chance(&net->rng, s->propose))
		lab_net_offer(net, run_leader(net), letter);
	if (lab_chance(&net->rng, s->forward))
		lab_net_offer(net, lab_net_any(net), letter);
	if (lab_chance(&net->rng, s->transfer)) {
		/* Draw it first: compilers evaluate arguments in different orders. */
		raft_id to = lab_net_any(net);

		lab_net_ask_transfer(net, run_leader(net), to);
	}
	for (int id = 1; id <= net->n; id++)
		lab_net_work(net, (raft_id)id);
	lab_net_check_leaders(net);
	memset(run->late, 0, sizeof(run->late));
	lab_net_carry(net, run_arrives);
}

static struct lab_schedule_tally run_tally(const struct lab_net *net)
{
	struct lab_schedule_tally tally = {.committed = (int)net->last_committed};

	for (int term = 0; term < LAB_NET_TERMS; term++)
		tally.elections += net->leader_of[term] != RAFT_NONE;
	return tally;
}

struct lab_schedule_tally lab_schedule_live(
	const char *file, int line, const struct lab_schedule *s)
{
	struct lab_schedule_tally tally;
	static struct run run;
	struct lab_net *net = &run.net;
	int spread;

	run.s = s;
	lab_net_init(net, (struct lab_net_options){.n = s->n,
				  .pre_vote = s->pre_vote,
				  .check_quorum = s->check_quorum,
				  .seed = s->seed,
				  .quiet = true});
	for (int id = 1; id <= net->n; id++)
		lab_net_restart(net, (raft_id)id);
	spread = lab_chance(&net->rng, 500) ? SCHEDULE_SPREAD : 0;
	for (int round = 0; round < s->rounds; round++) {
		run_round(&run, round, spread);
		if (lab_departure_of_behaviour())
			lab_no_departure(file, line, NULL);
	}
	lab_net_check(net);
	tally = run_tally(net);
	lab_net_end(net);
	return tally;
}
