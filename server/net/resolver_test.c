/* SPDX-License-Identifier: Apache-2.0 */
/* The resolver's rules, with mocks of the lookups. lookups_test.py has whole servers. */
#include "server/net/resolver.h"

#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>

#include "raft/test/runner.h"

static struct net *net;
static sem_t begun, may_end, answers;
static atomic_int lookups;

struct caller {
	struct resolver_question question;
	struct resolver_query *query;
	int lookup; /* the number of the lookup that has answered; 0: none */
};

static void take(sem_t *sem, int times)
{
	for (int i = 0; i < times; i++)
		while (sem_wait(sem) != 0)
			;
}

static void let_end(int n)
{
	for (int i = 0; i < n; i++)
		sem_post(&may_end);
}

static void quick(const char *name, struct lookup_answer *answer)
{
	(void)name;
	answer->error = ++lookups;
}

static void silent(const char *name, struct lookup_answer *answer)
{
	quick(name, answer);
	sem_post(&begun);
	take(&may_end, 1);
}

static void on_answer(void *arg, const struct lookup_answer *answer)
{
	struct caller *c = arg;

	EXPECT(c->query && !c->lookup);
	c->lookup = answer->error;
	resolver_query_free(c->query);
	sem_post(&answers);
}

static void ask_in_net(void *arg)
{
	struct caller *c = arg;

	c->query = resolver_ask(net, &c->question, on_answer, c);
}

static void cancel(void *arg)
{
	struct caller *c = arg;

	resolver_query_free(c->query);
	c->query = NULL;
}

static void ask(struct caller *c, lookup_function *resolve, const char *name)
{
	c->question.resolve = resolve;
	c->question.name = name;
	net_do(net, ask_in_net, c);
}

static void occupy_threads(int n, bool is_speculative)
{
	static struct caller callers[RESOLVER_THREADS];
	char name[16];

	for (int i = 0; i < n; i++) {
		snprintf(name, sizeof name, "%d", i);
		callers[i].question.is_speculative = is_speculative;
		ask(&callers[i], silent, name);
		net_do(net, cancel, &callers[i]);
	}
}

static void start_net(void)
{
	net = net_new(NULL, NULL);
	net_start(net);
}

static void begin(void)
{
	sem_init(&begun, 0, 0);
	sem_init(&may_end, 0, 0);
	sem_init(&answers, 0, 0);
	start_net();
}

static void end(void)
{
	net_stop(net);
	net_free(net);
}

TEST(resolver_shares_a_lookup_but_has_no_cache)
{
	struct caller first = {0}, second = {0}, third = {0}, other = {0}, later = {0};

	begin();
	ask(&first, silent, "a");
	take(&begun, 1);
	net_do(net, cancel, &first);
	ask(&second, silent, "a");
	ask(&third, silent, "A");
	ask(&other, quick, "a");
	take(&answers, 1);
	EXPECT_EQ(2, other.lookup);

	let_end(4);
	take(&answers, 2);
	EXPECT_EQ(1, second.lookup);
	EXPECT_EQ(1, third.lookup);
	ask(&later, silent, "a");
	take(&answers, 1);
	EXPECT_EQ(3, later.lookup);
	end();
}

TEST(resolver_queues_at_its_limit)
{
	struct caller dropped = {0}, first = {0}, second = {0};

	begin();
	occupy_threads(RESOLVER_THREADS, false);
	take(&begun, RESOLVER_THREADS);
	ask(&dropped, silent, "a");
	ask(&first, quick, "b");
	ask(&second, quick, "c");
	net_do(net, cancel, &dropped);
	EXPECT_EQ(RESOLVER_THREADS, atomic_load(&lookups));
	let_end(1);
	take(&answers, 2);
	EXPECT_EQ(RESOLVER_THREADS + 1, first.lookup);
	EXPECT_EQ(RESOLVER_THREADS + 2, second.lookup);
	end(); /* the process exits during the other lookups */
}

TEST(resolver_reserves_threads_for_needed_names)
{
	struct caller guess = {.question.is_speculative = true}, needed = {0};

	begin();
	occupy_threads(RESOLVER_THREADS, true);
	take(&begun, RESOLVER_SPECULATIVE_THREADS);
	ask(&guess, quick, "a");
	EXPECT_EQ(RESOLVER_SPECULATIVE_THREADS, atomic_load(&lookups));
	ask(&needed, quick, "a");
	take(&answers, 2);
	EXPECT_EQ(needed.lookup, guess.lookup);
	end();
}

TEST(resolver_lookup_outlives_its_net)
{
	struct caller before = {0}, after = {0};

	begin();
	ask(&before, silent, "a");
	net_do(net, cancel, &before);
	end();
	start_net();
	ask(&after, silent, "a");
	let_end(1);
	take(&answers, 1);
	EXPECT_EQ(1, after.lookup);
	end();
}

static void cancel_both(void *arg, const struct lookup_answer *answer)
{
	struct caller *pair = arg;

	(void)answer;
	cancel(&pair[0]);
	cancel(&pair[1]);
	sem_post(&answers);
}

static void ask_twice(void *arg)
{
	const struct resolver_question question = {.resolve = silent, .name = "a"};
	struct caller *pair = arg;

	pair[0].query = resolver_ask(net, &question, cancel_both, pair);
	pair[1].query = resolver_ask(net, &question, on_answer, &pair[1]);
}

TEST(resolver_cancels_an_answer_that_is_posted)
{
	struct caller pair[2] = {0};

	begin();
	net_do(net, ask_twice, pair);
	let_end(1);
	take(&answers, 1);
	end();
	EXPECT_EQ(0, pair[1].lookup);
}
