/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/clock.h"

#include "raft/memory.h"
#include "raft/simulation/rng.h"

#include <assert.h>

struct raft_clock test_clock;

long clock_now(void)
{
	return (long)test_clock.now;
}

long clock_ms(void)
{
	return (clock_now() + MS / 2) / MS;
}

/* Most timers are ticks, and all servers and clients tick at the same moments. So timers that are
 * planned in a row for one moment form a batch, which is a single event of test_clock. That saves a
 * heap operation and a malloc() for each tick, and malloc() is slow with sanitizers. */
struct timer {
	void (*callback)(void *what);
	void *what;
	struct timer *next; /* in its batch, or in the free list */
};

static struct timer *free_timers;
static struct timer *due_timers; /* the rest of the batch that is running */

static struct {
	struct timer *last; /* NULL: the batch takes no more timers */
	uint64_t at;
	uint64_t scheduled; /* of test_clock, just after the batch was scheduled */
} newest_batch;

static struct timer *timer_new(void (*callback)(void *what), void *what)
{
	struct timer *timer = free_timers;

	if (timer)
		free_timers = timer->next;
	else
		timer = raft_malloc(sizeof(*timer));
	*timer = (struct timer){callback, what, NULL};
	return timer;
}

static void run_due_timers(void)
{
	while (due_timers) {
		struct timer *timer = due_timers;

		due_timers = timer->next;
		timer->callback(timer->what);
		timer->next = free_timers;
		free_timers = timer;
	}
}

static void run_batch(void *first)
{
	assert(!due_timers);
	if (newest_batch.at <= test_clock.now)
		newest_batch.last = NULL;
	due_timers = first;
	run_due_timers();
}

/* A timer must not overtake an event that a network has scheduled after the batch. */
static bool can_join_batch(uint64_t at)
{
	bool is_newest_event = test_clock.scheduled == newest_batch.scheduled;

	return newest_batch.last && newest_batch.at == at && is_newest_event;
}

void clock_plan(long after, void (*callback)(void *what), void *what)
{
	struct timer *timer = timer_new(callback, what);
	uint64_t at = test_clock.now + (uint64_t)after;

	if (can_join_batch(at)) {
		newest_batch.last->next = timer;
	} else {
		raft_clock_schedule(&test_clock, (uint64_t)after, run_batch, timer);
		newest_batch.at = at;
		newest_batch.scheduled = test_clock.scheduled;
	}
	newest_batch.last = timer;
}

void pass_time(long time)
{
	run_due_timers(); /* if a timer is the caller */
	raft_clock_run(&test_clock, test_clock.now + (uint64_t)time);
}

/* ---- Random numbers ---- */

static struct rng rng[CHANCES];
unsigned long chance_draws[CHANCES];

void chance_begin(unsigned long seed)
{
	for (int i = 0; i < CHANCES; i++)
		rng[i].state = rng_next(&(struct rng){seed * CHANCES + (uint64_t)i});
}

long chance_below(enum chance sequence, long n)
{
	chance_draws[sequence]++;
	return (long)rng_mod(&rng[sequence], (uint64_t)n);
}

bool chance_permille(enum chance sequence, int permille)
{
	return chance_below(sequence, 1000) < permille;
}
