/* SPDX-License-Identifier: Apache-2.0 */
/* Threads, locks, condition variables, semaphores and futexes. The locks are libc's, but a thread
 * never blocks in them: it tries, and waits in the scheduler if that fails. */
#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <semaphore.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

/* --- threads ---------------------------------------------------------------------------------- */

/* The function and argument of each new thread of this process, by its index. */
static struct start {
	void *(*run)(void *);
	void *arg;
} starts[THREADS];

static pthread_key_t exit_key;
static thread_local int destructor_rounds;

/* The destructors of thread-local data may take locks, so the thread keeps its turn until their
 * last round. */
static void leave(void *thread)
{
	if (++destructor_rounds < PTHREAD_DESTRUCTOR_ITERATIONS) {
		pthread_setspecific(exit_key, thread);
		return;
	}
	scheduler_wake(self->host, shared_channel(self), INT_MAX);
	self->state = THREAD_FREE;
	self = NULL;
	scheduler_give_turn(scheduler_pick());
}

static void *begin(void *thread)
{
	self = thread;
	scheduler_take_turn();
	pthread_setspecific(exit_key, self);

	const struct start *s = &starts[self - sim->threads];
	return s->run(s->arg);
}

EXPORT int pthread_create(
	pthread_t *id, const pthread_attr_t *attr, void *(*run)(void *), void *arg)
{
	static bool has_key;

	if (!self)
		return REAL(pthread_create)(id, attr, run, arg);
	if (!has_key)
		has_key = pthread_key_create(&exit_key, leave) == 0;

	struct thread *t = scheduler_add(self->host);
	starts[t - sim->threads] = (struct start){run, arg};
	if (!has_key || REAL(pthread_create)(id, attr, begin, t) != 0)
		process_fatal("the system refuses to start a thread");
	t->id = *id;
	return 0;
}

EXPORT int pthread_join(pthread_t id, void **result)
{
	for (int i = 0; self && i < sim->threads_len; i++) {
		const struct thread *t = &sim->threads[i];

		while (t->state != THREAD_FREE && t->host == self->host && pthread_equal(t->id, id))
			scheduler_wait(shared_channel(t), NEVER);
	}
	return REAL(pthread_join)(id, result);
}

/* A second caller would block inside libc, so the first one is not preempted. */
EXPORT int pthread_once(pthread_once_t *once, void (*run)(void))
{
	scheduler_preemption_off++;
	int rc = REAL(pthread_once)(once, run);
	scheduler_preemption_off--;
	return rc;
}

/* --- locks ------------------------------------------------------------------------------------ */

static int lock_waiters; /* in this process; mostly there is none, and an unlock wakes nobody */

/* Returns: false after the deadline. */
static bool wait_for_lock(const void *lock, uint64_t deadline_ns)
{
	lock_waiters++;
	bool in_time = scheduler_wait((uintptr_t)lock, deadline_ns);
	lock_waiters--;
	return in_time;
}

static int after_unlock(const void *lock, int rc)
{
	if (!self)
		return rc;
	if (lock_waiters)
		scheduler_wake(self->host, (uintptr_t)lock, INT_MAX);
	scheduler_preempt();
	return rc;
}

static int take_mutex(pthread_mutex_t *lock, uint64_t deadline_ns)
{
	static const struct timespec past; /* unlike trylock, timedlock reports EDEADLK */
	int rc;

	while ((rc = REAL(pthread_mutex_timedlock)(lock, &past)) == ETIMEDOUT)
		if (!wait_for_lock(lock, deadline_ns))
			return ETIMEDOUT;
	return rc;
}

EXPORT int pthread_mutex_lock(pthread_mutex_t *lock)
{
	return self ? take_mutex(lock, NEVER) : REAL(pthread_mutex_lock)(lock);
}

EXPORT int pthread_mutex_timedlock(pthread_mutex_t *lock, const struct timespec *until)
{
	if (!self)
		return REAL(pthread_mutex_timedlock)(lock, until);
	return take_mutex(lock, clock_at(until));
}

EXPORT int pthread_mutex_clocklock(
	pthread_mutex_t *lock, clockid_t clock, const struct timespec *until)
{
	if (!self)
		return REAL(pthread_mutex_clocklock)(lock, clock, until);
	return take_mutex(lock, clock_at(until));
}

EXPORT int pthread_mutex_unlock(pthread_mutex_t *lock)
{
	return after_unlock(lock, REAL(pthread_mutex_unlock)(lock));
}

static int take_rwlock(
	pthread_rwlock_t *lock, int (*try_lock)(pthread_rwlock_t *), uint64_t deadline_ns)
{
	int rc;

	while ((rc = try_lock(lock)) == EBUSY)
		if (!wait_for_lock(lock, deadline_ns))
			return ETIMEDOUT;
	return rc;
}

EXPORT int pthread_rwlock_rdlock(pthread_rwlock_t *lock)
{
	return self ? take_rwlock(lock, pthread_rwlock_tryrdlock, NEVER)
		    : REAL(pthread_rwlock_rdlock)(lock);
}

EXPORT int pthread_rwlock_wrlock(pthread_rwlock_t *lock)
{
	return self ? take_rwlock(lock, pthread_rwlock_trywrlock, NEVER)
		    : REAL(pthread_rwlock_wrlock)(lock);
}

EXPORT int pthread_rwlock_timedrdlock(pthread_rwlock_t *lock, const struct timespec *until)
{
	if (!self)
		return REAL(pthread_rwlock_timedrdlock)(lock, until);
	return take_rwlock(lock, pthread_rwlock_tryrdlock, clock_at(until));
}

