# SPDX-License-Identifier: Apache-2.0
"""Places a call in the agreed order, even if its answer does not name the place."""

import bisect
import itertools
from collections import defaultdict

from server.test.faults.model.history import Call, Instant

Process = tuple[str, int | None]  # a member, and when it started
CLUSTER: Process = ("", None)


class Bounds:
    """The values that a growing counter, such as the revision, can have had during a call."""

    def __init__(self, seen: dict[Call, int], first: int, last: int) -> None:
        """seen: the values that linearizable calls have returned."""
        # At the end of each call: the time, and the highest value so far.
        initial = ((-1, 0), first)
        self.floors: dict[Process, list[tuple[Instant, int]]] = defaultdict(lambda: [initial])
        for call in sorted(seen, key=lambda call: call.end):
            self.raise_floor(CLUSTER, call.end, seen[call])
            if call.process is not None:
                self.raise_floor((call.member, call.process), call.end, seen[call])

        # At the beginning of each call: the lowest value from then on.
        calls = sorted(seen, key=lambda call: call.start)
        self.beginnings = [call.start for call in calls]
        backwards = [seen[call] for call in reversed(calls)]
        self.ceilings = list(itertools.accumulate(backwards, min, initial=last))
        self.ceilings.reverse()

    def raise_floor(self, process: Process, at: Instant, value: int) -> None:
        _, highest = self.floors[process][-1]
        self.floors[process].append((at, max(highest, value)))

    def during(self, call: Call, is_local: bool = False) -> range:
        """is_local: the member may have answered from its own state, which can be behind."""
        floors = self.floors[(call.member, call.process) if is_local else CLUSTER]
        earlier = bisect.bisect_left(floors, call.start, key=lambda floor: floor[0])
        _, low = floors[earlier - 1]
        high = self.ceilings[bisect.bisect_right(self.beginnings, call.end)]
        return range(low, max(low, high) + 1)
