/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which thread runs next, and passes the turn to it. */
#include <assert.h>
#include <errno.h>
#include <linux/futex.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

enum {
	TURN_MAX_NS = 10000,  /* each turn takes up to this much simulated time */
	SLEEP_PER_MILLE = 30, /* of the preempted threads */
};

struct simulation *sim;
thread_local struct thread *self;
thread_local int scheduler_preemption_off;

struct thread *scheduler_add(int host)
{
	int i = 0;

	while (i < sim->threads_len && sim->threads[i].state != THREAD_FREE)
		i++;
	if (i == THREADS)
		process_fatal("there are too many threads");
	if (i == sim->threads_len)
		sim->threads_len++;
	sim->threads[i] = (struct thread){.state = THREAD_READY, .host = host};
	return &sim->threads[i];
}

/* Lists the threads that can run, and lowers *next_ns to the first deadline of the others. */
static uint32_t find_ready(uint16_t ready[THREADS], uint64_t *next_ns)
{
	uint32_t n = 0;

	for (int i = 0; i < sim->threads_len; i++) {
		const struct thread *t = &sim->threads[i];

		if (t->state == THREAD_FREE || sim->hosts[t->host].faults.paused)
			continue;
		if (t->state == THREAD_READY || t->deadline_ns <= sim->now_ns)
			ready[n++] = (uint16_t)i;
		else if (t->deadline_ns < *next_ns)
			*next_ns = t->deadline_ns;
	}
	return n;
}

struct thread *scheduler_pick(void)
{
	uint16_t ready[THREADS];

	sim->now_ns += random_between(1, TURN_MAX_NS);
	if (sim->interrupted) {
		sim->interrupted = false;
		return &sim->threads[0];
	}
	for (;;) {
		uint64_t next_ns = tcp_deliver();
		uint32_t n = find_ready(ready, &next_ns);

		if (n) {
			int chosen = ready[rng_below(&sim->rng, n)];

			sim->switches++;
			add_to_digest(sim->now_ns * THREADS + (uint64_t)chosen);
			return &sim->threads[chosen];
		}
		if (next_ns == NEVER)
			process_fatal("all threads wait for ever");
		assert(next_ns > sim->now_ns);
		sim->now_ns = next_ns;
	}
}

void scheduler_give_turn(struct thread *t)
{
	assert(t->state != THREAD_FREE);
	sim->running = (int)(t - sim->threads);
	t->has_turn = 1;
	REAL(syscall)(SYS_futex, &t->has_turn, FUTEX_WAKE, 1, NULL, NULL, 0);
}

void scheduler_take_turn(void)
{
	while (!atomic_exchange(&self->has_turn, 0))
		REAL(syscall)(SYS_futex, &self->has_turn, FUTEX_WAIT, 0, NULL, NULL, 0);
	assert(self == &sim->threads[sim->running]);
	self->state = THREAD_READY;
}

/* A signal from another process would arrive at a time of the kernel's choice. */
static void raise_pending_signal(void)
{
	struct host *h = &sim->hosts[self->host];
	int sig = h->signal;

	h->signal = 0;
	if (sig)
		kill(h->pid, sig);
}

static void switch_threads(void)
{
	int saved_errno = errno;
	struct thread *next = scheduler_pick();

	if (next != self) {
		scheduler_give_turn(next);
		scheduler_take_turn();
	}
	self->state = THREAD_READY;
	debugger_stop_if_due();
	raise_pending_signal();
	errno = saved_errno;
}

bool scheduler_wait(uintptr_t channel, uint64_t deadline_ns)
{
	self->state = THREAD_WAITING;
	self->channel = channel;
	self->deadline_ns = clock_to_simulation(deadline_ns);
	switch_threads();
	return clock_now() < deadline_ns;
}

void scheduler_wake(int host, uintptr_t channel, int most)
{
	for (int i = 0; most > 0 && i < sim->threads_len; i++) {
		struct thread *t = &sim->threads[i];

		if (t->channel == channel && t->host == host && t->state == THREAD_WAITING) {
			t->state = THREAD_READY;
			most--;
		}
	}
}

void scheduler_preempt(void)
{
	const struct faults *f = own_faults();

	if (!f->preempt_per_mille || scheduler_preemption_off ||
		!rng_chance(&sim->rng, (unsigned)f->preempt_per_mille))
		return;
	if (!rng_chance(&sim->rng, SLEEP_PER_MILLE)) {
		switch_threads();
		return;
	}

	/* Short sleeps are more common than long ones. */
	uint64_t sleep_ns = random_between(0, (uint64_t)f->preempt_max_ns);
	clock_sleep(sleep_ns >> rng_below(&sim->rng, 8));
}