EXPORT int pthread_rwlock_clockrdlock(
	pthread_rwlock_t *lock, clockid_t clock, const struct timespec *until)
{
	if (!self)
		return REAL(pthread_rwlock_clockrdlock)(lock, clock, until);
	return take_rwlock(lock, pthread_rwlock_tryrdlock, clock_at(until));
}

EXPORT int pthread_rwlock_timedwrlock(pthread_rwlock_t *lock, const struct timespec *until)
{
	if (!self)
		return REAL(pthread_rwlock_timedwrlock)(lock, until);
	return take_rwlock(lock, pthread_rwlock_trywrlock, clock_at(until));
}

EXPORT int pthread_rwlock_clockwrlock(
	pthread_rwlock_t *lock, clockid_t clock, const struct timespec *until)
{
	if (!self)
		return REAL(pthread_rwlock_clockwrlock)(lock, clock, until);
	return take_rwlock(lock, pthread_rwlock_trywrlock, clock_at(until));
}

EXPORT int pthread_rwlock_unlock(pthread_rwlock_t *lock)
{
	return after_unlock(lock, REAL(pthread_rwlock_unlock)(lock));
}

/* --- condition variables ---------------------------------------------------------------------- */

static int wake(const void *address, int most)
{
	scheduler_wake(self->host, (uintptr_t)address, most);
	scheduler_preempt();
	return 0;
}

static int wait_for_condition(pthread_cond_t *cond, pthread_mutex_t *lock, uint64_t deadline_ns)
{
	scheduler_preemption_off++; /* a wakeup between the unlock and the wait would be lost */
	pthread_mutex_unlock(lock);
	scheduler_preemption_off--;

	bool in_time = scheduler_wait((uintptr_t)cond, deadline_ns);
	pthread_mutex_lock(lock);
	return in_time ? 0 : ETIMEDOUT;
}

EXPORT int pthread_cond_wait(pthread_cond_t *cond, pthread_mutex_t *lock)
{
	/* NOLINTNEXTLINE(bugprone-spuriously-wake-up-functions): the caller has the loop */
	return self ? wait_for_condition(cond, lock, NEVER) : REAL(pthread_cond_wait)(cond, lock);
}

EXPORT int pthread_cond_timedwait(
	pthread_cond_t *cond, pthread_mutex_t *lock, const struct timespec *until)
{
	return self ? wait_for_condition(cond, lock, clock_at(until))
		    : REAL(pthread_cond_timedwait)(cond, lock, until);
}

EXPORT int pthread_cond_clockwait(
	pthread_cond_t *cond, pthread_mutex_t *lock, clockid_t clock, const struct timespec *until)
{
	return self ? wait_for_condition(cond, lock, clock_at(until))
		    : REAL(pthread_cond_clockwait)(cond, lock, clock, until);
}

EXPORT int pthread_cond_signal(pthread_cond_t *cond)
{
	return self ? wake(cond, 1) : REAL(pthread_cond_signal)(cond);
}

EXPORT int pthread_cond_broadcast(pthread_cond_t *cond)
{
	return self ? wake(cond, INT_MAX) : REAL(pthread_cond_broadcast)(cond);
}

/* --- semaphores ------------------------------------------------------------------------------- */

static int wait_for_semaphore(sem_t *sem, uint64_t deadline_ns)
{
	for (bool in_time = true; sem_trywait(sem) != 0;) {
		if (!in_time) {
			errno = ETIMEDOUT;
			return -1;
		}
		in_time = scheduler_wait((uintptr_t)sem, deadline_ns);
	}
	return 0;
}

EXPORT int sem_wait(sem_t *sem)
{
	return self ? wait_for_semaphore(sem, NEVER) : REAL(sem_wait)(sem);
}

EXPORT int sem_timedwait(sem_t *sem, const struct timespec *until)
{
	return self ? wait_for_semaphore(sem, clock_at(until)) : REAL(sem_timedwait)(sem, until);
}

EXPORT int sem_clockwait(sem_t *sem, clockid_t clock, const struct timespec *until)
{
	return self ? wait_for_semaphore(sem, clock_at(until))
		    : REAL(sem_clockwait)(sem, clock, until);
}

EXPORT int sem_post(sem_t *sem)
{
	int rc = REAL(sem_post)(sem);

	return self && rc == 0 ? wake(sem, INT_MAX) : rc;
}

/* --- futexes, as mailboxes use them ----------------------------------------------------------- */

static long futex(const int *word, int operation, int value, const struct timespec *until)
{
	if (operation == FUTEX_WAKE_PRIVATE)
		return wake(word, value);
	if (operation != FUTEX_WAIT_BITSET_PRIVATE)
		process_fatal("this operation of futex() is not simulated");
	scheduler_preempt();
	if (*word == value && scheduler_wait((uintptr_t)word, clock_at(until)))
		return 0;
	errno = *word == value ? ETIMEDOUT : EAGAIN;
	return -1;
}

EXPORT long syscall(long number, ...)
{
	void *arg[6];
	va_list list;

	va_start(list, number);
	for (int i = 0; i < 6; i++)
		arg[i] = va_arg(list, void *);
	va_end(list);
	if (self && number == SYS_futex)
		return futex(arg[0], (int)(intptr_t)arg[1], (int)(intptr_t)arg[2], arg[3]);
	return REAL(syscall)(number, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]);
}
