# SPDX-License-Identifier: Apache-2.0
"""Stops a member that keeps the turn for ever, and handles Ctrl-C.

gdb would pass Ctrl-C on as SIGINT, which the server blocks. And the cluster would stop at a place
that no second run finds again. So SIGINT is blocked while the cluster runs, and the cluster stops
at the driver's next checkpoint."""

import os
import signal
import threading
import time
from collections.abc import Callable, Sequence

SIGNAL = signal.SIGXCPU
MAX_CPU_SECONDS = 2  # of one thread, between two checkpoints
MAX_GROWTH_BYTES = 256 << 20  # a loop that sends messages fills the memory long before that
INTERRUPT_SECONDS = 2  # after Ctrl-C, a checkpoint gets this long to come
PERIOD_SECONDS = 0.05
# The indexes of fields in /proc/PID/stat, counted after the command's name.
UTIME = 11
STIME = 12
RSS = 21


def usage(pid: int, tid: int) -> tuple[float, int]:
    """(seconds of processor time of the thread, bytes of memory of its process). Raises OSError."""
    with open(f"/proc/{pid}/task/{tid}/stat", encoding="ascii") as file:
        fields = file.read().rpartition(")")[2].split()
    ticks = int(fields[UTIME]) + int(fields[STIME])
    seconds = ticks / os.sysconf("SC_CLK_TCK")
    size = int(fields[RSS]) * os.sysconf("SC_PAGESIZE")
    return seconds, size


class Watchdog:
    """Watches the members from a thread of its own.

    threads: returns (pid, tid) of the threads that run the student's code. The watchdog's thread
        calls it, so it must not use gdb."""

    def __init__(self, threads: Callable[[], Sequence[tuple[int, int]]]) -> None:
        self.threads = threads
        self.running = False  # whether the cluster runs
        self.baseline: dict[tuple[int, int], tuple[float, int]] = {}
        self.interrupted_seconds = 0.0
        # gdb's signals must go to its main thread.
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        threading.Thread(target=self.watch, daemon=True).start()
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)

    def note_progress(self) -> None:
        self.baseline = {}
        self.interrupted_seconds = 0.0

    @staticmethod
    def hold_interrupts() -> None:
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])

    @staticmethod
    def is_interrupted() -> bool:
        return signal.SIGINT in signal.sigpending()

    @staticmethod
    def release_interrupts() -> None:
        """Forgets a Ctrl-C, and leaves the next one to gdb."""
        signal.sigtimedwait([signal.SIGINT], 0)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGINT])

    def watch(self) -> None:
        while True:
            time.sleep(PERIOD_SECONDS)
            try:
                if self.running:
                    self.check()
            except (OSError, IndexError):
                pass  # a member has just ended

    def check(self) -> None:
        growth = []
        for pid, tid in self.threads():
            seconds, size = usage(pid, tid)
            old_seconds, old_size = self.baseline.setdefault((pid, tid), (seconds, size))
            growth.append((seconds - old_seconds, size - old_size, tid))
        if self.is_interrupted():
            self.interrupted_seconds += PERIOD_SECONDS
        if not growth:
            return

        seconds, size, tid = max(growth)  # the busiest thread
        is_looping = seconds > MAX_CPU_SECONDS or size > MAX_GROWTH_BYTES
        ignores_interrupt = self.interrupted_seconds > INTERRUPT_SECONDS
        if is_looping or ignores_interrupt:
            self.note_progress()
            os.kill(tid, SIGNAL)  # Linux prefers the thread with this id
