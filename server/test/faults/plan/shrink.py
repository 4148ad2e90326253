# SPDX-License-Identifier: Apache-2.0
"""Finds the faults of a schedule that a failure needs."""

from typing import Callable

from server.test.faults.plan.schedule import Fault

MOST_RUNS = 60


def shrink(faults: list[Fault], fails: Callable[[list[Fault]], bool]) -> list[Fault]:
    """Removes faults as long as the rest still fails: large groups first, and late ones before
    early ones.

    Up to the first removed fault, the run stays the same. After it, threads run in another order.
    So a fault may remain only because the failure depends on that order."""
    size = len(faults)
    runs = 0
    while size and runs < MOST_RUNS:
        end = len(faults)
        while end > 0 and runs < MOST_RUNS:
            start = max(0, end - size)
            rest = faults[:start] + faults[end:]
            runs += 1
            if fails(rest):
                faults = rest
            end -= size
        size = min(size // 2, len(faults))
    return faults
