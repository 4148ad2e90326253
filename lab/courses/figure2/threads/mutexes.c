/* SPDX-License-Identifier: Apache-2.0 */
/* Mutexes and condition variables. A condition variable is only an address that threads wait for. */
#include "runtime.h"

#include <errno.h>
#include <pthread.h>

#define KIND_BITS 3
#define ELISION_BITS 0x300 /* glibc may add them to the kind */
#define SPURIOUS_ONE_IN 16
#define MAX_SPURIOUS_MS 200
#define MAX_LOCKED_WAITS 100 /* a thread with more never unlocks, so its server is dead */

_Static_assert(sizeof(struct mutex) <= sizeof(pthread_mutex_t), "it must fit");
_Static_assert(offsetof(struct mutex, kind) == offsetof(pthread_mutex_t, __data.__kind), "glibc");

static void lock(struct mutex *m);
static void unlock(struct mutex *m);

/* ---- A mutex that is held during a wait ---- */

/* The state is that of the owner's wait. RUNNABLE means an apply. */
static void report_held(const struct mutex *m, enum thread_state state)
{
	const struct thread *t = m->owner;
	const char *action = TEXT("calls another server", "调用另一个服务器");
	bool must_return = t == this_request.thread && state != RUNNABLE;

	if (state == SLEEPING)
		action = TEXT("sleeps", "休眠");
	if (state == RUNNABLE)
		action = TEXT("waits for the service", "等待服务");
	if (t->locked_waits > MAX_LOCKED_WAITS) {
		failure_topic = "deadlock";
		thread_fail(
			"deadlock: %s() %s at %s again and again, and never unlocks the mutex that it has locked at %s",
			"死锁：%1$s() 反复在%3$s%2$s，却从不释放它在%4$s锁住的互斥锁", t->name,
			action, place_text(t->place), place_text(m->locked_at));
	}
	if (must_return || host_stops_at(HELD, t->name, t->place, t->name, t->place)) {
		failure_topic = "held mutex";
		thread_fail(
			"mutex held too long: %s() %s at %s, but still holds the mutex that it has locked at %s. The whole server must wait meanwhile. Unlock the mutex first",
			"持锁过久：%1$s() 在%3$s%2$s，但仍持有它在%4$s锁住的互斥锁。在此期间整个服务器都只能等待。请先解锁",
			t->name, action, place_text(t->place), place_text(m->locked_at));
	}
}

void mutex_begin_wait(enum thread_state state)
{
	for (const struct mutex *m = this_thread->held; m; m = m->next_held) {
		if (m->is_needed_by_service && !this_node->is_dying) {
			this_thread->locked_waits += state != RUNNABLE;
			report_held(m, state);
		}
		if (m->is_needed_by_request && state != RUNNABLE)
			thread_wake_all(LOCKING, m);
	}
}

/* A request can't wait for a sleep or a call. To let the run continue, the owner loses the mutex
 * until its wait ends. Returns: whether the mutex is free now. */
static bool take_from_owner(struct mutex *m)
{
	struct thread *self = this_thread;
	struct thread *owner = m->owner;
	bool waits = owner->state == SLEEPING || owner->state == CALLING || owner->state == LOSING;

	if (!waits || !m->is_needed_by_request || owner->taken)
		return false;
	if (!this_node->is_dying)
		report_held(m, owner->state);
	else if (owner->locked_waits == 0)
		return false; /* raft_kill() can wait */
	owner->taken = m;
	owner->taken_depth = m->depth;
	owner->taken_locked_at = m->locked_at;
	m->depth = 1;
	this_thread = owner;
	unlock(m);
	this_thread = self;
	return true;
}

void mutex_end_wait(void)
{
	struct mutex *m = this_thread->taken;

	if (!m)
		return;
	lock(m);
	m->depth = this_thread->taken_depth;
	m->locked_at = this_thread->taken_locked_at;
	this_thread->taken = NULL;
}

/* ---- Mutexes ---- */

static bool is_busy(const struct mutex *m)
{
	bool is_recursive = (m->kind & KIND_BITS) == PTHREAD_MUTEX_RECURSIVE;

	if (m->kind & ~(KIND_BITS | ELISION_BITS)) {
		/* The mistake is where the mutex is made or freed. */
		failure_line = WHOLE_FILE;
		thread_fail(
			"%s() uses a mutex at %s that is not initialized, or is destroyed or freed",
			"%s() 在%s使用的互斥锁未初始化，或已被销毁、释放", this_thread->name,
			place_text(this_thread->place));
	}
	return m->owner && !(is_recursive && m->owner == this_thread);
}

static void wait_for_owner(struct mutex *m)
{
	const struct thread *last = m->owner;

	if (last == this_thread) {
		failure_line = place_calling_line(last->place);
		failure_topic = "deadlock";
		thread_fail(
			"deadlock: %s() locks a mutex at %s, but has already locked it at %s. The thread would wait for itself. Is an unlock missing?",
			"死锁：%s() 在%s锁互斥锁，但它已在%s锁住了它。该线程会等待自己。是否缺少解锁？",
			last->name, place_text(last->place), place_text(m->locked_at));
	}
	this_thread->awaited = m;
	thread_set_state(this_thread, LOCKING, NEVER);
	while (last != this_thread && last->state == LOCKING)
		last = ((struct mutex *)last->awaited)->owner;
	if (last == this_thread)
		thread_fail_blocked(last);
	thread_wait(LOCKING, m, NEVER);
}

