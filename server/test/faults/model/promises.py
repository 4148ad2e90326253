# SPDX-License-Identifier: Apache-2.0
"""The promises of a cluster, and the report of their violations."""

from typing import NamedTuple

from server.test.faults.clock import format_time
from server.test.faults.model.history import Op

ORDER = "linearizability: each read sees the last write"
FORWARD = "revisions only grow: an answer has no older one than those before it"
DURABLE = "durability: what was acknowledged stays"
SYNCED = "a member relies only on what it has synced"
ONCE = "a request takes effect at most once, and not at all if it was refused"
COMPACT = "a revision can be read until it is compacted, and not afterwards"
TRUE = "reads are true: what was read was there, at the revision that was named"
READABLE = "an answer has the fields that it should have"
WATCH = "watches see each change once, in order"
PROGRESS = "a progress notice comes after all that it covers"
STREAM = "a watch stream answers each request, and keeps its watches apart"
WAKES = "a client that waits for an answer, an event or a lock gets it"
PEERS = "a member notices that a peer is silent"
STABLE = "a healthy leader stays, or hands over its leadership"
VALID = "a request is refused if it is invalid, and only then"
EXPIRES = "a lease that nobody renews ends on time"
LEASE = "leases do not end before their time"
KEYS = "the keys of a lease end with it, and no other keys do"
LOCK = "a lock has one owner, whose key exists"
USERS = "users, roles and passwords are as their changes left them"
ACCESS = "a request passes if its token is valid and its user has the permissions, and only then"
ALARM = "an alarm lasts until it is cleared, and NOSPACE stops the requests that add data"
SAME = "all members hold the same"
MEMBERS = "a change of members succeeds if it is valid, and only then"
LOG = "what is committed is the same in all logs"
VOTE = "a member has one vote in a term"
ELECTION = "at most one election is won in a term"
QUORUM = "a member counts the voters of its applied index, at most one change behind its log"
BOOTSTRAP = "the first members bootstrap once, with the same list"
TICKS = "a member ticks at a steady rate"
LEAVES = "a removed voter runs until a remaining voter knows of the removal"
SUCCESSOR = "a leader that removes itself steps down, and its votes pass on that commit"
AVAILABLE = "all services go on while a minority is broken, and reads while the disks are full"
ALIVE = "the cluster recovers when all faults have ended"
RUNS = "members do not end by themselves"

ALWAYS_SHOWN = 5  # violations


class Violation(NamedTuple):
    """A promise that was broken. In its text members are called "member a"."""

    promise: str
    what: str
    at: int = 0  # when it became visible; 0: at the end of the run
    member: str = ""
    ops: tuple[Op, ...] = ()
    since: int = 0  # the member went wrong between this time and `at`; 0: diagnosis.py decides

    @classmethod
    def of(cls, op: Op, promise: str, what: str, at: int | None = None) -> "Violation":
        """A violation that one request shows. The default time is that of the answer."""
        if at is None:
            at = op.ret or 0
        return cls(promise, what, at=at, member=op.member, ops=(op,))


def describe_first(violation: Violation) -> str:
    """The first line of a report. Requires: the violation is from diagnose()."""
    subject = f"member {violation.member}" if violation.member else "the cluster"
    period = f"between {format_time(violation.since)} and {format_time(violation.at)}"
    return f"     first wrong: {subject}, {period}"


def describe(violations: list[Violation]) -> str:
    """The first few violations, and the first one of each other promise, as indented lines."""
    first_of: dict[str, Violation] = {}
    lines = [describe_first(violations[0])] if violations else []
    hidden = 0
    for place, violation in enumerate(violations):
        first_of.setdefault(violation.promise, violation)
        if place < ALWAYS_SHOWN or violation == first_of[violation.promise]:
            lines.append(f"     {violation.promise}")
            lines.append(f"       {violation.what}")
        else:
            hidden += 1

    if hidden:
        lines.append(f"     and {hidden} more violations")
    return "\n".join(lines)
