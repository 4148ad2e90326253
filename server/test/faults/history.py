# SPDX-License-Identifier: Apache-2.0
"""What clients were told in a run, and what members had in the end.

Times are microseconds of one clock, from the beginning of the run."""

import dataclasses
from typing import NamedTuple

from server.test.faults.wal import Log


class Pair(NamedTuple):
    """A key at some revision, as etcd tells it. A value is a number; 0: there is nothing."""

    value: int = 0
    created: int = 0  # the revisions
    modified: int = 0
    version: int = 0


NOTHING = Pair()
State = dict[str, Pair]
# from the first one on, before the second one; as texts, whose order is that of their bytes
Keys = tuple[str, str]
ALL: Keys = ("\0", "\x7f")


def twin(key: str) -> str:
    """What a swap changes with a key."""
    return f"{key}-twin"


@dataclasses.dataclass
class Op:
    """A question about a key, and the answer. No value is written twice."""

    client: str
    member: str
    # put, delete, get; stale: a serializable get; old: one at an older revision; swap: see
    # Writer.swap
    kind: str
    key: str
    call: int
    value: int = 0  # put, swap: what is to be written
    # get, stale, old: what was there; swap: what has to be there; delete: 1, if anything was
    seen: int = 0
    ret: int | None = None  # None: there was no answer
    revision: int = 0  # of the store, as the answer has it
    at: int = 0  # old: the revision that was asked for
    pair: Pair | None = None  # what was there, in full; put and delete: before them
    error: str = ""
    refused: int | None = None  # when an error came that promises that the request has no effect


@dataclasses.dataclass
class Compaction:
    """A request to discard the history before a revision."""

    revision: int
    call: int
    ret: int | None = None


@dataclasses.dataclass
class Listing:
    """Keys that were read page by page, all at the revision of the first page."""

    member: str
    keys: Keys
    at: int
    revision: int
    pairs: list[tuple[str, Pair]] = dataclasses.field(default_factory=list)
    # For each page: the pairs before it, and how many there are from there on, as it says.
    counts: list[tuple[int, int]] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Event:
    """What a watch said of one revision, and when."""

    revision: int
    at: int
    changes: State
    before: State = dataclasses.field(default_factory=dict)  # the same keys


class Notice(NamedTuple):
    """The word that all changes up to a revision have been told."""

    revision: int
    at: int
    told: int  # events by then


@dataclasses.dataclass
class Watch:
    """What a watch was told."""

    member: str
    first: int  # revision that it asked for
    keys: Keys = ALL
    ends: bool = False  # before all has happened
    events: list[Event] = dataclasses.field(default_factory=list)
    notices: list[Notice] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)
    compacted: Notice | None = None  # it was canceled, because the history begins at that revision

    def until(self, last: int) -> "Watch":
        """The same without what came behind a revision."""
        return dataclasses.replace(self, events=[e for e in self.events if e.revision <= last])


@dataclasses.dataclass
class Lease:
    """What its holder was told."""

    client: str
    member: str
    id: str
    key: str  # that hangs on it
    attached: int = 0  # the revision that wrote it
    locked: int | None = None  # since when it has the lock
    # when that was asked for, for how long
    renewed: list[tuple[int, int]] = dataclasses.field(default_factory=list)
    missed: int | None = None  # when the lease was said to be gone
    revoked: int | None = None  # when that was asked for
    clock_rate: float = 1  # no member's clock has run faster
    gone: int = 0  # the revision in the answer to the revocation
    # a key that came from the holder's previous lease, and at which revision
    moved: tuple[str, int] | None = None
    detached: int = 0  # the revision that wrote the moved key without a lease
    # its keys, in each answer to TimeToLive
    listed: list[list[str]] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class History:
    """All there is to judge. Without watches, the run has been given up before its end."""

    ops: list[Op] = dataclasses.field(default_factory=list)
    leases: list[Lease] = dataclasses.field(default_factory=list)
    listings: list[Listing] = dataclasses.field(default_factory=list)
    # together, those of ALL have seen each revision
    watches: list[Watch] = dataclasses.field(default_factory=list)
    compactions: list[Compaction] = dataclasses.field(default_factory=list)
    # what each member had in the end
    states: dict[str, State] = dataclasses.field(default_factory=dict)
    hashes: list[int] = dataclasses.field(default_factory=list)  # of each
    member_lists: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # of each
    logs: dict[str, Log] = dataclasses.field(default_factory=dict)  # of each
