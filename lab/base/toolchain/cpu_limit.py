# SPDX-License-Identifier: Apache-2.0
"""Runs a command with a limit of processor time. Wall-clock time means nothing on a busy machine.

The command gets its own session, and the whole session is killed at the end."""

import contextlib
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from typing import IO, Any, NamedTuple

# A command counts as hung after so many wall-clock seconds without processor time.
IDLE_SECONDS = 300
POLL_SECONDS = 0.5  # seconds between two checks of the time that a command has used

# Fields of /proc/PID/stat, counted after the command's name.
STATE = 0
PARENT = 1
TIMES = slice(11, 15)  # utime, stime, cutime, cstime


class Process(NamedTuple):
    parent: int
    seconds: float  # of processor time, including that of children that have ended


def processes(ended: Sequence[bytes] = (b"Z", b"X")) -> dict[int, Process]:
    """All processes by their ids, except those in these states."""
    found = {}
    ticks_per_second = os.sysconf("SC_CLK_TCK")
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, ValueError):
            with open(f"/proc/{name}/stat", "rb") as stat:
                fields = stat.read().rpartition(b")")[2].split()
            if fields[STATE] not in ended:
                ticks = sum(map(int, fields[TIMES]))
                found[int(name)] = Process(int(fields[PARENT]), ticks / ticks_per_second)
    return found


def family(pid: int, known: dict[int, Process]) -> list[int]:
    """A process and all its descendants; [] if the process is not in `known`."""
    found = [pid] if pid in known else []
    for other, process in known.items():
        if process.parent == pid:
            found += family(other, known)
    return found


class Clock:
    """The processor time of a process and all its descendants."""

    def __init__(self, pid: int, idle_seconds: float = IDLE_SECONDS) -> None:
        self.pid = pid
        self.idle_seconds = idle_seconds
        self.spent = 0.0
        self.last_active = time.monotonic()  # when `spent` last grew

    def is_over(self, seconds: float, known: dict[int, Process]) -> bool:
        """Whether the processes have used more than these seconds, or are hung.

        known: a fresh result of processes(ended=()). It is costly, so clocks share it."""
        spent = sum(known[pid].seconds for pid in family(self.pid, known))
        if spent > self.spent:
            self.spent = spent
            self.last_active = time.monotonic()

        is_hung = time.monotonic() - self.last_active > self.idle_seconds
        return spent > seconds or is_hung


@contextlib.contextmanager
def _input(data: bytes | None) -> Iterator[IO[bytes] | int]:
    """A command's standard input, as a file without a name.

    A pipe would not do: after a timeout, communicate() of Python 3.10 to 3.12 never writes the rest
    of its input."""
    if data is None:
        yield subprocess.DEVNULL
        return
    with tempfile.TemporaryFile() as file:
        file.write(data)
        file.seek(0)
        yield file


def run(
    argv: Sequence[str | os.PathLike[str]],
    cwd: str | os.PathLike[str],
    data: bytes | None = None,
    seconds: float = float("inf"),
    enough: Callable[[bytes], bool] = lambda output: b"\0" in output,
    idle_seconds: float = IDLE_SECONDS,
    **options: Any,
) -> tuple[int, str]:
    """Runs a command. Returns: its exit status (-SIGKILL if it was stopped) and its output.

    seconds: the limit of processor time, including that of its children.
    enough: is called regularly with the output so far, and returns whether to stop the command.
    idle_seconds: see IDLE_SECONDS.
    options: for Popen."""
    with (
        _input(data) as stdin,
        subprocess.Popen(
            argv,
            cwd=cwd,
            start_new_session=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            stdin=stdin,
            **options,
        ) as process,
    ):
        clock = Clock(process.pid, idle_seconds)
        try:
            while True:
                try:
                    output, _ = process.communicate(timeout=POLL_SECONDS)
                    return process.returncode, output.decode("utf-8", "replace")
                except subprocess.TimeoutExpired as late:
                    if enough(late.output or b"") or clock.is_over(seconds, processes(ended=())):
                        break
        finally:
            with contextlib.suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)

        output, _ = process.communicate()
        return -signal.SIGKILL, output.decode("utf-8", "replace")
