# SPDX-License-Identifier: Apache-2.0
"""What a cluster promises, and what is said of one that breaks a promise."""

from typing import NamedTuple

from server.test.faults.history import Op

ORDER = "linearizability: each read sees the last write"
FORWARD = "revisions only grow: an answer has no older one than those before it"
DURABLE = "durability: what was acknowledged stays"
ONCE = "a request takes effect at most once, and not at all if it was refused"
COMPACT = "a revision can be read until it is compacted, and not afterwards"
TRUE = "reads are true: what was read was there, at the revision that was named"
READABLE = "an answer has the fields that it should have"
PAGES = "the pages of a list fit together"
WATCH = "watches see each change once, in order"
PROGRESS = "a progress notice comes after all that it covers"
LEASE = "leases do not end before their time"
KEYS = "the keys of a lease end with it, and no other keys do"
LOCK = "a lock has one owner"
SAME = "all members hold the same"
LOG = "what is committed is the same in all logs"
VOTE = "a member has one vote in a term"
ALIVE = "the cluster recovers when all troubles have ended"
RUNS = "members do not end by themselves"


class Violation(NamedTuple):
    """A promise that was broken. In its text members are called "member a"."""

    promise: str
    what: str
    at: int = 0  # when it showed; 0: only in the end
    member: str = ""
    ops: tuple[Op, ...] = ()


def describe(violations: list[Violation]) -> str:
    """The first five, and the first one of each other promise, as indented lines."""
    firsts = {violation.promise: violation for violation in reversed(violations)}.values()
    shown = [violation for at, violation in enumerate(violations) if at < 5 or violation in firsts]
    more = (
        [f"     and {len(violations) - len(shown)} more violations"]
        if len(violations) > len(shown)
        else []
    )
    return "\n".join(
        [*(f"     {violation.promise}\n       {violation.what}" for violation in shown), *more]
    )
