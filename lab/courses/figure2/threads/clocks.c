/* SPDX-License-Identifier: Apache-2.0 */
/* Sleeping, and the logical time of a server. All clocks and time zones are the same. */
#include "runtime.h"

#include <sys/time.h>

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define NS_PER_MS 1000000L
#define MAX_EXPIRED_WAITS 200

/* A loop may wait until the time is past its deadline. So even an expired wait takes a moment.
 * A loop with a fixed rate is not busy if it catches up after a pause. */
void clock_wait(enum thread_state state, void *awaited, long wake_at)
{
	struct thread *t = this_thread;
	long lag = this_node->now - wake_at;

	if (lag < 0)
		t->expired_waits = 0;
	else if (lag < t->lag)
		t->expired_waits = 1;
	else
		t->expired_waits++;
	t->lag = lag;
	if (t->expired_waits > MAX_EXPIRED_WAITS) {
		failure_topic = "busy loop";
		thread_fail(
			"busy loop: %s() waits at %s again and again, but for a time that has already passed",
			"忙循环：%s() 反复在%s等待，但所等的时刻已经过去", t->name,
			place_text(t->place));
	}
	thread_wait(state, awaited, t->expired_waits > 0 ? this_node->now + 1 : wake_at);
}

long clock_ms_of(const struct timespec *time)
{
	if (time->tv_nsec < 0 || time->tv_nsec >= 1000 * NS_PER_MS)
		thread_fail("%s() waits at %s with tv_nsec %ld, which must be from 0 to 999999999",
			"%s() 在%s等待时 tv_nsec 为 %ld，但它必须在 0 到 999999999 之间",
			this_thread->name, place_text(this_thread->place), time->tv_nsec);
	if (time->tv_sec < 0 || time->tv_sec > INT_MAX)
		return time->tv_sec < 0 ? 0 : NEVER / 2;
	return time->tv_sec * 1000 + (time->tv_nsec + NS_PER_MS - 1) / NS_PER_MS;
}

static int sleep_ms(long ms)
{
	mutex_begin_wait(SLEEPING);
	this_thread->has_slept = true;
	clock_wait(SLEEPING, NULL, this_node->now + ms);
	mutex_end_wait();
	return 0;
}

int sim_sleep(unsigned seconds)
{
	STEP();
	return sleep_ms(seconds * 1000L);
}

int sim_usleep(unsigned microseconds)
{
	STEP();
	return sleep_ms((microseconds + 999L) / 1000);
}

int sim_nanosleep(const struct timespec *time, struct timespec *left)
{
	STEP();
	return sleep_ms(clock_ms_of(time));
}

int sim_clock_nanosleep(clockid_t id, int flags, const struct timespec *time, struct timespec *left)
{
	STEP();
	return sleep_ms(clock_ms_of(time) - (flags & TIMER_ABSTIME ? this_node->now : 0));
}

/* Reading the clock is a step, because a busy loop may do nothing else. */
static inline struct timespec read_clock(void *frame, void *result, size_t size)
{
	if (this_thread)
		thread_step(place_of(frame), frame);
	race_check(result, size, true, place_of(frame));
	return (struct timespec){this_node->now / 1000, this_node->now % 1000 * NS_PER_MS};
}

int sim_clock_gettime(clockid_t id, struct timespec *result)
{
	*result = read_clock(__builtin_frame_address(0), result, sizeof(*result));
	return 0;
}

int sim_timespec_get(struct timespec *result, int base)
{
	*result = read_clock(__builtin_frame_address(0), result, sizeof(*result));
	return base;
}

int sim_gettimeofday(struct timeval *result, void *zone)
{
	struct timespec now = read_clock(__builtin_frame_address(0), result, sizeof(*result));

	*result = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
	return 0;
}

time_t sim_time(time_t *result)
{
	time_t now = read_clock(__builtin_frame_address(0), NULL, 0).tv_sec;

	if (result)
		*result = now;
	return now;
}

/* The host has seeded rand(). All servers of a test share it, so none of them may reset it. */
void sim_srand(unsigned seed) {}
void sim_srandom(unsigned seed) {}
