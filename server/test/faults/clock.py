# SPDX-License-Identifier: Apache-2.0
"""The time of a run, in microseconds since its beginning."""

import time

SECOND_US = 1_000_000

began_ns = time.monotonic_ns()


def now() -> int:
    return (time.monotonic_ns() - began_ns) // 1000


def restart() -> None:
    """A simulation has a clock of its own."""
    global began_ns
    began_ns = time.monotonic_ns()


def sleep_until(microsecond: float) -> None:
    seconds = (microsecond - now()) / SECOND_US
    time.sleep(max(0.0, seconds))


def format_time(microsecond: int) -> str:
    return f"{microsecond / SECOND_US:.3f} s"
