# SPDX-License-Identifier: Apache-2.0
"""The time of a run, in microseconds since its beginning."""

import time

began_ns = time.monotonic_ns()


def now() -> int:
    return (time.monotonic_ns() - began_ns) // 1000


def restart() -> None:
    """A simulation has a clock of its own."""
    global began_ns
    began_ns = time.monotonic_ns()


def sleep_until(microsecond: float) -> None:
    time.sleep(max(0.0, (microsecond - now()) / 1e6))
