# SPDX-License-Identifier: Apache-2.0
"""The record of a run: the answers that clients received, and the final state of the members.

Times are microseconds of one clock, from the beginning of the run."""

import dataclasses
from typing import NamedTuple

from server.test.faults.api.json_api import Message
from server.test.faults.storage.wal import Log


class Pair(NamedTuple):
    """A key at some revision, as etcd reports it."""

    value: int = 0  # 0: the key does not exist
    created: int = 0  # create_revision
    modified: int = 0  # mod_revision
    version: int = 0
    lease: int = 0

    def overwritten(self, value: int, lease: int, revision: int) -> "Pair":
        """The pair after a put."""
        return Pair(value, self.created or revision, revision, self.version + 1, lease)


FIRST_REVISION = 2  # of a write; an empty store has revision 1
NOTHING = Pair()
EMPTY = 1  # stands for an empty value, such as that of a lock's key
Instant = tuple[int, int]  # a time, and the order among the events of that time
State = dict[str, Pair]
# The range of keys [start, end).
Keys = tuple[str, str]
ALL: Keys = ("\0", "\x7f")


def twin(key: str) -> str:
    """The second key that a swap writes."""
    return f"{key}-twin"


def lease_key(lease: int | str) -> str:
    """The first key of a lease. Only the end of the lease deletes it."""
    return f"lease/{lease}"


@dataclasses.dataclass
class Op:
    """A request for one key, and its answer. No value is written twice.

    The kinds are put, delete, get, stale (a serializable get), old (a get at a past revision), and
    swap (a compare-and-swap; see Writer.swap)."""

    client: str
    member: str
    kind: str
    key: str
    call: int  # when the request was sent
    value: int = 0  # put, swap: the value to write
    seen: int = 0  # reads: the value; swap: the expected value; delete: the number of keys
    ret: int | None = None  # when the answer arrived, if it did
    revision: int = 0  # from the header of the answer
    at: int = 0  # old: the requested revision
    error: str = ""
    refused: int | None = None  # when an error arrived that rules out any effect


@dataclasses.dataclass
class Compaction:
    """A request to discard the history before a revision."""

    revision: int
    call: int
    ret: int | None = None


@dataclasses.dataclass(eq=False)
class Call:
    """A request and its outcome, for the model. Messages are in the form of client.plain()."""

    client: str
    member: str
    kind: str  # a key of client.PATHS
    request: Message
    began: int
    ended: int = 0
    answer: Message = dataclasses.field(default_factory=dict)  # empty after an error
    error: str = ""
    refused: bool = False  # the error rules out any effect
    op: Op | None = None  # the same request, if the timeline can show it
    token: str | None = None  # None: the client acted as root
    process: int | None = None  # when the member started, if one process ran during the whole call
    # The simulated clock stands still while clients compute, so a counter breaks the ties.
    began_order: int = 0
    ended_order: int = 0

    @property
    def start(self) -> Instant:
        return self.began, self.began_order

    @property
    def end(self) -> Instant:
        return self.ended, self.ended_order

    @property
    def revision(self) -> int:
        return self.answer.get("revision", 0)


@dataclasses.dataclass
class Event:
    """The changes that a watch received for one revision, and when they arrived."""

    revision: int
    at: int
    changes: State
    before: State = dataclasses.field(default_factory=dict)  # the previous pairs of these keys
    since: int = 0  # the server sent it after this time


class Notice(NamedTuple):
    """A progress notice: the server has sent all changes up to a revision."""

    revision: int
    at: int
    told: int  # the number of events that the watch had received by then
    since: int = 0  # the server sent it after this time


@dataclasses.dataclass
class Watch:
    """Everything that one watch received."""

    member: str
    first: int  # its start revision
    keys: Keys = ALL
    ends: bool = False  # it may end before the run does
    events: list[Event] = dataclasses.field(default_factory=list)
    notices: list[Notice] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)
    compacted: Notice | None = None  # it was canceled, because the history begins at that revision
    filter: str = ""  # NOPUT or NODELETE
    prev_kv: bool = True

    def until(self, last: int) -> "Watch":
        """A copy without the events after a revision."""
        events = [event for event in self.events if event.revision <= last]
        return dataclasses.replace(self, events=events)


@dataclasses.dataclass
class Lease:
    """A lease, as its holder saw it."""

    client: str
    member: str
    id: str
    key: str  # is attached to the lease
    election_ms: int = 0  # a new leader extends the lease by this time
    attached: int = 0  # the revision that wrote the key
    # For the grant and each renewal: the time of the request, and the TTL in seconds.
    renewed: list[tuple[int, int]] = dataclasses.field(default_factory=list)
    missed: int | None = None  # when a member reported the lease as missing
    revoked: int | None = None  # when the holder sent the revocation
    clock_rate: float = 1  # no member's clock has run faster


@dataclasses.dataclass
class History:
    """The input of the judge."""

    ops: list[Op] = dataclasses.field(default_factory=list)
    leases: list[Lease] = dataclasses.field(default_factory=list)
    calls: list[Call] = dataclasses.field(default_factory=list)
    # Together, the watches of all keys have seen each revision.
    watches: list[Watch] = dataclasses.field(default_factory=list)
    compactions: list[Compaction] = dataclasses.field(default_factory=list)
    aborted: bool = False  # the watches may lack the last revisions

    # The final state of each member.
    states: dict[str, State] = dataclasses.field(default_factory=dict)
    hashes: list[int] = dataclasses.field(default_factory=list)
    member_lists: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    logs: dict[str, Log] = dataclasses.field(default_factory=dict)


def has_found(call: Call) -> bool:
    """Whether the answer says that the lease existed."""
    if call.kind == "lease_renew":
        return "TTL" in call.answer
    if call.kind == "lease_ttl":
        return "grantedTTL" in call.answer
    return bool(call.answer)
