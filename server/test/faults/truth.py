# SPDX-License-Identifier: Apache-2.0
"""What has happened in a run, by revisions: from that follows what each answer had to be."""

import bisect
from typing import Sequence

from server.test.faults.history import NOTHING, Compaction, Event, Keys, Pair, State


class Truth:
    """Made of the events of all revisions. Of these, only keys and values are believed."""

    def __init__(self, events: list[Event], compactions: Sequence[Compaction] = ()) -> None:
        self.compactions = compactions
        self.events: dict[int, State] = {}
        self.keys: dict[str, list[tuple[int, Pair]]] = {}  # ascending
        for event in sorted(events, key=lambda e: e.revision):
            self.events[event.revision] = {
                key: self.change(event.revision, key, pair.value)
                for key, pair in event.changes.items()
            }
        self.revisions = list(self.events)
        self.last = max(self.events, default=1)

    def change(self, revision: int, key: str, value: int) -> Pair:
        changes = self.keys.setdefault(key, [])
        before = changes[-1][1] if changes else NOTHING
        after = (
            Pair(value, before.created or revision, revision, before.version + 1)
            if value
            else NOTHING
        )
        changes.append((revision, after))
        return after

    def pair(self, key: str, revision: int) -> Pair:
        """What the key had then."""
        changes = self.keys.get(key, [])
        place = bisect.bisect_right(changes, revision, key=lambda change: change[0])
        return changes[place - 1][1] if place else NOTHING

    def maybe_compacted(self, at: int) -> int:
        """At that time, this revision and all later ones were certainly not compacted."""
        return max((each.revision for each in self.compactions if each.call <= at), default=0)

    def surely_compacted(self, at: int) -> int:
        """At that time, the revisions before this one were certainly compacted."""
        return max(
            (each.revision for each in self.compactions if each.ret is not None and each.ret < at),
            default=0,
        )

    def state(self, keys: Keys, revision: int) -> list[tuple[str, Pair]]:
        """All that there was between two keys, in order."""
        pairs = [
            (key, self.pair(key, revision)) for key in sorted(self.keys) if keys[0] <= key < keys[1]
        ]
        return [(key, pair) for key, pair in pairs if pair != NOTHING]

    def changes(self, keys: Keys, first: int) -> list[tuple[int, State]]:
        """What has changed between two keys from a revision on."""
        later = self.revisions[bisect.bisect_left(self.revisions, first) :]
        found = [
            (
                revision,
                {
                    key: pair
                    for key, pair in self.events[revision].items()
                    if keys[0] <= key < keys[1]
                },
            )
            for revision in later
        ]
        return [(revision, changes) for revision, changes in found if changes]
