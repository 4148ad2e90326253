/* SPDX-License-Identifier: Apache-2.0 */
/* For LD_PRELOAD: the monotonic clock and all waits run FACTOR times slower, so that all work seems
 * FACTOR times faster. The date stays true, because the kernel stamps files with it. */
#include <dlfcn.h>
#include <limits.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define FACTOR 30
#define SECOND_NS INT64_C(1000000000)

/* The slow clock begins here, as if the machine had run for a while. */
#define UPTIME_NS (1000 * SECOND_NS)
/* A longer wait means "for ever", and stays as it is. Its product with FACTOR could overflow. */
#define WAIT_MAX_SECONDS 100000000
/* A later deadline is a date. The monotonic clock never comes so far. */
#define DATE_MIN_SECONDS 1000000000

/* libc's function of this name. */
#define REAL(function)                                                                             \
	({                                                                                         \
		static __typeof__(&(function)) real;                                               \
		if (!real)                                                                         \
			real = dlsym(RTLD_NEXT, #function);                                        \
		real;                                                                              \
	})

static int64_t to_ns(const struct timespec *t)
{
	return t->tv_sec * SECOND_NS + t->tv_nsec;
}

static struct timespec from_ns(int64_t ns)
{
	return (struct timespec){.tv_sec = ns / SECOND_NS, .tv_nsec = ns % SECOND_NS};
}

static bool is_monotonic(clockid_t id)
{
	return id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_COARSE || id == CLOCK_MONOTONIC_RAW ||
	       id == CLOCK_BOOTTIME;
}

int clock_gettime(clockid_t id, struct timespec *now)
{
	int result = REAL(clock_gettime)(id, now);

	if (result == 0 && is_monotonic(id))
		*now = from_ns(UPTIME_NS + to_ns(now) / FACTOR);
	return result;
}

/* --- From a program's times to the kernel's. The result is the argument, or `buffer`. -------- */

static const struct timespec *real_duration(const struct timespec *t, struct timespec *buffer)
{
	if (!t || t->tv_sec < 0 || t->tv_sec > WAIT_MAX_SECONDS)
		return t;
	*buffer = from_ns(to_ns(t) * FACTOR);
	return buffer;
}

static const struct timespec *real_date(const struct timespec *t, struct timespec *buffer)
{
	struct timespec now;

	REAL(clock_gettime)(CLOCK_REALTIME, &now);
	if (t->tv_sec - now.tv_sec > WAIT_MAX_SECONDS || to_ns(t) < to_ns(&now))
		return t;
	*buffer = from_ns(to_ns(&now) + (to_ns(t) - to_ns(&now)) * FACTOR);
	return buffer;
}

static const struct timespec *real_deadline(const struct timespec *t, struct timespec *buffer)
{
	if (!t || t->tv_sec < 0)
		return t;
	if (t->tv_sec >= DATE_MIN_SECONDS)
		return real_date(t, buffer);
	if (t->tv_sec > WAIT_MAX_SECONDS)
		return t;

	int64_t since_boot_ns = to_ns(t) - UPTIME_NS;
	*buffer = from_ns(since_boot_ns > 0 ? since_boot_ns * FACTOR : 1);
	return buffer;
}

static int real_ms(int ms)
{
	if (ms <= 0)
		return ms;
	return ms > INT_MAX / FACTOR ? INT_MAX : ms * FACTOR;
}

#define DURATION(t) real_duration(t, &(struct timespec){0})
#define DEADLINE(t) real_deadline(t, &(struct timespec){0})

/* --- Sleeping -------------------------------------------------------------------------------- */

int nanosleep(const struct timespec *t, struct timespec *left)
{
	int result = REAL(nanosleep)(DURATION(t), left);

	if (result != 0 && left)
		*left = from_ns(to_ns(left) / FACTOR);
	return result;
}

int clock_nanosleep(clockid_t id, int flags, const struct timespec *t, struct timespec *left)
{
	if (flags & TIMER_ABSTIME)
		return REAL(clock_nanosleep)(id, flags, DEADLINE(t), left);

	int result = REAL(clock_nanosleep)(id, flags, DURATION(t), left);
	if (result != 0 && left)
		*left = from_ns(to_ns(left) / FACTOR);
	return result;
}

int usleep(useconds_t us)
{
	struct timespec t = from_ns(us * INT64_C(1000));

	return nanosleep(&t, NULL);
}

unsigned sleep(unsigned seconds)
{
	return REAL(sleep)(seconds * FACTOR) / FACTOR;
}

unsigned alarm(unsigned seconds)
{
	return REAL(alarm)(seconds * FACTOR) / FACTOR;
}

/* --- Waiting for files, signals and threads -------------------------------------------------- */

int poll(struct pollfd *fds, nfds_t n, int ms)
{
	return REAL(poll)(fds, n, real_ms(ms));
}

int ppoll(struct pollfd *fds, nfds_t n, const struct timespec *t, const sigset_t *mask)
{
	return REAL(ppoll)(fds, n, DURATION(t), mask);
}

int epoll_wait(int fd, struct epoll_event *events, int n, int ms)
{
	return REAL(epoll_wait)(fd, events, n, real_ms(ms));
}

int select(int n, fd_set *in, fd_set *out, fd_set *errors, struct timeval *timeout)
{
	if (!timeout)
		return pselect(n, in, out, errors, NULL, NULL);

	struct timespec t = {.tv_sec = timeout->tv_sec, .tv_nsec = timeout->tv_usec * 1000};
	return pselect(n, in, out, errors, DURATION(&t), NULL);
}

int sigtimedwait(const sigset_t *signals, siginfo_t *info, const struct timespec *t)
{
	return REAL(sigtimedwait)(signals, info, DURATION(t));
}

int sem_timedwait(sem_t *sem, const struct timespec *t)
{
	return REAL(sem_timedwait)(sem, DEADLINE(t));
}

int sem_clockwait(sem_t *sem, clockid_t id, const struct timespec *t)
{
	return REAL(sem_clockwait)(sem, id, DEADLINE(t));
}

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *lock, const struct timespec *t)
{
	return REAL(pthread_cond_timedwait)(cond, lock, DEADLINE(t));
}

int pthread_cond_clockwait(
	pthread_cond_t *cond, pthread_mutex_t *lock, clockid_t id, const struct timespec *t)
{
	return REAL(pthread_cond_clockwait)(cond, lock, id, DEADLINE(t));
}

/* gRPC's threads wait on futexes. The timeout is the fourth argument. */
long syscall(long number, ...)
{
	struct timespec buffer;
	long a[6];
	va_list args;

	va_start(args, number);
	for (int i = 0; i < 6; i++)
		a[i] = va_arg(args, long);
	va_end(args);

	if (number == SYS_futex) {
		const struct timespec *t = (const struct timespec *)a[3];
		long command = a[1] & FUTEX_CMD_MASK;

		if (command == FUTEX_WAIT)
			a[3] = (long)real_duration(t, &buffer);
		if (command == FUTEX_WAIT_BITSET)
			a[3] = (long)real_deadline(t, &buffer);
	}
	return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

/* ASan would refuse to start after a preloaded library. */
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	return "verify_asan_link_order=0";
}
