# SPDX-License-Identifier: Apache-2.0
"""Commands that run apart: in a session of their own, of which nothing is left at the end, and with a limit of
processor time. On a busy machine a clock on the wall would say nothing of them."""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any

FOR_EVER = 300  # seconds on the wall without any of the processor's: who waits so long waits in vain
LOOK = 0.5  # seconds between two looks at what a command has used


def processes(ended: Sequence[bytes] = (b"Z", b"X")) -> dict[int, tuple[int, float]]:
    """{process: (parent, seconds of processor time)} of all processes, but for those in these states. The time is that
    of children that have ended, too."""
    found, ticks = {}, os.sysconf("SC_CLK_TCK")
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, ValueError):
            with open(f"/proc/{name}/stat", "rb") as stat:
                fields = stat.read().rpartition(b")")[2].split()
            if fields[0] not in ended:
                found[int(name)] = int(fields[1]), sum(map(int, fields[11:15])) / ticks
    return found


def family(pid: int, known: dict[int, tuple[int, float]]) -> list[int]:
    """A process, if it is among those that are known, and all that stem from it."""
    found = [pid] if pid in known else []
    for child in [child for child, (parent, _) in known.items() if parent == pid]:
        found += family(child, known)
    return found


class Clock:
    """The processor time of a process and all that stem from it."""

    def __init__(self, pid: int, patience: float = FOR_EVER) -> None:
        self.pid, self.patience = pid, patience
        self.spent, self.at_work = 0.0, time.monotonic()  # and when it last became more

    def is_over(self, seconds: float) -> bool:
        """Whether they have had more than so many seconds, or wait for something that never comes."""
        known = processes(ended=())
        spent = sum(known[one][1] for one in family(self.pid, known))
        if spent > self.spent:
            self.spent, self.at_work = spent, time.monotonic()
        return spent > seconds or time.monotonic() - self.at_work > self.patience


def run(argv: Sequence[str | os.PathLike[str]], cwd: str | os.PathLike[str], data: bytes | None = None,
        seconds: float = float("inf"), enough: Callable[[bytes], bool] = lambda output: b"\0" in output,
        patience: float = FOR_EVER, **options: Any) -> tuple[int, str]:
    """Runs a command. seconds: of processor time, for it and all that it starts; enough(output) is asked now and then
    whether to end it; patience: as FOR_EVER; options: of Popen. Returns: its status, which is -SIGKILL if it was ended,
    and its output."""
    with subprocess.Popen(argv, cwd=cwd, start_new_session=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          stdin=subprocess.DEVNULL if data is None else subprocess.PIPE, **options) as process:
        clock = Clock(process.pid, patience)
        try:
            while True:
                try:
                    output, _ = process.communicate(data, timeout=LOOK)
                    return process.returncode, output.decode("utf-8", "replace")
                except subprocess.TimeoutExpired as late:
                    data = None  # communicate() goes on with what it was given
                    if enough(late.output or b"") or clock.is_over(seconds):
                        break
        finally:
            with contextlib.suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)
        return -signal.SIGKILL, process.communicate()[0].decode("utf-8", "replace")
