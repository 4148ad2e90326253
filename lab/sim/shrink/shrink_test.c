/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking, of runs of the right raft: so what "breaks" in them is made up.
 */
#include "lab/sim/shrink/shrink.h"
#include "raft/simulation/rng.h"
#include "raft/test/runner.h"

#include <string.h>

/* ---- Random runs ------------------------------------------------------------------ */

struct driver {
	struct sim *sim;
	struct rng rng;
	struct sim_actions *actions;
};

static bool drive(struct driver *d, struct sim_action a)
{
	a.at = d->sim->steps * 100;
	if (!sim_do(d->sim, &a))
		return false;
	sim_actions_push(d->actions, &a);
	return true;
}

static raft_id any_node(struct driver *d)
{
	return 1 + rng_below(&d->rng, d->sim->nodes);
}

/* drive_packet does something to a message, most often one of the oldest on its link. */
static void drive_packet(struct driver *d, enum sim_action_kind kind)
{
	raft_id from = any_node(d), to = any_node(d);
	const struct sim_link *link = &d->sim->link[from][to];
	struct sim_action a;

	if (link->len == 0)
		return;
	uint32_t i = rng_chance(&d->rng, 700) ? 0 : rng_below(&d->rng, link->len);
	if (sim_packet_action(d->sim, from, to, link->v[i].id, kind, &a))
		drive(d, a);
}

static void drive_one(struct driver *d)
{
	uint32_t rng = rng_below(&d->rng, 1000);
	raft_id id = any_node(d);

	if (rng < 200)
		drive(d, (struct sim_action){.kind = SIM_TICK_CLOCK, .node = id, .times = 1});
	else if (rng < 850)
		drive_packet(d, SIM_DELIVER);
	else if (rng < 870)
		drive_packet(d, SIM_COPY);
	else if (rng < 890)
		drive_packet(d, SIM_DROP);
	else if (rng < 900)
		drive(d, (struct sim_action){.kind = SIM_CRASH, .node = id});
	else if (rng < 920)
		drive(d, (struct sim_action){.kind = SIM_RESTART, .node = id});
	else if (rng < 925)
		drive(d, (struct sim_action){.kind = SIM_CUT, .node = id, .peer = any_node(d)});
	else if (rng < 940)
		drive(d, (struct sim_action){.kind = SIM_HEAL, .node = id, .peer = any_node(d)});
	else if (rng < 960 && d->sim->options.async)
		for (int thread = SIM_APPEND; thread <= SIM_APPLY; thread++)
			drive(d, (struct sim_action){
					 .kind = (enum sim_action_kind)thread, .node = id});
	else
		drive(d, (struct sim_action){
				 .kind = SIM_PUT,
				 .node = id,
				 .client = 1 + rng_below(&d->rng, SIM_CLIENTS),
				 .key = 1 + rng_below(&d->rng, SIM_KEYS),
				 .value = d->sim->steps + 1,
			 });
}

/* random_run fills in s->actions with so many steps of a cluster. */
static void random_run(struct sim_schedule *s, uint64_t seed, size_t steps)
{
	struct driver d = {
		.sim = sim_new(&s->options), .rng = {.state = seed}, .actions = &s->actions};

	for (size_t i = 0; i < steps; i++)
		drive_one(&d);
	sim_free(d.sim);
}

/* ---- What is said to be wrong ------------------------------------------------------- */

/* A watcher tells after each action whether now is when it breaks; state begins as 0. */
typedef bool watcher(const struct sim *sim, const struct sim_action *a, unsigned *state);

static struct sim_failure play_watched(const struct sim_schedule *s, void *arg)
{
	watcher *const *broken = arg;
	struct sim *sim = sim_new(&s->options);
	struct sim_failure f = {0};
	unsigned state = 0;

	for (size_t i = 0; i < s->actions.len && !f.property; i++)
		if (sim_do(sim, &s->actions.v[i]) && (*broken)(sim, &s->actions.v[i], &state))
			f = (struct sim_failure){
				.property = SIM_LOG_MATCHING, .step = sim->steps - 1};
	sim_free(sim);
	return f;
}

/* has_write tells whether the node has applied a write of that client. */
static bool has_write(const struct sim *sim, raft_id id, unsigned client)
{
	return sim->node[id].kv.last_seq[client] > 0;
}

/* After a crash of node 1, node 2 applies something that client 3 wrote. */
static bool write_after_crash(const struct sim *sim, const struct sim_action *a, unsigned *crashed)
{
	if (a->kind == SIM_CRASH && a->node == 1 && !has_write(sim, 2, 3))
		*crashed = 1;
	return *crashed && has_write(sim, 2, 3);
}

/* A node leads for the third time since the beginning, whichever it is. */
static bool third_leader(const struct sim *sim, const struct sim_action *a, unsigned *state)
{
	const struct raft *r = a->kind == SIM_CALM ? NULL : sim_raft(sim, a->node);

	/* In two parts: how many there were, and the last one's term. */
	if (r && r->state == RAFT_STATE_LEADER && r->term > *state % 1000)
		*state = (*state / 1000 + 1) * 1000 + (unsigned)r->term;
	return *state >= 3000;
}

