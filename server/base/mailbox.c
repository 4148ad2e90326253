/* SPDX-License-Identifier: Apache-2.0 */
/* A stack that senders push on, and that the receiver takes whole and turns round.
 *
 * A thread sleeps on a futex. That takes two system calls for each wake-up; a mutex and a
 * condition variable take five. */
#include "server/base/mailbox.h"

#include <assert.h>
#include <errno.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void mailbox_init(struct mailbox *mb)
{
	*mb = (struct mailbox){.lock = PTHREAD_MUTEX_INITIALIZER};
}

void mailbox_send_lazily(struct mailbox *mb, struct mail *m)
{
	m->next = atomic_load_explicit(&mb->newest, memory_order_relaxed);
	do /* One that is there already would lead to itself, and the receiver would never end. */
		assert(m->next != m);
	while (!atomic_compare_exchange_weak(&mb->newest, &m->next, m));
}

void mailbox_wake(struct mailbox *mb)
{
	if (atomic_load(&mb->sleeping) && atomic_exchange(&mb->sleeping, 0))
		syscall(SYS_futex, &mb->sleeping, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0);
}

/* Turns a list round. Returns: what was its last. */
static struct mail *reversed(struct mail *first)
{
	struct mail *turned = NULL, *next;

	for (struct mail *m = first; m; m = next) {
		next = m->next;
		m->next = turned;
		turned = m;
	}
	return turned;
}

void mailbox_send(struct mailbox *mb, struct mail *m)
{
	mailbox_send_lazily(mb, m);
	mailbox_wake(mb);
}

/* A sender pushes first and looks then whether we sleep; we say that we do first and look
 * then whether something was pushed: one of us sees the other.
 * Returns: false if there is mail. */
static bool prepare_to_sleep(struct mailbox *mb)
{
	atomic_store(&mb->sleeping, 1);
	return mailbox_is_empty(mb);
}

/* Sleeps until somebody sends. Returns: false if it became too late. */
static bool sleep_until(struct mailbox *mb, uint64_t deadline_ns)
{
	struct timespec ts = {.tv_sec = (time_t)(deadline_ns / SECOND_NS),
		.tv_nsec = (long)(deadline_ns % SECOND_NS)};
	long rc = syscall(SYS_futex, &mb->sleeping, FUTEX_WAIT_BITSET_PRIVATE, 1,
		deadline_ns == UINT64_MAX ? NULL : &ts, NULL, FUTEX_BITSET_MATCH_ANY);

	return rc == 0 || errno != ETIMEDOUT;
}

struct mail *mailbox_take(struct mailbox *mb, uint64_t deadline_ns)
{
	struct mail *newest;
	bool late = deadline_ns == 0;

	while (!(newest = atomic_exchange(&mb->newest, NULL)) && !late)
		if (prepare_to_sleep(mb))
			late = !sleep_until(mb, deadline_ns);
	assert(newest || deadline_ns != UINT64_MAX); /* who waits for ever gets something */
	atomic_store_explicit(&mb->sleeping, 0, memory_order_relaxed);
	return reversed(newest);
}

/* --- direct dispatch -------------------------------------------------------------------------- */

/* Requires: the lock. Returns: when the next turn is due. */
static uint64_t run_turn(struct mailbox *mb)
{
	struct mail *first = reversed(atomic_exchange(&mb->newest, NULL));

	assert(mb->turn && !mb->in_turn);
	mb->in_turn = true;
	uint64_t due_ns = mb->turn(mb->receiver, first);
	mb->in_turn = false;
	return due_ns;
}

/* The receiver's thread releases the lock only here. `sleeping` is set before, so that no wake-up
 * after a sender's turn is lost. */
static void sleep_unlocked(struct mailbox *mb)
{
	uint64_t deadline_ns = mb->wakes_ns;

	if (prepare_to_sleep(mb)) {
		pthread_mutex_unlock(&mb->lock);
		sleep_until(mb, deadline_ns);
		pthread_mutex_lock(&mb->lock);
	}
	atomic_store(&mb->sleeping, 0);
}

void mailbox_serve(struct mailbox *mb, mailbox_turn *turn, void *receiver)
{
	pthread_mutex_lock(&mb->lock);
	assert(!mb->turn); /* a mailbox has one receiver */
	mb->turn = turn;
	mb->receiver = receiver;
	while (mb->turn) {
		mb->wakes_ns = run_turn(mb);
		if (mb->turn && mb->wakes_ns)
			sleep_unlocked(mb);
	}
	pthread_mutex_unlock(&mb->lock);
}

void mailbox_stop(struct mailbox *mb)
{
	assert(mb->in_turn);
	mb->turn = NULL;
}

/* Requires: the lock. Returns: whether the receiver's thread may go on sleeping. */
static bool dispatch_locked(struct mailbox *mb)
{
	if (!mb->turn)
		return false;
	assert(mb->wakes_ns); /* with work that is due, the receiver keeps the lock */
	uint64_t due_ns = run_turn(mb);
	return mb->turn && due_ns >= mb->wakes_ns && mailbox_is_empty(mb);
}

void mailbox_dispatch(struct mailbox *mb)
{
	bool may_sleep = false;

	if (pthread_mutex_trylock(&mb->lock) == 0) {
		may_sleep = dispatch_locked(mb);
		pthread_mutex_unlock(&mb->lock);
	}
	if (!may_sleep)
		mailbox_wake(mb);
}
