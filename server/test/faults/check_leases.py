# SPDX-License-Identifier: Apache-2.0
"""Checks leases, and the lock that clients hold with them."""

import itertools
from typing import Iterator

from server.test.faults.clock import SECOND_US, format_time
from server.test.faults.history import NOTHING, Lease
from server.test.faults.promises import KEYS, LEASE, LOCK, Violation
from server.test.faults.truth import Truth


def good_until(lease: Lease) -> int:
    """The earliest time at which the lease may expire. A TTL starts only after the request."""
    return max(asked + int(ttl * SECOND_US / lease.clock_rate) for asked, ttl in lease.renewed)


def lease_violation(promise: str, lease: Lease, what: str, at: int = 0) -> Violation:
    text = f"lease {lease.id} at member {lease.member}: {what}"
    return Violation(promise, text, at, lease.member)


def check_lock(leases: list[Lease]) -> Iterator[Violation]:
    """No client gets the lock before the owner's lease expires or is revoked."""
    owners = []
    for lease in leases:
        until = good_until(lease)
        if lease.revoked:
            until = min(until, lease.revoked)
        if lease.locked is not None and lease.locked < until:
            owners.append((lease.locked, until, lease))

    for (_, until, first), (since, _, second) in itertools.pairwise(sorted(owners)):
        if since < until:
            what = (
                f"{second.client} got it at {format_time(since)}, "
                f"while {first.client} had it until {format_time(until)}"
            )
            yield Violation(LOCK, what, since, second.member)


def check_lease(lease: Lease, truth: Truth, seen: dict[int, int]) -> Iterator[Violation]:
    """A lease does not expire early. seen: the time at which each revision was first seen."""
    ends = []
    for revision in deletions(lease.key, truth):
        if revision in seen:
            ends.append((seen[revision], f"its key was deleted in revision {revision}"))
    if lease.missed is not None:
        ends.append((lease.missed, "it was reported as missing"))

    until = good_until(lease)
    for at, what in ends:
        was_revoked = lease.revoked is not None and lease.revoked <= at
        if at < until and not was_revoked:
            seconds = (until - at) / SECOND_US
            yield lease_violation(LEASE, lease, f"{what}, {seconds:.2f} s before its time", at)


def deletions(key: str, truth: Truth) -> list[int]:
    """The revisions that deleted the key."""
    return [revision for revision, pair in truth.keys.get(key, []) if pair == NOTHING]


def check_lease_keys(lease: Lease, truth: Truth) -> Iterator[Violation]:
    """A revoked lease has no keys. TimeToLive lists the first key, and none of another lease."""
    lease_id = int(lease.id)
    if lease.gone and truth.leased(lease_id, lease.gone):
        what = f"it was revoked, but still has keys at revision {lease.gone}"
        yield lease_violation(KEYS, lease, what)

    def was_attached(key: str) -> bool:
        return any(pair.lease == lease_id for _, pair in truth.keys.get(key, []))

    for keys in lease.listed:
        if lease.key not in keys or not all(map(was_attached, keys)):
            yield lease_violation(KEYS, lease, f"TimeToLive lists the keys {keys}")
