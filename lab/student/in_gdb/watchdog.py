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


def usage(pid: int, tid: int) -> tuple[float, int]:
    """(seconds of processor time of the thread, bytes of memory of its process). Raises OSError."""
    with open(f"/proc/{pid}/task/{tid}/stat", encoding="ascii") as file:
        fields = file.read().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK"), int(
        fields[21]
    ) * os.sysconf("SC_PAGESIZE")


class Watchdog:
    """threads: returns (pid, tid) of the threads that run the student's code. Another thread calls
    it, so it must not use gdb."""

    def __init__(self, threads: Callable[[], Sequence[tuple[int, int]]]) -> None:
        self.threads = threads
        self.running = False  # the cluster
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
        for thread in self.threads():
            seconds, size = usage(*thread)
            old_seconds, old_size = self.baseline.setdefault(thread, (seconds, size))
            growth.append((seconds - old_seconds, size - old_size, thread[1]))
        if self.is_interrupted():
            self.interrupted_seconds += PERIOD_SECONDS
        seconds, size, tid = sorted(growth)[-1]
        if (
            seconds > MAX_CPU_SECONDS
            or size > MAX_GROWTH_BYTES
            or self.interrupted_seconds > INTERRUPT_SECONDS
        ):
            self.note_progress()
            os.kill(tid, SIGNAL)  # Linux prefers the thread with this id
