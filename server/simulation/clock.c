/* SPDX-License-Identifier: Apache-2.0 */
/* The clocks of the hosts, and sleeping. */
#include <poll.h>
#include <sys/select.h>
#include <sys/time.h>
#include <threads.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

/* The wall clock at the beginning: a day in January 2027. */
static const uint64_t wall_start_ns = 1800000000 * SECOND_NS;

enum { READ_NS = 20, MILLION = 1000000 };

static uint64_t local_time(const struct host *h)
{
	uint64_t elapsed = sim->now_ns - h->anchor_ns;

	return h->anchor_local_ns + elapsed +
	       (uint64_t)(int64_t)((double)elapsed * (double)h->drift_ppm / MILLION);
}

/* The hosts were booted at different times, so their monotonic clocks differ. */
static uint64_t uptime(int host)
{
	return (uint64_t)(host + 1) * 1000 * SECOND_NS;
}

uint64_t clock_now(void)
{
	return uptime(self->host) + local_time(&sim->hosts[self->host]);
}

uint64_t clock_to_simulation(uint64_t deadline_ns)
{
	const struct host *h = &sim->hosts[self->host];
	uint64_t now = clock_now();

	if (deadline_ns <= now)
		return sim->now_ns;
	if (deadline_ns - now > wall_start_ns)
		return NEVER;
	return sim->now_ns + 1 +
	       (uint64_t)((double)(deadline_ns - now) * MILLION / (double)(MILLION + h->drift_ppm));
}

/* simulation_set_drift makes the clocks of a host run fast or slow from now on. */
EXPORT void simulation_set_drift(int host, int ppm)
{
	struct host *h = &sim->hosts[host];

	h->anchor_local_ns = local_time(h);
	h->anchor_ns = sim->now_ns;
	h->drift_ppm = ppm;
	for (int i = 0; i < sim->threads_len; i++) /* their deadlines have moved */
		if (sim->threads[i].host == host && sim->threads[i].state == THREAD_WAITING)
			sim->threads[i].state = THREAD_READY;
}

static uint64_t wall_offset(void)
{
	return wall_start_ns - uptime(self->host) + (uint64_t)own_faults()->wall_offset_ns;
}

static uint64_t nanoseconds(const struct timespec *t)
{
	return (uint64_t)t->tv_sec * SECOND_NS + (uint64_t)t->tv_nsec;
}

uint64_t clock_after(const struct timespec *duration)
{
	return duration ? clock_now() + nanoseconds(duration) : NEVER;
}

uint64_t clock_after_ms(int ms)
{
	return ms < 0 ? NEVER : clock_now() + (uint64_t)ms * MILLISECOND_NS;
}

/* A condition variable does not tell which clock it uses, but the size of the number does. */
uint64_t clock_at(const struct timespec *time)
{
	if (!time)
		return NEVER;
	return nanoseconds(time) - (nanoseconds(time) > wall_start_ns / 2 ? wall_offset() : 0);
}

EXPORT int clock_gettime(clockid_t clock, struct timespec *t)
{
	/* dlsym() may call ASan's free(), which reads the clock. A second dlsym() would free twice. */
	if (process_is_looking_up) {
		*t = (struct timespec){};
		return 0;
	}
	if (!self)
		return REAL(clock_gettime)(clock, t);
	/* A loop that polls the clock must end. But how often Python reads it must not matter. */
	if (self->host != DRIVER)
		sim->now_ns += READ_NS;

	bool wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
	uint64_t now = clock_now() + (wall ? wall_offset() : 0);
	*t = (struct timespec){(time_t)(now / SECOND_NS), (long)(now % SECOND_NS)};
	return 0;
}

EXPORT time_t time(time_t *result)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	if (result)
		*result = now.tv_sec;
	return now.tv_sec;
}

/* Python 3.10 computes the deadlines of its locks from this clock. */
EXPORT int gettimeofday(struct timeval *restrict result, void *restrict zone)
{
	struct timespec now;
	int rc = REAL(gettimeofday)(result, zone);

	if (!self || rc != 0)
		return rc;
	clock_gettime(CLOCK_REALTIME, &now);
	TIMESPEC_TO_TIMEVAL(result, &now);
	return 0;
}

EXPORT int timespec_get(struct timespec *result, int base)
{
	if (!self || base != TIME_UTC)
		return REAL(timespec_get)(result, base);
	clock_gettime(CLOCK_REALTIME, result);
	return base;
}

/* --- sleeping --------------------------------------------------------------------------------- */

static int sleep_until(uint64_t deadline_ns)
{
	while (scheduler_wait(0, deadline_ns))
		continue;
	return 0;
}

void clock_sleep(uint64_t duration_ns)
{
	sleep_until(clock_now() + duration_ns);
}

EXPORT int nanosleep(const struct timespec *duration, struct timespec *left)
{
	return self ? sleep_until(clock_after(duration)) : REAL(nanosleep)(duration, left);
}

EXPORT int clock_nanosleep(
	clockid_t clock, int flags, const struct timespec *t, struct timespec *left)
{
	if (!self)
		return REAL(clock_nanosleep)(clock, flags, t, left);
	return sleep_until(flags & TIMER_ABSTIME ? clock_at(t) : clock_after(t));
}

/* Each crash point calls usleep(), mostly with 0. So threads also switch there. */
EXPORT int usleep(useconds_t us)
{
	if (!self)
		return REAL(usleep)(us);
	if (us)
		clock_sleep(us * MICROSECOND_NS);
	else
		scheduler_preempt();
	return 0;
}

EXPORT unsigned sleep(unsigned seconds)
{
	if (!self)
		return REAL(sleep)(seconds);
	clock_sleep(seconds * SECOND_NS);
	return 0;
}

EXPORT int thrd_sleep(const struct timespec *duration, struct timespec *left)
{
	return self ? sleep_until(clock_after(duration)) : REAL(thrd_sleep)(duration, left);
}

EXPORT int pselect(int n, fd_set *in, fd_set *out, fd_set *errors, const struct timespec *timeout,
	const sigset_t *mask)
{
	if (!self || n)
		return REAL(pselect)(n, in, out, errors, timeout, mask);
	return ppoll(NULL, 0, timeout, mask);
}

/* Python 3.10 sleeps in this way. */
EXPORT int select(int n, fd_set *in, fd_set *out, fd_set *errors, struct timeval *timeout)
{
	if (!self || n || !timeout)
		return REAL(select)(n, in, out, errors, timeout);
	return sleep_until(
		clock_after(&(struct timespec){timeout->tv_sec, timeout->tv_usec * 1000}));
}
