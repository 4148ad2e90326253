/* SPDX-License-Identifier: Apache-2.0 */
/* The invariants of direct dispatch. After a lost wake-up, a test waits until the runner ends it. */
#include <sched.h>
#include <semaphore.h>

#include "server/base/mailbox.h"

#include "raft/test/runner.h"

enum { SENDERS = 4, MAILS_EACH = 5000 };
enum kind { COUNT, SET_TIMER, SEND_MORE, SIGNAL, BLOCK, STOP };

struct numbered {
	struct mail mail;
	int sender, number;
};

static struct receiver {
	struct mailbox inbox;
	pthread_t thread;
	sem_t signal, resume;

	/* Only turns write these. */
	int counts[SENDERS];
	uint64_t timer_ns;
	struct mail more;
} r;

static thread_local int own_turns;

static void handle(struct mail *m)
{
	switch (m->kind) {
	case COUNT: {
		const struct numbered *n = container_of(m, struct numbered, mail);
		EXPECT_EQ(r.counts[n->sender], n->number);
		r.counts[n->sender]++;
		break;
	}
	case SET_TIMER:
		r.timer_ns = util_mono_ns() + SECOND_NS / 100;
		break;
	case SEND_MORE:
		mailbox_send_lazily(&r.inbox, &r.more);
		break;
	case SIGNAL:
		sem_post(&r.signal);
		break;
	case BLOCK:
		sem_post(&r.signal);
		sem_wait(&r.resume);
		break;
	default:
		mailbox_stop(&r.inbox);
	}
}

static uint64_t turn(void *receiver, struct mail *first)
{
	EXPECT(receiver == &r);
	own_turns++;
	if (r.timer_ns <= util_mono_ns()) {
		r.timer_ns = UINT64_MAX;
		sem_post(&r.signal);
	}
	for (struct mail *m = first; m; m = m->next)
		handle(m);
	return r.timer_ns;
}

static void *serve(void *receiver)
{
	mailbox_serve(&r.inbox, turn, receiver);
	return NULL;
}

/* Returns when the receiver sleeps. */
static void start(void)
{
	r = (struct receiver){.timer_ns = UINT64_MAX, .more.kind = SIGNAL};
	own_turns = 0;
	mailbox_init(&r.inbox);
	sem_init(&r.signal, 0, 0);
	sem_init(&r.resume, 0, 0);
	pthread_create(&r.thread, NULL, serve, &r);
	while (!atomic_load(&r.inbox.sleeping))
		sched_yield();
	pthread_mutex_lock(&r.inbox.lock);
	pthread_mutex_unlock(&r.inbox.lock);
}

static void dispatch(struct mail *m)
{
	mailbox_send_lazily(&r.inbox, m);
	mailbox_dispatch(&r.inbox);
}

static void stop(void)
{
	struct mail m = {.kind = STOP};

	dispatch(&m);
	pthread_join(r.thread, NULL);
}

static void expect_one_turn_and_a_signal(enum kind kind)
{
	struct mail m = {.kind = (int)kind};

	start();
	dispatch(&m);
	EXPECT_EQ(1, own_turns);
	sem_wait(&r.signal);
	stop();
}

TEST(mailbox_dispatch_runs_the_turn_in_the_sender)
{
	expect_one_turn_and_a_signal(SIGNAL);
}

TEST(mailbox_dispatch_leaves_timers_to_the_receiver)
{
	expect_one_turn_and_a_signal(SET_TIMER);
}

TEST(mailbox_dispatch_leaves_later_mail_to_the_receiver)
{
	expect_one_turn_and_a_signal(SEND_MORE);
}

TEST(mailbox_dispatch_does_not_wait_for_a_busy_receiver)
{
	struct mail block = {.kind = BLOCK};
	struct mail later = {.kind = SIGNAL};

	start();
	mailbox_send(&r.inbox, &block);
	sem_wait(&r.signal);
	dispatch(&later);
	EXPECT_EQ(0, own_turns);

	sem_post(&r.resume);
	sem_wait(&r.signal);
	stop();
}

/* The lock is held as by another sender, whose turn has just found the mailbox empty. That sender
 * wakes nobody. */
TEST(mailbox_dispatch_wakes_the_receiver_if_another_sender_has_the_lock)
{
	struct mail m = {.kind = SIGNAL};

	start();
	pthread_mutex_lock(&r.inbox.lock);
	dispatch(&m);
	EXPECT_EQ(0, atomic_load(&r.inbox.sleeping));
	pthread_mutex_unlock(&r.inbox.lock);
	sem_wait(&r.signal);
	stop();
}

TEST(mailbox_dispatch_runs_no_turn_after_the_stop)
{
	struct mail late = {.kind = SIGNAL};

	start();
	stop();
	dispatch(&late);
	EXPECT(mailbox_take(&r.inbox, 0) == &late);
}

static void *dispatch_all(void *arg)
{
	struct numbered *mails = arg;

	for (int i = 0; i < MAILS_EACH; i++)
		dispatch(&mails[i].mail);
	return NULL;
}

TEST(mailbox_dispatch_keeps_the_order_of_each_sender)
{
	static struct numbered mails[SENDERS][MAILS_EACH];
	pthread_t threads[SENDERS];

	start();
	for (int s = 0; s < SENDERS; s++) {
		for (int i = 0; i < MAILS_EACH; i++)
			mails[s][i] = (struct numbered){{.kind = COUNT}, s, i};
		pthread_create(&threads[s], NULL, dispatch_all, mails[s]);
	}
	for (int s = 0; s < SENDERS; s++)
		pthread_join(threads[s], NULL);
	stop();
	for (int s = 0; s < SENDERS; s++)
		EXPECT_EQ(MAILS_EACH, r.counts[s]);
}