/* A node's clock stands at seven. */
static bool clock_at_seven(const struct sim *sim, const struct sim_action *a, unsigned *state)
{
	const struct raft *r = sim_raft(sim, a->node);

	(void)state;
	return r && r->state == RAFT_STATE_FOLLOWER && r->election_elapsed == 7;
}

/* print says what is left, for people who look at a test that fails. */
static void print(const struct sim_schedule *s, size_t before, size_t plays)
{
	char text[SIM_ACTION_TEXT];

	printf("%zu actions become %zu in %zu plays, voters %u\n", before, s->actions.len, plays,
		s->options.voters);
	for (size_t i = 0; i < s->actions.len; i++)
		printf("%8.3f %s\n", (double)s->actions.v[i].at / SIM_TICK,
			sim_action_format(&s->actions.v[i], text));
}

/* shrinks makes a random run that breaks, shrinks it, and wants it to break still, in no more than
 * so many actions. */
static struct sim_schedule shrinks(
	struct sim_options o, uint64_t seed, watcher *broken, size_t at_most)
{
	struct sim_schedule s = {.options = o};
	size_t before, plays;

	for (; play_watched(&s, &broken).property == 0; seed += 100) {
		s.actions.len = 0;
		random_run(&s, seed, 4000 / runner_slowness());
	}
	before = s.actions.len;
	plays = sim_shrink(&s, SIM_LOG_MATCHING, 60, play_watched, &broken);
	print(&s, before, plays);
	EXPECT_EQ(SIM_LOG_MATCHING, play_watched(&s, &broken).property);
	EXPECT(s.actions.len <= at_most);
	for (size_t i = 1; i < s.actions.len; i++)
		EXPECT(s.actions.v[i - 1].at <= s.actions.v[i].at);
	return s;
}

static void expect_text(const char *want, const struct sim_schedule *s)
{
	char got[4096] = "", text[SIM_ACTION_TEXT];

	for (size_t i = 0; i < s->actions.len; i++) {
		size_t len = strlen(got);

		snprintf(got + len, sizeof(got) - len, "%s\n",
			sim_action_format(&s->actions.v[i], text));
	}
	EXPECT_STR_EQ(want, got);
}

/* ---- Tests ----------------------------------------------------------------------------- */

/* A sanitized one, which takes many times as long, tries the first cluster only. */
TEST_TIMEOUT(sim_shrink_write_after_crash, 60)
{
	struct sim_options o = sim_options_default();

	for (uint64_t seed = 1; seed <= (runner_slowness() == 1 ? 2 : 1); seed++) {
		o.voters = seed == 1 ? 5 : 3;
		o.async = seed == 2;
		struct sim_schedule s = shrinks(o, seed, write_after_crash, 16);
		sim_actions_free(&s.actions);
	}
}

TEST_TIMEOUT(sim_shrink_third_leader, 60)
{
	struct sim_options o = sim_options_default();

	o.check_quorum = true;
	struct sim_schedule s = shrinks(o, 2, third_leader, 14);
	sim_actions_free(&s.actions);
}

TEST(sim_shrink_ticks_in_a_row)
{
	struct sim_options o = sim_options_default();
	struct sim_schedule s = shrinks(o, 1, clock_at_seven, 1);

	expect_text("tick 1 x7\n", &s);
	sim_actions_free(&s.actions);
}

/* Node 3's clock ticks, and it has an entry of term 2. */
static bool third_has_entry(const struct sim *sim, const struct sim_action *a, unsigned *state)
{
	const struct raft *r = sim_raft(sim, a->node);

	(void)state;
	return a->kind == SIM_TICK_CLOCK && a->node == 3 && r &&
	       raft_log_last_index((struct raft_log *)&r->raft_log) > 1;
}

static void add(struct sim_schedule *s, const char *line)
{
	struct sim_action a = {.at = s->actions.len * 100};

	EXPECT(sim_action_parse(line, &a) == NULL);
	sim_actions_push(&s->actions, &a);
}

/* Messages that are sent on a full, cut link do not push out the messages in flight. */
TEST(sim_shrink_cut_of_a_full_link)
{
	struct sim_schedule s = {.options = sim_options_default()};
	watcher *broken = third_has_entry;

	add(&s, "campaign 1");
	add(&s, "deliver 1->2 MsgVote");
	add(&s, "deliver 2->1 MsgVoteResp");
	add(&s, "drop 1->3 MsgVote");
	for (int i = 0; i < SIM_LINK_LEN - 1; i++)
		add(&s, "beat 1");
	add(&s, "cut 1->3");
	add(&s, "beat 1");
	add(&s, "heal 1->3");
	add(&s, "deliver 1->3 MsgApp");
	add(&s, "tick 3");
	EXPECT_EQ(SIM_LOG_MATCHING, play_watched(&s, &broken).property);
	sim_shrink(&s, SIM_LOG_MATCHING, 1, play_watched, &broken);
	EXPECT_EQ(SIM_LOG_MATCHING, play_watched(&s, &broken).property);
	EXPECT(s.actions.len <= 5);
	sim_actions_free(&s.actions);
}
