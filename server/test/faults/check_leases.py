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


def deleted_after(key: str, revision: int, truth: Truth) -> int:
    """Returns: the revision of the key's next change, if that is a deletion; else 0."""
    for changed, pair in truth.keys.get(key, []):
        if changed > revision:
            return changed if pair == NOTHING else 0
    return 0


def check_lease_keys(lease: Lease, truth: Truth) -> Iterator[Violation]:
    """The keys of a lease are deleted in one revision, at the latest when it is revoked.

    A key that has moved to the lease outlives its previous lease. A key that was then written
    without a lease is not deleted at all."""

    def broken(what: str) -> Violation:
        return lease_violation(KEYS, lease, what)

    if lease.gone and truth.pair(lease.key, lease.gone) != NOTHING:
        yield broken(f"it was revoked, but its key is still there at revision {lease.gone}")
    for keys in lease.listed:
        if lease.key not in keys:
            yield broken(f"TimeToLive lists only the keys {keys}")
    if not lease.moved:
        return

    key, moved = lease.moved
    ended = min(deletions(lease.key, truth), default=None)
    deleted = deleted_after(key, moved, truth)
    if lease.detached and deleted_after(key, lease.detached, truth):
        yield broken(
            f"{key} was deleted, though revision {lease.detached} wrote it without a lease"
        )
    elif deleted and deleted != ended:
        yield broken(
            f"{key} was deleted in revision {deleted}, and {lease.key} in revision {ended}"
        )
    elif ended and truth.pair(key, ended).modified == moved:
        yield broken(f"it ended in revision {ended}, but {key} stayed")
