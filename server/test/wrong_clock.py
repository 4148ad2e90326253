# SPDX-License-Identifier: Apache-2.0
"""Makes the wall clock of a program jump, through a small LD_PRELOAD library.

libfaketime won't do: with it, other threads' waits on the monotonic clock end at once."""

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

/* The clock's offset in seconds. The file $CLOCK holds it, and may change at any time. */
static long jump(void)
{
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
