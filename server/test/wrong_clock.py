# SPDX-License-Identifier: Apache-2.0
"""Makes the wall clock of a program jump, through a small LD_PRELOAD library.

libfaketime won't do: with it, other threads' waits on the monotonic clock end at once."""

import os
import struct
import subprocess

from lab.base.toolchain import native

CLOCK = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define REAL(f) ((__typeof__(&f))dlsym(RTLD_NEXT, #f))

/* The clock's offset in seconds. The file $CLOCK holds it, and may change at any time. */
static long jump(void)
{
#ifdef FIXED_SECONDS
    return FIXED_SECONDS;
#endif
    static const volatile long *seconds;

    if (!seconds) {
        int fd = open(getenv("CLOCK"), O_RDONLY);

        seconds = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, fd, 0);
    }
    return *seconds;
}

int clock_gettime(clockid_t id, struct timespec *now)
{
    int result = REAL(clock_gettime)(id, now);

    if (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE)
        now->tv_sec += jump();
    return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone)
{
    int result = REAL(gettimeofday)(now, zone);

    now->tv_sec += jump();
    return result;
}

time_t time(time_t *to)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    if (to)
        *to = now.tv_sec;
    return now.tv_sec;
}

/* gRPC's threads wait on futexes, with deadlines on the wall clock. */
long syscall(long number, ...)
{
    struct timespec until;
    long a[6];
    va_list args;

    va_start(args, number);
    for (int i = 0; i < 6; i++)
        a[i] = va_arg(args, long);
    va_end(args);
    if (number == SYS_futex && a[1] & FUTEX_CLOCK_REALTIME && a[3]) {
        until = *(struct timespec *)a[3];
        until.tv_sec -= jump();
        a[3] = (long)&until;
    }
    return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

#ifdef FIXED_SECONDS
/* Only the wall clock has deadlines as large as these. */
static struct timespec true_deadline(struct timespec until)
{
    if (until.tv_sec > 1000000000)
        until.tv_sec -= jump();
    return until;
}

int sem_timedwait(sem_t *sem, const struct timespec *until)
{
    struct timespec deadline = true_deadline(*until);

    return REAL(sem_timedwait)(sem, &deadline);
}

int pthread_cond_timedwait(
    pthread_cond_t *cond, pthread_mutex_t *lock, const struct timespec *until)
{
    struct timespec deadline = true_deadline(*until);

    return REAL(pthread_cond_timedwait)(cond, lock, &deadline);
}

/* ASan would refuse to start after a preloaded library. */
const char *__asan_default_options(void)
{
    return "verify_asan_link_order=0";
}
#endif
"""


def build(library: str, fixed_seconds: int = 0) -> None:
    """Compiles the library. With a fixed offset, it needs no Clock."""
    flags = [f"-DFIXED_SECONDS={fixed_seconds}"] if fixed_seconds else []
    subprocess.run(
        [*native.compiler(), "-shared", "-fPIC", "-O2", *flags, "-x", "c", "-o", library, "-"],
        input=CLOCK,
        text=True,
        check=True,
    )


class Clock:
    """The wall clock of the programs that are started with `env`. It is right until it jumps."""

    def __init__(self, library: str, file: str) -> None:
        """file: a new file, which holds the clock's offset."""
        self.file = file
        self.jump(0)
        self.env = {"LD_PRELOAD": library, "CLOCK": file}

    def jump(self, seconds: int) -> None:
        """Sets the clock's offset from the true time."""
        mode = "r+b" if os.path.exists(self.file) else "wb"  # never truncate a mapped file
        with open(self.file, mode) as file:
            file.write(struct.pack("l", seconds))
