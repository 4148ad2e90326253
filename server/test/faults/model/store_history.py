# SPDX-License-Identifier: Apache-2.0
"""The store at each revision of a run, as the watches saw it."""

import bisect
from typing import Sequence

from server.test.faults.model.history import (
    ALL,
    NOTHING,
    Compaction,
    Event,
    Keys,
    Pair,
    State,
    lease_key,
)


class StoreHistory:
    """Replays the events of all revisions. It trusts only their keys, values and leases, and
    computes the other fields of each pair itself."""

    def __init__(self, events: list[Event], compactions: Sequence[Compaction] = ()) -> None:
        self.compactions = compactions
        self.events: dict[int, State] = {}
        self.keys: dict[str, list[tuple[int, Pair]]] = {}  # ascending
        for event in sorted(events, key=lambda event: event.revision):
            changes = {}
            for key, pair in event.changes.items():
                changes[key] = self.change(event.revision, key, pair)
            self.events[event.revision] = changes
        self.revisions = list(self.events)
        self.sorted_keys = sorted(self.keys)
        self.last = max(self.events, default=1)

    def change(self, revision: int, key: str, told: Pair) -> Pair:
        """Records a write, or a deletion if the value is 0. Returns: the new pair."""
        changes = self.keys.setdefault(key, [])
        before = changes[-1][1] if changes else NOTHING
        after = before.overwritten(told.value, told.lease, revision) if told.value else NOTHING
        changes.append((revision, after))
        return after

    def pair(self, key: str, revision: int) -> Pair:
        """The key as it was at a revision."""
        changes = self.keys.get(key, [])
        place = bisect.bisect_right(changes, revision, key=lambda change: change[0])
        return changes[place - 1][1] if place else NOTHING

    def maybe_compacted(self, at: int) -> int:
        """At that time, this revision and all later ones were certainly not compacted."""
        return max((each.revision for each in self.compactions if each.call <= at), default=0)

    def surely_compacted(self, at: int) -> int:
        """At that time, the revisions before this one were certainly compacted."""
        done = [each for each in self.compactions if each.ret is not None and each.ret < at]
        return max((each.revision for each in done), default=0)

    def state(self, keys: Keys, revision: int) -> list[tuple[str, Pair]]:
        """The keys of a range that existed at a revision, in order."""
        start, end = keys
        low = bisect.bisect_left(self.sorted_keys, start)
        high = bisect.bisect_left(self.sorted_keys, end)
        pairs = [(key, self.pair(key, revision)) for key in self.sorted_keys[low:high]]
        return [(key, pair) for key, pair in pairs if pair != NOTHING]

    def leased(self, lease: int, revision: int) -> list[str]:
        """The keys of a lease at a revision, in order."""
        return [key for key, pair in self.state(ALL, revision) if pair.lease == lease]

    def has_ended(self, lease: int, revision: int) -> bool:
        changes = self.keys.get(lease_key(lease), [])
        return any(at <= revision and pair == NOTHING for at, pair in changes)

    def changes(self, keys: Keys, first: int) -> list[tuple[int, State]]:
        """The changes in a range of keys, from revision `first` on."""
        start, end = keys
        place = bisect.bisect_left(self.revisions, first)
        found = []
        for revision in self.revisions[place:]:
            event = self.events[revision]
            changes = {key: pair for key, pair in event.items() if start <= key < end}
            if changes:
                found.append((revision, changes))
        return found