static void lock(struct mutex *m)
{
	while (is_busy(m) && !take_from_owner(m))
		wait_for_owner(m);
	if (m->depth++ > 0)
		return;
	m->owner = this_thread;
	m->locked_at = this_thread->place;
	m->next_held = this_thread->held;
	this_thread->held = m;
	if (this_thread == this_request.thread)
		m->is_needed_by_service |=
			this_request.kind == STATE_QUERY || this_request.kind == COMPACT;
	race_acquire(m);
}

static void unlock(struct mutex *m)
{
	struct mutex **link = &this_thread->held;

	while (*link && *link != m)
		link = &(*link)->next_held;
	if (!*link || m->owner != this_thread)
		thread_fail("%s() releases a mutex at %s, but does not hold it",
			"%s() 在%s释放互斥锁，但它并未持有该锁", this_thread->name,
			place_text(this_thread->place));
	if (--m->depth > 0)
		return;
	*link = m->next_held;
	m->owner = NULL;
	race_release(m);
	thread_wake_all(LOCKING, m);
}

/* Two orders rarely meet in a test. They are harmless in a single thread, or under a third mutex.
 * But a request can overlap with any thread. */
static void check_order(struct mutex *wanted)
{
	struct mutex *held = this_thread->held;
	bool is_request = this_thread == this_request.thread;

	if (!held || held->next_held || held->is_needed_by_service == wanted->is_needed_by_service)
		return;
	if (this_node->is_dying || requests_delegate)
		return;
	struct mutex *other = held->is_needed_by_service ? wanted : held;

	if (is_request || !other->nested_at[other == held])
		other->nested_at[other == held] = this_thread->place.at;
	other->is_nested_by_request |= is_request;
	if (other->nested_at[0] && other->nested_at[1] && other->is_nested_by_request)
		host_warn_of_orders((struct place){other->nested_at[0], UINT32_MAX},
			(struct place){other->nested_at[1], UINT32_MAX});
}

int sim_pthread_mutex_lock(struct mutex *m)
{
	if (!this_thread)
		return 0;
	STEP();
	check_order(m);
	if (this_thread == this_request.thread)
		request_note_lock(m);
	else
		thread_may_switch();
	lock(m);
	return 0;
}

int sim_pthread_mutex_trylock(struct mutex *m)
{
	if (!this_thread)
		return 0;
	STEP();
	thread_may_switch();
	if (is_busy(m))
		return EBUSY;
	lock(m);
	return 0;
}

int sim_pthread_mutex_unlock(struct mutex *m)
{
	if (!this_thread)
		return 0;
	STEP();
	unlock(m);
	this_thread->locked_waits = 0;
	bool ends_section = m == this_node->mutex && !this_thread->held;

	this_request.has_unlocked |= ends_section && this_thread == this_request.thread;
	this_thread->has_left_section |= ends_section;
	this_thread->has_waited = false;
	this_thread->previous = this_thread->place;
	return 0;
}

int sim_pthread_mutex_destroy(struct mutex *m)
{
	if (m->owner)
		return EBUSY;
	m->kind = -1;
	return 0;
}

/* ---- Condition variables ---- */

static int wait_until(void *cond, struct mutex *m, long deadline)
{
	long wake_at = NEVER;

	if (this_node->pause_one_in && node_random(SPURIOUS_ONE_IN) == 0)
		wake_at = this_node->now + 1 + node_random(MAX_SPURIOUS_MS);
	unlock(m);
	this_thread->locked_waits = 0;
	this_thread->previous = (struct place){0};
	clock_wait(WAITING, cond, wake_at < deadline ? wake_at : deadline);
	bool has_expired = this_node->now >= deadline;

	this_thread->has_slept |= has_expired;
	thread_may_switch();
	lock(m);
	return has_expired ? ETIMEDOUT : 0;
}

int sim_pthread_cond_wait(void *cond, struct mutex *m)
{
	STEP();
	return wait_until(cond, m, NEVER);
}

int sim_pthread_cond_timedwait(void *cond, struct mutex *m, const struct timespec *at)
{
	STEP();
	return wait_until(cond, m, clock_ms_of(at));
}

int sim_pthread_cond_clockwait(void *cond, struct mutex *m, clockid_t id, const struct timespec *at)
{
	(void)id;
	STEP();
	return wait_until(cond, m, clock_ms_of(at));
}

int sim_pthread_cond_signal(const void *cond)
{
	struct thread *chosen = NULL;
	unsigned waiters = 0;

	if (!this_thread)
		return 0;
	for (struct thread *t = TAILQ_FIRST(&this_node->in[WAITING]); t; t = TAILQ_NEXT(t, link))
		if (t->awaited == cond && node_random(++waiters) == 0)
			chosen = t;
	if (chosen)
		thread_set_state(chosen, RUNNABLE, NEVER);
	return 0;
}

int sim_pthread_cond_broadcast(const void *cond)
{
	if (this_thread)
		thread_wake_all(WAITING, cond);
	return 0;
}
