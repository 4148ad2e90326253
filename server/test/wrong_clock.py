# SPDX-License-Identifier: Apache-2.0
"""Shows a program a clock that jumps: by a small library that is loaded before all others. (Not
libfaketime: with it, waits of another thread for a time of the monotonic clock end at once.)"""

import os
import struct
import subprocess

CLOCK = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define REAL(f) ((__typeof__(&f))dlsym(RTLD_NEXT, #f))

/* By how many seconds the clock is wrong: what stands in the file $CLOCK, at any time. */
static long jump(void)
{
    static const volatile long *seconds;

    if (!seconds)
        seconds = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, open(getenv("CLOCK"), O_RDONLY), 0);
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

/* gRPC's threads wait for each other until a time of this clock. */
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
"""


def build(library: str) -> None:
    """Compiles the library."""
    subprocess.run(
        ["cc", "-shared", "-fPIC", "-O2", "-x", "c", "-o", library, "-"],
        input=CLOCK,
        text=True,
        check=True,
    )


class Clock:
    """One that is right until it jumps. Programs that are started with env go by it."""

    def __init__(self, library: str, file: str) -> None:
        """file: a new one, where they look for how wrong it is."""
        self.file = file
        self.jump(0)
        self.env = {"LD_PRELOAD": library, "CLOCK": file}

    def jump(self, seconds: int) -> None:
        """From now on it is wrong by so much."""
        with open(self.file, "r+b" if os.path.exists(self.file) else "wb") as file:
            file.write(struct.pack("l", seconds))
