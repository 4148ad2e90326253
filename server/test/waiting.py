# SPDX-License-Identifier: Apache-2.0
"""Waits for a condition, on the real clock or on the simulated one."""

import time
from collections.abc import Callable
from typing import TypeVar

# Nothing takes this many seconds, even on the busiest machine, unless it hangs.
PATIENCE = 300

Found = TypeVar("Found")


class Stuck(AssertionError):
    """An expected event did not happen in time."""


def until(
    condition: Callable[[], Found | None],
    what: str | Callable[[], str] = "the condition is still false",
    seconds: float = PATIENCE,
    pause: float = 0.01,
) -> Found:
    """Polls until the condition returns a true value, and returns that value.

    Raises Stuck. `what` is its text, or a function that returns the text."""
    end = time.monotonic() + seconds
    while True:
        found = condition()
        if found:
            return found
        if time.monotonic() > end:
            text = what() if callable(what) else what
            raise Stuck(f"{text}, after {seconds} s")
        time.sleep(pause)
